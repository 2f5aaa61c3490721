#include "findings/checks.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "checker/damage.hpp"
#include "checker/property.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

struct ViolationLabel {
  std::string_view property;
  std::string_view label;
};
constexpr ViolationLabel violation_labels[] = {
    {"belief-exclusion", "two holders"},
    {"service-exclusion", "lock granted twice"},
    {"effect-exclusion", "critical sections overlapped"},
    {"fenced-safety", "fencing failed"},
    {"token-order", "fencing tokens out of order"},
    {"linearizable", "history not linearizable"},
    {"release-rights", "lock changed by a non-owner"},
    {"invariants", "an invariant failed"},
    {"replicas-recover", "no recovery"},
    {"single-leader", "two leaders"},
    {"no-database-deadlock", "database deadlock"},
    {"servers-survive", "a server failed"},
    {"no-message-storm", "message storm"},
    {"deadlock-freedom", "lock stuck"},
    {"no-left-lock", "lock left behind"},
    {"no-wait-cycle", "clients deadlocked"},
    {"no-livelock", "clients livelocked"},
    {"bounded-wait", "waiting client overtaken"},
    {"loss-detection", "lock loss not detected"},
    {"needless-loss", "lock given up too early"},
    {"recovery", "slow recovery"},
    {"no-lost-update", "updates lost"},
    {"job-once", "job not run exactly once"},
    {"no-overselling", "stock oversold"},
    {"money-conserved", "balances wrong"},
    {"no-torn-read", "torn reads"},
    {"no-starved-writer", "writer starved"},
    {"leader-per-term", "two leaders in one term"},
    {"deposed-leader", "old leader's write accepted"},
    {"permits-conserved", "permit count wrong"},
};

}  // namespace

bool is_required(std::string_view property, bool by_default,
                 const std::vector<std::string>& named) {
  return named.empty() ? by_default : std::ranges::count(named, property) > 0;
}

std::vector<CheckRow> checks_of(const Outcome& outcome, const std::vector<std::string>& named) {
  std::vector<CheckRow> rows;
  for (const Verdict& verdict : outcome.verdicts) {
    const bool by_default = must_pass(verdict, outcome.scenario.resource);
    CheckRow row{verdict.property, check_result(verdict),
                 is_required(verdict.property, by_default, named), verdict.explanation};
    if (!row.is_required && (row.result == CheckResult::fail || row.result == CheckResult::unknown))
      row.text += excuse_suffix(named);
    rows.push_back(std::move(row));
  }
  add_missing_checks(rows, named);
  return rows;
}

void add_missing_checks(std::vector<CheckRow>& rows, const std::vector<std::string>& named) {
  for (const std::string& name : named) {
    if (std::ranges::count(rows, name, &CheckRow::property) > 0) continue;
    const Property* const known = find_property(name);
    const bool has_reason = known != nullptr && !known->needs.empty();
    rows.push_back(
        {name, CheckResult::not_tested, true,
         has_reason ? fmt::format("not tested: it needs {}", known->needs) : "not tested"});
  }
}

std::vector<Gap> gaps_of_checks(const std::vector<CheckRow>& rows,
                                const std::vector<std::string>& named) {
  std::vector<Gap> gaps;
  std::vector<std::string> untested;
  for (const CheckRow& row : rows) {
    const bool is_named = is_required(row.property, false, named);
    const auto add = [&](const std::string& text) {
      gaps.push_back({GapKind::undecided_check, row.property + text});
    };
    if (row.result == CheckResult::unknown && row.is_required) {
      add(" is inconclusive: " + row.text);
    } else if (row.result == CheckResult::metric && is_named) {
      add(" is only a metric");
    } else if (row.result == CheckResult::not_tested && is_named) {
      add(" was " + row.text);
    } else if (row.result == CheckResult::not_tested && !only_measures(row.property, false)) {
      untested.push_back(row.property);
    }
  }
  if (!untested.empty()) gaps.push_back({GapKind::not_tested, "these checks: " + listed(untested)});
  return gaps;
}

std::string excused_violations(const std::vector<CheckRow>& rows,
                               const std::vector<std::string>& named) {
  std::vector<std::string> labels;
  for (const CheckRow& row : rows) {
    if (row.result == CheckResult::fail && !row.is_required)
      labels.push_back(violation_label(row.property));
  }
  return labels.empty() ? "" : listed(labels) + std::string(excuse_suffix(named));
}

std::string_view excuse_suffix(const std::vector<std::string>& named) {
  return named.empty() ? " (not guaranteed)" : " (not required)";
}

std::string violation_label(std::string_view property) {
  const auto* found = std::ranges::find(violation_labels, property, &ViolationLabel::property);
  return found == std::end(violation_labels) ? fmt::format("{} violated", property)
                                             : std::string(found->label);
}

}  // namespace lockstep
