#include "cli/sweep/verdict.hpp"

#include <fmt/core.h>

#include "checker/damage.hpp"
#include "cli/input/required.hpp"
#include "cli/sweep/files.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

/// Why nothing is known of a property that no run violated; empty: the runs tell.
std::string open_because(const FinishedSweep& sweep) {
  const SweepResult& result = sweep.result;
  const std::string runs = counted(result.runs, "run");
  if (result.interrupted) return "interrupted after " + runs;
  if (result.diverged > 0) return "runs of this sweep cannot be reproduced";
  if (const std::string why = untested(sweep); !why.empty()) return why;
  if (result.given_up > 0) return counted(result.given_up, "run") + " gave up";
  return {};
}

void add_broken_runs(const SweepResult& result, reports::CheckSuite& suite) {
  if (result.failures > 0) suite.cases.push_back({"no bug ends a run", result.first_failure});
  if (result.first_given_up_seed) {
    suite.cases.push_back(
        {.name = "every run can be checked",
         .undecided = true,
         .remark = fmt::format("seed {}: {}", *result.first_given_up_seed, result.first_given_up),
         .is_error = true});
  }
  if (!result.first_diverged_seed) return;
  reports::CheckCase diverged{"a run can be repeated"};
  diverged.failure = fmt::format("two runs of seed {} differ", *result.first_diverged_seed);
  diverged.detail = result.first_divergence;
  suite.cases.push_back(std::move(diverged));
}

std::string violated_in(std::uint64_t count, std::uint64_t runs) {
  return fmt::format("violated in {} of {}", count, counted(runs, "run"));
}

/// The same result as on the terminal, as if the lock did not guarantee the property.
reports::CheckCase case_of(const reports::SweepProperty& property,
                           const reports::SweepSummary& summary, const std::string& open) {
  reports::CheckCase one{property.property};
  one.otherwise = result_of(property, summary);
  if (one.otherwise == CheckResult::fail) {
    one.remark = violated_in(property.violated, summary.runs);
  } else if (one.otherwise == CheckResult::not_tested) {
    one.remark = not_tested_text(property);
  } else if (!open.empty() || one.otherwise == CheckResult::unknown) {
    one.undecided = true;
    one.remark = !open.empty() ? open
                               : fmt::format("unknown in {} of {}", property.inconclusive(),
                                             counted(summary.runs, "run"));
  } else if (one.otherwise == CheckResult::metric) {
    one.remark = "measured in each run, not checked";
  }
  return one;
}

reports::CheckCase search_of(const FinishedSweep& sweep, const std::string& open) {
  reports::CheckCase search{"breaks"};
  const bool found = sweep.required.empty()
                         ? violating_seed(sweep.result, true).has_value()
                         : reports::answer_of(summary_of(sweep)) == reports::Answer::fail;
  if (found) return search;
  search.undecided = !open.empty();
  (search.undecided ? search.remark : search.failure) =
      search.undecided ? open : "expected a violation, but found none";
  return search;
}

}  // namespace

ExitCode code_of(const FinishedSweep& sweep, bool violation_expected) {
  const SweepResult& result = sweep.result;
  if (result.interrupted) return ExitCode::interrupted;
  if (result.failures > 0) return ExitCode::internal;
  if (result.diverged > 0) return ExitCode::diverged;
  if (sweep.planned == 0 && result.runs == 0) return ExitCode::met;  // others have all the seeds
  if (violation_expected && sweep.required.empty()) {
    if (violating_seed(result, true)) return ExitCode::met;
    return untested(sweep).empty() ? ExitCode::violation : ExitCode::undecided;
  }
  return exit_code_of(reports::answer_of(summary_of(sweep)), violation_expected);
}

reports::CheckSuite suite_of(const FinishedSweep& sweep, bool violation_expected,
                             const SeeRun& see) {
  reports::CheckSuite suite{
      "lockstep sweep " + sweep.options.base.lock, std::to_string(sweep.options.base.seed), {}};
  const std::string open = open_because(sweep);
  const reports::SweepSummary summary = summary_of(sweep);
  suite.warnings = reports::doubts(summary);
  if (violation_expected) {
    suite.cases.push_back(search_of(sweep, open));
    add_broken_runs(sweep.result, suite);
    return suite;
  }
  for (const reports::SweepProperty& property : summary.properties) {
    suite.cases.push_back(case_of(property, summary, open));
    const PropertyCount count = count_of(sweep.result, property.property);
    reports::CheckCase& one = suite.cases.back();
    const bool counts_all =
        !sweep.required.empty() || is_damage(property.property, sweep.options.base.resource);
    const std::uint64_t failed = counts_all ? count.violated : count.broken;
    if (failed > 0 && reports::decides_exit_code(property.property, true, sweep.required)) {
      one.failure = violated_in(failed, summary.runs);
    }
    if (property.first_seed) one.detail = see(property.property, *property.first_seed);
  }
  if (sweep.result.runs == 0) {
    reports::CheckCase none{"runs"};
    none.undecided = true;
    none.remark = open;
    suite.cases.push_back(std::move(none));
  }
  if (code_of(sweep, false) == ExitCode::undecided) {
    for (reports::CheckCase& one : suite.cases) one.is_error = one.undecided;
  }
  add_broken_runs(sweep.result, suite);
  return suite;
}

}  // namespace lockstep
