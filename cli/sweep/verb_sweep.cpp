// lockstep sweep: many seeds, each with its own faults, on all cores.
#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "backends/backend.hpp"
#include "cli/check/output.hpp"
#include "cli/input/required.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/result.hpp"
#include "cli/output/shrink_files.hpp"
#include "cli/output/terminal_observer.hpp"
#include "cli/sweep/files.hpp"
#include "cli/sweep/sweep_request.hpp"
#include "engine/sweep/sweep_report.hpp"
#include "harness/search/default_faults.hpp"
#include "harness/search/strategies/strategy.hpp"
#include "programs/workers/command.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {
namespace {

void add_odds(JsonWriter& json, const char* name, const Odds& odds) {
  json.key(name).object().field("hits", odds.hits).field("trials", odds.trials);
  json.key("low").raw(fmt::format("{:.9f}", odds.low));
  json.key("high").raw(fmt::format("{:.9f}", odds.high)).end();
}

std::string sweep_json(const FinishedSweep& sweep, const TestReport& report) {
  const SweepResult& result = sweep.result;
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "sweep");
  reports::write_result(json, report);
  json.field("lock", sweep.options.base.lock).field("workload", sweep.options.base.workload);
  json.field("resource", name_of(sweep.options.base.resource));
  json.field("strategy", sweep.strategy);
  json.field("faults", sweep.options.faults).field("first_seed", sweep.options.base.seed);
  if (sweep.shard.count > 1) {
    json.field("shard", fmt::format("{}/{}", sweep.shard.index + 1, sweep.shard.count));
  }
  json.field("runs", result.runs).field("interrupted", result.interrupted);
  json.field("overlapping_runs", result.overlapping_runs);
  json.field("not_tested", reports::untested_parts_of(report));
  json.field("failures", result.failures);
  if (result.first_failure_seed) {
    json.field("first_failure_seed", *result.first_failure_seed);
    json.field("first_failure", result.first_failure);
  }
  json.field("given_up", result.given_up).field("diverged", result.diverged);
  if (result.first_given_up_seed) {
    json.field("first_given_up_seed", *result.first_given_up_seed);
    json.field("first_given_up", result.first_given_up);
  }
  if (result.first_diverged_seed) {
    json.field("first_diverged_seed", *result.first_diverged_seed);
    json.field("first_divergence", result.first_divergence);
  }
  add_program_errors(json, result);
  json.field("digest", fmt::format("{:016x}", result.digest));
  json.field("events", result.events).field("messages", result.messages);
  json.field("holds", result.holds).field("simulated_ms", result.simulated.count() / 1'000'000);
  json.field("wall_ms", sweep.wall.count() / 1'000'000);
  auto row = report.checks.begin();
  json.key("properties").array();
  for (const auto& [name, count] : result.properties) {
    json.object().field("property", name).field("claimed", promised(count));
    json.field("holds", count.holds).field("unknown", count.unknown);
    json.field("not_tested", count.not_tested).field("result", name_of(row++->result));
    json.field("violated", count.violated).key("first_seed");
    count.first_seed ? json.value(*count.first_seed) : json.null();
    json.field("broken", count.broken).key("first_broken_seed");
    count.first_broken_seed ? json.value(*count.first_broken_seed) : json.null();
    add_odds(json, "per_run",
             odds_of(count.violated, count.violated > 0 ? result.runs : count.holds));
    add_odds(json, "per_hold", hazard_of(count));
    json.end();
  }
  json.end().end();
  return json.text() + "\n";
}

/// A command that makes the run of this seed again.
std::string command_for_seed(const SweepRequest& request, const FinishedSweep& sweep,
                             std::uint64_t seed) {
  ScenarioRequest scenario = request.scenario;
  // What a learning strategy draws for a seed depends on all runs before it.
  const bool learns = find_strategy(sweep.strategy)->learns;
  if (!learns) scenario.seed = std::to_string(seed);
  scenario.swarm |= sweep.strategy == "swarm";
  if (sweep.strategy == "swarm") return command_of(scenario, true) + require_flag(sweep.required);
  const Shard shard = learns ? sweep.shard : Shard();
  // Without --shard, the environment may choose one again.
  return fmt::format(
      "lockstep sweep{}{} --strategy {} --runs {}{} -o out/seed-{}", words_of(scenario, true),
      require_flag(sweep.required), sweep.strategy, learns ? seed - sweep.options.base.seed + 1 : 1,
      sweep.shard.count > 1 ? fmt::format(" --shard {}/{}", shard.index + 1, shard.count) : "",
      seed);
}

InvestigatedSweep investigated(const SweepRequest& request, const SweepJob& job,
                               const FinishedSweep& sweep, const VerbContext& context,
                               JobObserver& observer) {
  const std::string& output = request.output;
  SweepInvestigation how{.explains_all = !output.empty() || request.verbose};
  if (job.will_shrink && !sweep.result.interrupted) {
    how.shrinking = job.budget ? shrinking_within(*job.budget - sweep.wall) : ShrinkOptions();
    how.shrinking->interrupted = &observer.interrupted();
  }
  InvestigatedSweep done = investigate(sweep, how, observer);
  for (Finding& finding : done.report.findings) {
    const bool is_main = &finding == done.report.findings.data();
    finding.reproduce =
        output.empty() || !has_run(finding)
            ? command_for_seed(request, sweep, finding.seed)
            : context.command(
                  "replay", is_main ? output : path_in(output, reports::scenario_file_of(finding)));
  }
  add_require_hint(done.report);
  return done;
}

