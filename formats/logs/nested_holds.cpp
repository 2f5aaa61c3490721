#include "formats/logs/nested_holds.hpp"

#include <fmt/core.h>

#include <map>
#include <utility>
#include <vector>

#include "core/sorting.hpp"
#include "formats/logs/event_names.hpp"

namespace lockstep {

void report_nested_holds(LockLog& log) {
  std::vector<const LockEvent*> events;
  for (const LockEvent& event : log.events) {
    const bool changes_holder = event.act == LockAct::acquired || event.act == LockAct::released;
    if (changes_holder && event.who.empty() && !event.host.empty()) events.push_back(&event);
  }
  sort_stably_by(events, &LockEvent::time);
  struct Depth {
    std::size_t current = 0;
    bool nested = false;
  };
  std::map<std::pair<std::string_view, std::string_view>, Depth> depths;  // by host and lock
  for (const LockEvent* event : events) {
    Depth& depth = depths[{event->host, event->key}];
    if (event->act == LockAct::acquired) {
      depth.nested = ++depth.current > 1;
    } else if (depth.current > 0 && --depth.current == 0 && depth.nested) {
      log.ambiguities.push_back(fmt::format(
          "{0} took {1} while it held it. If several write as {0}, two held it: tell them apart "
          "with --field NAME=owner or --line. If one entered twice, add --model reentrant-mutex",
          event->host, lock_display_name(*event)));
      return;
    }
  }
}

}  // namespace lockstep
