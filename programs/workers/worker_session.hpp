#pragma once
// Turns the protocol messages and resource requests of one process into the run's history and
// beliefs, as Session does for a simulated client.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "env/guests.hpp"
#include "formats/protocols/worker_protocol.hpp"
#include "programs/workers/resource_log.hpp"
#include "workloads/resource.hpp"

namespace lockstep::workers {

using protocols::ProtocolMessage;

class WorkerSession {
 public:
  WorkerSession(Env& env, std::int64_t process, const Guests::Host& host)
      : env_(env), process_(process), host_(host) {}

  /// `pid` is the process that printed the message, or 0 if that is unknown.
  void apply(const ProtocolMessage& message, int pid);
  /// A child process has ended, and with it the holds that it was working in.
  void on_child_ended(int pid);
  /// The main process has ended. Returns the sections of the holds that it left open. Those that
  /// one of the `orphans` has reported go on.
  std::vector<std::uint64_t> end(bool successfully, const std::vector<int>& orphans = {});

  /// Writes a request to the resource into the history, and later its answer.
  void begin_request(const ResourceRequest& request);
  void end_request(const ResourceRequest& request, const ResourceAnswer& answer);

  std::int64_t process() const { return process_; }
  /// Whether it has sent a protocol message or used the resource.
  bool was_active() const { return active_; }
  void mark_active() { active_ = true; }
  /// The holds that it has not ended, oldest first.
  std::vector<OpenHold> open_holds() const;
  struct Want {
    std::string lock;
    WorldTime since{};
  };
  /// The oldest `wants` that has had no answer. Its lock is empty if there is none.
  Want oldest_want() const;
  /// Holds that ended with a child process, but that the program released later. They lasted until
  /// then, because the child had only acquired the lock for its parent.
  std::map<std::uint64_t, WorldTime>& released_late() { return released_late_; }
  /// The sections of the interrupted holds that a new one has ended since the last call.
  std::vector<std::uint64_t> take_replaced_holds() { return std::exchange(replaced_, {}); }
  /// A lock that it released more often than it acquired it, after renewals. Those may have been
  /// the holds of other threads. Empty if there is none.
  const std::string& ambiguous_lock() const { return ambiguous_lock_; }

 private:
  struct Hold {
    std::string lock;
    std::string holder;  // as the program named it; may be empty
    std::string owner;   // unique in the run; LockKeys replaces it with the service's owner value
    std::uint64_t token = 0;
    std::uint64_t section = 0;
    std::optional<SteadyTime> until{};
    std::uint64_t depth = 1;  // of a reentrant hold
    int pid = 0;              // of the process that reported it
    WorldTime since{};
    bool is_shared = false;
  };
  /// Counts of the messages about one lock.
  struct Tally {
    std::int64_t unreleased = 0;   // holds less releases
    std::int64_t unconfirmed = 0;  // `releases` less `released`
    bool renewed_without_name = false;
    bool just_released = false;        // the latest message was `releases`
    std::uint64_t ended_by_child = 0;  // the section, if that is how the latest hold ended
  };

  void on_holds(const ProtocolMessage& message);
  /// A program that has caught an exception may never print `releases` for that hold.
  bool has_lock_itself(const ProtocolMessage& message);
  void end_interrupted_hold(const ProtocolMessage& message);
  void on_releases(const ProtocolMessage& message);
  void on_released(const ProtocolMessage& message);
  void on_lost(const ProtocolMessage& message);
  /// `owner` is that of the same holder's hold in the other mode, or is empty.
  void begin_hold(const ProtocolMessage& message, std::optional<SteadyTime> until,
                  std::string owner);
  /// The hold that a `releases`, `released` or `lost` is about; null if there is none.
  Hold* hold_ended_by(const ProtocolMessage& message);
  /// It prefers a hold in the message's mode.
  Hold* find_hold(const ProtocolMessage& message, const std::string& holder);
  void forget(const Hold& hold);
  WorldTime now() const;

  Op& begin(std::string f, const std::string& key, const Hold* hold, std::string_view remark = {});
  std::int64_t finish(OpType type, std::string error = {});
  void finish_if_about(const std::string& lock, OpType type);
  void confirm_release();
  /// The open operation if it is this one, or else null.
  Op* awaited(const std::string& f, const std::string& key);

  Env& env_;
  std::int64_t process_;
  const Guests::Host& host_;
  std::vector<Hold> holds_;    // oldest first
  std::optional<Op> pending_;  // a history allows one open operation for each process
  std::map<std::pair<std::string, std::string>, WorldTime> wanted_;  // by lock and holder
  std::map<std::uint64_t, WorldTime> released_late_;                 // by section
  std::vector<std::uint64_t> replaced_;
  int speaker_ = 0;  // the process that printed the current message
  std::map<std::string, Tally> tallies_;
  std::string ambiguous_lock_;
  bool active_ = false;
};

}  // namespace lockstep::workers
