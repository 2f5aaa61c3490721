#include "programs/deployment/cluster/reported_grants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace lockstep::deployment {
namespace {

/// A server reads its clock a moment before it prints, so its lease ends that much earlier.
constexpr Duration longest_print_delay = 10ms;

/// The client that an owner such as "client-2:7f3a" names; empty if it names none.
std::string client_named_by(const Record& record, const std::string& owner) {
  for (const std::string& client : record.processes) {
    if (!owner.starts_with(client)) continue;
    if (owner.find_first_of("0123456789", client.size()) != client.size()) return client;
  }
  return {};
}

/// The operations of a hold have the hold's provisional owner, which LockKeys has removed. They
/// are its acquire, and the next release of its process.
void name_operations(History& history, const Belief& belief) {
  const auto is_own = [&](const Op& op) {
    return op.process == belief.process && op.key == belief.lock;
  };
  const auto acquired = history.begin() + belief.op;
  acquired->owner = belief.owner;
  const auto invoked = std::find_if(std::make_reverse_iterator(acquired), history.rend(), is_own);
  if (invoked != history.rend()) invoked->owner = belief.owner;
  for (auto op = acquired + 1; op != history.end(); ++op) {
    if (!is_own(*op)) continue;
    if (op->f == "acquire") return;
    if (op->f == "release") op->owner = belief.owner;
  }
}

bool was_released(const Record& record, const ServiceEvent& end) {
  const auto last =
      std::find_if(record.beliefs.rbegin(), record.beliefs.rend(), [&](const Belief& belief) {
        return belief.owner == end.owner && belief.lock == end.lock && belief.from <= end.at;
      });
  return last != record.beliefs.rend() && last->to <= end.at && last->end == BeliefEnd::released;
}

/// A release may have reached a new leader that never knew the grant, and so prints no `ends`. Ends
/// such a grant before the next one, which is then no conflict.
std::vector<ServiceEvent> with_unreported_releases(const Record& record,
                                                   const std::vector<ServiceEvent>& reported) {
  std::vector<ServiceEvent> events;
  std::vector<ServiceEvent> live;
  for (const ServiceEvent& event : reported) {
    const auto own = std::ranges::find_if(live, [&](const ServiceEvent& grant) {
      return grant.lock == event.lock && grant.owner == event.owner && grant.server == event.server;
    });
    if (event.change != GrantChange::granted) {
      if (own == live.end()) continue;
      if (event.change != GrantChange::renewed) live.erase(own);
      events.push_back(event);
      continue;
    }
    std::erase_if(live, [&](ServiceEvent end) {
      end.at = event.at;
      end.change = GrantChange::released;
      if (end.lock != event.lock || !was_released(record, end)) return false;
      events.push_back(std::move(end));
      return true;
    });
    live.push_back(event);
    events.push_back(event);
  }
  return events;
}

/// A worker that says nothing after `releases` is taken to have succeeded. It has not claimed that,
/// so this must not contradict a grant that had expired.
void doubt_late_releases(Record& record) {
  std::set<std::pair<std::string, std::string>> expired;  // lock and owner
  for (const ServiceEvent& event : record.service) {
    if (event.change == GrantChange::expired) expired.emplace(event.lock, event.owner);
  }
  for (Op& op : record.history) {
    if (op.f != "release" || op.type != OpType::ok || !expired.contains({op.key, op.owner}))
      continue;
    op.type = OpType::info;
    op.error = "its grant may have expired";
  }
}

}  // namespace

void ReportedGrants::on_message(sim::Node& server, const std::string& group,
                                const ServerMessage& message) {
  const GrantKey key(group, message.name, message.owner);
  const WorldTime now = server.world().now();
  if (message.kind == ServerMessage::Kind::ends) return end(key, now, GrantChange::released);
  std::vector<GrantKey> expired;
  for (const auto& [other, grant] : live_) {
    const bool is_rival = other != key && std::get<1>(other) == message.name;
    if (is_rival && grant.expires <= now + longest_print_delay) expired.push_back(other);
  }
  for (const GrantKey& other : expired) end(other, now, GrantChange::expired);
  events_.push_back({now, group, message.name,
                     live_.contains(key) ? GrantChange::renewed : GrantChange::granted,
                     message.owner});
  tokens_.push_back(message.number);
  LiveGrant& grant = live_[key] = {};
  if (!message.lasts) return;
  grant.expires = now + *message.lasts;
  grant.expiry = std::make_unique<sim::ClockWatch>(
      server, server.steady_now() + *message.lasts,
      [this, key, &server] { end(key, server.world().now(), GrantChange::expired); });
}

/// This may destroy the watch that calls it, and with it `key`.
void ReportedGrants::end(const GrantKey& key, WorldTime at, GrantChange change) {
  const auto grant = live_.find(key);
  if (grant == live_.end()) return;  // Another server has reported it, or it has expired.
  const auto& [group, lock, owner] = key;
  events_.push_back({at, group, lock, change, owner});
  tokens_.push_back(0);
  live_.erase(grant);
}

/// The latest grant before the hold that neither its token nor its owner rules out.
const ServiceEvent* ReportedGrants::grant_behind(const Record& record, const Belief& belief) const {
  const std::string& client = record.processes.at(static_cast<std::size_t>(belief.process));
  auto i = static_cast<std::size_t>(
      std::ranges::upper_bound(events_, belief.from, {}, &ServiceEvent::at) - events_.begin());
  while (i-- > 0) {
    const ServiceEvent& event = events_[i];
    if (event.change != GrantChange::granted || event.lock != belief.lock) continue;
    const bool has_tokens = belief.token != 0 && tokens_[i] != 0;
    if (has_tokens && belief.token != tokens_[i]) continue;
    const std::string named = client_named_by(record, event.owner);
    if (named.empty() ? event.holder < 0 || event.holder == belief.process : named == client) {
      return &event;
    }
  }
  return nullptr;
}

std::string ReportedGrants::complete(Record& record) {
  live_.clear();
  if (events_.empty()) return {};
  std::string warning;
  for (Belief& belief : record.beliefs) {
    const ServiceEvent* const grant = grant_behind(record, belief);
    if (grant == nullptr) {
      warning = fmt::format(
          "no server reported a grant for an acquisition of \"{}\", so linearizability was not "
          "checked",
          belief.lock);
      continue;
    }
    events_[static_cast<std::size_t>(grant - events_.data())].holder = belief.process;
    belief.owner = grant->owner;
    name_operations(record.history, belief);
  }
  std::map<GrantKey, std::int64_t> holders;
  for (ServiceEvent& event : events_) {
    std::int64_t& holder = holders[{event.server, event.lock, event.owner}];
    if (event.change == GrantChange::granted) holder = event.holder;
    event.holder = holder;
    // `ends` does not say why, but only a holder that has let go can have asked for it.
    if (event.change == GrantChange::released && !was_released(record, event)) {
      event.change = GrantChange::expired;
    }
    if (event.change != GrantChange::expired) event.by = holder;
  }
  record.service = with_unreported_releases(record, events_);
  doubt_late_releases(record);
  record.claims.service_told = true;
  record.claims.knows_owners = warning.empty();
  record.claims.ordered_token =
      std::ranges::any_of(tokens_, [](auto token) { return token != 0; }) &&
      std::ranges::any_of(record.beliefs, [](const Belief& belief) { return belief.token != 0; });
  return warning;
}

}  // namespace lockstep::deployment
