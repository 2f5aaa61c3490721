#pragma once
// Follows who waits for a reported lock, by the clients' requests. It serves during a run and
// after.

#include <map>
#include <string>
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

  /// The client's attempts at the lock in that period, the oldest first.
  std::vector<const Event*> attempts(const std::string& client, const std::string& lock,
                                     WorldTime from, WorldTime to) const;

  /// Whether the client waits to be woken at that time: it has a request without a reply, or a
  /// subscription, or its latest request has set a watch.
  bool is_blocked(const std::string& client, WorldTime at) const;

 private:
  struct Client {
    std::map<std::string, std::vector<const Event*>> attempts;  // by lock
    std::map<std::size_t, std::vector<const Event*>> requests;  // by connection
  };

  const EventLog& log_;
  LockUses uses_;
  std::map<std::string, Client> clients_;
  std::size_t events_read_ = 0;
};

/// Whether a hold began after the last fault had ended. A leader's may be older, if it goes on.
bool was_held_after_faults(const Record& record, bool is_kept_by_leader);

}  // namespace lockstep
