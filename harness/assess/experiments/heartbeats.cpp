#include "harness/assess/experiments/heartbeats.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/events.hpp"
#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

/// Each kind costs a run.
constexpr std::size_t most_kinds_per_lock = 3;

/// Of equal ones the first is best, because its run is the shortest.
bool is_riskier(const Heartbeat& one, const Heartbeat& known) {
  return one.silence > known.silence + 5ms;
}

struct GuardingHold {
  const Belief* hold;
  std::string client;
  std::pair<std::string, Duration> lock;  // its name without IDs, and its lease
};

/// The finished holds, without those of a framework's own locks.
std::vector<GuardingHold> guarding_holds(const Record& record) {
  constexpr std::size_t most_holds = 500;
  const std::vector<const ObservedGrant*> guarding = guarding_grants(record);
  std::vector<GuardingHold> holds;
  for (const Belief& hold : record.beliefs) {
    if (hold.end == BeliefEnd::run_ended || holds.size() == most_holds) continue;
    const ObservedGrant* const grant = grant_of(hold, record);
    if (!reports_holds(record) && std::ranges::count(guarding, grant) == 0) continue;
    // A lease that the client computes from its clock differs a little each time.
    const Duration lease =
        grant == nullptr
            ? 0s
            : std::chrono::round<std::chrono::milliseconds>(grant->hold.lease / 100) * 100;
    holds.push_back({&hold,
                     record.processes.at(static_cast<std::size_t>(hold.process)),
                     {without_ids(hold.lock), lease}});
  }
  return holds;
}

/// The holder's requests up to the end of the hold that may keep its lock.
std::vector<const Event*> possible_renewals(const Belief& hold, const Outcome& fault_free) {
  const EventLog& log = *fault_free.record.events;
  const ObservedGrant* const grant = grant_of(hold, fault_free.record);
  std::vector<const Event*> events;
  if (grant != nullptr && !is_coordination(log.events[grant->hold.acquire].protocol)) {
    for (const std::size_t renewal : grant->renewals) events.push_back(&log.events[renewal]);
    return events;
  }
  const std::string& holder =
      fault_free.record.processes.at(static_cast<std::size_t>(hold.process));
  const std::vector<std::string> resources = node_names(fault_free.scenario).resources;
  for (const Event& event : log.events) {
    if (event.sent >= hold.to) break;
    const bool reaches_lock = grant == nullptr
                                  ? std::ranges::count(resources, event.server) == 0
                                  : event.server == log.events[grant->hold.acquire].server;
    if (event.client == holder && reaches_lock && event.protocol != Protocol::output &&
        event.action != Event::Action::received)
      events.push_back(&event);
  }
  return events;
}

}  // namespace

std::vector<Heartbeat> riskiest_heartbeats(const Outcome& fault_free, bool with_ends) {
  if (!fault_free.record.events) return {};
  std::map<std::pair<std::string, Duration>, std::map<std::string, Heartbeat>> riskiest;
  for (const auto& [hold, client, lock] : guarding_holds(fault_free.record)) {
    const auto add = [&, &by_shape = riskiest[lock]](const std::string& shape, Heartbeat one) {
      Heartbeat& known = by_shape.try_emplace(shape, one).first->second;
      if (is_riskier(one, known)) known = std::move(one);
    };
    std::map<std::pair<std::string, std::string>, WorldTime> previous;  // by server and shape
    WorldTime last = hold->from;
    for (const Event* event : possible_renewals(*hold, fault_free)) {
      WorldTime& before =
          previous.try_emplace({event->server, event->shape}, hold->from).first->second;
      const Duration silence = event->sent - std::exchange(before, event->sent);
      if (event->sent <= hold->from || event->sent >= hold->to) continue;
      add(event->shape, {client, event->sent, silence, hold->to, lock.second, event->server});
      last = event->sent;
    }
    // What a pause shares with the holder's last sleep is no delay, and would widen the margin.
    if (with_ends) add("", {client, hold->to, hold->to - last, hold->to, lock.second, "", 150us});
  }
  std::vector<Heartbeat> heartbeats;
  for (const auto& [lock, by_shape] : riskiest) {
    std::vector<Heartbeat> own;
    for (const auto& [shape, one] : by_shape) own.push_back(one);
    sort_stably_by(own, [](const Heartbeat& one) { return -one.silence; });
    std::copy_n(own.begin(), std::min(own.size(), most_kinds_per_lock),
                std::back_inserter(heartbeats));
  }
  sort_stably_by(heartbeats, [](const Heartbeat& one) { return one.lease - one.silence; });
  return heartbeats;
}

