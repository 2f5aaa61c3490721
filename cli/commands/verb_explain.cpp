// lockstep explain: a saved run again, with every step kept, and its story told.
#include <fmt/core.h>

#include <filesystem>

#include "cli/input/checkout.hpp"
#include "cli/input/finding_files.hpp"
#include "cli/input/saved_scenarios.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/explained_run.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "formats/history/detect.hpp"
#include "formats/scenario/saved_outcome.hpp"
#include "formats/syntax/json_writer.hpp"
#include "reports/diagnosis/diagnosis.hpp"
#include "reports/export/outcome_json.hpp"
#include "reports/report.hpp"
#include "reports/text/text.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

/// The last steps of the trace before the violation that the diagnosis explains.
std::string steps_before(const Outcome& outcome) {
  const std::optional<reports::Diagnosis> diagnosis = reports::diagnose(outcome);
  if (!diagnosis) return "";
  const Verdict* first = &outcome.verdicts[diagnosis->verdict];
  if (!first->at) return "";
  const std::vector<TraceEntry>& entries = outcome.trace.entries;
  WorldTime until = *first->at;
  // An invariant is checked at the end of the run, long after the race that broke it.
  for (const reports::StoryStep& step : diagnosis->evidence) {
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
                        name_of(entry.kind), reports::printable(entry.text),
                        between ? "  (" + outcome.trace.nodes[entry.peer] + ")" : "");
  }
  return text;
}

/// A run that was saved as cut short is told as far as it went. A scenario alone has no bounds.
Bounds bounds_of_folder(const std::filesystem::path& run) {
  const FileResult<std::string> content = read_file((run / "outcome.json").string());
  if (!content) return {};
  const FileResult<SavedOutcome> saved = read_saved_outcome(*content);
  return {.events = saved ? saved->event_limit : 0};
}

SavedRun as_saved_run(const NamedScenario& named) {
  SavedRun saved;
  saved.scenario = named.scenario;
  saved.scenario_path = named.name;
  return saved;
}

}  // namespace

Checked<ExitCode> explain(const ExplainRequest& request, VerbContext context) {
  const bool keep = !request.output.empty();
  if (keep) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  const auto exports = exports_of(request.exports, Told::run, request.output);
  if (!exports) return complain(exports.error());
  std::error_code absent;
  const NamedScenario* named =
      std::filesystem::exists(request.run, absent) ? nullptr : find_named_scenario(request.run);
  const Checked<SavedRun> saved = named != nullptr ? as_saved_run(*named) : load_run(request.run);
  if (!saved) return complain(saved.error());
  note_checkout(saved->scenario, request.run, context.terminal);
  const TimedOutcome timed = explained_run(saved->scenario, named, bounds_of_folder(request.run));
  Terminal& terminal = context.terminal;
  const auto exported = write_exports(*exports, timed.outcome);
  if (!exported) return complain(exported.error());
  if (keep) {
    auto files = files_of(timed.outcome, timed.wall);
    files.insert(files.end(), exported->begin(), exported->end());
    const auto kept = write_output(request.output, files, context.terminal);
    if (!kept) return complain(kept.error());
    if (context.json && !terminal.quiet) {
      terminal.err << "saved to " << reports::printable(request.output) << "\n";
    }
  }
  const ExitCode code = code_of(timed.outcome, false);
  if (context.json) {
    context.set_status(name_of(reports::answer_of(timed.outcome, {})));
    terminal.out << reports::outcome_json(timed.outcome, timed.wall);
    return code;
  }
  reports::TextOptions text = text_options(context, true);
  // The scenario of a finding has no outcome.json to compare a replay with.
  const bool has_outcome =
      std::filesystem::exists(std::filesystem::path(saved->folder) / "outcome.json", absent);
  if (is_finding(saved->scenario_path)) {
    const bool is_directory = saved->scenario_path.ends_with("/scenario.toml");
    text.reproduce = context.command("test", is_directory ? saved->folder : saved->scenario_path);
  } else if (named == nullptr) {
    text.reproduce = context.command(has_outcome ? "replay" : "run", request.run);
  }
  if (keep) text.report = path_in(request.output, "timeline.html");
  reports::RunNotes notes{.appendix = steps_before(timed.outcome)};
  if (const NamedScenario* bug = known_bug_of(saved->scenario)) notes.background = bug->about.story;
  terminal.out << reports::tell(timed.outcome, text, notes);
  return code;
}

}  // namespace lockstep
