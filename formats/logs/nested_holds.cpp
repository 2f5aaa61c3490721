#include "formats/logs/nested_holds.hpp"

#include <fmt/core.h>

#include <map>
#include <utility>
#include <vector>

#include "core/sorting.hpp"
#include "formats/logs/event_names.hpp"

namespace lockstep {

void doubt_nested_holds(LockLog& log) {
  std::vector<const LockEvent*> events;
  for (const LockEvent& event : log.events) {
    const bool of_a_hold = event.act == LockAct::takes || event.act == LockAct::lets_go;
    if (of_a_hold && event.who.empty() && !event.host.empty()) events.push_back(&event);
  }
  sort_stably_by(events, &LockEvent::time);
  struct Depth {
    std::size_t now = 0;
    bool nested = false;
  };
  std::map<std::pair<std::string_view, std::string_view>, Depth> depths;  // by host and lock
  for (const LockEvent* event : events) {
    Depth& depth = depths[{event->host, event->key}];
    if (event->act == LockAct::takes) {
      depth.nested = ++depth.now > 1;
    } else if (depth.now > 0 && --depth.now == 0 && depth.nested) {
      log.doubts.push_back(fmt::format(
          "{0} took {1} while it held it. If several write as {0}, two held it: tell them apart "
          "with --field NAME=owner or --line. If one entered twice, add --model reentrant-mutex",
          event->host, lock_told(*event)));
      return;
    }
  }
}

}  // namespace lockstep
