#include "harness/analysis/printed_stacks.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <iomanip>
#include <limits>
#include <sstream>

#include "core/events.hpp"
#include "core/order.hpp"
#include "core/packages.hpp"
#include "harness/analysis/thread_dumps.hpp"
#include "harness/run.hpp"
#include "node_hook_embedded.hpp"

namespace lockstep {
namespace {

/// A runtime needs less than this to print its threads.
constexpr Duration time_to_dump = 500ms;

Outcome traced_replay(const Outcome& outcome, Inspection& inspection, const Bounds& bounds,
                      std::optional<WorldTime> horizon = {}) {
  RunOptions options{.trace = true,
                     .judge = false,
                     .event_limit = bounds.events,
                     .check_cpu_time = false,
                     .inspection = &inspection};
  options.horizon = horizon;
  return run(outcome.scenario, options);
}

std::string log_of_node(const Outcome& outcome, const std::string& node) {
  const auto log = std::ranges::find(outcome.logs, node, &NodeLog::node);
  return log == outcome.logs.end() ? "" : log->text;
}

std::string node_options_with_hook() {
  std::string variable = "NODE_OPTIONS=--import=data:text/javascript,";
  for (const char letter : node_hook::node_stack_hook_mjs)
    variable += std::isalnum(static_cast<unsigned char>(letter)) != 0
                    ? std::string(1, letter)
                    : fmt::format("%{:02X}", int{letter});
  return variable;
}

/// A request, with the shape of the client's request before it, and the stack printed for it.
struct PrintedRequest {
  const Event* event = nullptr;
  std::string_view previous_shape{};
  std::string main_script{};
  std::vector<SourceLine> frames{};
};

/// The client's requests that are like `wanted`.
std::vector<PrintedRequest> requests_like(const Event& wanted, const EventLog& log) {
  std::vector<PrintedRequest> found;
  PrintedRequest next;
  std::optional<std::size_t> written_to;  // by the call that printed the last stack
  for (const Event& event : log.events) {
    if (event.client != wanted.client) continue;
    if (event.protocol != Protocol::output) {
      // HTTP/2 and native addons bypass the hook, so the last stack may be another request's.
      if (!written_to) written_to = event.connection;
      if (event.connection && event.connection != written_to) next.frames.clear();
      next.event = &event;
      if (event.shape == wanted.shape && event.script == wanted.script) found.push_back(next);
      if (!is_preamble(event)) next.previous_shape = event.shape;
      continue;
    }
    std::istringstream words(event.shape);
    std::string kind;
    words >> kind;
    if (kind == "lockstep-stack") {
      words >> std::quoted(next.main_script);
      next.frames.clear();
      written_to.reset();
    } else if (SourceLine frame; kind == "lockstep-frame" && words >> std::quoted(frame.file) >>
                                                                 frame.line >>
                                                                 std::quoted(frame.function)) {
      next.frames.push_back(std::move(frame));
    }
  }
  return found;
}

/// The hook changes the timing, which only a directed run does not depend on. In other runs, the
/// frames count as far as all requests in the same situation have them.
std::optional<PrintedRequest> printed_for(const Event& event, const Outcome& outcome,
                                          const EventLog& replay) {
  const std::vector<PrintedRequest> originals = requests_like(event, *outcome.record.events);
  const auto original = std::ranges::find(originals, &event, &PrintedRequest::event);
  std::vector<PrintedRequest> printed = requests_like(event, replay);
  if (original == originals.end() || printed.empty()) return std::nullopt;
  if (is_directed(outcome.scenario)) {
    const auto position = static_cast<std::size_t>(original - originals.begin());
    return position < printed.size() ? std::optional(printed[position]) : std::nullopt;
  }
  const auto differs = [&](const PrintedRequest& one) {
    return one.previous_shape != original->previous_shape;
  };
  if (!std::ranges::all_of(printed, differs)) std::erase_if(printed, differs);
  PrintedRequest common = printed.front();
  for (const PrintedRequest& other : printed) {
    std::erase_if(common.frames, [&](const SourceLine& frame) {
      return std::ranges::count(other.frames, frame) == 0;
    });
  }
  return common;
}

std::vector<std::string> files_below(const std::string& directory) {
  constexpr std::size_t most_files = 100'000;
  std::vector<std::string> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator
           one(std::filesystem::absolute(directory.empty() ? "." : directory),
               std::filesystem::directory_options::skip_permission_denied, error),
       end;
       !error && one != end && files.size() < most_files; one.increment(error))
    files.push_back(one->path().lexically_normal());
  std::ranges::sort(files);
  return files;
}

std::vector<CallStack> jvm_threads_of(const Outcome& replay, const std::string& node) {
  return threads_of_jvm(log_of_node(replay, node), files_below(replay.scenario.programs.directory));
}

}  // namespace

