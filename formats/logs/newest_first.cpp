#include "formats/logs/newest_first.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

/// Times must decrease within one host, because a file may contain two hosts' logs in either order.
/// A jump back by half a day or more means the next day instead (date_inference.hpp).
bool is_descending_with_ties(const std::vector<LockEvent>& events) {
  bool descends = false;
  bool ties = false;
  std::map<std::string_view, WorldTime> previous;  // by host
  for (std::size_t i = 0; i < events.size(); ++i) {
    const LockEvent& event = events[i];
    if (event.time == WorldTime{} || (i > 0 && event.time > events[i - 1].time)) return false;
    ties = ties || (i > 0 && event.time == events[i - 1].time);
    WorldTime& before = previous.try_emplace(event.host, event.time).first->second;
    descends = descends || (event.time < before && before - event.time < std::chrono::hours(12));
    before = event.time;
  }
  return descends && ties;
}

std::size_t count_unmatched_releases(const std::vector<LockEvent>& events, bool reversed) {
  std::vector<std::size_t> order(events.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  if (reversed) std::ranges::reverse(order);
  sort_stably_by(order, [&](std::size_t i) { return events[i].time; });
  std::map<std::tuple<std::string_view, std::string_view, std::string_view>, std::size_t> depths;
  std::size_t count = 0;
  for (const std::size_t i : order) {
    const LockEvent& event = events[i];
    std::size_t& depth = depths[{event.host, event.who, event.key}];
    if (event.act == LockAct::acquired) ++depth;
    if (event.act != LockAct::released) continue;
    if (depth == 0) {
      ++count;
    } else {
      --depth;
    }
  }
  return count;
}

}  // namespace

void reverse_if_newest_first(LockLog& log) {
  if (!is_descending_with_ties(log.events)) return;
  if (count_unmatched_releases(log.events, true) > count_unmatched_releases(log.events, false))
    return;
  std::ranges::reverse(log.events);
  for (auto& [act, example] : log.examples) example.event = log.events.size() - 1 - example.event;
  log.notes.emplace_back("the newest line stands first: the file was read from its end");
}

}  // namespace lockstep
