#include "reports/html/picture/causal_order.hpp"

#include <algorithm>

#include "core/sorting.hpp"
#include "reports/html/picture/steps.hpp"

namespace lockstep::reports {

void sort_causally(const Outcome& outcome, std::vector<StoryStep>& steps) {
  sort_stably_by(steps, &StoryStep::at);
  const std::vector<Fault>& planned = outcome.scenario.faults;
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    const Belief* hold = event_of(*step, outcome.record.beliefs);
    if (hold == nullptr || hold->from != step->at) continue;
    const auto triggered = std::find_if(steps.begin(), step, [&](const StoryStep& earlier) {
      const FaultSpan* fault = event_of(earlier, outcome.record.faults);
      return fault != nullptr && earlier.at == hold->from && fault->fault < planned.size() &&
             !planned[fault->fault].when.step.empty();
    });
    std::rotate(triggered, step, step + 1);
  }
}

}  // namespace lockstep::reports
