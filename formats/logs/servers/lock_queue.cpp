#include "formats/logs/servers/lock_queue.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace lockstep {

void LockQueue::emit(LockEvent event, LockAct act) {
  event.act = act;
  log_.events.push_back(std::move(event));
}

void LockQueue::enqueue(LockEvent event, std::string ticket) {
  const bool reentrant = ticket.empty() && holds(event);
  std::deque<Request>& queue = queues_[event.key];
  emit(event, LockAct::requested);
  if (queue.empty() || reentrant) emit(event, LockAct::acquired);
  queue.insert(reentrant ? queue.begin() : queue.end(), {std::move(event), std::move(ticket)});
}

void LockQueue::try_acquire(LockEvent event) {
  if (queues_[event.key].empty() || holds(event)) {
    enqueue(std::move(event));
    return;
  }
  emit(event, LockAct::requested);
  emit(std::move(event), LockAct::refused);
}

void LockQueue::remove(const LockEvent& event, std::string_view ticket) {
  const auto found = queues_.find(event.key);
  if (found == queues_.end()) return;
  std::deque<Request>& queue = found->second;
  const auto one = std::ranges::find_if(queue, [&](const Request& other) {
    return other.event.who == event.who && other.ticket == ticket;
  });
  if (one == queue.end()) return;
  const bool held = one == queue.begin();
  queue.erase(one);
  emit(event, held ? LockAct::released : LockAct::refused);
  if (held && !queue.empty() && !(ticket.empty() && holds(event))) grant_next(queue, event);
}

void LockQueue::grant_next(const std::deque<Request>& queue, const LockEvent& now) {
  for (const Request& request : queue) {
    LockEvent next = request.event;
    if (next.who != queue.front().event.who) return;
    next.time = now.time;
    next.at = now.at;
    emit(std::move(next), LockAct::acquired);
    if (!request.ticket.empty()) return;
  }
}

void LockQueue::remove_all(const LockEvent& event) {
  std::vector<Request> requests;
  for (const auto& [key, queue] : queues_) {
    // Remove in reverse order, so that the session never hands a lock over to itself.
    std::copy_if(queue.rbegin(), queue.rend(), std::back_inserter(requests),
                 [&](const Request& one) { return one.event.who == event.who; });
  }
  for (const Request& request : requests) {
    LockEvent one = event;
    one.key = request.event.key;
    remove(one, request.ticket);
  }
}

bool LockQueue::holds(const LockEvent& event) const {
  const auto found = queues_.find(event.key);
  return found != queues_.end() && !found->second.empty() &&
         found->second.front().event.who == event.who;
}

}  // namespace lockstep
