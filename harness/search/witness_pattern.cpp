#include "harness/search/witness_pattern.hpp"

#include <algorithm>
#include <vector>

#include "backends/backend.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep {
namespace {

using Steps = std::vector<std::string>;

std::string_view outage_of(const NodeSpan& span) {
  if (span.state == "paused") return "pause";
  return span.state == "process dead" ? "crash" : "power-loss";
}

/// The lease by which the service measures a holder's silence; zero where there is none.
Duration lease_of(const Scenario& scenario) {
  const Backend* backend = find_backend(scenario.lock);
  if (backend == nullptr || !scenario.lock_settings.contains(backend->lease)) return {};
  return scenario.lock_settings.duration(backend->lease);
}

/// Did the grant end sooner than a lease after it was made or last renewed?
bool early(const Outcome& outcome, const ServiceEvent& ended) {
  WorldTime begun{};
  for (const ServiceEvent& event : outcome.record.service) {
    const bool extends =
        event.change == GrantChange::granted || event.change == GrantChange::renewed;
    if (event.at > ended.at) break;
    if (extends && event.owner == ended.owner && event.lock == ended.lock) begun = event.at;
  }
  return ended.at - begun < lease_of(outcome.scenario) * 95 / 100;
}

std::string_view end_of(const Outcome& outcome, const ServiceEvent& ended) {
  switch (ended.change) {
    case GrantChange::expired: return early(outcome, ended) ? "early-expiry" : "expiry";
    case GrantChange::evicted: return "eviction";
    case GrantChange::forgotten: return "loss";
    case GrantChange::revoked: return "revocation";
    case GrantChange::released: return ended.by == ended.holder ? "release" : "foreign-release";
    case GrantChange::granted:
    case GrantChange::renewed: break;
  }
  return "end";
}

Steps steps_of(const Outcome& outcome, const Incident& incident, WorldTime at) {
  const Record& record = outcome.record;
  Steps steps;
  const std::string client = client_name(record, incident.first->process);
  const WorldTime lost = incident.ended != nullptr ? incident.ended->at : incident.second->from;
  if (const NodeSpan* span = out_of_action(record, client, lost)) {
    steps.emplace_back(outage_of(*span));
  }
  if (incident.ended != nullptr) steps.emplace_back(end_of(outcome, *incident.ended));
  if (incident.granted != nullptr) steps.emplace_back("grant");
  if (incident.first->to > incident.second->from) steps.emplace_back("belief");
  const bool wrote = std::ranges::any_of(record.resource, [&](const ResourceEvent& event) {
    return event.access.section == incident.first->section && event.access.write &&
           event.access.accepted && event.at >= incident.second->from && event.at <= at;
  });
  if (wrote) steps.emplace_back("write");
  return steps;
}

/// What a standstill is called in a pattern; empty: its witness tells more.
std::string_view standstill(BreachKind kind) {
  switch (kind) {
    case BreachKind::orphan_grant: return "orphan grant";
    case BreachKind::self_wait: return "self-wait";
    case BreachKind::livelock:
    case BreachKind::leaked_permits:
    case BreachKind::shut_out: return "livelock";
    case BreachKind::lost_wake_up: return "lost wake-up";
    case BreachKind::wait_cycle: return "cycle";
    case BreachKind::no_quorum:
    case BreachKind::refused_session: return name_of(kind);
    default: return {};
  }
}

/// Each sort of evidence once: how many waited, or wrote, is no matter.
Steps steps_of(const Verdict& verdict) {
  const std::string_view kind = standstill(verdict.breach.kind);
  if (!kind.empty()) return {std::string(kind)};
  Steps steps;
  for (const Evidence& evidence : verdict.witness) {
    const bool is_new = std::ranges::find(steps, evidence.sort) == steps.end();
    if (is_new && !evidence.sort.empty()) steps.push_back(evidence.sort);
  }
  return steps;
}

}  // namespace

std::string witness_pattern(const Outcome& outcome, const Verdict& verdict) {
  const auto incident = find_incident(outcome.record, verdict);
  const Steps steps = incident ? steps_of(outcome, *incident, *verdict.at) : steps_of(verdict);
  std::string text = verdict.property;
  for (std::size_t i = 0; i < steps.size(); ++i) text += (i == 0 ? ": " : ">") + steps[i];
  return text;
}

}  // namespace lockstep
