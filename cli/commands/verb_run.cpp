// lockstep run: runs one scenario and checks the result.
#include <fmt/core.h>

#include <algorithm>

#include "cli/input/scenario_source.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "harness/plug_in.hpp"
#include "programs/workers/worker_lock.hpp"
#include "reports/export/outcome_json.hpp"
#include "reports/text/text.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {

namespace {

/// A longer run is not repeated for its trace.
constexpr std::uint64_t max_traced_events = 1'000'000;

/// Repeats a failing run with tracing on, because the explanation of a violation needs its
/// messages.
void add_trace(TimedOutcome& timed, const Bounds& bounds) {
  Outcome& outcome = timed.outcome;
  const bool kept = !outcome.trace.entries.empty();
  if (kept || code_of(outcome, false) != ExitCode::violation) return;
  if (outcome.stats.events > max_traced_events || needs_plug_in(outcome.scenario)) return;
  outcome = timed_run(outcome.scenario, true, bounds).outcome;
}

/// Explains a surprising exit code. The code depends on the lock's guarantees, and a saved scenario
/// may be about another property.
std::string explain_exit_code(const NamedScenario& saved, const Outcome& outcome, ExitCode code) {
  const auto all_are = [&](Status status, const std::vector<std::string>& properties) {
    return std::ranges::all_of(properties, [&](const std::string& property) {
      return std::ranges::any_of(outcome.verdicts, [&](const Verdict& verdict) {
        return verdict.property == property && verdict.status == status;
      });
    });
  };
  if (!saved.fixed && code == ExitCode::met && all_are(Status::violated, saved.about.violates)) {
    return fmt::format(
        "The bug shows: it breaks {}. The exit code is 0, for this lock does not promise that.",
        reports::listed(saved.about.violates));
  }
  if (saved.fixed && code == ExitCode::violation && all_are(Status::holds, saved.about.prevents)) {
    return fmt::format(
        "The fix works: it keeps {}. The exit code is 1, for another promise of the lock is "
        "broken.",
        reports::listed(saved.about.prevents));
  }
  return {};
}

}  // namespace

Checked<ExitCode> run_one(const RunRequest& request, VerbContext context) {
  if (!request.output.empty()) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  const auto exports = exports_of(request.exports, Told::run, request.output);
  if (!exports) return complain(exports.error());
  const Checked<DrawOptions> options = drawing(request.scenario);
  if (!options) return complain(options.error());
  const Scenario scenario = draw(*options, options->base.seed);
  const bool keep = !request.output.empty();
  // Tracing costs little beside real programs, and much less than running them again for it.
  const bool traces = keep || !exports->empty() || scenario.lock == worker_lock;
  TimedOutcome timed = timed_run(scenario, traces, bounds_of(request.scenario));
  Terminal& terminal = context.terminal;
  if (keep) {
    add_counterfactuals(timed.outcome, find_named_scenario(request.scenario.lock + "-fixed"));
  }
  add_trace(timed, bounds_of(request.scenario));
  const NamedScenario* saved = find_named_scenario(request.scenario.lock);
  if (saved != nullptr) timed.outcome.kept_for = saved->about.violates;
  const bool needs_background = saved != nullptr && (keep || !exports->empty());
  const reports::Background background =
      needs_background ? background_of(timed.outcome, *saved) : reports::Background();
  const auto exported = write_exports(
      *exports, [&](const Report& report) { return written(report, timed.outcome, background); });
  if (!exported) return complain(exported.error());
  if (keep) {
    auto files = files_of(timed.outcome, timed.wall, background);
    files.insert(files.end(), exported->begin(), exported->end());
    const auto kept = write_output(request.output, files);
    if (!kept) return complain(kept.error());
    if (!terminal.quiet) terminal.err << "kept in " << reports::printable(request.output) << "\n";
  }
  const bool expected = request.expect == "violation";
  const ExitCode code = code_of(timed.outcome, expected);
  if (context.json) {
    terminal.out << reports::outcome_json(timed.outcome, timed.wall);
  } else {
    reports::TextOptions text;
    text.colour = terminal.colours_on_out();
    text.again = command_of(request.scenario, true);
    if (saved != nullptr && !saved->fixed && saved->scenario == scenario) {
      text.bug = saved->about.story;
      text.fix = saved->about.fix;
    }
    if (keep) text.replay = context.command("replay", request.output);
    terminal.out << reports::tell(timed.outcome, text);
    if (saved != nullptr && saved->scenario == scenario && !expected) {
      const std::string why = explain_exit_code(*saved, timed.outcome, code);
      if (!why.empty()) terminal.out << "\n" << reports::wrapped(why, 0) << "\n";
    }
  }
  return code;
}

}  // namespace lockstep
