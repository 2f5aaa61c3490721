#include "harness/distrust.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep {
namespace {

void make_unknown(Verdict& verdict, const std::string& explanation) {
  verdict.status = Status::unknown;
  verdict.explanation = explanation;
  verdict.tried = 0;
}

bool is_guarantee_violated(const Verdict& verdict) {
  return verdict.claimed && verdict.status == Status::violated;
}

}  // namespace

void withdraw_passes(Outcome& outcome, const std::string& explanation) {
  for (Verdict& verdict : outcome.verdicts) {
    if (verdict.status == Status::holds) make_unknown(verdict, explanation);
  }
}

bool give_up_on_programs(Outcome& outcome, const std::string& undecided,
                         const Guests::Problems& problems) {
  if (!undecided.empty()) {
    outcome.gave_up = undecided;
    if (problems.has_spinning_thread) outcome.gave_up_because = GiveUpReason::spinning_thread;
  } else if (!problems.distrust.empty()) {
    outcome.gave_up = problems.distrust;
  } else if (problems.has_nothing_to_check) {
    outcome.gave_up =
        "no lock was seen and no invariant is defined: add an [[invariant]], or log patterns under "
        "[holds]";
    outcome.gave_up_because = GiveUpReason::nothing_to_check;
  } else {
    return false;
  }
  return true;
}

void check_dependence_on_cpu_time(Outcome& outcome, const std::vector<Fault>& pauses,
                                  RunOptions options) {
  const bool is_settled = !outcome.gave_up.empty() || !outcome.failure.empty() ||
                          std::ranges::any_of(outcome.verdicts, is_guarantee_violated);
  if (pauses.empty() || outcome.verdicts.empty() || is_settled) return;
  Scenario slower = outcome.scenario;
  slower.faults.insert(slower.faults.end(), pauses.begin(), pauses.end());
  options.trace = false;
  options.director = nullptr;
  options.check_cpu_time = false;
  std::string first_affected;
  for (const Verdict& repeated : run(slower, options).verdicts) {
    const auto own = std::ranges::find(outcome.verdicts, repeated.property, &Verdict::property);
    if (own == outcome.verdicts.end() || own->status != Status::holds) continue;
    if (repeated.status != Status::violated) continue;
    make_unknown(*own, "it fails if computing takes as long as on a real machine");
    if (first_affected.empty()) first_affected = own->property;
  }
  if (first_affected.empty()) return;
  const Fault& longest = *std::ranges::max_element(pauses, {}, &Fault::lasts);
  outcome.gave_up = fmt::format(
      "{} uses up to {} of CPU time while it holds a lock, and CPU time is "
      "not simulated. With a pause of that length in its place, {} fails. Replace the computation "
      "with a sleep to get a definite result",
      longest.when.client, to_text(longest.lasts), first_affected);
}

}  // namespace lockstep
