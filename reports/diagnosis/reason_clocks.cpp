#include "reports/diagnosis/reason_clocks.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

namespace lockstep::reports {
namespace {

constexpr std::string_view drifts = "clock-drift";
constexpr std::string_view jumps = "clock-jump";

bool strikes(const FaultSpan& fault, std::string_view kind, const std::string& node) {
  return fault.kind == kind && std::ranges::find(fault.targets, node) != fault.targets.end();
}

/// Leases begin and end a message's way from where the record has them, and at ticks: what comes to
/// three quarters is enough.
bool reaches(Duration size, Duration needed) {
  return size > Duration::zero() && size >= needed - needed / 4;
}

}  // namespace

ReasonClocks::ReasonClocks(const Outcome& outcome, const Incident& incident, WorldTime since)
    : outcome_(outcome),
      record_(outcome.record),
      since_(since),
      ended_(incident.ended->at),
      holder_(client_name(record_, incident.first->process)) {
  const auto judge = [this](const std::string& node) {
    const bool known = std::ranges::find(judges_, node) != judges_.end();
    if (!known && node != holder_) judges_.push_back(node);
  };
  judge(incident.ended->server);
  if (incident.ended->by >= 0) {
    judge(client_name(record_, incident.ended->by));
  } else {
    // Nobody said so: whoever came next, or any other that looked before.
    judge(client_name(record_, incident.second->process));
    for (const std::string& client : record_.processes) judge(client);
  }
  for (const NodeSpan& span : record_.nodes) {
    if (std::ranges::find(record_.processes, span.node) == record_.processes.end()) {
      judge(span.node);
    }
  }
}

const FaultSpan* ReasonClocks::ran_fast(Duration missing) const {
  for (const std::string& node : judges_) {
    if (reaches(gained(node, ended_), missing)) return greatest(drifts, node);
  }
  return nullptr;
}

const FaultSpan* ReasonClocks::set_ahead(Duration missing) const {
  const std::string& server = judges_.front();
  if (!reaches(ahead(server, ended_) - ahead(server, since_), missing)) return nullptr;
  return greatest(jumps, server);
}

const FaultSpan* ReasonClocks::set_apart(Duration missing) const {
  const bool by_rank = outcome_.scenario.lock_settings.contains("permits");
  const Duration kept = ended_ - since_;
  const Duration written = ahead(holder_, since_);
  for (const std::string& node : judges_) {
    const Duration judged = ahead(node, ended_);
    // Who came later came first by the clocks, which decides where permits go by rank.
    const bool overtaken = by_rank && reaches(written - judged, kept);
    if (!overtaken && !reaches(judged - written, missing)) continue;
    return greatest(jumps, std::abs(judged.count()) >= std::abs(written.count()) ? node : holder_);
  }
  return nullptr;
}

const FaultSpan* ReasonClocks::ran_apart(Duration overrun) const {
  const WorldTime until = ended_ + overrun;
  const Duration own = gained(holder_, until);
  for (const std::string& node : judges_) {
    const Duration others = gained(node, until);
    if (!reaches(others - own, overrun)) continue;
    return greatest(drifts, std::abs(others.count()) >= std::abs(own.count()) ? node : holder_);
  }
  return nullptr;
}

const FaultSpan* ReasonClocks::set_back(Duration overrun) const {
  if (!reaches(ahead(holder_, since_) - ahead(holder_, ended_), overrun)) return nullptr;
  const bool never_stops = std::ranges::any_of(
      record_.service, [this](const ServiceEvent& event) { return was_ignored(event); });
  return never_stops ? nullptr : greatest(jumps, holder_);
}

/// A lease ended, and its holder went on with a clock that nobody had set: holders of this lock do
/// not stop by a clock of theirs at all.
bool ReasonClocks::was_ignored(const ServiceEvent& event) const {
  if (event.change != GrantChange::expired) return false;
  return std::ranges::any_of(record_.beliefs, [&](const Belief& belief) {
    const bool its = belief.lock == event.lock && belief.owner == event.owner;
    if (!its || belief.from >= event.at) return false;
    // One that counts from the answer is late by a message's way.
    if (belief.to <= event.at + (event.at - belief.from) / 50) return false;
    const std::string client = client_name(record_, belief.process);
    return ahead(client, belief.from) == ahead(client, event.at);
  });
}

/// By how much both clocks of a node have run ahead of true time from `since_` on.
Duration ReasonClocks::gained(const std::string& node, WorldTime until) const {
  double sum = 0;
  for (const FaultSpan& fault : record_.faults) {
    if (!strikes(fault, drifts, node)) continue;
    const Duration length = std::min(until, fault.to) - std::max(since_, fault.from);
    if (length <= Duration::zero()) continue;
    sum += static_cast<double>(length.count()) * static_cast<double>(amount_of(fault)) / 1e9;
  }
  return Duration(std::llround(sum));
}

/// By how much a node's wall clock had been set ahead of true time at that instant.
Duration ReasonClocks::ahead(const std::string& node, WorldTime at) const {
  Duration sum{};
  for (const FaultSpan& fault : record_.faults) {
    if (strikes(fault, jumps, node) && fault.from <= at && at < fault.to) {
      sum += Duration(amount_of(fault));
    }
  }
  return sum;
}

/// The fault of that kind that moved a node's clock most, until the lease ended.
const FaultSpan* ReasonClocks::greatest(std::string_view kind, const std::string& node) const {
  const FaultSpan* most = nullptr;
  for (const FaultSpan& fault : record_.faults) {
    if (!strikes(fault, kind, node) || fault.from > ended_) continue;
    const bool more = most == nullptr || std::abs(amount_of(fault)) >= std::abs(amount_of(*most));
    if (more) most = &fault;
  }
  return most;
}

/// Zero where the scenario does not have the fault, as of a recording.
std::int64_t ReasonClocks::amount_of(const FaultSpan& fault) const {
  const std::vector<Fault>& faults = outcome_.scenario.faults;
  return fault.fault < faults.size() ? faults[fault.fault].amount : 0;
}

}  // namespace lockstep::reports
