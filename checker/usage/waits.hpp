#pragma once
// Reads from the clients' requests how they ask for a reported lock, and whether they are blocked.
// It serves during a run and after.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checker/usage/lock_use.hpp"

namespace lockstep {

class Waits {
 public:
  /// The log must outlive this object.
  Waits(const EventLog& log, LockUses uses) : log_(log), uses_(std::move(uses)) { catch_up(); }

  /// Reads the events that the log has gained.
  void catch_up();

  const LockUses& uses() const { return uses_; }
  /// They also apply to the events that it has read.
  void set_uses(LockUses uses);

  /// The client's attempts at the lock in that period, the oldest first.
  std::vector<const Event*> attempts(const std::string& client, const std::string& lock,
                                     WorldTime from, WorldTime to) const;

  /// Whether the client waits to be woken at that time: it has a request without a reply, or a
  /// subscription, or its latest request has set a watch.
  bool is_blocked(const std::string& client, WorldTime at,
                  std::optional<Protocol> protocol = {}) const;

  // These name a Redis key as the simulated server's log does, with "[db2]" outside database 0.

  /// The keys whose write a client made depend on their state: by NX, in a script, or by reading
  /// them just before. A key that is set unconditionally excludes nobody.
  const std::set<std::string>& conditional_keys() const { return conditional_keys_; }
  /// When the client last tested each key, by a conditional write or by a read.
  std::map<std::string, WorldTime> last_tests(const std::string& client) const;

 private:
  struct Client {
    std::map<std::string, std::vector<const Event*>> attempts;  // by lock
    std::map<std::size_t, std::vector<const Event*>> requests;  // by connection
    std::map<std::string, WorldTime> last_tests;
    std::string last_read;  // the key of its previous command, if that was a read
  };

  void note_tests(const Event& command, Client& client);

  const EventLog& log_;
  LockUses uses_;
  std::map<std::string, Client> clients_;
  std::set<std::string> conditional_keys_;
  std::size_t events_read_ = 0;
};

/// Whether a hold began after the last fault had ended. A leader's may be older, if it goes on.
bool was_held_after_faults(const Record& record, bool is_kept_by_leader);

}  // namespace lockstep
