#include "cli/commands/freeze_run.hpp"

#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>

#include "cli/output/result.hpp"
#include "cli/output/staging.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view step_prefix = "step:";

Checked<WorldTime> time_of_step(const ReplayRequest& request, const Scenario& scenario) {
  const std::string_view digits = std::string_view(request.until).substr(step_prefix.size());
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  const std::string where = "--until " + request.until;
  if (error != std::errc() || end != digits.data() + digits.size() || number == 0) {
    return wrong_usage("a step is a number from 1", where, "for example: --until step:4");
  }
  const auto diagnosis = diagnose(explained_run(scenario).outcome);
  if (!diagnosis)
    return wrong_usage("the run has no failure, so it has no steps", where, "give a time instead");
  if (number > diagnosis->steps.size()) {
    return wrong_usage("the evidence has only " + counted(diagnosis->steps.size(), "step"), where,
                       "`lockstep replay` without --until lists them");
  }
  return diagnosis->steps[number - 1].at;
}

Checked<WorldTime> time_to_freeze(const ReplayRequest& request, const Scenario& scenario) {
  if (request.until == "end") return WorldTime::max();
  if (request.until.starts_with(step_prefix)) return time_of_step(request, scenario);
  Duration time{};
  if (parse_duration(request.until, time) && time > 0s) return WorldTime(time);
  return wrong_usage(
      "this is not a time with a unit, a step, or end", "--until " + request.until,
      "give a positive time with a unit such as 1.5s, a step such as step:4, or end");
}

/// "db: SELECT 1" names its service.
FrozenProbe query_of(const std::string& text) {
  const std::size_t end = text.find(' ');
  if (end == std::string::npos || end < 2 || text[end - 1] != ':') return {text, true};
  return {text.substr(end + 1), true, text.substr(0, end - 1)};
}

/// Throws std::system_error.
void save_state(const std::string& folder, const std::vector<FrozenNode>& nodes,
                const std::vector<NodeLog>& logs) {
  StagingDirectory staging(fs::absolute(fs::path(folder) / "").lexically_normal().parent_path());
  for (const OutputFile& log : log_files(logs)) staging.add(log);
  for (const FrozenNode& node : nodes) {
    for (const auto& [path, source] : node.files) {
      const fs::path target = node.name / fs::path(path).lexically_normal().relative_path();
      const std::ifstream in(source, std::ios::binary);
      if (!in) throw std::system_error(errno, std::generic_category(), node.name + ":" + path);
      std::ostringstream content;
      content << in.rdbuf();
      staging.add_directories(target.parent_path());
      staging.add({target.string(), content.str()});
    }
  }
  staging.publish();
}

std::string frozen_text(WorldTime at, const std::vector<FrozenNode>& nodes, const Freeze& freeze) {
  constexpr std::size_t longest_command = 52;
  std::string text =
      fmt::format("Frozen at {} s\n\n{:<12} {:>8}  Command\n", to_text(at), "Node", "PID");
  for (const FrozenNode& node : nodes) {
    for (const FrozenProcess& process : node.processes) {
      text += fmt::format("{} {:>8}  {}\n", padded(printable(node.name), 12), process.pid,
                          shortened(printable(process.command), longest_command));
    }
  }
  for (const FrozenProbe& probe : freeze.probes) {
    text += fmt::format("\n{} {}\n", probe.is_query ? ">" : "$", printable(probe.text));
    for (std::string line : probe.output) {
      std::ranges::replace(line, '\t', '|');
      text += printable(line) + "\n";
    }
    if (!probe.error.empty()) text += "error: " + printable(probe.error) + "\n";
  }
  return text;
}

