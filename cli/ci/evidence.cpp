#include "cli/ci/evidence.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "checker/check_result.hpp"
#include "checker/property.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {

bool counts(const CiCheck& check, const std::string& property, bool guaranteed) {
  if (check.properties.empty()) return check.violation_expected || guaranteed;
  return std::find(check.properties.begin(), check.properties.end(), property) !=
         check.properties.end();
}

std::string left_open(const Outcome& outcome, const CiCheck& check) {
  if (!outcome.gave_up.empty()) return outcome.gave_up;
  for (const Verdict& verdict : outcome.verdicts) {
    if (is_inconclusive(verdict) && counts(check, verdict.property, verdict.claimed)) {
      return verdict.property + ": " + verdict.explanation;
    }
  }
  for (const std::string& name : check.properties) {
    const auto at = std::ranges::find(outcome.verdicts, name, &Verdict::property);
    if (at == outcome.verdicts.end()) return why_never_judged(name);
  }
  return tested_safety(outcome.verdicts) ? "" : "no safety property was tested";
}

std::string left_open(const SweepResult& result, const CiCheck& check) {
  const std::string runs = counted(result.runs, "run");
  if (result.first_given_up_seed) {
    return fmt::format("{} of {} gave up, first at seed {}: {}", grouped(result.given_up),
                       runs, *result.first_given_up_seed,
                       printable(result.first_given_up));
  }
  for (const auto& [name, count] : result.properties) {
    const std::uint64_t open = check.properties.empty()     ? count.open
                               : counts(check, name, false) ? count.unknown - count.not_tested
                                                            : 0;
    if (open > 0)
      return fmt::format("{} is unknown in {} of {}", name, grouped(open), runs);
  }
  for (const std::string& name : check.properties) {
    const auto at =
        std::ranges::find(result.properties, name, [](const auto& p) { return p.first; });
    if (at == result.properties.end()) return why_never_judged(name);
    const PropertyCount& count = at->second;
    if (only_measures(name, count.claimed)) return name + " is only a metric here, and cannot pass";
    if (count.holds == 0) return fmt::format("{} was {}", name, count.why_not_tested);
  }
  return tested_safety(result) ? "" : "no run tested a safety property";
}

std::string nothing_said_by(const SweepResult& result, const CiCheck& check) {
  const std::string runs = counted(result.runs, "run");
  if (result.interrupted) return "interrupted after " + runs;
  if (result.runs == 0) return "no run finished within the time budget";
  if (result.holds == 0 && result.given_up > 0) return left_open(result, check);
  if (result.holds == 0) return runs + ", but no client acquired the lock, so nothing was tested";
  const bool with_faults = !check.options.faults.empty() || !check.options.base.faults.empty();
  if (!with_faults || result.overlapping_runs > 0) return {};
  return runs + ", but no fault occurred while the lock was held, so nothing was tested";
}

std::vector<std::string> never_tested(const SweepResult& result) {
  std::vector<std::string> names;
  for (const auto& [name, count] : result.properties) {
    const bool untested = count.holds + count.violated == 0 && count.not_tested == count.unknown;
    if (untested && !only_measures(name, count.claimed)) names.push_back(name);
  }
  return names;
}

}  // namespace lockstep
