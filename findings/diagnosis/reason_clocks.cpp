#include "findings/diagnosis/reason_clocks.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

namespace lockstep {
namespace {

constexpr std::string_view drift_kind = "clock-drift";
constexpr std::string_view jump_kind = "clock-jump";

bool affects(const FaultSpan& fault, std::string_view kind, const std::string& node) {
  return fault.kind == kind && std::ranges::find(fault.targets, node) != fault.targets.end();
}

/// Whether a clock error of `size` explains `needed`. Three quarters is enough, because message
/// latency and server ticks shift the recorded start and end of a lease.
bool explains(Duration size, Duration needed) {
  return size > Duration::zero() && size >= needed - needed / 4;
}

}  // namespace

ClockAnalysis::ClockAnalysis(const Outcome& outcome, const Incident& incident, WorldTime since)
    : outcome_(outcome),
      record_(outcome.record),
      since_(since),
      ended_(incident.ended->at),
      holder_(client_name(record_, incident.first->process)) {
  const auto add_node = [this](const std::string& node) {
    const bool known = std::ranges::find(timing_nodes_, node) != timing_nodes_.end();
    if (!known && node != holder_) timing_nodes_.push_back(node);
  };
  add_node(incident.ended->server);
  if (incident.ended->by >= 0) {
    add_node(client_name(record_, incident.ended->by));
  } else {
    // No client is recorded as the cause, so the next holder or any other client may have been.
    add_node(client_name(record_, incident.second->process));
    for (const std::string& client : record_.processes) add_node(client);
  }
  for (const NodeSpan& span : record_.nodes) {
    if (std::ranges::find(record_.processes, span.node) == record_.processes.end()) {
      add_node(span.node);
    }
  }
}

const FaultSpan* ClockAnalysis::ran_fast(Duration missing) const {
  for (const std::string& node : timing_nodes_) {
    if (explains(gained(node, ended_), missing)) return largest_fault(drift_kind, node);
  }
  return nullptr;
}

const FaultSpan* ClockAnalysis::set_ahead(Duration missing) const {
  const std::string& server = timing_nodes_.front();
  if (!explains(ahead(server, ended_) - ahead(server, since_), missing)) return nullptr;
  return largest_fault(jump_kind, server);
}

const FaultSpan* ClockAnalysis::set_apart(Duration missing) const {
  const bool by_rank = record_.claims.semaphore;
  const Duration kept = ended_ - since_;
  const Duration holder_offset = ahead(holder_, since_);
  for (const std::string& node : timing_nodes_) {
    const Duration node_offset = ahead(node, ended_);
    // If a semaphore ranks clients by timestamp, a later client may rank before the holder.
    const bool overtaken = by_rank && explains(holder_offset - node_offset, kept);
    if (!overtaken && !explains(node_offset - holder_offset, missing)) continue;
    return largest_fault(jump_kind, std::abs(node_offset.count()) >= std::abs(holder_offset.count())
                                        ? node
                                        : holder_);
  }
  return nullptr;
}

const FaultSpan* ClockAnalysis::ran_apart(Duration overrun) const {
  const WorldTime until = ended_ + overrun;
  const Duration own = gained(holder_, until);
  for (const std::string& node : timing_nodes_) {
    const Duration others = gained(node, until);
    if (!explains(others - own, overrun)) continue;
    return largest_fault(drift_kind,
                         std::abs(others.count()) >= std::abs(own.count()) ? node : holder_);
  }
  return nullptr;
}

const FaultSpan* ClockAnalysis::set_back(Duration overrun) const {
  if (!explains(ahead(holder_, since_) - ahead(holder_, ended_), overrun)) return nullptr;
  const bool never_stops = std::ranges::any_of(
      record_.service, [this](const ServiceEvent& event) { return was_ignored(event); });
  return never_stops ? nullptr : largest_fault(jump_kind, holder_);
}

/// Whether a holder continued after this expiry although its clock had not jumped. That shows that
/// holders of this lock do not check their own clock at all.
bool ClockAnalysis::was_ignored(const ServiceEvent& event) const {
  if (event.change != GrantChange::expired) return false;
  return std::ranges::any_of(record_.beliefs, [&](const Belief& belief) {
    const bool its = belief.lock == event.lock && belief.owner == event.owner;
    if (!its || belief.from >= event.at) return false;
    // A holder that measures its lease from the reply is late by one message latency.
    if (belief.to <= event.at + (event.at - belief.from) / 50) return false;
    const std::string client = client_name(record_, belief.process);
    return ahead(client, belief.from) == ahead(client, event.at);
  });
}

/// How much time the node's clocks gained through drift between `since_` and `until`.
Duration ClockAnalysis::gained(const std::string& node, WorldTime until) const {
  double sum = 0;
  for (const FaultSpan& fault : record_.faults) {
    if (!affects(fault, drift_kind, node)) continue;
    const Duration length = std::min(until, fault.to) - std::max(since_, fault.from);
    if (length <= Duration::zero()) continue;
    sum += static_cast<double>(length.count()) * static_cast<double>(amount_of(fault)) / 1e9;
  }
  return Duration(std::llround(sum));
}

/// How far jumps had set the node's wall clock ahead of simulated time at that instant.
Duration ClockAnalysis::ahead(const std::string& node, WorldTime at) const {
  Duration sum{};
  for (const FaultSpan& fault : record_.faults) {
    if (affects(fault, jump_kind, node) && fault.from <= at && at < fault.to) {
      sum += Duration(amount_of(fault));
    }
  }
  return sum;
}

/// Returns the largest fault of this kind on the node that began before the lease ended.
const FaultSpan* ClockAnalysis::largest_fault(std::string_view kind,
                                              const std::string& node) const {
  const FaultSpan* most = nullptr;
  for (const FaultSpan& fault : record_.faults) {
    if (!affects(fault, kind, node) || fault.from > ended_) continue;
    const bool more = most == nullptr || std::abs(amount_of(fault)) >= std::abs(amount_of(*most));
    if (more) most = &fault;
  }
  return most;
}

/// Returns zero if the scenario does not contain the fault, as for an imported log.
std::int64_t ClockAnalysis::amount_of(const FaultSpan& fault) const {
  const std::vector<Fault>& faults = outcome_.scenario.faults;
  return fault.fault < faults.size() ? faults[fault.fault].amount : 0;
}

}  // namespace lockstep
