#include "harness/assess/experiments/warm_up.hpp"

#include <algorithm>

#include "core/scenario.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::assess {

bool gains_from_warm_up(Scenario scenario, const Bounds& bounds) {
  constexpr std::size_t fewest_files = 50;
  scenario.faults.clear();
  scenario.duration = 10min;  // The end of the order ends the run.
  scenario.programs.warms_up = true;
  const Outcome probe = run(
      with_order(scenario, {}),
      {.judge = false, .event_limit = bounds.events, .fresh_start = true, .check_cpu_time = false});
  if (!directed::unit_log_of(probe).is_complete || !probe.program_errors.empty()) return false;
  const EventLog& log = *probe.record.events;
  const auto first = std::ranges::find(log.events, "OPTIONS", &Event::name);
  const auto is_harmful = [&](const Event& event) {
    if (event.name == "OPTIONS")
      return !event.result.code.starts_with('4') && !event.result.is_ok();
    return event.sent < log.units->began && log.is_from_application(event) &&
           std::ranges::any_of(event.accesses, &DataAccess::writes);
  };
  return log.files_of_warm_up >= fewest_files && std::none_of(first, log.events.end(), is_harmful);
}

}  // namespace lockstep::assess
