#include "cli/cli.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <exception>
#include <optional>
#include <sstream>
#include <system_error>

#include "cli/command_line.hpp"
#include "cli/grammar/command.hpp"
#include "cli/input/plug_in.hpp"
#include "cli/input/project_file.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/guard.hpp"
#include "cli/output/json_envelope.hpp"
#include "cli/verbs.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

struct Dispatch {
  VerbContext context;

  Checked<ExitCode> operator()(const DemoRequest& r) const { return demo(r, context); }
  Checked<ExitCode> operator()(const ListRequest& r) const { return list(r, context); }
  Checked<ExitCode> operator()(const RunRequest& r) const { return run_one(r, context); }
  Checked<ExitCode> operator()(const SweepRequest& r) const { return sweep_seeds(r, context); }
  Checked<ExitCode> operator()(const TestRequest& r) const { return test_lock(r, context); }
  Checked<ExitCode> operator()(const MergeRequest& r) const { return merge_files(r, context); }
  Checked<ExitCode> operator()(const CampaignRequest& r) const { return show_campaign(r, context); }
  Checked<ExitCode> operator()(const MatrixRequest& r) const { return measure_cells(r, context); }
  Checked<ExitCode> operator()(const LibrariesRequest& r) const {
    return try_libraries(r, context);
  }
  Checked<ExitCode> operator()(const ExhaustRequest& r) const { return place_faults(r, context); }
  Checked<ExitCode> operator()(const ShrinkRequest& r) const { return shrink_one(r, context); }
  Checked<ExitCode> operator()(const OpenRequest& r) const { return open_folder(r, context); }
  Checked<ExitCode> operator()(const PlaygroundRequest& r) const {
    return open_playground(r, context);
  }
  Checked<ExitCode> operator()(const OddsRequest& r) const { return tell_odds(r, context); }
  Checked<ExitCode> operator()(const EnvelopeRequest& r) const { return draw_envelope(r, context); }
  Checked<ExitCode> operator()(const ReplayRequest& r) const { return replay(r, context); }
  Checked<ExitCode> operator()(const CheckRequest& r) const { return check_file(r, context); }
  Checked<ExitCode> operator()(const InitRequest& r) const { return init_project(r, context); }
  Checked<ExitCode> operator()(const NewRequest& r) const { return write_new(r, context); }
  Checked<ExitCode> operator()(const ManualRequest& r) const { return write_manual(r, context); }
  Checked<ExitCode> operator()(const LessonRequest& r) const { return lesson(r, context); }
  Checked<ExitCode> operator()(const DoctorRequest& r) const { return doctor(r, context); }
  Checked<ExitCode> operator()(const VersionRequest& r) const { return version(r, context); }
  Checked<ExitCode> operator()(const HelpRequest& r) const { return show_help(r, context); }
  Checked<ExitCode> operator()(const CompleteRequest& r) const { return complete_word(r, context); }
  Checked<ExitCode> operator()(const CheckAwaitsRequest& r) const {
    return check_awaits(r, context);
  }
};

/// Applies the global options.
template <class Command>
void complete_request(Command& command, const Request& request) {
  if constexpr (requires { command.verbose; }) command.verbose = request.verbose;
  if constexpr (requires { command.scenario; }) command.scenario.plugins = request.plugins;
}

Checked<ExitCode> run_request(Request& request, Terminal& terminal,
                              std::vector<std::string> plugins) {
  plugins.insert(plugins.end(), request.plugins.begin(), request.plugins.end());
  // The commands that the output suggests may name a file that has no project.
  std::vector<std::string> suggested = request.plugins;
  for (const std::string& plugin : project_plugins(request, plugins)) {
    plugins.push_back(plugin);
    suggested.push_back(plugin);
  }
  if (!plugins.empty()) {
    // Help must work even if LOCKSTEP_PLUGIN names a broken plugin.
    const bool is_help = std::holds_alternative<HelpRequest>(request.verb);
    const Checked<void> loaded = load_plug_ins(plugins);
    if (!loaded && !is_help) return complain(loaded.error());
    if (loaded) suggest_plug_ins(suggested);
  }
  std::visit([&](auto& chosen) { complete_request(chosen, request); }, request.verb);
  if (const auto safe = check_nothing_is_lost(request); !safe) return complain(safe.error());
  return std::visit(Dispatch{{terminal, request.json, suggested, request.verbose}}, request.verb);
}

/// These commands keep running after they have printed their JSON, so they complete it themselves.
bool prints_while_running(const Request& request) {
  const auto* const replay = std::get_if<ReplayRequest>(&request.verb);
  return std::holds_alternative<OpenRequest>(request.verb) || (replay != nullptr && replay->wait);
}

Checked<ExitCode> obey(const std::vector<std::string>& args, Terminal& terminal,
                       std::vector<std::string> plugins) {
  if (args.empty()) {
    Terminal errors{.out = terminal.err, .err = terminal.err, .width = terminal.width};
    return show_help({}, {errors}).map([](ExitCode) { return ExitCode::usage; });
  }
  Checked<Request> command = read_command_line(args);
  if (!command) {
    const std::size_t name = grammar::command_position(args);
    if (std::ranges::count(args, "--json") > 0)
      terminal.out << error_json(name < args.size() ? args[name] : "", command.error());
    return complain(command.error());
  }
  Request& request = *command;
  terminal.colours = request.colours;
  terminal.quiet = request.quiet;
  for (std::size_t i = 1; i < args.size(); ++i) {
    if (args[i - 1] != "-o" && args[i - 1] != "--output") terminal.arguments.push_back(args[i]);
  }
  if (!request.json) return run_request(request, terminal, std::move(plugins));
  std::ostringstream json;
  Terminal buffered{prints_while_running(request) ? terminal.out : json,
                    terminal.err,
                    false,
                    terminal.err_is_terminal,
                    terminal.colours,
                    terminal.no_colour_wanted,
                    terminal.quiet,
                    terminal.environment,
                    terminal.width,
                    terminal.arguments};
  Checked<ExitCode> code = run_request(request, buffered, std::move(plugins));
  terminal.out << (!code && json.view().empty() ? error_json(request.command, code.error())
                                                : with_envelope(json.str(), request.command,
                                                                code ? *code : code.error().code));
  return code;
}

bool is_failed_thread_start(const std::exception& exception) {
  const auto* error = dynamic_cast<const std::system_error*>(&exception);
  return error != nullptr && error->code() == std::errc::resource_unavailable_try_again;
}

}  // namespace

std::string VerbContext::command(std::string_view verb) const {
  return fmt::format("lockstep {}{}", verb, plug_in_flags(plugins));
}

std::string VerbContext::command(std::string_view verb, const std::string& path) const {
  return command(verb) + " " + shell_path(path);
}

ExitCode run_cli(const std::vector<std::string>& args, Terminal terminal,
                 const std::vector<std::string>& plugins) {
  try {
    const Checked<ExitCode> code = obey(args, terminal, plugins);
    terminal.out.flush();
    if (code) return *code;
    terminal.err << told(code.error());
    return code.error().code;
  } catch (const std::exception& bug) {
    if (is_failed_thread_start(bug)) {
      terminal.err
          << "error: out of memory or processes: cannot start another thread\n"
             "help: pass a lower --workers, or raise the limits of ulimit -v and ulimit -u\n";
      return ExitCode::bad_file;
    }
    terminal.err << "error: a bug in lockstep: " << printable(bug.what())
                 << "\nhelp: please report it, and include this command line\n";
    return ExitCode::internal;
  }
}

}  // namespace lockstep
