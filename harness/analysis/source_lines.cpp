#include "harness/analysis/source_lines.hpp"

#include <filesystem>

#include "core/events.hpp"
#include "core/sorting.hpp"
#include "harness/run.hpp"
#include "reports/diagnosis/diagnosis.hpp"

namespace lockstep {

void find_source_lines(Outcome& outcome, const Bounds& bounds) {
  constexpr std::size_t most_stacks = 16;
  if (!outcome.record.events) return;
  const std::optional<reports::Diagnosis> diagnosis = reports::diagnose(outcome);
  if (!diagnosis) return;
  Inspection inspection;
  std::vector<reports::StoryStep> steps = diagnosis->steps;
  sort_stably_by(steps,
                 [](const reports::StoryStep& step) { return -static_cast<int>(step.importance); });
  for (const reports::StoryStep& step : steps) {
    if (!step.detail.event || inspection.senders.size() == most_stacks) continue;
    const Event& event = outcome.record.events->events[*step.detail.event];
    inspection.senders.push_back({event.index, event.client, event.sender.thread, event.sent});
  }
  if (inspection.senders.empty()) return;
  // Only a run with a trace has the events for printed lines, which change the events' numbers.
  const RunOptions options{.trace = !outcome.trace.entries.empty(),
                           .judge = false,
                           .event_limit = bounds.events,
                           .check_cpu_time = false,
                           .inspection = &inspection};
  if (run(outcome.scenario, options).digest != outcome.digest) return;
  std::error_code error;
  const std::string here = std::filesystem::current_path(error).string() + "/";
  for (auto& [event, stack] : inspection.stacks) {
    for (SourceLine& frame : stack.frames) {
      if (frame.file.starts_with(here)) frame.file.erase(0, here.size());
    }
  }
  outcome.stacks = std::move(inspection.stacks);
}

}  // namespace lockstep
