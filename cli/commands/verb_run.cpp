// lockstep run: runs one scenario and checks the result.
#include <fmt/core.h>

#include <algorithm>

#include "checker/violation.hpp"
#include "cli/input/checkout.hpp"
#include "cli/input/required.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/explained_run.hpp"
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
#include "reports/text/text.hpp"

namespace lockstep {

namespace {

/// A fixed scenario may still fail, because its fix prevents only the damage.
std::string note_on_fix(const NamedScenario& saved, const Outcome& outcome, ExitCode code) {
  const auto passes = [&](const std::string& property) {
    const auto verdict = std::ranges::find(outcome.verdicts, property, &Verdict::property);
    return verdict != outcome.verdicts.end() && verdict->status == Status::holds;
  };
  const std::vector<std::string>& prevented = saved.about.prevents;
  if (!saved.fixed || code != ExitCode::violation || !std::ranges::all_of(prevented, passes)) {
    return "";
  }
  const bool is_damaged = !worst_harm(violated_by(outcome)).empty();
  if (!is_damaged) return fmt::format("the fix works: {} passed", listed(prevented));
  return fmt::format("the fix only makes {} pass; the damage has another cause",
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

void print_run(const RunRequest& request, const std::vector<std::string>& required,
               const Outcome& outcome, ExitCode code, const VerbContext& context) {
  reports::TextOptions text = text_options(context, request.verbose);
  text.exit_code = static_cast<int>(code);
  text.violation_expected = request.expect == "violation";
  if (!request.output.empty()) {
    text.report = path_in(request.output, "timeline.html");
    if (first_violation_of(outcome) != nullptr) {
      text.reproduce = context.command("replay", request.output);
    }
  }
  reports::RunNotes notes{.required = required, .next = next_command(request)};
  const NamedScenario* saved = find_named_scenario(request.scenario.lock);
  if (saved != nullptr && saved->scenario == outcome.scenario) {
    if (saved->fixed) {
      notes.fixed_bug = saved->about.cause;
      notes.applied_fix = saved->about.fix;
    } else {
      notes.background = saved->about.story;
    }
    if (!text.violation_expected) notes.note = note_on_fix(*saved, outcome, code);
  }
  context.terminal.out << reports::tell(outcome, text, notes);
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
  TimedOutcome timed = timed_run(scenario, traces, bounds_of(request.scenario));
  const NamedScenario* saved = find_named_scenario(request.scenario.lock);
  prepare_diagnosis(timed.outcome, saved, bounds_of(request.scenario));
  focus_on_required(timed.outcome, *required);
  const bool needs_background = saved != nullptr && (keep || !exports->empty());
  const reports::Background background =
      needs_background ? background_of(timed.outcome, *saved) : reports::Background();
  const auto exported = write_exports(*exports, [&](const Report& report) {
    return report.write_checks == nullptr ? written(report, timed.outcome, background)
                                          : written_checks(report, timed.outcome, *required);
  });
  if (!exported) return complain(exported.error());
  if (keep) {
    auto files = files_of(timed.outcome, timed.wall, background);
    files.insert(files.end(), exported->begin(), exported->end());
    const auto kept = write_output(request.output, files, context.terminal);
    if (!kept) return complain(kept.error());
    if (context.json && !terminal.quiet) {
      terminal.err << "saved to " << printable(request.output) << "\n";
    }
  }
  const bool expected = request.expect == "violation";
  const ExitCode code = required->empty() || !timed.outcome.diverged.empty()
                            ? code_of(timed.outcome, expected)
                            : exit_code_of(reports::answer_of(timed.outcome, *required), expected);
  if (context.json) {
    context.set_status(name_of(reports::answer_of(timed.outcome, *required)));
    terminal.out << reports::outcome_json(timed.outcome, timed.wall);
  } else {
    print_run(request, *required, timed.outcome, code, context);
  }
  return code;
}

}  // namespace lockstep
