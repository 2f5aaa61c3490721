#include "findings/diagnosis/reason_missed_renewal.hpp"

#include <algorithm>

#include "core/fault_kinds.hpp"
#include "findings/diagnosis/requested_lease.hpp"

namespace lockstep {
namespace {

/// The node of the protected resource. Faults on it or on its links do not affect the lock.
constexpr std::string_view resource_node = "resource";

bool is_server(const Record& record, const std::string& node) {
  return node != resource_node &&
         std::ranges::find(record.processes, node) == record.processes.end();
}

bool is_network_fault(const FaultSpan& fault) {
  return fault.kind == FaultKindId::partition || fault.kind == FaultKindId::packet_loss ||
         fault.kind == FaultKindId::message_delay;
}

}  // namespace

bool needs_network(const Outcome& outcome) {
  const Record& record = outcome.record;
  const bool leased = lease_of(outcome) > Duration::zero() || uses_real_programs(outcome.scenario);
  const auto renews = [](const ServiceEvent& event) {
    return event.change == GrantChange::renewed;
  };
  const auto stops = [](const Belief& belief) {
    return belief.end == BeliefEnd::told || belief.end == BeliefEnd::deadline;
  };
  return !leased || std::ranges::any_of(record.service, renews) ||
         std::ranges::any_of(record.beliefs, stops);
}

const FaultSpan* communication_fault(const Record& record, const Incident& incident,
                                     WorldTime since) {
  const std::string holder = client_name(record, incident.first->process);
  const WorldTime over = incident.ended != nullptr ? incident.ended->at : incident.second->from;
  const FaultSpan* at_server = nullptr;
  for (const FaultSpan& fault : record.faults) {
    if (fault.from > over || fault.to < since) continue;
    const auto server = [&record](const std::string& node) { return is_server(record, node); };
    const bool on_holder_link = std::ranges::find(fault.targets, holder) != fault.targets.end() &&
                                std::ranges::any_of(fault.targets, server);
    if (is_network_fault(fault) && (fault.targets.empty() || on_holder_link)) return &fault;
    const bool only_servers = !fault.targets.empty() && std::ranges::all_of(fault.targets, server);
    const bool clock = changes_clock(fault.kind);
    if (only_servers && !clock && at_server == nullptr) at_server = &fault;
  }
  return at_server;
}

const FaultSpan* dead_renewer(const Outcome& outcome, const Incident& incident) {
  const Record& record = outcome.record;
  const std::string holder = client_name(record, incident.first->process);
  // A session's renewal thread may have died before the hold began. A thread that died before a
  // later renewal belonged to another hold.
  WorldTime since = incident.first->from - session_of(outcome);
  for (const ServiceEvent& event : record.service) {
    if (&event == incident.ended) break;
    const bool own = event.holder == incident.first->process && event.lock == incident.first->lock;
    if (own && event.change == GrantChange::renewed) since = std::max(since, event.at);
  }
  for (const FaultSpan& fault : record.faults) {
    if (fault.kind != FaultKindId::dead_thread || fault.targets.front() != holder) continue;
    if (fault.from < since || fault.from > incident.ended->at) continue;
    return &fault;
  }
  return nullptr;
}

std::string lock_awaited_at_expiry(const Record& record, const Incident& incident) {
  const Op* last = nullptr;
  for (const Op& op : record.history) {
    if (incident.ended == nullptr || op.time > incident.ended->at) break;
    if (op.process == incident.first->process) last = &op;
  }
  const bool waits = last != nullptr && last->f == "acquire" && last->type == OpType::invoke;
  return waits && last->key != incident.first->lock ? last->key : "";
}

}  // namespace lockstep