/// With --expect violation, the only case is the search for one.
reports::CheckSuite suite_of_sweep(const TestReport& report, ExitCode code,
                                   bool expects_violation) {
  reports::CheckSuite suite = reports::test_suite(report);
  if (expects_violation) {
    suite.cases = {
        {.name = "finds-a-violation",
         .failure = code == ExitCode::violation ? "expected a violation, but found none" : "",
         .undecided = code != ExitCode::met && code != ExitCode::violation,
         .remark = code == ExitCode::met ? "" : main_gap_of(report).text}};
  }
  for (reports::CheckCase& one : suite.cases) one.is_error = one.undecided && code != ExitCode::met;
  return suite;
}

Checked<void> save_sweep(const std::string& directory, const FinishedSweep& sweep,
                         const InvestigatedSweep& done, std::vector<OutputFile> files,
                         const VerbContext& context) {
  if (done.main) {
    std::ranges::move(done.shrunk ? files_of(*done.shrunk, *done.main) : files_of(*done.main),
                      std::back_inserter(files));
  }
  files.push_back({"sweep.json", sweep_json(sweep, done.report)});
  std::ranges::move(sweep_files(sweep, done.report, directory), std::back_inserter(files));
  return save_output(directory, files, context);
}

/// `exhaustive` draws nothing from seeds: it is what `lockstep exhaust` does, asked for in the
/// words of a sweep.
Checked<ExitCode> sweep_placements(const SweepRequest& request, VerbContext context) {
  const std::pair<bool, const char*> of_seeds[] = {{request.runs.has_value(), "--runs"},
                                                   {!request.campaign.empty(), "--campaign"},
                                                   {request.resume, "--resume"},
                                                   {!request.shard.empty(), "--shard"},
                                                   {request.budget.has_value(), "--budget"},
                                                   {!request.junit.empty(), "--junit"},
                                                   {!request.exports.empty(), "--export"}};
  for (const auto& [given, flag] : of_seeds) {
    if (!given) continue;
    return wrong_usage("this flag does not apply to --strategy exhaustive", flag,
                       "remove it; an exhaustive search runs each combination of faults once");
  }
  ExhaustRequest exhaust;
  exhaust.kinds = request.scenario.faults;
  exhaust.scenario = request.scenario;
  exhaust.scenario.faults.clear();
  exhaust.faults = request.placed.value_or(1);
  const auto required = required_properties(request.required);
  if (!required) return complain(required.error());
  exhaust.properties = *required;
  exhaust.workers = request.workers;
  exhaust.expect = request.expect;
  exhaust.output = request.output;
  return place_faults(exhaust, std::move(context));
}

/// A sweep that is told of no faults tries all that a right lock bears. Who has faults of his own,
/// in a file or a saved scenario, is asking about those.
SweepRequest with_usual_faults(SweepRequest request) {
  const std::string& lock = request.scenario.lock;
  const bool is_lock = find_backend(lock) != nullptr || workers::names_program(lock);
  if (is_lock && request.scenario.faults.empty()) {
    request.scenario.faults = {std::string(default_faults_name)};
  }
  return request;
}

}  // namespace

Checked<ExitCode> sweep_seeds(const SweepRequest& asked, VerbContext context) {
  if (asked.strategy == "exhaustive") return sweep_placements(asked, context);
  const SweepRequest request = with_usual_faults(asked);
  if (request.placed) {
    return wrong_usage("only an exhaustive search has a maximum number of faults",
                       fmt::format("--max-faults {}", *request.placed),
                       "add --strategy exhaustive, or remove this flag");
  }
  const bool kept = !request.output.empty();
  if (kept) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  const auto exports = exports_of(request.exports, Told::checks, request.output);
  if (!exports) return complain(exports.error());
  const Checked<void> writable = check_machines(request.junit, request.output);
  if (!writable) return complain(writable.error());
  Terminal& terminal = context.terminal;
  Checked<SweepJob> job = job_of(request, terminal);
  if (!job) return complain(job.error());
  if (context.json) job->announces_seeds = true;
  TerminalObserver observer(terminal);
  const CampaignResult<FinishedSweep> sweep = carry_out(*job, observer);
  if (!sweep) return complain(complaint_of(sweep.error(), job->campaign, "continue with --resume"));
  const InvestigatedSweep done = investigated(request, *job, *sweep, context, observer);
  const bool expects_violation = request.expect == "violation";
  // Other shards have all the seeds, which must not fail a job of a batch system.
  const bool has_no_seeds = sweep->planned == 0 && sweep->result.runs == 0;
  const ExitCode code = has_no_seeds ? ExitCode::met : exit_code_of(done.report, expects_violation);
  // The result is printed first, so that it is not lost if a file cannot be written.
  terminal.out << (context.json ? sweep_json(*sweep, done.report)
                                : result_text(done.report, code, context,
                                              page_in(request.output, "index.html")))
               << std::flush;
  const reports::CheckSuite suite = suite_of_sweep(done.report, code, expects_violation);
  const auto exported = write_exports(*exports, suite);
  if (!exported) return complain(exported.error());
  if (kept) {
    const Checked<void> ok = save_sweep(request.output, *sweep, done, *exported, context);
    if (!ok) return complain(ok.error());
  }
  const auto told = tell_machines(suite, request.junit, terminal);
  if (!told) return complain(told.error());
  return code;
}

}  // namespace lockstep
