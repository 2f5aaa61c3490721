// lockstep replay: a saved run again, compared with what it was.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "cli/commands/freeze_run.hpp"
#include "cli/commands/run_steps.hpp"
#include "cli/input/checkout.hpp"
#include "cli/input/scenario_file.hpp"
#include "cli/output/result.hpp"
#include "cli/verbs.hpp"
#include "engine/saved/finding_files.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/history/detect.hpp"
#include "formats/scenario/saved_outcome.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "programs/workers/command.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/export/outcome_json.hpp"

namespace lockstep {
namespace {

/// A finding outlives changes of the program, so it has no result to compare with. Neither has a
/// scenario file that lies beside the saved one.
bool has_saved_result(const SavedRun& saved) {
  namespace fs = std::filesystem;
  if (is_finding(saved.scenario_path)) return false;
  if (fs::path(saved.scenario_path).filename() == "scenario.toml") return true;
  std::error_code absent;
  return fs::exists(fs::path(saved.folder) / "outcome.json", absent) &&
         !fs::exists(fs::path(saved.folder) / "scenario.toml", absent);
}

Checked<SavedOutcome> load_outcome(const SavedRun& saved) {
  const std::string path = (std::filesystem::path(saved.folder) / "outcome.json").string();
  const FileResult<std::string> content = read_file(path);
  if (!content) {
    return complain({ExitCode::bad_file,
                     "there is no outcome.json to compare with",
                     path,
                     {},
                     "save one with: lockstep run " + shell_word(saved.scenario_path) + " -o DIR"});
  }
  FileResult<SavedOutcome> outcome = read_saved_outcome(*content);
  if (!outcome) return bad_file(path, *content, outcome.error());
  return std::move(*outcome);
}

/// Where two runs first differ: after this many events they still agreed, after that many no more.
struct Divergence {
  std::uint64_t agreed = 0;
  std::optional<Checkpoint> before{};
  std::optional<Checkpoint> now{};
};

std::optional<Divergence> divergence(const SavedOutcome& saved, const Outcome& now) {
  Divergence found;
  const std::size_t common = std::min(saved.checkpoints.size(), now.checkpoints.size());
  for (std::size_t i = 0; i < common; ++i) {
    const Checkpoint& a = saved.checkpoints[i];
    const Checkpoint& b = now.checkpoints[i];
    if (a.events != b.events || a.digest != b.digest) {
      found.before = a;
      found.now = b;
      return found;
    }
    found.agreed = a.events;
  }
  if (saved.digest == now.digest && saved.checkpoints.size() == now.checkpoints.size()) {
    return std::nullopt;
  }
  if (common < saved.checkpoints.size()) found.before = saved.checkpoints[common];
  if (common < now.checkpoints.size()) found.now = now.checkpoints[common];
  return found;
}

std::string shown(const std::optional<Checkpoint>& checkpoint) {
  if (!checkpoint) return "no checkpoint";
  return fmt::format("{:016x} after {} events", checkpoint->digest, checkpoint->events);
}

void tell_text(const SavedOutcome& saved, const Outcome& now,
               const std::optional<Divergence>& diverged, VerbContext context) {
  Terminal& terminal = context.terminal;
  if (!diverged) {
    terminal.out << terminal.paint("reproduced", Status::holds)
                 << fmt::format(": digest {:016x}, {} events, {} checkpoints match\n", now.digest,
                                now.stats.events, now.checkpoints.size());
    return;
  }
  terminal.out << terminal.paint("diverged", Status::violated)
               << fmt::format(
                      ": the replay differs from the saved run\n"
                      "  saved     digest {:016x}\n"
                      "  now       digest {:016x}\n"
                      "  matched   up to event {}\n",
                      saved.digest, now.digest, diverged->agreed);
  if (diverged->before || diverged->now) {
    terminal.out << fmt::format("  first difference: saved {}, now {}\n", shown(diverged->before),
                                shown(diverged->now));
  } else {
    terminal.out << "  first difference: after the last checkpoint\n";
  }
  terminal.out
      << "  The scenario or Lockstep has changed, or the run depends on something outside\n"
         "  the scenario. Run `lockstep doctor` to see which build this is.\n";
  if (!uses_real_programs(now.scenario)) return;
  terminal.out << fmt::format(
      "  Your program also depends on the files that it reads, and on these variables:\n"
      "  {}. To pin a variable, put `env NAME=VALUE` before the program's command.\n",
      fmt::join(workers::inherited_variables(), ", "));
}

void write_checkpoint(JsonWriter& json, std::string_view name,
                      const std::optional<Checkpoint>& checkpoint) {
  json.key(name);
  if (!checkpoint) {
    json.null();
    return;
  }
  json.object().field("events", checkpoint->events);
  json.field("digest", fmt::format("{:016x}", checkpoint->digest)).end();
}

void tell_json(const SavedOutcome& saved, const ExplainedRun& run,
               const std::optional<Divergence>& diverged, VerbContext context) {
  const Outcome& now = run.outcome;
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "replay");
  reports::write_result(json, run.report);
  json.field("same", !diverged.has_value());
  json.field("saved_digest", fmt::format("{:016x}", saved.digest));
  json.field("digest", fmt::format("{:016x}", now.digest));
  json.field("checkpoints", now.checkpoints.size());
  if (diverged) {
    json.field("agreed_events", diverged->agreed);
    write_checkpoint(json, "first_difference_saved", diverged->before);
    write_checkpoint(json, "first_difference_now", diverged->now);
  }
  json.end();
  context.terminal.out << json.text() << "\n";
}

Checked<ExitCode> replay_and_compare(const ReplayRequest& request, const SavedRun& saved,
                                     const VerbContext& context) {
  const Checked<SavedOutcome> before = load_outcome(saved);
  if (!before) return complain(before.error());
  // A run that was saved as cut short is repeated as far as it went.
  Checked<ExplainedRun> run = replayed(request, saved, {.events = before->event_limit}, context);
  if (!run) return complain(run.error());
  const std::optional<Divergence> diverged = divergence(*before, run->outcome);
  if (diverged)
    run->report.gaps.push_back({GapKind::not_repeatable, "the replay differs from the saved run"});
  const ExitCode code = exit_code_of(run->report);
  if (context.json) {
    tell_json(*before, *run, diverged, context);
  } else {
    tell_text(*before, run->outcome, diverged, context);
    context.terminal.out << steps_text(request, *run, code, context);
  }
  return code;
}

/// There is no saved result to compare with.
Checked<ExitCode> replay_scenario(const ReplayRequest& request, const SavedRun& saved,
                                  const VerbContext& context) {
  const bool prints_race = !context.json && is_race(saved);
  if (prints_race && request.output.empty() && request.exports.empty())
    return print_race(saved, context);
  const Checked<ExplainedRun> run = replayed(request, saved, {}, context);
  if (!run) return complain(run.error());
  if (prints_race) return print_race(saved, context);
  const ExitCode code = exit_code_of(run->report);
  context.terminal.out << (context.json
                               ? reports::outcome_json(run->outcome, run->report, run->wall)
                               : steps_text(request, *run, code, context));
  return code;
}

}  // namespace

Checked<ExitCode> replay(const ReplayRequest& request, VerbContext context) {
  const bool freezes = !request.until.empty();
  if (!freezes && (!request.queries.empty() || !request.commands.empty() || request.wait)) {
    return wrong_usage("--query, --exec and --wait need a frozen run", {},
                       "add --until end, or a time");
  }
  if (freezes && !request.exports.empty())
    return wrong_usage("--export needs the whole run", {}, "remove --until");
  if (!freezes && is_built_in_scenario(request.run))
    return replay_scenario(request, as_saved_run(*find_named_scenario(request.run)), context);
  const Checked<SavedRun> saved = load_run(request.run);
  if (!saved) return complain(saved.error());
  if (freezes || !is_race(*saved)) note_checkout(saved->scenario, request.run, context.terminal);
  if (freezes) return freeze_run(request, saved->scenario, context);
  return (has_saved_result(*saved) ? replay_and_compare : replay_scenario)(request, *saved,
                                                                           context);
}

}  // namespace lockstep
