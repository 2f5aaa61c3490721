#pragma once
// Recognizes the locks in DynamoDB, S3, Kubernetes and Consul. One compare-and-swap may acquire,
// renew or release, so its meaning depends on who wrote the item before. Optimistic concurrency
// sends the same requests, but its writers do not wait for each other.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/events.hpp"
#include "programs/events/consul_sessions.hpp"

namespace lockstep::events {

class StoredLocks {
 public:
  /// Learning from an event twice changes nothing. The event must outlive this object.
  void learn(const Event& event);
  /// Replaces the event's locks. It also gives a PutItem the key that other requests have shown.
  void add_locks(Event& event) const;

 private:
  /// An edit changes an item that another client seems to hold, without having waited.
  enum class Role : std::uint8_t { takes, renews, frees, edits };
  /// In the order of the server.
  using Moment = std::pair<WorldTime, std::size_t>;

  struct Write {
    const Event* event;
    Role role;
    std::vector<Field> values;
  };
  struct Item {
    std::map<Moment, Write> writes;                    // that took effect
    std::map<std::string, std::set<WorldTime>> looks;  // each client's reads and refusals

    /// The last write before the moment that `is_wanted`.
    template <class Predicate>
    const Write* last(const Moment& moment, Predicate is_wanted) const;
    bool thinks_it_holds(const Event& event) const;
    bool seemed_free_to(const Event& event) const;
  };
  /// The items whose names differ only in their IDs.
  struct Family {
    bool is_lock = false;
    bool is_data = false;
    std::string deadline{};  // the field that a takeover compares, if it does
    Duration grace{};        // how long after that field's time the lease ends
  };

  static Moment moment_of(const Event& event);
  /// Empty if the access is not about one item that may be a lock.
  std::string name_of(const Event& event, const DataAccess& access) const;
  static Role role_of(const Item& item, const Event& event, const DataAccess& write);
  static Role role_in_lease(const Item& item, const Event& event, const DataAccess& write);
  static Duration length_of_lease(const Item& item, const Event& event, const DataAccess& write);
  std::optional<LockOperation> operation_of(const Event& event, const DataAccess& access) const;

  std::map<std::string, Item> items_;
  std::map<std::string, Family> families_;
  std::map<std::string, std::vector<std::string>> keys_;  // of each table of DynamoDB
  ConsulSessions sessions_;
};

}  // namespace lockstep::events
