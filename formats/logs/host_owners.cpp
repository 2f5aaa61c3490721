#include "formats/logs/host_owners.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace lockstep {
namespace {

void drop_second_hand_events(std::vector<LockEvent>& events) {
  std::set<std::pair<std::string, std::string>> first_hand;  // host, lock
  for (const LockEvent& event : events) {
    if (event.act < LockAct::other && !event.host.empty())
      first_hand.emplace(event.host, event.key);
  }
  for (LockEvent& event : events) {
    const bool of_another = !event.host.empty() && event.who != event.host;
    if (!of_another || !first_hand.contains({event.who, event.key})) continue;
    event.act = LockAct::other;
    event.who.clear();
  }
}

void drop_sole_thread_names(std::vector<LockEvent>& events) {
  std::map<std::string, std::set<std::string>> threads;  // by host
  for (const LockEvent& event : events) {
    if (event.act < LockAct::other && !event.who.empty()) threads[event.host].insert(event.who);
  }
  for (LockEvent& event : events) {
    if (!event.host.empty() && threads[event.host].size() < 2) event.who.clear();
  }
}

}  // namespace

void resolve_host_owners(std::vector<LockEvent>& events) {
  if (std::ranges::all_of(events, [](const LockEvent& event) { return event.host.empty(); }))
    return;
  drop_second_hand_events(events);
  drop_sole_thread_names(events);
}

}  // namespace lockstep
