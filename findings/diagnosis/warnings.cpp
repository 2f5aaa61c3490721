// What a run did not test, so that silence is not taken for safety.
#include "findings/diagnosis/warnings.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "checker/check_result.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/program_error.hpp"

namespace lockstep {
namespace {

bool meets(WorldTime from, WorldTime to, const FaultSpan& fault) {
  return from <= fault.to && fault.from <= to;
}

bool met_a_hold(const Record& record, const FaultSpan& fault) {
  return std::ranges::any_of(
      record.beliefs, [&](const Belief& belief) { return meets(belief.from, belief.to, fault); });
}

/// Was some client waiting for a lock while the fault was in force?
bool met_a_wait(const Record& record, const FaultSpan& fault) {
  for (std::size_t i = 0; i < record.history.size(); ++i) {
    const Op& call = record.history[i];
    if (call.type != OpType::invoke || call.f != "acquire") continue;
    const auto end = std::find_if(
        record.history.begin() + static_cast<std::ptrdiff_t>(i) + 1, record.history.end(),
        [&](const Op& op) { return op.process == call.process && op.type != OpType::invoke; });
    if (meets(call.time, end == record.history.end() ? never : end->time, fault)) return true;
  }
  return false;
}

void warn_of_faults(const Outcome& outcome, std::vector<std::string>& out) {
  const Record& record = outcome.record;
  std::size_t idle = 0;
  const FaultSpan* example = nullptr;
  for (const FaultSpan& fault : record.faults) {
    // An invariant tests an application also between its holds, and without any lock.
    if (!record.application.invariants.empty()) break;
    if (met_a_hold(record, fault) || met_a_wait(record, fault)) continue;
    ++idle;
    if (example == nullptr) example = &fault;
  }
  if (idle == 1) {
    out.push_back(
        fmt::format("the fault \"{}\" at {} s tested nothing, because no client "
                    "held or waited for a lock",
                    example->text, to_text(example->from)));
  } else if (idle > 1) {
    out.push_back(
        fmt::format("{} of {} faults tested nothing, because no client held or waited for a lock; "
                    "the first was \"{}\" at {} s",
                    idle, record.faults.size(), example->text, to_text(example->from)));
  }
  for (std::size_t i = 0; i < outcome.scenario.faults.size(); ++i) {
    if (was_injected(outcome, i)) continue;
    std::string warning = why_never_injected(outcome, outcome.scenario.faults[i]);
    if (std::ranges::find(out, warning) == out.end()) out.push_back(std::move(warning));
  }
}

}  // namespace

bool was_injected(const Outcome& outcome, std::size_t fault) {
  return std::ranges::count(outcome.record.faults, fault, &FaultSpan::fault) > 0;
}

std::string why_never_injected(const Outcome& outcome, const Fault& fault) {
  const Record& record = outcome.record;
  std::string reason =
      fault.when.step.empty()
          ? fmt::format("it was scheduled too late, at {} s", to_text(fault.when.at))
          : fmt::format("no client reached the step \"{}\" often enough", fault.when.step);
  if (fault.when.step == ready_step) reason = "the run did not reach its scheduled time";
  if (fault.when.step == elected_step) reason = "there were not enough elections";
  const auto role = std::ranges::find_if(fault.targets, [](const std::string& target) {
    return target.ends_with(":leader") || target.ends_with(":follower");
  });
  const bool after_ready = fault.when.step == ready_step;
  const WorldTime due = after_ready ? record.cluster.ready_at + fault.when.after : fault.when.at;
  if (role != fault.targets.end() && !fault.when.step.empty() && !after_ready) {
    reason += ", or no node was " + *role + " then";
  } else if (role != fault.targets.end() && due <= record.healed_at) {
    reason = fmt::format("no node was {} at {} s", *role, to_text(due));
  }
  const bool has_others = std::ranges::count(record.faults, fault.kind, &FaultSpan::kind) > 0;
  const std::string which =
      has_others ? "one of the " + fault.kind + " faults" : "the fault " + fault.kind;
  return fmt::format("{} was never injected: {}", which, reason);
}

std::vector<std::string> program_warnings(const Outcome& outcome) {
  std::vector<std::string> out;
  for (const ProgramError& error : outcome.program_errors) {
    if (error.fatal) continue;
    out.push_back((error.server ? "" : "a program failed and was restarted: ") + describe(error));
  }
  out.insert(out.end(), outcome.program_warnings.begin(), outcome.program_warnings.end());
  return out;
}

std::vector<std::string> warnings(const Outcome& outcome, bool quote_gave_up) {
  std::vector<std::string> out;
  if (!outcome.failure.empty()) {
    out.push_back("the run ended early (" + outcome.failure +
                  "): the results cover only the time before that");
  }
  if (!outcome.gave_up.empty()) {
    out.push_back(quote_gave_up ? "the run is inconclusive: " + outcome.gave_up
                                : "the run gave up, so no property counts as a pass");
  }
  if (!outcome.diverged.empty()) {
    out.push_back("two runs of this scenario differ, so its results are unreliable");
  }
  if (outcome.record.beliefs.empty() && outcome.stats.holds == 0) {
    out.push_back(outcome.scenario.lock == "program"
                      ? "no program printed {\"holds\": NAME}, so mutual exclusion was not tested"
                      : "no client ever held a lock, so mutual exclusion was not tested");
  }
  if (outcome.stats.uncontended) out.emplace_back(uncontended_warning);
  for (std::string& warning : program_warnings(outcome)) out.push_back(std::move(warning));
  warn_of_faults(outcome, out);
  const auto unknown = std::ranges::count_if(outcome.verdicts, is_inconclusive);
  if (unknown > 0) {
    out.push_back(
        fmt::format("{} inconclusive: UNKNOWN does not count as a pass",
                    unknown == 1 ? "one property is" : fmt::format("{} properties are", unknown)));
  }
  if (outcome.verdicts.empty()) {
    out.emplace_back("no property was checked");
  } else if (!tested_safety(outcome.verdicts) && outcome.gave_up.empty() &&
             outcome.failure.empty()) {
    out.emplace_back("no safety property was tested, so this run does not count as a pass");
  }
  return out;
}

}  // namespace lockstep
