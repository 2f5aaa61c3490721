#include "cli/commands/run_steps.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>

#include "cli/output/exports.hpp"
#include "cli/output/result.hpp"
#include "cli/output/run_files.hpp"
#include "engine/named_scenarios.hpp"
#include "engine/saved/finding_files.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "formats/wording/plain.hpp"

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

std::string path_of_finding(const SavedRun& saved) {
  return saved.scenario_path.ends_with("/scenario.toml") ? saved.folder : saved.scenario_path;
}

/// Its test has seen many runs, so it knew more about the lock than this one shows.
void keep_saved_rating(const SavedRun& saved, TestReport& report) {
  const FileResult<FindingNotes> notes = read_finding_notes(saved.scenario_path);
  if (!notes || report.findings.empty() || !is_open(report.findings.front())) return;
  Finding& finding = report.findings.front();
  const FindingKind kind = notes->is_bug ? FindingKind::bug : FindingKind::risk;
  if (finding.kind == kind) return;
  finding.kind = kind;
  finding.id = notes->id;
  report.facts.push_back({"Note", fmt::format("It was a {} when it was saved, and the run still "
                                              "fails. To rate it again, test it.",
                                              name_of(kind))});
}

}  // namespace

bool is_built_in_scenario(const std::string& run) {
  std::error_code absent;
  return !std::filesystem::exists(run, absent) && find_named_scenario(run) != nullptr;
}

SavedRun as_saved_run(const NamedScenario& named) {
  SavedRun saved;
  saved.scenario = named.scenario;
  saved.scenario_path = named.name;
  return saved;
}

bool is_race(const SavedRun& saved) {
  return is_finding(saved.scenario_path) &&
         read_finding_notes(saved.scenario_path).value_or(FindingNotes()).id ==
             not_serializable_risk;
}

Checked<ExitCode> print_race(const SavedRun& saved, VerbContext context) {
  TestRequest test;
  test.targets = {path_of_finding(saved)};
  test.verbose = context.verbose = true;
  return test_lock(test, context);
}

Checked<ExplainedRun> replayed(const ReplayRequest& request, const SavedRun& saved,
                               const Bounds& bounds, const VerbContext& context) {
  if (!request.output.empty()) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  const auto exports = exports_of(request.exports, Told::run, request.output);
  if (!exports) return complain(exports.error());
  ExplainedRun run = explained_run(
      saved.scenario,
      {.saved = is_built_in_scenario(request.run) ? find_named_scenario(request.run) : nullptr,
       .bounds = bounds});
  TestReport& report = run.report;
  report.verb = "replay";
  if (is_finding(saved.scenario_path)) {
    keep_saved_rating(saved, report);
    for (Finding& finding : report.findings)
      finding.reproduce = context.command("test", path_of_finding(saved));
  }
  if (const NamedScenario* const bug = known_bug_of(saved.scenario))
    report.facts.insert(report.facts.begin(), story_fact("Background", bug->about.story));
  const Checked<void> written = write_run(run, {}, *exports, request.output, context);
  if (!written) return complain(written.error());
  return run;
}

std::string steps_text(const ReplayRequest& request, const ExplainedRun& run, ExitCode code,
                       const VerbContext& context) {
  TestReport report = run.report;
  if (!context.verbose && !report.findings.empty()) report.checks.clear();
  VerbContext in_full = context;
  in_full.verbose = context.verbose || !context.terminal.quiet;
  return result_text(report, code, in_full, page_in(request.output, "timeline.html"),
                     steps_before(run.outcome));
}

}  // namespace lockstep
