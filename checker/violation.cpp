#include "checker/violation.hpp"

#include <utility>

namespace lockstep {

const Verdict* violation_of(const Outcome& outcome, std::string_view property) {
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.property == property && verdict.status == Status::violated) return &verdict;
  }
  return nullptr;
}

const Verdict* first_violation_of(const Outcome& outcome) {
  for (const std::string& property : outcome.kept_for) {
    if (const Verdict* meant = violation_of(outcome, property)) return meant;
  }
  const Verdict* first = nullptr;
  const auto rank = [](const Verdict& verdict) {
    return std::pair(!verdict.claimed, verdict.at.value_or(never));
  };
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.status != Status::violated) continue;
    if (first == nullptr || rank(verdict) < rank(*first)) first = &verdict;
  }
  return first;
}

}  // namespace lockstep