std::vector<Heartbeat> beginnings_of_longest_holds(const Outcome& fault_free) {
  if (!fault_free.record.events) return {};
  const EventLog& log = *fault_free.record.events;
  std::map<std::pair<std::string, Duration>, Heartbeat> longest;
  bool are_alike = true;
  for (const GuardingHold& one : guarding_holds(fault_free.record)) {
    const Belief& hold = *one.hold;
    Heartbeat begin{one.client, hold.from + 2ms, hold.to - hold.from, hold.to, one.lock.second};
    for (auto event = std::ranges::lower_bound(log.events, hold.from, {}, &Event::sent);
         event != log.events.end() && event->sent < hold.to && begin.server.empty(); ++event) {
      if (event->client != one.client || !event->locks.empty()) continue;
      begin.sent = event->server.empty() ? begin.sent : event->sent;
      begin.server = event->server;
    }
    Heartbeat& known = longest.try_emplace(one.lock, begin).first->second;
    are_alike &= std::chrono::abs(begin.silence - known.silence) <= known.silence / 20 + 20ms;
    if (is_riskier(begin, known)) known = begin;
  }
  std::vector<Heartbeat> beginnings;
  for (const auto& [lock, one] : longest) {
    if (!are_alike || longest.size() > 1) beginnings.push_back(one);
  }
  return beginnings;
}

std::vector<Heartbeat> session_heartbeats(const Outcome& fault_free) {
  const Trace& trace = fault_free.trace;
  const std::vector<std::string> servers = node_names(fault_free.scenario).servers;
  std::vector<Heartbeat> heartbeats;
  for (const Belief& hold : fault_free.record.beliefs) {
    if (hold.end == BeliefEnd::run_ended || hold.to > fault_free.record.healed_at) continue;
    const std::string& holder =
        fault_free.record.processes.at(static_cast<std::size_t>(hold.process));
    Heartbeat riskiest{holder, hold.from, 0s, hold.to};
    WorldTime previous{};
    for (const TraceEntry& entry : trace.entries) {
      if (entry.at >= hold.to) break;
      if (entry.kind != TraceKind::send || trace.nodes[entry.node] != holder ||
          std::ranges::count(servers, trace.nodes[entry.peer]) == 0)
        continue;
      const Duration silence = entry.at - std::exchange(previous, entry.at);
      if (entry.at > hold.from && silence > riskiest.silence * 11 / 10)
        riskiest = {holder, entry.at, silence, hold.to};
    }
    if (riskiest.silence > 0s) heartbeats.push_back(riskiest);
  }
  return heartbeats;
}

Scenario with_fault_before(const Heartbeat& heartbeat, Fault fault, const Outcome& fault_free) {
  fault.when = {.at = heartbeat.sent - heartbeat.lead};
  if (fault.kind == FaultKindId::message_delay && !heartbeat.server.empty())
    fault.targets.front() = heartbeat.server;
  std::ranges::replace(fault.targets, std::string("self"), heartbeat.client);
  Scenario scenario = fault_free.scenario;
  const WorldTime end = std::max(heartbeat.end_of_hold, heartbeat.sent + fault.lasts) + 1s;
  scenario.duration += std::chrono::ceil<std::chrono::seconds>(end - fault_free.record.healed_at);
  scenario.faults = {std::move(fault)};
  return scenario;
}

}  // namespace lockstep::assess
