#include "harness/assess/cluster_rules.hpp"

#include <algorithm>

#include "core/violation.hpp"
#include "reports/diagnosis/reason_of_cluster.hpp"

namespace lockstep::assess {
namespace {

struct RiskOfFault {
  std::string_view kind;
  std::string_view at_server;
  std::string_view at_client;
};
constexpr RiskOfFault risks_of_faults[] = {
    {"gc-pause", "server-pause", "pause"},
    {"process-pause", "server-pause", "pause"},
    {"crash", "server-restart", "client-crash"},
    {"power-loss", "server-restart", "client-crash"},
    {"partition", "server-partition", "partition"},
    {"slow-disk", "slow-disk", "slow-disk"},
    {"delay", "message-delay", "message-delay"},
    {"loss", "packet-loss", "packet-loss"},
    {"clock-jump", "server-clock-jump", "client-clock-jump"},
    {"clock-drift", "clock-drift", "clock-drift"},
};

WorldTime time_of(const Record& record, const Verdict& verdict) {
  return verdict.at.value_or(record.ended_at);
}

const FaultSpan* last_fault_before(const Record& record, WorldTime at) {
  const auto last = std::find_if(record.faults.rbegin(), record.faults.rend(),
                                 [at](const FaultSpan& fault) { return fault.from <= at; });
  return last == record.faults.rend() ? nullptr : &*last;
}

/// A paused holder does its damage when it resumes, which may be during a later episode.
const FaultSpan* fault_behind(const Record& record, const Verdict& violation) {
  const WorldTime at = time_of(record, violation);
  if (const std::optional<reports::Incident> incident = reports::find_incident(record, violation)) {
    const std::string holder = reports::client_name(record, incident->first->process);
    const auto on_holder = std::ranges::find_if(record.faults, [&](const FaultSpan& fault) {
      return fault.targets.front() == holder && fault.from <= at &&
             fault.to >= incident->first->from;
    });
    if (on_holder != record.faults.end()) return &*on_holder;
  }
  return last_fault_before(record, at);
}

/// Whether the cluster promises that its grants last, under the faults that came before.
bool promises_grants(const Record& record, const Verdict& verdict) {
  const auto breaks_leases = [&](const FaultSpan& fault) {
    return fault.from <= time_of(record, verdict) &&
           (fault.kind == "clock-jump" || fault.kind == "clock-drift" ||
            fault.kind == "state-loss");
  };
  return std::ranges::none_of(record.faults, breaks_leases) &&
         std::ranges::all_of(record.cluster.groups, &ServerGroup::keeps_grants);
}

/// A holder that stops at its own deadline cannot outlast a grant that the service keeps.
bool is_forbidden_overlap(const Record& record, const Verdict& overlap) {
  const auto is_too_late = [&](const InferredHold& hold) {
    return hold.loss == GrantLoss::expired;
  };
  if (last_fault_before(record, time_of(record, overlap)) == nullptr) {
    return std::ranges::none_of(record.application.holds, is_too_late);
  }
  return overlap.breach.first && record.beliefs.at(*overlap.breach.first).has_deadline &&
         promises_grants(record, overlap);
}

Symptom bug_named(std::string id, const Verdict& verdict) {
  return {FindingKind::bug, std::move(id), verdict.property};
}

}  // namespace

std::optional<Symptom> bug_of_cluster(const Outcome& outcome, const Verdict* damage) {
  const Record& record = outcome.record;
  const Verdict* const leaders = violation_of(outcome, "single-leader");
  if (leaders != nullptr && leaders->claimed) return bug_named("split-brain", *leaders);
  const Verdict* const overlap = violation_of(outcome, "belief-exclusion");
  if (overlap != nullptr && is_forbidden_overlap(record, *overlap)) {
    return bug_named("two-holders", *overlap);
  }
  for (const std::string_view property : {"service-exclusion", "linearizable", "token-order"}) {
    const Verdict* const verdict = violation_of(outcome, std::string(property));
    if (verdict == nullptr || !verdict->claimed || !promises_grants(record, *verdict)) continue;
    return bug_named(property == "token-order" ? "token-order" : "two-holders", *verdict);
  }
  if (const Verdict* stuck = violation_of(outcome, "deadlock-freedom")) {
    return bug_named("deadlock", *stuck);
  }
  if (const Verdict* broken = violation_of(outcome, "replicas-recover")) {
    return bug_named("no-recovery", *broken);
  }
  if (!record.faults.empty()) return std::nullopt;
  if (overlap == nullptr && damage != nullptr) return bug_named("data-damage", *damage);
  return std::nullopt;
}

std::string risk_of_cluster(const Outcome& outcome, const Verdict& violation) {
  const Record& record = outcome.record;
  const FaultSpan* const fault = fault_behind(record, violation);
  if (fault == nullptr) return "long-work";
  const bool at_server = record.cluster.group_of(fault->targets.front()) != nullptr;
  if (at_server && reports::leader_change(record, fault->from, time_of(record, violation))) {
    return "failover";
  }
  const auto* const risk = std::ranges::find(risks_of_faults, fault->kind, &RiskOfFault::kind);
  if (risk == std::end(risks_of_faults)) return "contention";
  return std::string(at_server ? risk->at_server : risk->at_client);
}

}  // namespace lockstep::assess
