#pragma once
// The clients, locks and resource that have a lane in a picture, and their state at any time: each
// client's view, the grants at the service, and the value of the resource.

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "findings/diagnosis/timeline_lanes.hpp"

namespace lockstep::reports {

/// Maps each process to the first process of the same client. A client that restarts after a crash
/// gets a new process number.
class FirstProcess {
 public:
  explicit FirstProcess(const Record& record);
  std::int64_t operator()(std::int64_t process) const;

 private:
  std::vector<std::int64_t> first_{};
};

enum class ClientState : std::uint8_t { running, paused, down };

/// A point in the picture. Several moments may have the same time, so events that belong to
/// a moment after `moment` count as not having happened yet.
struct Instant {
  static constexpr std::size_t all = std::numeric_limits<std::size_t>::max();
  // NOLINTNEXTLINE(google-explicit-constructor): a plain time converts to an Instant
  Instant(WorldTime time, std::size_t index = all) : at(time), moment(index) {}
  WorldTime at;
  std::size_t moment;
};

/// A client's state at an instant.
struct ClientView {
  std::vector<std::string> held{};       // the locks that the client thinks it holds
  WorldTime since{};                     // when it acquired the first of them
  bool expired_in_pause = false;         // its deadline passed during the current pause
  bool mistaken = false;                 // the service has no live grant for one of its locks
  std::optional<std::string> awaited{};  // the lock that the client waits for
  ClientState state = ClientState::running;
};

struct LiveGrant {
  std::int64_t client = -1;
  WorldTime since{};
  bool operator==(const LiveGrant&) const = default;
};

class Participants {
 public:
  /// `clients` holds each client's first process; `locks` and `data` are names. Lanes are sorted by
  /// client number, so that a client is on the same side in every picture. Locks get no lane if the
  /// record has no service events.
  Participants(const Outcome& outcome, std::vector<std::int64_t> clients,
               std::vector<std::string> locks, std::string data);

  const std::vector<std::int64_t>& clients() const { return clients_; }
  const std::vector<std::string>& locks() const { return locks_; }
  const std::string& data() const { return data_; }  // empty if no resource was accessed

  /// Gives a lane without a color to a client that only sends or receives a message.
  void add_bystander(std::int64_t client);
  bool is_bystander(std::int64_t client) const { return bystanders_.contains(client); }

  /// Maps the index of each service event and fault in the record to the moment that shows it.
  void set_moments(std::map<std::size_t, std::size_t> moment_of_event,
                   std::map<std::size_t, std::size_t> moment_of_fault) {
    moment_of_fault_ = std::move(moment_of_fault);
    moment_of_event_ = std::move(moment_of_event);
  }

  ClientView client_at(std::int64_t process, Instant when) const;
  /// Returns the live grants of `lock` at the service, oldest first.
  std::vector<LiveGrant> grants_at(const std::string& lock, Instant when) const;
  /// Returns the value of the resource, if the record shows it.
  std::optional<std::int64_t> value_at(WorldTime at) const;

 private:
  bool expired_in_pause(const Belief& belief, WorldTime at) const;
  bool is_fault_shown_later(std::int64_t process, WorldTime begin, Instant when) const;

  const Record& record_;
  FirstProcess client_of_;
  std::vector<std::int64_t> clients_;
  std::set<std::int64_t> bystanders_{};
  std::vector<std::string> locks_;
  std::string data_;
  std::vector<WaitSpan> waits_;
  std::map<std::size_t, std::size_t> moment_of_event_{};
  std::map<std::size_t, std::size_t> moment_of_fault_{};
};

}  // namespace lockstep::reports
