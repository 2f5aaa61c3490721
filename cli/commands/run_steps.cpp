#include "cli/commands/run_steps.hpp"

#include <fmt/core.h>

#include <filesystem>

#include "cli/input/checkout.hpp"
#include "cli/output/explained_run.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/run_files.hpp"
#include "engine/named_scenarios.hpp"
#include "engine/saved/finding_files.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "formats/history/detect.hpp"
#include "formats/scenario/saved_outcome.hpp"
#include "formats/wording/plain.hpp"
#include "harness/assess/status/run_status.hpp"
#include "reports/export/outcome_json.hpp"
#include "reports/text/text.hpp"

namespace lockstep {
namespace {

/// The last steps of the trace before the violation that the diagnosis explains.
std::string steps_before(const Outcome& outcome) {
  const std::optional<Diagnosis> diagnosis = diagnose(outcome);
  if (!diagnosis) return "";
  const Verdict* first = &outcome.verdicts[diagnosis->verdict];
  if (!first->at) return "";
  const std::vector<TraceEntry>& entries = outcome.trace.entries;
  WorldTime until = *first->at;
  // An invariant is checked at the end of the run, long after the race that broke it.
  for (const StoryStep& step : diagnosis->evidence) {
    if (first->property == "invariants" && !step.mark.empty()) until = step.at;
  }
  std::size_t end = 0;
  while (end < entries.size() && entries[end].at <= until) ++end;
  constexpr std::size_t shown = 24;
  const std::size_t begin = end > shown ? end - shown : 0;
  std::string text = fmt::format("The last {} steps before the failure\n", end - begin);
  for (std::size_t i = begin; i < end; ++i) {
    const TraceEntry& entry = entries[i];
    const std::string who =
        entry.node < outcome.trace.nodes.size() ? outcome.trace.nodes[entry.node] : "?";
    const bool between = entry.peer != entry.node && entry.peer < outcome.trace.nodes.size();
    text += fmt::format("  {:>10}  {:<10} {:<8} {}{}\n", to_text(entry.at), who,
                        name_of(entry.kind), printable(entry.text),
                        between ? "  (" + outcome.trace.nodes[entry.peer] + ")" : "");
  }
  return text;
}

/// A run that was saved as cut short is shown as far as it went. A scenario alone has no bounds.
Bounds bounds_of_folder(const std::filesystem::path& run) {
  const FileResult<std::string> content = read_file((run / "outcome.json").string());
  if (!content) return {};
  const FileResult<SavedOutcome> saved = read_saved_outcome(*content);
  return {.events = saved ? saved->event_limit : 0};
}

/// A finding keeps the status that its test gave it.
void add_status(const SavedRun& saved, const Outcome& outcome, reports::RunNotes& notes) {
  const reports::Answer answer = reports::answer_of(outcome, {});
  if (answer != reports::Answer::fail && answer != reports::Answer::warn) return;
  if (!is_finding(saved.scenario_path)) {
    notes.status = assess::status_of_model_run(outcome);
  } else if (const FileResult<FindingNotes> finding = read_finding_notes(saved.scenario_path)) {
    notes.status = finding->is_bug ? TestStatus::bug : TestStatus::risk;
    notes.has_saved_status = true;
  }
}

std::string path_of_finding(const SavedRun& saved) {
  return saved.scenario_path.ends_with("/scenario.toml") ? saved.folder : saved.scenario_path;
}

bool is_race(const SavedRun& saved) {
  return is_finding(saved.scenario_path) &&
         read_finding_notes(saved.scenario_path).value_or(FindingNotes()).id ==
             not_serializable_risk;
}

/// One run cannot show a race, because only the runs of its serial orders say what is wrong.
Checked<ExitCode> print_race(const SavedRun& saved, VerbContext context) {
  TestRequest test;
  test.targets = {path_of_finding(saved)};
  test.verbose = context.verbose = true;
  return test_lock(test, context);
}

ExitCode print_steps(const ReplayRequest& request, const SavedRun& saved, const Outcome& outcome,
                     const VerbContext& context) {
  reports::TextOptions text = text_options(context, true);
  const bool is_of_finding = is_finding(saved.scenario_path);
  if (is_of_finding) text.reproduce = context.command("test", path_of_finding(saved));
  if (!request.output.empty()) text.report = path_in(request.output, "timeline.html");
  reports::RunNotes notes{.appendix = steps_before(outcome), .lists_checks = context.verbose};
  if (const NamedScenario* bug = known_bug_of(saved.scenario)) notes.background = bug->about.story;
  add_status(saved, outcome, notes);
  ExitCode code = code_of(outcome, false);
  if (notes.status && !is_of_finding) {
    code = notes.status == TestStatus::pass ? ExitCode::met : ExitCode::violation;
  } else if (notes.status == TestStatus::pass && code != ExitCode::met) {
    notes.status.reset();  // The failed guarantee explains the exit code.
  }
  context.terminal.out << reports::tell(outcome, text, notes);
  return code;
}

SavedRun as_saved_run(const NamedScenario& named) {
  SavedRun saved;
  saved.scenario = named.scenario;
  saved.scenario_path = named.name;
  return saved;
}

}  // namespace

bool is_built_in_scenario(const std::string& run) {
  std::error_code absent;
  return !std::filesystem::exists(run, absent) && find_named_scenario(run) != nullptr;
}

Checked<ExitCode> show_steps(const ReplayRequest& request, const SavedRun& saved, StepsUse use,
                             const VerbContext& context) {
  const bool keep = !request.output.empty();
  const bool prints_race = use != StepsUse::files_only && !context.json && is_race(saved);
  if (prints_race && !keep && request.exports.empty()) return print_race(saved, context);
  if (keep) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  const auto exports = exports_of(request.exports, Told::run, request.output);
  if (!exports) return complain(exports.error());
  const NamedScenario* const named =
      is_built_in_scenario(request.run) ? find_named_scenario(request.run) : nullptr;
  const TimedOutcome timed = explained_run(saved.scenario, named, bounds_of_folder(request.run));
  Terminal& terminal = context.terminal;
  const auto exported = write_exports(*exports, timed.outcome);
  if (!exported) return complain(exported.error());
  if (keep) {
    auto files = files_of(timed.outcome, timed.wall);
    files.insert(files.end(), exported->begin(), exported->end());
    const auto kept = write_output(request.output, files, terminal);
    if (!kept) return complain(kept.error());
    if (context.json && !terminal.quiet) {
      terminal.err << "saved to " << printable(request.output) << "\n";
    }
  }
  if (use == StepsUse::files_only) return code_of(timed.outcome, false);
  if (prints_race) return print_race(saved, context);
  if (!context.json) return print_steps(request, saved, timed.outcome, context);
  context.set_status(name_of(reports::answer_of(timed.outcome, {})));
  terminal.out << reports::outcome_json(timed.outcome, timed.wall);
  return code_of(timed.outcome, false);
}

Checked<ExitCode> show_steps(const ReplayRequest& request, const VerbContext& context) {
  const Checked<SavedRun> saved = is_built_in_scenario(request.run)
                                      ? as_saved_run(*find_named_scenario(request.run))
                                      : load_run(request.run);
  if (!saved) return complain(saved.error());
  if (!is_race(*saved)) note_checkout(saved->scenario, request.run, context.terminal);
  return show_steps(request, *saved, StepsUse::printed, context);
}

}  // namespace lockstep
