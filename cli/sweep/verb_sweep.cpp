// lockstep sweep: many seeds, each with its own faults, on all cores.
#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "backends/backend.hpp"
#include "checker/damage.hpp"
#include "cli/check/output.hpp"
#include "cli/input/required.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/explained_run.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/run_files.hpp"
#include "cli/output/shrink_files.hpp"
#include "cli/sweep/coverage.hpp"
#include "cli/sweep/explained_failure.hpp"
#include "cli/sweep/files.hpp"
#include "cli/sweep/job.hpp"
#include "cli/sweep/see_again.hpp"
#include "cli/sweep/verdict.hpp"
#include "cli/verbs.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "harness/analysis/odds.hpp"
#include "harness/search/default_faults.hpp"
#include "harness/sweep.hpp"
#include "programs/workers/command.hpp"
#include "reports/text/sweep_text.hpp"

namespace lockstep {
namespace {

void add_odds(JsonWriter& json, const char* name, const Odds& odds) {
  json.key(name).object().field("hits", odds.hits).field("trials", odds.trials);
  json.key("low").raw(fmt::format("{:.9f}", odds.low));
  json.key("high").raw(fmt::format("{:.9f}", odds.high)).end();
}

std::string json_of(const FinishedSweep& sweep) {
  const SweepResult& result = sweep.result;
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "sweep");
  json.field("lock", sweep.options.base.lock).field("workload", sweep.options.base.workload);
  json.field("resource", name_of(sweep.options.base.resource));
  json.field("strategy", sweep.strategy);
  json.field("faults", sweep.options.faults).field("first_seed", sweep.options.base.seed);
  if (sweep.shard.count > 1) {
    json.field("shard", fmt::format("{}/{}", sweep.shard.index + 1, sweep.shard.count));
  }
  json.field("runs", result.runs).field("interrupted", result.interrupted);
  json.field("overlapping_runs", result.overlapping_runs);
  if (const std::string why = untested(sweep); !why.empty()) json.field("untested", why);
  json.field("not_tested", coverage_gaps(sweep));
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
  const reports::SweepSummary summary = summary_of(sweep);
  auto row = summary.properties.begin();
  json.key("properties").array();
  for (const auto& [name, count] : result.properties) {
    json.object().field("property", name).field("claimed", promised(count));
    json.field("holds", count.holds).field("unknown", count.unknown);
    json.field("not_tested", count.not_tested).field("result", name_of(result_of(*row++, summary)));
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

/// Saves the explained run, the first run that failed each deciding property, and the counts.
Checked<void> keep(const SweepRequest& request, const FinishedSweep& sweep,
                   const std::optional<ExplainedFailure>& failure,
                   const std::vector<OutputFile>& more, Terminal& terminal) {
  std::vector<OutputFile> files;
  if (failure) {
    const TimedOutcome& timed = failure->timed;
    files =
        failure->shrunk ? files_of(*failure->shrunk, timed) : files_of(timed.outcome, timed.wall);
  }
  for (const auto& [name, count] : sweep.result.properties) {
    std::optional<std::uint64_t> seed = count.first_broken_seed;
    const bool is_of_data = is_damage(name, sweep.options.base.resource);
    if (!seed && reports::decides_exit_code(name, is_of_data, sweep.required))
      seed = count.first_seed;
    if (!seed) continue;
    files.push_back({first_run_file(name), write_scenario(*kept_scenario(sweep.result, *seed))});
  }
  files.push_back({"sweep.json", json_of(sweep)});
  for (OutputFile& file : campaign_files(sweep)) files.push_back(std::move(file));
  files.insert(files.end(), more.begin(), more.end());
  return write_output(request.output, files, terminal);
}

void print_sweep(const SweepRequest& request, const FinishedSweep& sweep,
                 const std::optional<ExplainedFailure>& failure, ExitCode code,
                 const VerbContext& context) {
  const reports::SweepSummary summary = summary_of(sweep);
  reports::TextOptions text = text_options(context, request.verbose);
  text.exit_code = static_cast<int>(code);
  text.violation_expected = request.expect == "violation";
  if (!request.output.empty()) text.report = path_in(request.output, "index.html");
  reports::SweepNotes notes{.next = next_steps(sweep),
                            .digest = fmt::format("{:016x}", sweep.result.digest)};
  if (failure && (request.verbose || reports::answer_of(summary) != reports::Answer::pass)) {
    notes.diagnosis = diagnose(failure->timed.outcome);
    notes.explained_run = describe_explained_run(*failure);
    if (failure->shrunk) notes.appendix = tell(*failure->shrunk);
    text.reproduce = SeeAgain(request, sweep, context).first();
  }
  context.terminal.out << reports::tell(summary, text, notes);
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
  return place_faults(exhaust, context);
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
  const Checked<FinishedSweep> finished = carry_out(*job, terminal);
  if (!finished) return complain(finished.error());
  const SeeAgain again(request, *finished, context);
  const bool violation_expected = request.expect == "violation";
  const reports::CheckSuite suite = suite_of(
      *finished, violation_expected,
      [&](const std::string& property, std::uint64_t seed) { return again.of(property, seed); });
  const bool shows_cause = !context.json && (request.verbose || !terminal.quiet);
  const std::optional<ExplainedFailure> failure =
      kept || shows_cause ? explain_failure(request, *job, *finished, terminal) : std::nullopt;
  const ExitCode code = failure && failure->interrupted ? ExitCode::interrupted
                                                        : code_of(*finished, violation_expected);
  // First what a person or a pipe gets: a file that can't be written then loses nothing.
  if (context.json) {
    context.set_status(name_of(reports::answer_of(summary_of(*finished))));
    terminal.out << json_of(*finished);
  } else {
    print_sweep(request, *finished, failure, code, context);
  }
  terminal.out << std::flush;
  const auto exported = write_exports(*exports, suite);
  if (!exported) return complain(exported.error());
  if (kept) {
    const Checked<void> ok = keep(request, *finished, failure, *exported, terminal);
    if (!ok) return complain(ok.error());
    if (context.json && !terminal.quiet) {
      terminal.err << "saved to " << printable(request.output) << "\n";
    }
  }
  const auto told = tell_machines(suite, request.junit, terminal);
  if (!told) return complain(told.error());
  return code;
}

}  // namespace lockstep
