// lockstep run: runs one scenario and checks the result.
#include <fmt/core.h>

#include <algorithm>

#include "cli/input/checkout.hpp"
#include "cli/input/required.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "findings/diagnosis/severity.hpp"
#include "formats/wording/plain.hpp"
#include "harness/search/default_faults.hpp"
#include "nemesis/fault_kind.hpp"
#include "programs/workers/slow_runs.hpp"
#include "reports/export/outcome_json.hpp"

namespace lockstep {

namespace {

/// A fixed scenario may still fail, because its fix prevents only the damage.
std::string note_on_fix(const NamedScenario& saved, const Outcome& outcome) {
  const auto passes = [&](const std::string& property) {
    const auto verdict = std::ranges::find(outcome.verdicts, property, &Verdict::property);
    return verdict != outcome.verdicts.end() && verdict->status == Status::holds;
  };
  const std::vector<std::string>& prevented = saved.about.prevents;
  if (!std::ranges::all_of(prevented, passes)) return "";
  const bool is_damaged = !worst_harm(violated_by(outcome)).empty();
  if (!is_damaged) return fmt::format("The fix works: {} passed.", listed(prevented));
  return fmt::format("The fix only makes {} pass. The damage has another cause.",
                     listed(prevented));
}

/// The test of the same target. It has no trial for a plugin's own faults, but a sweep does.
std::string next_command(const RunRequest& request) {
  ScenarioRequest scenario = request.scenario;
  scenario.swarm = false;
  const bool needs_sweep = std::ranges::any_of(scenario.faults, [](const std::string& fault) {
    return find_fault_type(fault) == nullptr && find_fault_kind(fault) != nullptr;
  });
  if (needs_sweep) return "lockstep sweep" + words_of(scenario, false);
  scenario.faults.clear();
  scenario.fault_every.reset();
  return "lockstep test" + words_of(scenario, false);
}

/// What only the command line knows: where the scenario comes from, and how to go on.
void add_advice(const RunRequest& request, const NamedScenario* saved, const VerbContext& context,
                ExplainedRun& run) {
  TestReport& report = run.report;
  const TestStatus status = status_of(report);
  if (saved != nullptr && saved->scenario == run.outcome.scenario) {
    const ScenarioAbout& about = saved->about;
    if (!saved->fixed) {
      report.facts.push_back(story_fact("Background", about.story));
    } else {
      report.facts.push_back(story_fact("Fixed bug", about.cause, Fact::Kind::text));
      report.facts.push_back(story_fact("Its fix", about.fix, Fact::Kind::text));
      if (exit_code_of(status) == ExitCode::violation)
        report.facts.push_back({"Note", note_on_fix(*saved, run.outcome)});
    }
  }
  if (status == TestStatus::pass)
    report.facts.push_back({"Next", next_command(request), Fact::Kind::command});
  add_require_hint(report);
  for (Finding& finding : report.findings) {
    finding.reproduce = request.output.empty()
                            ? command_of(request.scenario, true) + require_flag(report.required)
                            : context.command("replay", request.output);
  }
}

}  // namespace

Checked<ExitCode> run_one(const RunRequest& request, VerbContext context) {
  if (!request.output.empty()) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  const auto exports = exports_of(request.exports, Told::run, request.output);
  if (!exports) return complain(exports.error());
  const auto required = required_properties(request.required);
  if (!required) return complain(required.error());
  const Checked<DrawOptions> options = drawing(request.scenario);
  if (!options) return complain(options.error());
  const Scenario scenario = draw(*options, options->base.seed);
  note_checkout(scenario, request.scenario.lock, context.terminal);
  const bool keep = !request.output.empty();
  // Tracing costs little beside real programs, and much less than running them again for it.
  const bool traces = keep || !exports->empty() || uses_real_programs(scenario);
  Terminal& terminal = context.terminal;
  const workers::SlowRunListener slow_runs([&terminal](const std::string& note) {
    if (!terminal.quiet) terminal.err << "note: " << printable(note) << "\n";
  });
  const NamedScenario* saved = find_named_scenario(request.scenario.lock);
  ExplainedRun run =
      explained_run(scenario, {*required, saved, bounds_of(request.scenario), traces});
  add_advice(request, saved, context, run);
  const bool needs_background = saved != nullptr && (keep || !exports->empty());
  const Checked<void> written =
      write_run(run, needs_background ? background_of(run.outcome, *saved) : reports::Background(),
                *exports, request.output, context);
  if (!written) return complain(written.error());
  const ExitCode code = exit_code_of(run.report, request.expect == "violation");
  if (context.json) {
    terminal.out << reports::outcome_json(run.outcome, run.report, run.wall);
    return code;
  }
  // The user has just typed the command that repeats the run.
  if (!keep && !run.report.findings.empty()) run.report.findings.front().reproduce.clear();
  terminal.out << result_text(run.report, code, context, page_in(request.output, "timeline.html"));
  return code;
}

}  // namespace lockstep
