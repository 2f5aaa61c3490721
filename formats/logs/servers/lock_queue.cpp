#include "formats/logs/servers/lock_queue.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace lockstep {

void LockQueue::put(LockEvent event, LockAct act) {
  event.act = act;
  log_.events.push_back(std::move(event));
}

void LockQueue::joins(LockEvent event, std::string ticket) {
  const bool again = ticket.empty() && holds(event);
  std::deque<Request>& queue = queues_[event.key];
  put(event, LockAct::asks);
  if (queue.empty() || again) put(event, LockAct::takes);
  queue.insert(again ? queue.begin() : queue.end(), {std::move(event), std::move(ticket)});
}

void LockQueue::tries(LockEvent event) {
  if (queues_[event.key].empty() || holds(event)) {
    joins(std::move(event));
    return;
  }
  put(event, LockAct::asks);
  put(std::move(event), LockAct::refused);
}

void LockQueue::leaves(const LockEvent& event, std::string_view ticket) {
  const auto found = queues_.find(event.key);
  if (found == queues_.end()) return;
  std::deque<Request>& queue = found->second;
  const auto one = std::ranges::find_if(queue, [&](const Request& other) {
    return other.event.who == event.who && other.ticket == ticket;
  });
  if (one == queue.end()) return;
  const bool held = one == queue.begin();
  queue.erase(one);
  put(event, held ? LockAct::lets_go : LockAct::refused);
  if (held && !queue.empty() && !(ticket.empty() && holds(event))) hand_over(queue, event);
}

void LockQueue::hand_over(const std::deque<Request>& queue, const LockEvent& now) {
  for (const Request& request : queue) {
    LockEvent next = request.event;
    if (next.who != queue.front().event.who) return;
    next.time = now.time;
    next.at = now.at;
    put(std::move(next), LockAct::takes);
    if (!request.ticket.empty()) return;
  }
}

void LockQueue::leaves_all(const LockEvent& event) {
  std::vector<Request> own;
  for (const auto& [key, queue] : queues_) {
    // The last first, so that it hands nothing over to itself.
    std::copy_if(queue.rbegin(), queue.rend(), std::back_inserter(own),
                 [&](const Request& one) { return one.event.who == event.who; });
  }
  for (const Request& request : own) {
    LockEvent one = event;
    one.key = request.event.key;
    leaves(one, request.ticket);
  }
}

bool LockQueue::holds(const LockEvent& event) const {
  const auto found = queues_.find(event.key);
  return found != queues_.end() && !found->second.empty() &&
         found->second.front().event.who == event.who;
}

}  // namespace lockstep
