#pragma once
// Models locks that a server grants in FIFO order. The server's log shows only requests and
// releases, so the queue infers who held each lock and appends those events to the log.

#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

class LockQueue {
 public:
  explicit LockQueue(LockLog& log) : log_(log) {}

  /// Adds a request, which is granted when it reaches the front. Ignores LockEvent::act.
  /// Without a ticket the lock is reentrant, as in SQL. Each ticket, such as a ZooKeeper node,
  /// waits for its own turn, because the threads of a process share one session.
  void enqueue(LockEvent event, std::string ticket = {});
  /// Grants the lock if it is free or the caller holds it. Otherwise records a refusal.
  void try_acquire(LockEvent event);
  /// Releases the lock, or cancels a waiting request.
  void remove(const LockEvent& event, std::string_view ticket = {});
  /// Removes all requests of a session or connection that has ended.
  void remove_all(const LockEvent& event);

  bool holds(const LockEvent& event) const;

 private:
  struct Request {
    LockEvent event;
    std::string ticket;
  };

  void emit(LockEvent event, LockAct act);
  /// Grants the lock to the first requester, once for each of its reentrant requests.
  void grant_next(const std::deque<Request>& queue, const LockEvent& now);

  LockLog& log_;
  std::map<std::string, std::deque<Request>> queues_;  // by lock; the front is the holder
};

}  // namespace lockstep
