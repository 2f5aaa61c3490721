#pragma once
// Locks that a server grants in the order in which it was asked: who asked and who left is in its
// log, and who held follows from that.

#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

class LockQueue {
 public:
  explicit LockQueue(LockLog& log) : log_(log) {}

  /// Waits for its turn, and holds once nobody is before it. LockEvent::act is not looked at.
  /// A holder that asks again has it once more, as in SQL. With a ticket, such as a node of
  /// ZooKeeper, it waits for the turn of that ticket: the threads of a process share a session.
  void joins(LockEvent event, std::string ticket = {});
  /// Takes the lock if it is free, and else is refused.
  void tries(LockEvent event);
  /// Lets go, or waits no more.
  void leaves(const LockEvent& event, std::string_view ticket = {});
  /// Leaves everything: a session or a connection has ended.
  void leaves_all(const LockEvent& event);

  bool holds(const LockEvent& event) const;

 private:
  struct Request {
    LockEvent event;
    std::string ticket;
  };

  void put(LockEvent event, LockAct act);
  /// The first one holds now, as many times as it has asked.
  void hand_over(const std::deque<Request>& queue, const LockEvent& now);

  LockLog& log_;
  std::map<std::string, std::deque<Request>> queues_;  // by lock; the first one holds
};

}  // namespace lockstep
