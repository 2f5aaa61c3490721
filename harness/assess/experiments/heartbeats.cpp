#include "harness/assess/experiments/heartbeats.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "core/events.hpp"
#include "core/sorting.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

/// Each kind costs a run.
constexpr std::size_t most_kinds = 3;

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

std::vector<Heartbeat> riskiest_heartbeats(const Outcome& fault_free) {
  const Record& record = fault_free.record;
  if (!record.events) return {};
  constexpr std::size_t most_holds = 20;
  std::map<std::string, Heartbeat> riskiest;  // by shape
  for (const Belief& hold :
       std::span(record.beliefs).first(std::min(record.beliefs.size(), most_holds))) {
    if (hold.end == BeliefEnd::run_ended) continue;
    std::map<std::pair<std::string, std::string>, WorldTime> previous;  // by server and shape
    for (const Event* event : possible_renewals(hold, fault_free)) {
      WorldTime& before =
          previous.try_emplace({event->server, event->shape}, hold.from).first->second;
      const Duration silence = event->sent - std::exchange(before, event->sent);
      if (event->sent <= hold.from || event->sent >= hold.to) continue;
      const Heartbeat one{event->client, event->sent, silence, hold.to};
      Heartbeat& known = riskiest.try_emplace(event->shape, one).first->second;
      // Of equal ones the first is best, because the hold must outlast the lease that it shortens.
      if (silence > known.silence * 11 / 10) known = one;
    }
  }
  std::vector<Heartbeat> heartbeats;
  for (const auto& [shape, one] : riskiest) heartbeats.push_back(one);
  sort_stably_by(heartbeats, [](const Heartbeat& one) { return -one.silence; });
  heartbeats.resize(std::min(heartbeats.size(), most_kinds));
  return heartbeats;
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
  fault.when = {.at = heartbeat.sent - 1ms};
  std::ranges::replace(fault.targets, std::string("self"), heartbeat.client);
  Scenario scenario = fault_free.scenario;
  const WorldTime end = std::max(heartbeat.end_of_hold, heartbeat.sent + fault.lasts) + 1s;
  scenario.duration += std::chrono::ceil<std::chrono::seconds>(end - fault_free.record.healed_at);
  scenario.faults = {std::move(fault)};
  return scenario;
}

}  // namespace lockstep::assess
