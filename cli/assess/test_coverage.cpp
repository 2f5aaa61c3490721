#include "cli/assess/test_coverage.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

struct Doubt {
  std::string reason{};
  std::string remedy{};
};

/// The plan's conditions that no conclusive run has covered.
std::vector<assess::Condition> missed_conditions(const assess::Plan& plan,
                                                 const assess::Findings& findings) {
  std::vector<assess::Condition> missed;
  for (const assess::Condition& condition : plan.conditions()) {
    const auto covers = [&](const assess::Condition& one) { return one.covers(condition); };
    if (!findings.has_tested(condition) && std::ranges::none_of(missed, covers)) {
      missed.push_back(condition);
    }
  }
  return missed;
}

std::vector<std::string> summaries_of(const std::vector<assess::Condition>& conditions) {
  std::vector<std::string> summaries;
  summaries.reserve(conditions.size());
  for (const assess::Condition& condition : conditions) summaries.emplace_back(condition.summary);
  return summaries;
}

Doubt doubt_of(const assess::Findings& findings, const std::vector<std::string>& missed,
               const TestJob& job, bool is_program) {
  const std::string longer = fmt::format("Give it more time: add --budget {}s.",
                                         std::max<std::int64_t>(job.budget * 4 / 1s, 10));
  if (!findings.divergence.empty()) {
    return {"two runs with the same seed differed",
            "Remove the source of nondeterminism. The difference: " + findings.divergence};
  }
  if (findings.tested.empty() && !findings.obstacle.empty()) {
    return {"no run could be checked", "Fix this problem: " + findings.obstacle};
  }
  if (findings.tested.empty() && !findings.was_stopped) {
    if (!findings.excused_error.empty()) {
      return {"the program failed before it held a lock",
              "Fix this error: " + findings.excused_error};
    }
    return {"no client held a lock",
            is_program ? R"(Print {"holds": "job"} after the program acquires the lock, and )"
                         R"({"releases": "job"} before it releases it. If it starts slowly, )"
                         "add --duration 2m."
                       : "Check that acquire() can succeed with these settings."};
  }
  if (findings.was_stopped && !missed.empty()) {
    return {"the time budget ended before all faults were tested", longer};
  }
  if (!findings.saw_contention) {
    return {"no two clients used the same lock",
            "Use at least two clients, and give all of them the same lock name."};
  }
  if (!missed.empty() && !findings.obstacle.empty()) {
    return {"no run could be checked under " + missed.front(),
            "Fix this problem: " + findings.obstacle};
  }
  return {};
}

}  // namespace

reports::TestReport coverage_report(const assess::Plan& plan, const assess::Findings& findings,
                                    const TestJob& job) {
  const assess::LockType type = plan.type();
  std::vector<std::string> missed = summaries_of(missed_conditions(plan, findings));
  Doubt doubt = doubt_of(findings, missed, job, type.is_program);
  std::ranges::move(plan.left_out(), std::back_inserter(missed));
  reports::TestReport report{.subject = job.request.scenario.lock,
                             .unknown = std::move(doubt.reason),
                             .remedy = std::move(doubt.remedy),
                             .tested = summaries_of(findings.tested),
                             .not_tested = std::move(missed),
                             .seed = job.options.base.seed,
                             .runs = findings.runs,
                             .was_cut_short = findings.was_stopped,
                             .inferred = plan.inferred()};
  if (type.lease_is_known) report.lease = type.lease;
  if (findings.tested.empty() || findings.has_bug()) return report;
  if (!findings.excused_error.empty()) {
    report.warnings.push_back("the program exited with an error under " + findings.excused_error);
  }
  if (!findings.obstacle.empty() && report.unknown.empty()) {
    report.warnings.push_back("some runs could not be checked: " + findings.obstacle);
  }
  return report;
}

}  // namespace lockstep
