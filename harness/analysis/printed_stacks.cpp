#include "harness/analysis/printed_stacks.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <limits>
#include <sstream>

#include "core/events.hpp"
#include "core/order.hpp"
#include "core/program_settings.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

using Frames = std::vector<SourceLine>;

constexpr std::string_view printed_stack_prefix = "lockstep-stack";

/// Before each write to a socket, it prints the program's own frames. A driver may write in a later
/// tick, which then has the frames that scheduled it.
constexpr std::string_view node_hook = R"js(
import hooks from 'node:async_hooks'; import fs from 'node:fs'; import net from 'node:net';
const key = Symbol();
function frames() {
  const saved = [Error.stackTraceLimit, Error.prepareStackTrace];
  [Error.stackTraceLimit, Error.prepareStackTrace] = [100, (error, sites) => sites];
  const sites = new Error().stack;
  [Error.stackTraceLimit, Error.prepareStackTrace] = saved;
  const own = []; let library = '';
  for (const site of sites) {
    const name = site.getFileName() || '';
    const file = name.startsWith('file://') ? decodeURI(name.slice(7)) : name;
    const installed = /^.*\/(?:node_modules|nodejs)\/((?:@[^/]+\/)?[^/]+)/.exec(file);
    if (installed) library = installed[1];
    else if (file.startsWith('/') && own.length < 5)
      own.push([file, site.getLineNumber(), site.getFunctionName() || '', library]);
  }
  return own.flat().map(one => JSON.stringify(one)).join(' ') ||
    hooks.executionAsyncResource()[key] || '';
}
hooks.createHook({init(id, type, trigger, resource) {
  if (type === 'TickObject' || type === 'Immediate') resource[key] = frames();
}}).enable();
for (const method of ['_write', '_writev']) {
  const original = net.Socket.prototype[method];
  net.Socket.prototype[method] = function (...all) {
    if (this.fd === undefined) fs.writeSync(2, 'lockstep-stack ' + frames() + '\n');
    return original.apply(this, all);
  };
})js";

SourceLine with_source_text(SourceLine frame) {
  std::ifstream in(frame.file);
  for (int i = 1; i < frame.line; ++i) in.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
  std::getline(in >> std::ws, frame.text);
  if (frame.text.ends_with('\r')) frame.text.pop_back();  // house: a source file's line
  return frame;
}

Scenario with_node_hook(Scenario scenario) {
  std::string variables =
      scenario.lock_settings.text("env") + " NODE_OPTIONS=--import=data:text/javascript,";
  for (const char letter : node_hook)
    variables += std::isalnum(static_cast<unsigned char>(letter)) != 0
                     ? std::string(1, letter)
                     : fmt::format("%{:02X}", int{letter});
  scenario.lock_settings.put("env", variables);
  return scenario;
}

/// For each request of the same node and shape, the line that was printed before it.
std::vector<std::string> lines_before(const Event& wanted, const EventLog& log) {
  std::vector<std::string> lines;
  std::string last;
  for (const Event& event : log.events) {
    if (event.client != wanted.client) continue;
    if (event.protocol == Protocol::output && event.shape.starts_with(printed_stack_prefix))
      last = event.shape.substr(printed_stack_prefix.size());
    if (event.protocol == wanted.protocol && event.shape == wanted.shape) lines.push_back(last);
  }
  return lines;
}

/// A frame names only its class and the last part of its file's name.
std::string source_file_of(const std::string& method, const std::string& file,
                           const std::vector<std::string>& sources) {
  std::string package = method.substr(0, method.rfind('.'));
  package.erase(package.rfind('.') + 1);
  std::ranges::replace(package, '.', '/');
  const std::string ending = fmt::format("/{}{}", package, file);
  const auto found =
      std::ranges::find_if(sources, [&](const std::string& one) { return one.ends_with(ending); });
  return found == sources.end() ? "" : *found;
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

/// A thread's heading has "nid=0x1f" or "nid=31", and each frame is "at a.B.c(B.java:12)".
Frames frames_in_thread_dump(const std::string& log, int thread,
                             const std::vector<std::string>& sources) {
  Frames frames;
  std::istringstream lines(log);
  bool is_wanted = false;
  for (std::string line; std::getline(lines, line);) {
    if (const std::size_t id = line.find(" nid="); id != std::string::npos) {
      int number = 0;
      std::istringstream(line.substr(id + 5)) >> std::setbase(0) >> number;
      is_wanted = number == thread;
    }
    const std::size_t at = line.find("at ");
    if (!is_wanted || at == std::string::npos) continue;
    std::istringstream parts(line.substr(at + 3));
    SourceLine frame;
    if (!(std::getline(std::getline(parts, frame.function, '('), frame.file, ':') >> frame.line))
      continue;
    frame.file = source_file_of(frame.function, frame.file, sources);
    frame.function.erase(0, frame.function.rfind('.') + 1);
    if (!frame.file.empty()) frames.push_back(with_source_text(std::move(frame)));
  }
  return frames;
}

}  // namespace

void add_node_frames(Outcome& outcome, const Bounds& bounds) {
  const auto is_of_node = [](const auto& one) { return one.second.runtime == "node"; };
  if (!runs_deployment(outcome.scenario) || std::ranges::none_of(outcome.stacks, is_of_node))
    return;
  const Outcome replay =
      run(with_node_hook(outcome.scenario),
          {.trace = true, .judge = false, .event_limit = bounds.events, .check_cpu_time = false});
  const std::deque<Event>& events = outcome.record.events->events;
  for (auto& [index, stack] : outcome.stacks) {
    if (stack.runtime != "node" || !replay.record.events) continue;
    const Event& event = events[index];
    const std::vector<std::string> lines = lines_before(event, *replay.record.events);
    auto earlier = static_cast<std::size_t>(std::ranges::count_if(events, [&](const Event& one) {
      return one.index < event.index && one.client == event.client && one.shape == event.shape;
    }));
    // The hook changes the timing, which only a directed run does not depend on.
    if (!is_directed(outcome.scenario))
      earlier =
          std::ranges::adjacent_find(lines, std::not_equal_to()) == lines.end() ? 0 : lines.size();
    std::istringstream words(earlier < lines.size() ? lines[earlier] : "");
    for (SourceLine frame; words >> std::quoted(frame.file) >> frame.line >>
                           std::quoted(frame.function) >> std::quoted(frame.library);)
      stack.frames.push_back(with_source_text(frame));
  }
}

void add_jvm_frames(Outcome& outcome, std::size_t event, const Bounds& bounds) {
  const auto stack = outcome.stacks.find(event);
  if (stack == outcome.stacks.end() || stack->second.runtime != "java" ||
      !stack->second.frames.empty())
    return;
  const Event& request = outcome.record.events->events[event];
  // The trace changes the numbers of the events, so the time and the thread identify this one.
  Inspection inspection{.senders = {{std::numeric_limits<std::size_t>::max(), request.client,
                                     request.sender.thread, request.sent}},
                        .may_disturb = true};
  RunOptions options{.trace = true,
                     .judge = false,
                     .event_limit = bounds.events,
                     .check_cpu_time = false,
                     .inspection = &inspection};
  options.horizon = request.sent + 500ms;
  const Outcome replay = run(outcome.scenario, options);
  const auto log = std::ranges::find(replay.logs, request.client, &NodeLog::node);
  if (log == replay.logs.end()) return;
  stack->second.frames =
      frames_in_thread_dump(log->text, stack->second.thread,
                            files_below(outcome.scenario.lock_settings.text("directory")));
}

}  // namespace lockstep