std::string frozen_json(WorldTime at, const std::vector<FrozenNode>& nodes, const Freeze& freeze) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "freeze").field("at_ns", nanos(at));
  json.field("status", "ok");
  json.key("processes").array();
  for (const FrozenNode& node : nodes) {
    for (const FrozenProcess& process : node.processes) {
      json.object()
          .field("node", node.name)
          .field("pid", process.pid)
          .field("command", process.command)
          .end();
    }
  }
  json.end().key("probes").array();
  for (const FrozenProbe& probe : freeze.probes) {
    json.object()
        .field("text", probe.text)
        .field("output", probe.output)
        .field("error", probe.error)
        .end();
  }
  json.end().end();
  return json.text() + "\n";
}

/// Somebody at a terminal who has asked for nothing else wants to attach a debugger.
void wait_for_debugger(const ReplayRequest& request, const VerbContext& context) {
  const bool only_freezes =
      request.queries.empty() && request.commands.empty() && request.output.empty();
  const bool is_interactive = context.terminal.out_is_terminal && ::isatty(STDIN_FILENO) == 1;
  if (request.wait || (only_freezes && is_interactive)) {
    context.terminal.err << "\nAttach with `gdb -p PID` or `py-spy dump --nonblocking --pid PID`. "
                            "Press Enter to end the run.\n"
                         << std::flush;
    std::string line;
    std::getline(std::cin, line);
  } else if (only_freezes && !context.terminal.quiet) {
    context.terminal.err
        << "note: these processes end with this command. To keep them, add --wait\n";
  }
}

}  // namespace

Checked<ExitCode> freeze_run(const ReplayRequest& request, const Scenario& scenario,
                             VerbContext context) {
  if (!uses_real_programs(scenario)) {
    return wrong_usage("a built-in lock has no processes or files", "--until " + request.until,
                       "to see its messages, run: " + context.command("replay", request.run));
  }
  std::error_code absent;
  if (fs::exists(request.output, absent) &&
      !(fs::is_directory(request.output, absent) && fs::is_empty(request.output, absent))) {
    return wrong_usage("the files of the nodes need a new or empty directory",
                       "-o " + request.output, "choose another directory with -o");
  }
  const Checked<WorldTime> until = time_to_freeze(request, scenario);
  if (!until) return complain(until.error());
  Inspection inspection;
  Freeze& freeze = inspection.freeze.emplace(Freeze{*until});
  for (const std::string& query : request.queries) freeze.probes.push_back(query_of(query));
  for (const std::string& command : request.commands) freeze.probes.push_back({command});
  std::optional<WorldTime> frozen_at;
  std::string write_error;
  freeze.on_frozen = [&](WorldTime at, const std::vector<FrozenNode>& nodes,
                         const std::vector<NodeLog>& logs) {
    frozen_at = at;
    try {
      if (!request.output.empty()) save_state(request.output, nodes, logs);
    } catch (const std::system_error& failure) {
      write_error = failure.what();
    }
  };
  freeze.on_stopped = [&](const std::vector<FrozenNode>& nodes) {
    Terminal& terminal = context.terminal;
    if (*until != WorldTime::max() && frozen_at < *until) {
      terminal.err << fmt::format("warning: the run ended at {} s, before that time\n",
                                  to_text(*frozen_at));
    }
    terminal.out << (context.json ? frozen_json : frozen_text)(*frozen_at, nodes, freeze)
                 << std::flush;
    if (!request.output.empty() && write_error.empty() && !terminal.quiet) {
      terminal.err << "saved the logs and files to " << printable(request.output) << "\n";
    }
    wait_for_debugger(request, context);
  };
  const std::string problem = run_until_frozen(scenario, inspection);
  if (!frozen_at) {
    return complain({ExitCode::undecided, "the run did not get that far: " + problem, request.run});
  }
  if (!write_error.empty()) {
    return complain({ExitCode::bad_file, "the directory cannot be written: " + write_error,
                     "-o " + request.output});
  }
  const auto has_failed = [](const FrozenProbe& probe) { return !probe.error.empty(); };
  return std::ranges::any_of(freeze.probes, has_failed) ? ExitCode::undecided : ExitCode::met;
}

}  // namespace lockstep
