#include "reports/html/picture/server_grants.hpp"

#include <algorithm>
#include <map>

#include "core/traced_grant.hpp"
#include "findings/diagnosis/servers.hpp"

namespace lockstep::reports {
namespace {

/// An effect must not be drawn above its cause, although both rows have the same time.
WorldTime before_later_faults(const Record& record, const Scene& scene, const std::string& server,
                              Instant when) {
  for (std::size_t i = 0; i < scene.moments.size(); ++i) {
    if (i <= when.moment) continue;
    for (const StoryStep& step : scene.moments[i].steps) {
      const FaultSpan* fault = event_of(step, record.faults);
      if (fault == nullptr || std::ranges::count(fault->targets, server) == 0) continue;
      return std::min(when.at, step.at - 1ns);
    }
  }
  return when.at;
}

/// A replica does not know the client, and the record does not know a minority's grants.
std::int64_t client_of_traced_grant(const Outcome& outcome, const TraceEntry& entry) {
  const Record& record = outcome.record;
  const auto client = std::ranges::find(record.processes, outcome.trace.nodes[entry.peer]);
  if (client != record.processes.end()) return client - record.processes.begin();
  const auto grant = std::ranges::find_if(record.service, [&](const ServiceEvent& event) {
    return grant_number(event.lock, event.owner) == entry.gist.number;
  });
  return grant == record.service.end() ? -1 : FirstProcess(record)(grant->holder);
}

/// Servers that follow the service's decision at once are drawn in the row of that decision.
WorldTime time_of_decision(const Record& record, const TraceEntry& entry) {
  const bool begins = entry.gist.lasts > Duration::zero();
  for (const ServiceEvent& event : record.service) {
    if (event.at > entry.at) break;
    if (entry.at - event.at >= moment_window || event.change == GrantChange::renewed) continue;
    const bool is_same_grant = grant_number(event.lock, event.owner) == entry.gist.number;
    if (is_same_grant && begins == (event.change == GrantChange::granted)) return event.at;
  }
  return entry.at;
}

bool is_granted_in_later_row(const Participants& participants, std::int64_t client, Instant when) {
  const auto has_grant = [&](Instant instant) {
    const auto grants = participants.grants_at(participants.locks().front(), instant);
    return std::ranges::count(grants, client, &LiveGrant::client) > 0;
  };
  return has_grant(when.at) && !has_grant(when);
}

}  // namespace

std::vector<std::string> servers_with_lanes(const Outcome& outcome,
                                            const Participants& participants) {
  constexpr std::size_t most_servers = 7;
  const std::vector<ServiceEvent>& events = outcome.record.service;
  const bool has_one_lock = participants.locks().size() == 1 &&
                            std::ranges::count(events, participants.locks().front(),
                                               &ServiceEvent::lock) == std::ssize(events);
  if (!has_one_lock || std::ranges::none_of(outcome.trace.entries, is_traced_grant)) return {};
  std::vector<std::string> servers = servers_of(outcome.record);
  if (servers.size() < 2 || servers.size() > most_servers) servers.clear();
  return servers;
}

ServerView server_at(const Outcome& outcome, const Scene& scene, const std::string& server,
                     Instant when) {
  const WorldTime at = before_later_faults(outcome.record, scene, server, when);
  ServerView view;
  WorldTime last_crash = WorldTime::min();
  for (const NodeSpan& span : outcome.record.nodes) {
    if (span.node != server || span.from > at) continue;
    view.is_down = span.state != "up" && span.state != "paused";
    if (view.is_down) last_crash = span.from;
  }
  std::map<std::uint64_t, const TraceEntry*> live;
  for (const TraceEntry& entry : outcome.trace.entries) {
    if (entry.at > at + moment_window) break;
    if (!is_traced_grant(entry) || entry.at <= last_crash) continue;
    if (outcome.trace.nodes[entry.node] != server) continue;
    if (entry.at > at && time_of_decision(outcome.record, entry) > at) continue;
    if (entry.gist.lasts > Duration::zero()) {
      live.emplace(entry.gist.number, &entry);
    } else {
      live.erase(entry.gist.number);
    }
  }
  for (const auto& [number, entry] : live) {
    const std::int64_t client = client_of_traced_grant(outcome, *entry);
    if (is_granted_in_later_row(scene.participants, client, when)) continue;
    view.grants.push_back({client, time_of_decision(outcome.record, *entry)});
  }
  return view;
}

}  // namespace lockstep::reports
