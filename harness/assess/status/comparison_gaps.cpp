#include "harness/assess/status/comparison_gaps.hpp"

#include <fmt/core.h>

#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep::assess {
namespace {

std::string first_names_in(const std::set<std::string>& all) {
  constexpr std::size_t most_names = 6;
  std::vector<std::string> names(all.begin(), all.end());
  if (names.size() > most_names) {
    names.resize(most_names);
    names.push_back(fmt::format("{} more", all.size() - most_names));
  }
  return listed(names);
}

Gap uncompared_store(const std::set<std::string>& stores, bool is_only_check) {
  return {GapKind::uncompared_store,
          fmt::format("the requests write to {}, where Lockstep cannot compare the data",
                      first_names_in(stores)),
          fmt::format("Check that data with an [[invariant]] (see docs/invariants.md){}. If a race "
                      "there is harmless, add --accept {} instead.",
                      is_only_check ? "" : ", without --serializable",
                      shell_word(fmt::format("{}:{}", not_serializable_risk, *stores.begin())))};
}

void add_reasons_against_pass(const directed::RaceResult& result, const ComparisonScope& scope,
                              std::vector<Gap>& gaps) {
  if (scope.compares_data && !result.unread_stores.empty())
    gaps.push_back(uncompared_store(result.unread_stores, scope.is_only_check));
  const std::string obstacle =
      result.obstacle.empty() && scope.is_only_check && !result.has_compared_data
          ? "the requests changed no row or key that could be compared"
          : result.obstacle;
  if (result.was_cut_short && result.planned_races == 0) {
    gaps.push_back({GapKind::out_of_time,
                    fmt::format("the test ended after {}, which is too early",
                                counted(result.experiments, "experiment")),
                    "Give it more time with --budget, or split it with --shard."});
  } else if (!obstacle.empty()) {
    gaps.push_back({GapKind::uncompared_requests,
                    scope.compares_data
                        ? "the requests could not be compared with their serial orders"
                        : "the requests could not be overlapped at each statement",
                    fmt::format("Fix this problem: {}.{}", obstacle,
                                scope.is_only_check ? " Or add an [[invariant]]." : "")});
  }
}

}  // namespace

bool lacks_only_a_check(const Outcome& run) {
  return run.gave_up_because == GiveUpReason::nothing_to_check &&
         !run.record.application.requests.empty();
}

bool needs_comparison(const Findings& findings) {
  if (!findings.first_run || !findings.list.empty()) return false;
  const bool lacks_rivals =
      !findings.evidence.has_invariants && !findings.saw_contention && findings.obstacle.empty();
  return lacks_rivals || lacks_only_a_check(*findings.first_run);
}

bool has_result(const directed::RaceResult& result) {
  const auto is_open = [](const auto& one) {
    return one.second.status() == LedgerStatus::not_tested;
  };
  return !result.findings.empty() || (result.obstacle.empty() && !result.was_cut_short &&
                                      std::ranges::none_of(result.ledger.entries(), is_open));
}

std::vector<Gap> comparison_gaps(const directed::RaceResult& result, const ComparisonScope& scope) {
  std::vector<Gap> gaps;
  const auto list = [&](std::string name) {
    gaps.push_back({GapKind::not_tested, std::move(name)});
  };
  if (!scope.accepts_all) add_reasons_against_pass(result, scope, gaps);
  if (!has_result(result))
    list(scope.compares_data ? overlapping_requests : overlaps_under_invariants);
  if (result.tested_races < result.planned_races) {
    list(fmt::format("{} of {} of requests", grouped(result.planned_races - result.tested_races),
                     counted(result.planned_races, "overlap")));
  }
  if (!scope.compares_data) return gaps;
  list("most interleavings with several stops or with three requests");
  if (!result.not_compared.empty()) {
    list(fmt::format("the values that vary between serial runs ({})",
                     first_names_in(result.not_compared)));
  }
  for (const std::string& pattern : scope.accepted)
    list(pattern + " (its differences are accepted)");
  return gaps;
}

}  // namespace lockstep::assess