void add_node_frames(Outcome& outcome, const Bounds& bounds) {
  const auto is_of_node = [](const auto& one) { return one.second.runtime == "node"; };
  if (std::ranges::none_of(outcome.stacks, is_of_node)) return;
  Inspection inspection{.variables = {node_options_with_hook()}};
  const Outcome replay = traced_replay(outcome, inspection, bounds);
  for (auto& [index, stack] : outcome.stacks) {
    if (stack.runtime != "node" || !replay.record.events || index >= first_traced_message) continue;
    const std::optional<PrintedRequest> printed =
        printed_for(outcome.record.events->events[index], outcome, *replay.record.events);
    if (!printed) continue;
    // If the program is itself an installed package, that package is its own code.
    const auto is_in_project = [](const SourceLine& frame) { return !is_in_library(frame.file); };
    const std::string application =
        std::ranges::any_of(printed->frames, is_in_project) ? "" : package_of(printed->main_script);
    for (const SourceLine& frame : printed->frames)
      add_outer_frame(frame, package_of(frame.file) == application, stack);
  }
}

void add_dumped_frames(Outcome& outcome, const WantedStack& request, const Bounds& bounds) {
  const auto found = outcome.stacks.find(request.event);
  if (found == outcome.stacks.end()) return;
  CallStack& stack = found->second;
  const bool is_go = stack.runtime == "go";
  if ((!is_go && stack.runtime != "java") || !stack.frames.empty() || !stack.installed.empty())
    return;
  // The trace changes the numbers of the events, so the time and the thread identify this one.
  Inspection inspection{.senders = {request}, .may_disturb = true};
  inspection.senders.front().event = std::numeric_limits<std::size_t>::max();
  const Outcome replay = traced_replay(outcome, inspection, bounds, request.sent + time_to_dump);
  const std::vector<CallStack> threads = is_go ? goroutines_in(log_of_node(replay, request.node))
                                               : jvm_threads_of(replay, request.node);
  const auto is_sender = [&](const CallStack& one) {
    return one.thread == (is_go ? goroutine_in_syscall : stack.thread) &&
           (!one.frames.empty() || !one.installed.empty());
  };
  if (std::ranges::count_if(threads, is_sender) != 1) return;
  stack = *std::ranges::find_if(threads, is_sender);
  stack.runtime = is_go ? "go" : "java";
  if (stack.frames.empty()) add_requester(threads, stack);
}

void add_waiting_stacks(Outcome& outcome, const std::string& client, const Bounds& bounds) {
  Inspection inspection{
      .waiter = {{.node = client, .sent = outcome.record.ended_at - time_to_dump}}};
  const Outcome replay = traced_replay(outcome, inspection, bounds);
  std::vector<CallStack>& stacks = outcome.waiting_stacks = inspection.waiting_stacks;
  if (std::ranges::count(stacks, "java", &CallStack::runtime) > 0)
    stacks = jvm_threads_of(replay, client);
  if (std::ranges::count(stacks, "go", &CallStack::runtime) > 0)
    stacks = goroutines_in(log_of_node(replay, client));
}

}  // namespace lockstep
