#include "findings/diagnosis/incident_facts.hpp"

#include <algorithm>

namespace lockstep {
namespace {

bool targets(const FaultSpan& fault, const std::string& node) {
  return std::ranges::find(fault.targets, node) != fault.targets.end();
}

bool is_of(const ServiceEvent& event, const Belief& belief) {
  return event.lock == belief.lock && event.owner == belief.owner &&
         (event.holder < 0 || event.holder == belief.process);
}

bool ends(const ServiceEvent& event) {
  return event.change != GrantChange::granted && event.change != GrantChange::renewed;
}

}  // namespace

IncidentFacts::IncidentFacts(const Record& record, const Incident& incident)
    : record_(record),
      incident_(incident),
      first_client_(client_name(record, incident.first->process)),
      over_(incident.ended != nullptr ? incident.ended->at : incident.second->from) {}

const ResourceEvent* IncidentFacts::late_write() const {
  const WorldTime granted =
      incident_.granted != nullptr ? incident_.granted->at : incident_.second->from;
  for (const ResourceEvent& event : record_.resource) {
    const ResourceAccess& access = event.access;
    if (access.section == incident_.first->section && access.write && event.at >= granted) {
      return &event;
    }
  }
  return nullptr;
}

const ResourceEvent* IncidentFacts::late_access() const {
  if (const ResourceEvent* write = late_write()) return write;
  const auto read = std::ranges::find_if(record_.resource, [&](const ResourceEvent& event) {
    return event.access.section == incident_.first->section && event.at >= incident_.second->from;
  });
  return read == record_.resource.end() ? nullptr : &*read;
}

bool IncidentFacts::lost_its_disk(const ServiceEvent& forgotten) const {
  return std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
    return fault.kind == "state-loss" && fault.from <= forgotten.at && fault.to >= forgotten.at &&
           targets(fault, forgotten.server);
  });
}

const Op* IncidentFacts::sending_of(const ResourceEvent& access) const {
  const std::string_view f = access.access.write ? "write" : "read";
  // What it sent in a later hold of its own is not this one, however late this one arrives.
  WorldTime until = access.at;
  for (const Belief& later : record_.beliefs) {
    const bool own = later.process == access.process && later.section != incident_.first->section;
    if (own && later.from > incident_.first->from) until = std::min(until, later.from);
  }
  const Op* sent = nullptr;
  for (const Op& op : record_.history) {
    const bool call = op.type == OpType::invoke && op.f == f && op.time <= until;
    if (call && op.process == access.process && op.time >= incident_.first->from) sent = &op;
  }
  return sent;
}

const ServiceEvent* IncidentFacts::granted_again() const {
  const WorldTime after =
      incident_.granted != nullptr ? incident_.granted->at : incident_.second->from;
  const auto found = std::ranges::find_if(record_.service, [&](const ServiceEvent& event) {
    return event.change == GrantChange::granted && is_of(event, *incident_.first) &&
           event.at > after && event.at <= std::max(incident_.first->to, over_);
  });
  if (found != record_.service.end()) return &*found;
  // Its hold may have been told as a new one, with the owner that it had.
  const auto other = std::ranges::find_if(record_.service, [&](const ServiceEvent& event) {
    return event.change == GrantChange::granted && is_of(event, *incident_.first) &&
           event.at > after;
  });
  const ResourceEvent* write = late_write();
  const bool went_on = other != record_.service.end() && write != nullptr && write->at >= other->at;
  return went_on ? &*other : nullptr;
}

WorldTime IncidentFacts::asked_at(const Belief& belief) const {
  auto op = static_cast<std::size_t>(std::max<std::int64_t>(belief.op, 0));
  if (belief.op < 0 || op >= record_.history.size()) return belief.from;
  while (op-- > 0) {
    const Op& call = record_.history[op];
    const bool own = call.process == belief.process && call.f == "acquire";
    if (own && call.type == OpType::invoke) return call.time;
  }
  return belief.from;
}

const ServiceEvent* IncidentFacts::grant_of(const Belief& belief) const {
  const WorldTime asked = asked_at(belief);
  const ServiceEvent* grant = nullptr;
  for (const ServiceEvent& event : record_.service) {
    if (event.at > belief.from) break;
    if (!is_of(event, belief)) continue;
    if (event.change == GrantChange::granted) grant = &event;
    if (ends(event) && event.at < asked) grant = nullptr;
  }
  return grant;
}

bool IncidentFacts::owner_was_granted() const {
  return std::ranges::any_of(record_.service, [&](const ServiceEvent& event) {
    return event.change == GrantChange::granted && event.lock == incident_.first->lock &&
           event.owner == incident_.first->owner && event.at <= incident_.second->from;
  });
}

const ServiceEvent* IncidentFacts::end_before(const Belief& belief) const {
  const ServiceEvent* grant = grant_of(belief);
  const ServiceEvent* end = nullptr;
  for (const ServiceEvent& event : record_.service) {
    if (grant == nullptr || event.at > belief.from) break;
    if (!is_of(event, belief) || event.at < grant->at) continue;
    if (ends(event)) end = &event;
    if (event.change == GrantChange::granted) end = nullptr;
  }
  return end;
}

const ServiceEvent* IncidentFacts::last_extension() const {
  const ServiceEvent* since = nullptr;
  for (const ServiceEvent& event : record_.service) {
    if (!ends(event) && is_of(event, *incident_.first) && event.at <= over_) since = &event;
  }
  return since;
}

bool IncidentFacts::taken_over() const {
  return incident_.ended != nullptr && incident_.granted != nullptr &&
         incident_.granted->at == incident_.ended->at &&
         incident_.granted->by == incident_.ended->by;
}

bool IncidentFacts::another_took_over() const {
  if (record_.quorum <= 1 && incident_.granted->server != incident_.ended->server) return true;
  return out_of_action(record_, incident_.ended->server, incident_.granted->at) != nullptr;
}

const FaultSpan* IncidentFacts::pause_at(WorldTime at) const {
  return pause_between(at, at);
}

const FaultSpan* IncidentFacts::pause_between(WorldTime from, WorldTime to) const {
  const FaultSpan* last = nullptr;
  for (const FaultSpan& fault : record_.faults) {
    const bool there = fault.from <= to && fault.to >= from && targets(fault, first_client_);
    if (there && fault.kind == "pause") last = &fault;
  }
  return last;
}

const FaultSpan* IncidentFacts::pause_before(const Belief& belief) const {
  const std::string client = client_name(record_, belief.process);
  const WorldTime asked = asked_at(belief);
  const FaultSpan* last = nullptr;
  for (const FaultSpan& fault : record_.faults) {
    const bool there = fault.from <= belief.from && fault.to >= asked && targets(fault, client);
    if (there && fault.kind == "pause") last = &fault;
  }
  return last;
}

}  // namespace lockstep
