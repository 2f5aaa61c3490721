#include "harness/assess/status/contract.hpp"

#include <algorithm>
#include <optional>

#include "core/datagram_log.hpp"
#include "core/fault_kinds.hpp"

namespace lockstep::assess {
namespace {

struct FaultRow {
  std::string_view kind;
  Condition at_client;
  Condition at_server;
};

/// The kinds whose condition depends on the target, or differs from their row in fault_table. A
/// lock that compares timestamps is a legitimate design, and no program says whether it is one.
constexpr FaultRow program_faults[] = {
    {"pause", conditions::long_pause, conditions::server_pause},
    {"process-pause", conditions::long_pause, conditions::server_pause},
    {"crash", conditions::client_crash, conditions::server_restart},
    {"power-loss", conditions::client_crash, conditions::server_restart},
    {"sigterm", conditions::sigterm, conditions::server_restart},
    {"partition", conditions::partition, conditions::server_partition},
    {"message-delay", conditions::message_delay.with(Stress::delay),
     conditions::message_delay.with(Stress::delay)},
    {"reorder", conditions::reordering, conditions::reordering},
    {"lose-message", conditions::lost_packets, conditions::lost_packets},
    {"delay-message", conditions::reordering, conditions::reordering},
    {"duplicate-message", conditions::duplicates, conditions::duplicates},
    {"disk-error", conditions::disk_error.with(Stress::failed_call), conditions::disk_error},
    {"clock-jump", conditions::client_clock.assumed_away(),
     conditions::server_clock.assumed_away()},
    {"clock-drift", conditions::clock_drift.assumed_away(), conditions::clock_drift.assumed_away()},
};

/// Returns nothing for a kind under which no lock can guarantee anything.
std::optional<FaultRow> row_of_kind(std::string_view kind) {
  const auto* const special = std::ranges::find(program_faults, kind, &FaultRow::kind);
  if (special != std::end(program_faults)) return *special;
  const FaultType* const type = find_fault_type(kind);
  if (type == nullptr || type->kinds.front() != kind || type->id == FaultId::state_loss)
    return std::nullopt;
  return FaultRow{kind, {type->id}, {type->id}};
}

}  // namespace

Allowance allowance_of(const Condition& condition, GrantLifetime lifetime) {
  return std::max(tolerance_of(condition.stress).by_lifetime.at(static_cast<std::size_t>(lifetime)),
                  condition.breaks_assumption ? Allowance::grant_is_lost : Allowance::nothing);
}

Duration delay_of(const Outcome& outcome, const FaultSpan& fault) {
  const Fault& planned = outcome.scenario.faults.at(fault.fault);
  if (fault.kind == FaultKindId::message_delay || fault.kind == FaultKindId::slow_disk ||
      fault.kind == FaultKindId::delay_message)
    return Duration(planned.amount);
  // Its sender may never try again.
  if (fault.kind == FaultKindId::lose_message) return outcome.record.ended_at - fault.from;
  if (fault.kind == FaultKindId::release_race) return {};  // It only makes the work longer.
  return std::min(planned.lasts, std::min(fault.to, outcome.record.ended_at) - fault.from);
}

Condition condition_of(const Outcome& outcome, const FaultSpan& fault, const LockType& type) {
  const Record& record = outcome.record;
  const std::optional<FaultRow> row = row_of_kind(fault.kind);
  if (!row) return conditions::lost_state.assumed_away();
  if (fault.kind == FaultKindId::sql_error &&
      !outcome.scenario.faults.at(fault.fault).detail.empty()) {
    return conditions::sql_timeout;
  }
  const std::string& target = fault.targets.front();
  if (hits_one_message(fault.kind) && was_streamed(record, target, fault.targets[1], fault.from)) {
    return fault.kind == FaultKindId::lose_message ? conditions::connection_reset
                                                   : conditions::message_delay.with(Stress::delay);
  }
  if (record.cluster.group_of(target) != nullptr) {
    const bool keeps_grants =
        std::ranges::all_of(record.cluster.groups, &ServerGroup::keeps_grants);
    return row->at_server.assumed_away(row->at_server.breaks_assumption || !keeps_grants);
  }
  if (std::ranges::count(record.processes, target) > 0) return row->at_client;
  if (fault.kind == FaultKindId::message_delay && delay_of(outcome, fault) > type.lease)
    return conditions::long_work;
  if (row->at_server.stress != Stress::restart) return row->at_server;
  if (type.has_simulated_service) return conditions::lost_state.assumed_away();
  return row->at_server.assumed_away(std::ranges::count(type.durable_servers, target) == 0);
}

std::vector<Condition> conditions_in(const Outcome& outcome, const LockType& type) {
  std::vector<Condition> all;
  for (const FaultSpan& fault : outcome.record.faults) {
    Condition condition = condition_of(outcome, fault, type);
    const auto is_client = [&](const std::string& node) {
      return std::ranges::count(outcome.record.processes, node) > 0;
    };
    if (fault.kind == FaultKindId::partition && std::ranges::any_of(fault.targets, is_client))
      condition = conditions::partition;
    if (fault.kind == FaultKindId::message_delay &&
        std::ranges::count(fault.targets, "resource") > 0)
      condition = conditions::delayed_write;
    if (outcome.record.faults.size() > 1 && condition.stress == Stress::none)
      condition.stress = Stress::delay;
    all.push_back(condition);
  }
  const Settings& work = outcome.scenario.workload_settings;
  if (work.contains("work_max") && work.duration("work_max") > type.lease / 2)
    all.push_back(conditions::long_work);
  if (all.empty()) all.push_back(conditions::contention);
  return all;
}

}  // namespace lockstep::assess
