#include "formats/logs/newest_first.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

/// One host's times must fall: the logs of two hosts may stand in a file in either order. And a
/// clock that goes back by half a day shows the next one (one_calendar.hpp).
bool falls_with_ties(const std::vector<LockEvent>& events) {
  bool falls = false;
  bool ties = false;
  std::map<std::string_view, WorldTime> above;  // by host
  for (std::size_t i = 0; i < events.size(); ++i) {
    const LockEvent& event = events[i];
    if (event.time == WorldTime{} || (i > 0 && event.time > events[i - 1].time)) return false;
    ties = ties || (i > 0 && event.time == events[i - 1].time);
    WorldTime& before = above.try_emplace(event.host, event.time).first->second;
    falls = falls || (event.time < before && before - event.time < std::chrono::hours(12));
    before = event.time;
  }
  return falls && ties;
}

std::size_t releases_of_nothing(const std::vector<LockEvent>& events, bool turned) {
  std::vector<std::size_t> order(events.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  if (turned) std::reverse(order.begin(), order.end());
  sort_stably_by(order, [&](std::size_t i) { return events[i].time; });
  std::map<std::tuple<std::string_view, std::string_view, std::string_view>, std::size_t> depths;
  std::size_t count = 0;
  for (const std::size_t i : order) {
    const LockEvent& event = events[i];
    std::size_t& depth = depths[{event.host, event.who, event.key}];
    if (event.act == LockAct::takes) ++depth;
    if (event.act != LockAct::lets_go) continue;
    if (depth == 0) {
      ++count;
    } else {
      --depth;
    }
  }
  return count;
}

}  // namespace

void turn_if_newest_first(LockLog& log) {
  if (!falls_with_ties(log.events)) return;
  if (releases_of_nothing(log.events, true) > releases_of_nothing(log.events, false)) return;
  std::reverse(log.events.begin(), log.events.end());
  for (auto& [act, example] : log.examples) example.event = log.events.size() - 1 - example.event;
  log.notes.emplace_back("the newest line stands first: the file was read from its end");
}

}  // namespace lockstep
