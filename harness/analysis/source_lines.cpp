#include "harness/analysis/source_lines.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>

#include "core/cancellation.hpp"
#include "core/events.hpp"
#include "core/order.hpp"
#include "core/sorting.hpp"
#include "harness/analysis/printed_stacks.hpp"
#include "harness/run.hpp"
#include "reports/diagnosis/diagnosis.hpp"

namespace lockstep {
namespace {

using StacksByEvent = std::map<std::size_t, CallStack>;

/// Of the installed packages, the application is the one in which the stacks of different
/// statements part, and which has the most other packages between itself and the socket.
std::string application_package(const StacksByEvent& stacks) {
  std::map<std::string, int> partings;
  for (const CallStack& one : std::views::values(stacks)) {
    for (const CallStack& other : std::views::values(stacks)) {
      const auto frame = std::mismatch(one.installed.rbegin(), one.installed.rend(),
                                       other.installed.rbegin(), other.installed.rend())
                             .first;
      if (frame != one.installed.rend()) ++partings[frame->library];
    }
  }
  int most = 0;
  for (const int count : std::views::values(partings)) most = std::max(most, count);
  std::string application;
  std::size_t most_callees = 0;
  for (const CallStack& one : std::views::values(stacks)) {
    std::set<std::string> packages;
    for (const SourceLine& frame : one.installed) {
      const bool parts_often = most > 0 && 8 * partings[frame.library] >= most;
      if (!packages.insert(frame.library).second || !parts_often || packages.size() <= most_callees)
        continue;
      application = frame.library;
      most_callees = packages.size();
    }
  }
  return application;
}

/// One line outside any function, which all stacks have in common, only starts the program.
void use_installed_application(StacksByEvent& stacks) {
  const auto only_starts = [&](const auto& one) {
    const std::vector<SourceLine>& frames = one.second.frames;
    return frames == stacks.begin()->second.frames &&
           (frames.empty() || frames.front().function.starts_with('<'));
  };
  if (!std::ranges::all_of(stacks, only_starts)) return;
  const std::string package = application_package(stacks);
  for (CallStack& stack : std::views::values(stacks)) {
    std::erase_if(stack.installed,
                  [&](const SourceLine& frame) { return frame.library != package; });
    if (!package.empty()) stack.frames = stack.installed;
  }
}

/// A JVM needs a replay for each event, so only the first `jvm_events` get its frames.
void read_stacks_of(const std::vector<std::size_t>& events, std::size_t jvm_events,
                    Outcome& outcome, const Bounds& bounds) {
  constexpr std::size_t most_stacks = 16;
  const EventLog& log = *outcome.record.events;
  Inspection inspection;
  for (const std::size_t index : events | std::views::take(most_stacks)) {
    const Event& event = log.events[index];
    inspection.senders.push_back({event.index, event.client, event.sender.thread, event.sent});
  }
  if (inspection.senders.empty()) return;
  // Only a run with a trace has the events for printed lines, which change the events' numbers.
  const RunOptions options{.trace = !outcome.trace.entries.empty(),
                           .judge = false,
                           .event_limit = bounds.events,
                           .check_cpu_time = false,
                           .inspection = &inspection};
  if (run(outcome.scenario, options).digest != outcome.digest) {
    if (!CancellationScope::is_cancelled()) {
      outcome.stacks[inspection.senders.front().event].help =
          "run it again while no file changes. The replay that reads them differed from this run";
    }
    return;
  }
  if (!outcome.record.application.requests.empty() || is_directed(outcome.scenario))
    use_installed_application(inspection.stacks);
  outcome.stacks = std::move(inspection.stacks);
  add_node_frames(outcome, bounds);
  for (const std::size_t event : events | std::views::take(jvm_events))
    add_jvm_frames(outcome, event, bounds);
  std::error_code error;
  const std::string here = std::filesystem::current_path(error).string() + "/";
  for (auto& [event, stack] : outcome.stacks) {
    for (SourceLine& frame : stack.frames) {
      if (frame.file.starts_with(here)) frame.file.erase(0, here.size());
    }
  }
}

std::vector<std::size_t> events_behind(const std::vector<reports::StoryStep>& steps) {
  std::vector<std::size_t> events;
  for (const reports::StoryStep& step : steps) {
    if (step.detail.event) events.push_back(*step.detail.event);
  }
  return events;
}

}  // namespace

void find_source_lines(Outcome& outcome, const Bounds& bounds) {
  if (!outcome.record.events) return;
  std::optional<reports::Diagnosis> diagnosis = reports::diagnose(outcome);
  if (!diagnosis) return;
  sort_stably_by(diagnosis->steps,
                 [](const reports::StoryStep& step) { return -static_cast<int>(step.importance); });
  read_stacks_of(events_behind(diagnosis->steps), diagnosis->window.empty() ? 1 : 0, outcome,
                 bounds);
  const auto is_readable = [](const auto& one) {
    return !one.second.frames.empty() || !one.second.runtime.empty();
  };
  if (!outcome.experiment || std::ranges::none_of(outcome.stacks, is_readable)) return;
  // The failing run may never get to the end of the window. The statements in between show which
  // frames are only helpers.
  Experiment experiment = *outcome.experiment;
  std::vector<std::size_t> events = events_behind(diagnosis->window);
  for (const std::size_t visit :
       experiment.visits | std::views::drop(experiment.first) | std::views::take(6)) {
    if (const auto event = experiment.control.record.events->visits[visit].event)
      events.push_back(*event);
  }
  read_stacks_of(events, diagnosis->window.size(), experiment.control, bounds);
  outcome.experiment = std::make_shared<const Experiment>(std::move(experiment));
}

}  // namespace lockstep
