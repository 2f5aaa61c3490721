// lockstep replay: a saved run again, compared with what it was.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "cli/commands/freeze_run.hpp"
#include "cli/commands/run_steps.hpp"
#include "cli/input/checkout.hpp"
#include "cli/input/scenario_file.hpp"
#include "cli/output/explained_run.hpp"
#include "cli/verbs.hpp"
#include "engine/saved/finding_files.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/history/detect.hpp"
#include "formats/scenario/saved_outcome.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "programs/workers/command.hpp"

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

void tell_json(const SavedOutcome& saved, const Outcome& now,
               const std::optional<Divergence>& diverged, VerbContext context) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "replay");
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

}  // namespace

Checked<ExitCode> replay(const ReplayRequest& request, VerbContext context) {
  const bool freezes = !request.until.empty();
  if (!freezes && (!request.queries.empty() || !request.commands.empty() || request.wait)) {
    return wrong_usage("--query, --exec and --wait need a frozen run", {},
                       "add --until end, or a time");
  }
  if (freezes && !request.exports.empty())
    return wrong_usage("--export needs the whole run", {}, "remove --until");
  if (!freezes && is_built_in_scenario(request.run)) return show_steps(request, context);
  const Checked<SavedRun> saved = load_run(request.run);
  if (!saved) return complain(saved.error());
  if (!freezes && !has_saved_result(*saved)) return show_steps(request, context);
  note_checkout(saved->scenario, request.run, context.terminal);
  if (freezes) return freeze_run(request, saved->scenario, context);
  const Checked<SavedOutcome> before = load_outcome(*saved);
  if (!before) return complain(before.error());
  const Bounds bounds{.events = before->event_limit};
  const TimedOutcome now = timed_run(saved->scenario, false, bounds);
  const std::optional<Divergence> diverged = divergence(*before, now.outcome);
  (context.json ? tell_json : tell_text)(*before, now.outcome, diverged, context);
  context.terminal.out << std::flush;
  const bool shows_steps = !context.json && !context.terminal.quiet;
  if (shows_steps || !request.output.empty() || !request.exports.empty()) {
    const StepsUse use = shows_steps ? StepsUse::printed : StepsUse::files_only;
    if (Checked<ExitCode> shown = show_steps(request, *saved, use, context); !shown) return shown;
  }
  if (!now.outcome.failure.empty()) return ExitCode::internal;
  return diverged ? ExitCode::diverged : ExitCode::met;
}

}  // namespace lockstep
