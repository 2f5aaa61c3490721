#include "harness/assess/program_rules.hpp"

#include <algorithm>
#include <array>

namespace lockstep::assess {
namespace {

/// A lease starts shortly before the program reports its hold, and libraries subtract a margin.
bool fills_lease(Duration length, const LockType& type) {
  return length >= type.lease * 9 / 10;
}

const std::string& client_of(const Record& record, std::int64_t process) {
  return record.processes.at(static_cast<std::size_t>(process));
}

bool affects(const FaultSpan& fault, const Record& record, const std::string& client) {
  const auto is_client = [&](const std::string& node) {
    return std::ranges::count(record.processes, node) > 0;
  };
  return std::ranges::count(fault.targets, client) > 0 ||
         std::ranges::none_of(fault.targets, is_client);
}

bool affects_a_holder(const FaultSpan& fault, const Record& record, const Breach& breach) {
  return std::ranges::any_of(std::array{breach.first, breach.second}, [&](const auto& belief) {
    return !belief || affects(fault, record, client_of(record, record.beliefs.at(*belief).process));
  });
}

/// Whether the client's last lock operation before `at` was an acquire that had not succeeded.
bool was_acquiring(const Record& record, const std::string& client, WorldTime at) {
  bool acquiring = true;
  for (const Op& op : record.history) {
    if (op.time > at) break;
    if (op.process == nemesis_process || client_of(record, op.process) != client) continue;
    if (op.f == "acquire") acquiring = op.type != OpType::ok;
  }
  return acquiring;
}

bool lease_had_expired(const Record& record, WorldTime at, const LockType& type) {
  if (record.service.empty()) {
    return std::ranges::any_of(record.beliefs, [&](const Belief& belief) {
      return belief.from <= at && fills_lease(std::min(belief.to, at) - belief.from, type);
    });
  }
  return std::ranges::any_of(record.service, [at](const ServiceEvent& event) {
    return event.change == GrantChange::expired && event.at <= at;
  });
}

bool is_crash(const ProgramError& error, const Outcome& outcome, const Trial& trial,
              const LockType& type) {
  const Record& record = outcome.record;
  // A bare exit code is how a script says that the lock was busy.
  if (error.text.empty() && error.signal == 0) return false;
  const bool acquiring = was_acquiring(record, error.node, error.at);
  if (acquiring && trial.prolongs_waits) return false;
  // A real server refuses connections while it starts.
  const bool before_any_hold = record.beliefs.empty() || error.at < record.beliefs.front().from;
  if (before_any_hold && record.service.empty()) return false;
  return record.faults.empty() || !lease_had_expired(record, error.at, type);
}

}  // namespace

bool holders_were_unaffected(const Outcome& outcome, const Verdict& overlap) {
  const Record& record = outcome.record;
  return !record.faults.empty() && std::ranges::none_of(record.faults, [&](const FaultSpan& fault) {
    return affects_a_holder(fault, record, overlap.breach);
  });
}

bool overlap_is_allowed(const Outcome& outcome, const Verdict& overlap, const Trial& trial,
                        Allowance allowance, const LockType& type) {
  const Record& record = outcome.record;
  const WorldTime at = overlap.at.value_or(record.ended_at);
  const auto came_before = [at](const FaultSpan& fault) { return fault.from <= at; };
  if (std::ranges::none_of(record.faults, came_before)) return false;
  if (allowance == Allowance::grant_is_lost) return true;
  const bool hold_was_long =
      overlap.breach.first && fills_lease(at - record.beliefs.at(*overlap.breach.first).from, type);
  return std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
    if (!came_before(fault)) return false;
    const bool is_long = fills_lease(outcome.scenario.faults.at(fault.fault).lasts, type);
    if (!affects_a_holder(fault, record, overlap.breach)) {
      // A late release frees the next holder's lock. That is by design if the lock has no owners,
      // but not if the program checks the owner in a separate command.
      return is_long && fault.kind != "crash" && !trial.splits_check_and_act;
    }
    const bool delays_holder = allowance == Allowance::lease_expires || fault.kind == "gc-pause";
    return delays_holder && (is_long || hold_was_long);
  });
}

bool lost_a_grant(const Outcome& outcome, GrantLoss loss) {
  const Record& record = outcome.record;
  const std::vector<InferredHold>& holds = record.application.holds;
  for (std::size_t i = 0; i < holds.size(); ++i) {
    if (holds[i].loss != loss || !holds[i].release) continue;
    // A lock that nobody else uses excludes nobody, so losing it explains nothing.
    const Belief& hold = record.beliefs[i];
    if (std::ranges::any_of(record.beliefs, [&](const Belief& other) {
          return &other != &hold && other.lock == hold.lock &&
                 (other.process != hold.process || (other.from < hold.to && hold.from < other.to));
        })) {
      return true;
    }
  }
  return false;
}

bool program_crashed(const Outcome& outcome, const Trial& trial, Allowance allowance,
                     const LockType& type) {
  return std::ranges::any_of(outcome.program_errors, [&](const ProgramError& error) {
    if (error.server) return false;
    if (error.fatal) return !outcome.record.beliefs.empty();
    return allowance == Allowance::nothing && is_crash(error, outcome, trial, type);
  });
}

}  // namespace lockstep::assess
