#include "checker/check_result.hpp"

#include <algorithm>

#include "checker/property.hpp"

namespace lockstep {

CheckResult check_result(const Verdict& verdict) {
  switch (verdict.status) {
    case Status::violated: return CheckResult::fail;
    case Status::unknown: return verdict.tested ? CheckResult::unknown : CheckResult::not_tested;
    case Status::holds: break;
  }
  return only_measures(verdict.property, verdict.claimed) ? CheckResult::metric : CheckResult::pass;
}

bool is_safety_property(std::string_view property) {
  const Property* known = find_property(property);
  return known == nullptr || (!known->figure && known->question != Question::progress);
}

bool tested_safety(std::span<const Verdict> verdicts) {
  return std::ranges::any_of(verdicts, [](const Verdict& verdict) {
    return verdict.status != Status::unknown && is_safety_property(verdict.property);
  });
}

std::vector<std::string> untested_properties(std::span<const Verdict> verdicts) {
  std::vector<std::string> names;
  for (const Verdict& verdict : verdicts) {
    if (verdict.tested || only_measures(verdict.property, verdict.claimed)) continue;
    names.push_back(verdict.property);
  }
  return names;
}

}  // namespace lockstep
