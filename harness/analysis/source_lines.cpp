#include "harness/analysis/source_lines.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <ranges>
#include <set>
#include <span>
#include <utility>

#include "core/cancellation.hpp"
#include "core/cut.hpp"
#include "core/events.hpp"
#include "core/order.hpp"
#include "core/sorting.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "formats/protocols/secret_fields.hpp"
#include "harness/analysis/printed_stacks.hpp"
#include "harness/run.hpp"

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
  if (package.empty()) return;
  for (CallStack& stack : std::views::values(stacks)) {
    std::erase_if(stack.installed,
                  [&](const SourceLine& frame) { return frame.library != package; });
    stack.frames = std::exchange(stack.installed, {});
    stack.called = 0;
  }
}

/// A report shows this many lines before and after a line.
constexpr int surrounding_lines = 3;
constexpr std::size_t longest_source_line = 200;

void add_source_text(SourceLine& frame) {
  std::error_code absent;
  if (!std::filesystem::is_regular_file(frame.file, absent)) return;
  frame.first_surrounding = std::max(frame.line - surrounding_lines, 1);
  std::ifstream in(frame.file);
  std::string line;
  for (int number = 1; number <= frame.line + surrounding_lines && std::getline(in, line);
       ++number) {
    if (number < frame.first_surrounding) continue;
    line = cut(without_secret_literals(line), longest_source_line);
    line.erase(line.find_last_not_of(" \t\r") + 1);
    frame.surrounding.push_back(line);
    // Ruby's tool gives the last line of a method, which says nothing about the request.
    if (number == frame.line && !frame.function.ends_with(ends_on_this_line))
      frame.text = line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
  }
}

/// Reads the lines from their files, and makes the paths of the program's own code relative.
void add_source_text(CallStack& stack) {
  std::error_code error;
  const std::string here = std::filesystem::current_path(error).string() + "/";
  for (SourceLine& frame : stack.frames) {
    add_source_text(frame);
    if (frame.file.starts_with(here)) frame.file.erase(0, here.size());
  }
  for (SourceLine& frame : std::span(stack.installed).first(stack.called)) add_source_text(frame);
  for (CallStack& requester : stack.requester) add_source_text(requester);
}

WantedStack sender_of(const Event& event) {
  return {event.index, event.client, event.sender.thread, event.sent};
}

std::vector<WantedStack> senders_of(const std::vector<StoryStep>& steps, const Outcome& outcome) {
  std::vector<WantedStack> senders;
  for (const StoryStep& step : steps) {
    if (step.detail.event) {
      senders.push_back(sender_of(outcome.record.events->events[*step.detail.event]));
    } else if (const std::optional<std::size_t> message = step.detail.message) {
      senders.push_back({first_traced_message + *message, step.who, WantedStack::any_thread,
                         outcome.trace.entries[*message].at});
    }
  }
  return senders;
}

/// Only requests of another kind show which frames are helpers that send every request.
void add_other_requests(const EventLog& log, std::vector<WantedStack>& senders) {
  constexpr std::size_t enough_shapes = 3;
  std::set<std::string_view> shapes;
  for (const WantedStack& sender : senders) {
    if (sender.event >= first_traced_message) return;
    shapes.insert(log.events[sender.event].shape);
  }
  for (const Event& event : log.events) {
    if (shapes.empty() || shapes.size() >= enough_shapes) return;
    if (event.connection && event.action != Event::Action::received &&
        log.is_from_application(event) && shapes.insert(event.shape).second)
      senders.push_back(sender_of(event));
  }
}

/// A thread dump needs a replay for each request, so only the first `dumps` get one.
void read_stacks_of(std::vector<WantedStack> senders, std::size_t dumps, Outcome& outcome,
                    const Bounds& bounds) {
  constexpr std::size_t most_stacks = 16;
  if (senders.empty()) return;
  if (senders.size() > most_stacks) senders.resize(most_stacks);
  add_other_requests(*outcome.record.events, senders);
  Inspection inspection{.senders = senders};
  // Only a run with a trace has the events for printed lines, which change the events' numbers.
  const RunOptions options{.trace = !outcome.trace.entries.empty(),
                           .judge = false,
                           .event_limit = bounds.events,
                           .check_cpu_time = false,
                           .inspection = &inspection};
  if (run(outcome.scenario, options).digest != outcome.digest) {
    if (!CancellationScope::is_cancelled()) {
      outcome.stacks[senders.front().event].help =
          "run it again while no file changes. The replay that reads them differed from this run";
    }
    return;
  }
  outcome.stacks = std::move(inspection.stacks);
  add_node_frames(outcome, bounds);
  for (const WantedStack& sender : senders | std::views::take(dumps))
    add_dumped_frames(outcome, sender, bounds);
  if (!outcome.record.application.requests.empty() || is_directed(outcome.scenario))
    use_installed_application(outcome.stacks);
  for (CallStack& stack : std::views::values(outcome.stacks)) add_source_text(stack);
}

/// The failing run may never get to the end of the window. The statements in between show which
/// frames are only helpers.
void read_stacks_of_window(const Diagnosis& diagnosis, Outcome& outcome, const Bounds& bounds) {
  const auto is_readable = [](const auto& one) {
    return !one.second.frames.empty() || !one.second.runtime.empty();
  };
  if (!outcome.experiment || std::ranges::none_of(outcome.stacks, is_readable)) return;
  Experiment experiment = *outcome.experiment;
  const EventLog& log = *experiment.control.record.events;
  std::vector<WantedStack> senders = senders_of(diagnosis.window, experiment.control);
  for (const std::size_t visit :
       experiment.visits | std::views::drop(experiment.first) | std::views::take(6)) {
    if (const auto event = log.visits[visit].event)
      senders.push_back(sender_of(log.events[*event]));
  }
  read_stacks_of(std::move(senders), diagnosis.window.size(), experiment.control, bounds);
  outcome.experiment = std::make_shared<const Experiment>(std::move(experiment));
}

}  // namespace

void find_source_lines(Outcome& outcome, const Bounds& bounds) {
  constexpr std::size_t dumps = 3;
  if (!outcome.record.events) return;
  std::optional<Diagnosis> diagnosis = diagnose(outcome);
  if (!diagnosis) return;
  std::vector<StoryStep>& steps = diagnosis->steps;
  sort_stably_by(steps, [](const StoryStep& step) {
    const int rank = step.detail.code_rank;
    return std::tuple(rank == 0, rank, -static_cast<int>(step.importance));
  });
  read_stacks_of(senders_of(steps, outcome), diagnosis->window.empty() ? dumps : 0, outcome,
                 bounds);
  read_stacks_of_window(*diagnosis, outcome, bounds);
  const auto silence = std::ranges::find(steps, StepFlag::silence, &StoryStep::flag);
  if (silence == steps.end()) return;
  add_waiting_stacks(outcome, silence->who, bounds);
  for (CallStack& stack : outcome.waiting_stacks) add_source_text(stack);
}

}  // namespace lockstep
