// lockstep run: one scenario, judged.
#include <fmt/core.h>

#include <algorithm>

#include "cli/input/scenario_source.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "harness/plug_in.hpp"
#include "programs/workers/worker_lock.hpp"
#include "reports/export/outcome_json.hpp"
#include "reports/wording/plain.hpp"
#include "reports/text/text.hpp"

namespace lockstep {

namespace {

constexpr std::uint64_t most_events = 1'000'000;  // of a run that is run again for its messages

/// The story of a violation is told from the messages, too, which a run keeps only when asked.
void add_trace(TimedOutcome& timed, const Bounds& bounds) {
  Outcome& outcome = timed.outcome;
  const bool kept = !outcome.trace.entries.empty();
  if (kept || code_of(outcome, false) != ExitCode::violation) return;
  if (outcome.stats.events > most_events || needs_plug_in(outcome.scenario)) return;
  outcome = timed_run(outcome.scenario, true, bounds).outcome;
}

/// The exit code goes by what the lock promises, which is not always what a saved scenario is
/// about.
std::string why_this_code(const NamedScenario& saved, const Outcome& outcome, ExitCode code) {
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
  const bool told = saved != nullptr && (keep || !exports->empty());
  const reports::Background background =
      told ? background_of(timed.outcome, *saved) : reports::Background();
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
      const std::string why = why_this_code(*saved, timed.outcome, code);
      if (!why.empty()) terminal.out << "\n" << reports::wrapped(why, 0) << "\n";
    }
  }
  return code;
}

}  // namespace lockstep
