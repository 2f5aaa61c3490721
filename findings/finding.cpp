#include "findings/finding.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>

#include "core/fault_table.hpp"
#include "core/sorting.hpp"

namespace lockstep {

bool is_open(const Finding& finding) {
  return finding.kind != FindingKind::note && !finding.accepted;
}

bool has_run(const Finding& finding) {
  return finding.run.stats.events > 0 || !finding.run.failure.empty();
}

bool lacks_margin(const Finding& finding) {
  return finding.margin && finding.margin->lease == 0s && finding.margin->safe < finding.relied_on;
}

namespace {

/// A bug of real programs that needs no fault would show under any fault, too.
bool has_same_cause(const Finding& a, const Finding& b) {
  if (a.race && b.race) return is_same_race(*a.race, *b.race);
  if (a.id != b.id || a.race || b.race) return false;
  const auto needs_fault = [](const Finding& one) {
    return one.kind == FindingKind::bug && one.run.record.events && !one.run.record.faults.empty();
  };
  return !needs_fault(a) || !needs_fault(b) ||
         (a.diagnosis.title == b.diagnosis.title && a.diagnosis.mechanism == b.diagnosis.mechanism);
}

}  // namespace

std::vector<std::size_t> order_of(const std::vector<Finding>& findings, bool is_cluster) {
  std::vector<std::size_t> order(findings.size());
  std::iota(order.begin(), order.end(), 0);
  sort_stably_by(order, [&](std::size_t index) {
    const Finding& one = findings[index];
    const bool is_bug = one.kind == FindingKind::bug;
    // The first bug names the result, so it is the simplest, and of those one that damages data.
    // Whoever tests a cluster asks about its failover first.
    return std::tuple(
        one.kind, one.accepted, !lacks_margin(one), one.complexity,
        is_bug ? -static_cast<int>(one.diagnosis.severity) : 0, one.id != not_serializable_risk,
        !is_cluster || one.id != name_of(FaultId::failover),
        std::ranges::find(fault_table, one.id, &FaultType::name),
        one.margin ? one.margin->safe : INT64_MAX,
        one.race ? std::tuple(one.race->rank, one.race->consequences.effect, one.race->position)
                 : std::tuple(RaceRank(), LaterEffect(), std::uint64_t{0}));
  });
  const bool has_bug = !order.empty() && findings[order.front()].kind == FindingKind::bug;
  // The search for races runs only if the faults show no bug, which another shard cannot know.
  const bool has_bug_of_trial = std::ranges::any_of(
      findings, [](const Finding& one) { return one.kind == FindingKind::bug && !one.race; });
  std::vector<std::size_t> kept;
  for (const std::size_t index : order) {
    const Finding& one = findings[index];
    const auto is_same = [&](std::size_t other) { return has_same_cause(findings[other], one); };
    if ((!has_bug || one.kind == FindingKind::bug) && !(one.race && has_bug_of_trial) &&
        std::ranges::none_of(kept, is_same))
      kept.push_back(index);
  }
  return kept;
}

void name_findings(std::vector<Finding>& findings) {
  std::map<std::string, int> counts;
  for (Finding& finding : findings) {
    const int number = ++counts[finding.id];
    finding.name = number == 1 ? finding.id : fmt::format("{}-{}", finding.id, number);
  }
}

const std::string& name_of(const Finding& finding) {
  return finding.name.empty() ? finding.id : finding.name;
}

}  // namespace lockstep
