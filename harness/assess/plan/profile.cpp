#include "harness/assess/plan/profile.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "checker/usage/holders.hpp"
#include "checker/usage/peers.hpp"
#include "core/point.hpp"
#include "core/row_stores.hpp"
#include "core/shared_disk.hpp"
#include "harness/assess/plan/rivals.hpp"
#include "harness/assess/plan/symmetry.hpp"
#include "harness/assess/status/exposure.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/assess/status/holder_conduct.hpp"
#include "harness/assess/status/lock_evidence.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

using Scope = LockOperation::Scope;

/// A lock that is free again sooner after a crash was released with the process.
constexpr Duration shortest_measured_lease = 1500ms;
/// Replicas start up to a second apart, so a point of their start is visited within this time.
constexpr Duration time_of_a_start = 1500ms;
/// By default, ZooKeeper looks for expired sessions this often. etcd does so more often.
constexpr Duration session_tick = 2s;

/// The events after which other nodes can see a change.
std::vector<bool> effects_of(const EventLog& log) {
  std::vector<bool> effects(log.events.size());
  for (const Event& event : log.events) {
    const bool has_written = std::ranges::any_of(
        event.accesses, [](const DataAccess& one) { return one.writes() && one.has_effect; });
    if (has_written && has_rows(event.protocol) && event.committed_by)
      effects[*event.committed_by] = true;
    const bool has_locked = std::ranges::any_of(event.locks, [](const LockOperation& lock) {
      return lock.succeeded && lock.scope != Scope::transaction && lock.scope != Scope::row &&
             lock.kind != LockOperation::Kind::check;
    });
    const bool is_opaque = event.protocol == Protocol::unknown || event.protocol == Protocol::http;
    if ((has_written && !has_rows(event.protocol)) || has_locked ||
        (is_opaque && may_change(event)) || event.action == Event::Action::received) {
      effects[event.index] = true;
    }
  }
  return effects;
}

/// The events that come next after an effect: on their connection, and in their request or job. If
/// that is not known, any effect of the node counts.
std::vector<bool> successors_of(const std::vector<bool>& effects, const EventLog& log) {
  std::vector<bool> successors(effects.size());
  std::map<std::string, bool> of_node;
  std::map<std::size_t, bool> of_unit;
  std::map<std::optional<std::size_t>, bool> of_connection;
  for (const Event& event : log.events) {
    if (is_preamble(event) || !log.is_from_application(event)) continue;
    const bool is_effect = effects[event.index];
    const bool in_node = std::exchange(of_node[event.client], is_effect);
    const bool in_connection = std::exchange(of_connection[event.connection], is_effect);
    const bool in_unit = event.unit ? std::exchange(of_unit[*event.unit], is_effect) : in_node;
    const bool begins_job = event.unit && effects[*event.unit] && in_node &&
                            log.is_from_application(log.events[*event.unit]);
    successors[event.index] =
        in_unit || begins_job || (!event.unit && event.connection && in_connection);
  }
  return successors;
}

struct Hold {
  std::string client;
  WorldTime from;
  WorldTime to;
  std::string lock;
};

/// A transaction's locks end with what they protect, so they count only if a hold is reported.
std::vector<Hold> holds_of(const Record& record) {
  std::vector<Hold> holds;
  for (const Belief& belief : record.beliefs) {
    if (!reports_holds(record)) break;
    holds.push_back({record.processes.at(static_cast<std::size_t>(belief.process)), belief.from,
                     std::min(belief.to, record.ended_at), lock_family_of(belief.lock)});
  }
  for (const ObservedGrant* grant : guarding_grants(record)) {
    if (grant->scope == Scope::transaction) continue;
    const WorldTime end = grant->hold.release ? grant->to : std::min(grant->to, grant->from + 1s);
    holds.push_back({record.events->events[grant->hold.acquire].client, grant->from, end,
                     lock_family_of(grant->lock)});
  }
  return holds;
}

void describe_request(Point& point, const Event& event) {
  using Access = DataAccess::Kind;
  point.protocol = event.protocol;
  // No fault of the network reaches a store on the client's own node.
  point.server = event.server == event.client ? "" : event.server;
  point.changes |= may_change(event);
  point.renews |= point.is_in_hold && std::ranges::count(event.locks, LockOperation::Kind::renew,
                                                         &LockOperation::kind) > 0;
  point.uses_lock |= std::ranges::any_of(event.locks, [](const LockOperation& lock) {
    return lock.kind != LockOperation::Kind::check && lock.scope != Scope::transaction;
  });
  point.overwrites |=
      event.locks.empty() && std::ranges::any_of(event.accesses, [](const auto& one) {
        return one.kind == Access::overwrite || one.kind == Access::remove;
      });
  if (event.protocol == Protocol::file) {
    point.creates_file |=
        std::ranges::count(event.accesses, Access::create, &DataAccess::kind) > 0 ||
        event.shape.find("|O_CREAT") != std::string::npos;
    point.writes_file |= shared_disk::is_write(event.name);
  }
  point.is_in_transaction |= event.transaction && *event.transaction != event.index;
  point.ends_something |= event.action == Event::Action::commit ||
                          event.action == Event::Action::rollback ||
                          std::ranges::any_of(event.locks, [](const LockOperation& lock) {
                            return lock.kind == LockOperation::Kind::release ||
                                   lock.kind == LockOperation::Kind::release_all;
                          });
}

Duration retry_interval_of(const EventLog& log, const Hold& first) {
  std::map<std::string, WorldTime> previous;
  Duration longest{};
  for (const PointVisit& visit : log.visits) {
    if (visit.client == first.client || visit.at > first.to) continue;
    const WorldTime before =
        std::exchange(previous.try_emplace(visit.client, visit.at).first->second, visit.at);
    longest = std::max(longest, visit.at - before);
  }
  return longest;
}

/// Whether the holder of a transaction's lock called another server, which that lock cannot undo.
bool reaches_beyond_store(const ObservedGrant& grant, const EventLog& log) {
  const Event& acquire = log.events[grant.hold.acquire];
  for (std::size_t i = acquire.index; i < log.events.size() && log.events[i].sent < grant.to; ++i) {
    const Event& event = log.events[i];
    if (event.client == acquire.client && event.unit == acquire.unit &&
        event.server != acquire.server && may_change(event)) {
      return true;
    }
  }
  return false;
}

bool is_of_session(const ObservedGrant& grant, const Record& record) {
  const Protocol protocol = record.events->events[grant.hold.acquire].protocol;
  return is_coordination(protocol) || (protocol == Protocol::consul && grant.scope == Scope::row);
}

/// Consul keeps a session for twice its TTL, and then keeps its keys locked for 15 s by default.
Duration expiry_delay_of(const ObservedGrant& grant, const Record& record) {
  const bool is_consul = record.events->events[grant.hold.acquire].protocol == Protocol::consul;
  return is_consul ? grant.hold.lease + 15s : session_tick;
}

void learn_lock(const Record& record, Profile& profile) {
  constexpr Duration shortest_real_lease = 300ms;
  LockType& type = profile.type;
  type.lifetime =
      profile.has_unreadable_protocol ? GrantLifetime::connection : GrantLifetime::transaction;
  Duration longest{};
  bool shows_end = false;
  for (const ObservedGrant* grant : guarding_grants(record)) {
    const Duration lease = grant->hold.lease;
    if (is_of_session(*grant, record)) {
      // With reported holds, a probe measures how long the server really keeps the session.
      if (profile.reports_holds) continue;
      profile.expiry_delay = expiry_delay_of(*grant, record);
      longest = std::max(longest, lease);
      continue;
    }
    const bool ends_with_connection =
        grant->scope == Scope::session ||
        (grant->scope == Scope::transaction &&
         (profile.reports_holds || reaches_beyond_store(*grant, *record.events)));
    if (ends_with_connection) type.lifetime = GrantLifetime::connection;
    if (grant->scope != Scope::transaction && type.lifetime != GrantLifetime::connection) {
      type.lifetime = GrantLifetime::lease;
    }
    shows_end |= ends_with_connection || lease > 0s;
    longest = std::max(longest, lease);
    const Event& acquire = record.events->events[grant->hold.acquire];
    if (grant->scope != Scope::transaction) profile.lock_stores.insert(acquire.server);
    for (const LockOperation& lock : acquire.locks)
      profile.longest_timeout = std::max(profile.longest_timeout, lock.timeout.value_or(0s));
  }
  type.renews = renewal_interval_of(record) > 0s;
  for (const ObservedGrant* grant : guarding_grants(record, GrantChoice::with_guesses)) {
    const Duration lease = grant->hold.lease;
    if (profile.reports_holds && is_of_session(*grant, record)) continue;
    if (lease >= shortest_real_lease &&
        (profile.shortest_lease == 0s || lease < profile.shortest_lease)) {
      profile.shortest_lease = lease;
    }
  }
  type.hides_grants = (profile.reports_holds || profile.expiry_delay > 0s) && !shows_end;
  if (type.hides_grants && !type.has_simulated_service) type.lifetime = GrantLifetime::connection;
  if (longest > 0s && !type.lease_is_known) type.lease = longest;
  type.lease_is_known |= longest > 0s;
}

void learn_servers(const Outcome& outcome, Profile& profile) {
  const NodeNames names = node_names(outcome.scenario);
  const auto add = [](std::vector<std::string>& list, const std::string& node) {
    if (std::ranges::count(list, node) == 0) list.push_back(node);
  };
  for (const ObservedConnection& connection : outcome.record.events->connections) {
    if (connection.origin != ObservedConnection::Origin::application) continue;
    if (is_between_peers(connection)) {
      add(profile.peers, connection.client);
      add(profile.peers, connection.server);
    }
    if (std::ranges::count(names.servers, connection.server) == 0) continue;
    add(profile.servers, connection.server);
    // ZooKeeper and etcd may have a lock that the run does not prove.
    profile.has_unreadable_protocol |= !connection.is_readable ||
                                       is_coordination(connection.protocol) ||
                                       connection.protocol == Protocol::consul;
    // What only answers HTTP is another party's API, unless it may be the lock service.
    if (connection.protocol != Protocol::http || profile.reports_holds)
      add(profile.stores, connection.server);
    if (is_sql(connection.protocol)) add(profile.type.durable_servers, connection.server);
  }
  if (outcome.record.cluster.uses_datagrams && outcome.record.cluster.groups.empty())
    profile.peers = names.clients;
  for (auto* list : {&profile.peers, &profile.servers, &profile.stores}) std::ranges::sort(*list);
}

void count_visits_per_hold(const Record& record, const std::vector<Hold>& holds,
                           std::vector<Point>& points) {
  if (!reports_holds(record)) return;
  const std::vector<PointVisit>& visits = record.events->visits;
  std::map<std::string_view, std::vector<std::uint32_t>> counts;  // for each hold with a visit
  for (const Hold& hold : holds) {
    std::map<std::string_view, std::uint32_t> own;
    for (auto visit = std::ranges::lower_bound(visits, hold.from, {}, &PointVisit::at);
         visit != visits.end() && visit->at < hold.to; ++visit) {
      if (visit->client == hold.client) ++own[visit->point];
    }
    for (const auto& [point, count] : own) counts[point].push_back(count);
  }
  for (Point& point : points) {
    std::vector<std::uint32_t>& own = counts[point.name];
    std::ranges::sort(own);
    if (own.size() > 1) point.visits_per_hold = own[(own.size() - 1) / 2];
  }
}

}  // namespace

std::vector<Point> points_of(const Record& record) {
  if (!record.events) return {};
  const EventLog& log = *record.events;
  const std::vector<bool> effects = effects_of(log);
  const std::vector<bool> successors = successors_of(effects, log);
  const std::vector<Hold> holds = holds_of(record);
  std::vector<Point> points;
  std::map<std::string, std::size_t> numbers;
  std::map<std::string, bool> has_reported;
  for (const PointVisit& visit : log.visits) {
    if (visit.at > record.healed_at) break;
    const auto [known, is_new] = numbers.try_emplace(visit.point, points.size());
    if (is_new)
      points.push_back({.name = visit.point,
                        .kind = visit.kind,
                        .request = std::string(request_of_point(visit.point)),
                        .first = visit.at,
                        .last = visit.at});
    Point& point = points[known->second];
    if (++point.visits == 2) point.second = visit.at;
    point.longest_gap = std::max(point.longest_gap, visit.at - std::exchange(point.last, visit.at));
    point.opens_connection = visit.is_first_on_connection;
    // The report of a hold stands for the request after it.
    const bool follows_report =
        std::exchange(has_reported[visit.client], visit.kind == PointVisit::Kind::hold);
    point.follows_effect |= visit.event ? successors[*visit.event] && !follows_report
                                        : visit.kind != PointVisit::Kind::request;
    for (const Hold& hold : holds) {
      if (hold.from <= visit.at && visit.at <= hold.to && hold.client == visit.client)
        point.locks.insert(hold.lock);
    }
    point.is_in_hold = !point.locks.empty();
    if (!visit.event) continue;
    describe_request(point, log.events[*visit.event]);
    point.takes_effect |= effects[*visit.event];
  }
  for (Point& point : points) {
    point.recurs = point.last - point.first > time_of_a_start &&
                   record.healed_at - point.last <= 2 * point.longest_gap + 200ms;
  }
  // If each request or job is one statement, nothing follows an effect but the next of them.
  const bool has_sequences = std::ranges::any_of(points, [](const Point& point) {
    return point.recurs && point.follows_effect && point.kind != PointVisit::Kind::answer;
  });
  for (Point& point : points)
    point.follows_effect |= !has_sequences && point.recurs && point.takes_effect;
  count_visits_per_hold(record, holds, points);
  find_rivals(record, points);
  find_mirrored_points(record, points);
  find_ends_of_broadcasts(record, points);
  return points;
}

Profile profile_of(const Outcome& outcome, LockType type) {
  const Record& record = outcome.record;
  Profile profile{.type = std::move(type),
                  .reports_holds = reports_holds(record),
                  .has_invariants = !record.application.invariants.empty(),
                  .uses_resource = !record.resource.empty(),
                  .has_callers = !record.application.requests.empty()};
  const std::vector<Hold> holds = holds_of(record);
  profile.has_holds = !holds.empty();
  if (profile.has_holds) profile.first_hold = holds.front().from;
  for (const Hold& hold : holds) profile.work = std::max(profile.work, hold.to - hold.from);
  if (!record.events) {
    profile.servers = profile.stores = node_names(outcome.scenario).servers;
    profile.type.hides_grants = true;
    return profile;
  }
  if (profile.has_holds) profile.retry_interval = retry_interval_of(*record.events, holds.front());
  std::set<std::string> started;
  for (const PointVisit& visit : record.events->visits) {
    if (started.empty()) profile.first_request = visit.at;
    if (started.insert(visit.client).second) profile.all_started = visit.at;
  }
  learn_servers(outcome, profile);
  learn_lock(record, profile);
  return profile;
}

Duration tolerated_delay_of(const Profile& profile) {
  const LockType& type = profile.type;
  Duration delay = profile.has_unreadable_protocol ? 1s : 2s;
  if (profile.reports_holds) delay = std::max<Duration>(profile.retry_interval * 5 / 4, 600ms);
  const Duration lease = profile.shortest_lease > 0s ? profile.shortest_lease : type.lease;
  const Duration spare = !type.lease_is_known || !type.hides_grants ? lease / 3
                         : profile.work < lease / 2                 ? lease / 5
                                                                    : lease / 20;
  return std::chrono::floor<std::chrono::milliseconds>(std::min(delay, spare));
}

bool has_pooled_sessions(const EventLog& log) {
  std::map<std::pair<std::string, int>, const Event*> previous;
  std::map<std::optional<std::size_t>, int> transactions;  // by connection
  bool is_concurrent = false;
  bool is_reused = false;
  for (const Event& event : log.events) {
    if (!is_data_store(event.protocol) || !log.is_from_application(event)) continue;
    const Event* const before =
        std::exchange(previous[{event.client, event.sender.process}], &event);
    is_concurrent |= before != nullptr && before->connection != event.connection &&
                     finished_at(*before, log) > event.sent;
    constexpr int transactions_of_one_request = 8;
    is_reused |= event.transaction == event.index &&
                 ++transactions[event.connection] > transactions_of_one_request;
  }
  return is_concurrent && is_reused;
}

bool did_work(const Outcome& outcome) {
  const Record& record = outcome.record;
  if (outcome.stats.holds > 0 || !record.resource.empty() || !record.leaders.empty()) return true;
  if (!record.events) return false;
  const EventLog& log = *record.events;
  const std::vector<bool> effects = effects_of(log);
  const auto is_own = [&](const ObservedConnection& one) {
    return one.origin == ObservedConnection::Origin::application;
  };
  if (std::ranges::none_of(log.connections, is_own)) {
    return std::ranges::count(record.application.requests, RequestResult::succeeded,
                              &LoadRequest::result) > 0;
  }
  return std::ranges::any_of(log.events, [&](const Event& event) {
    return effects[event.index] && log.is_from_application(event);
  });
}

std::optional<Duration> measured_lease(const Outcome& outcome, Duration retry_interval) {
  const std::vector<Belief>& holds = outcome.record.beliefs;
  // A single client restarts only when the probe ends, so its next hold says nothing.
  if (holds.empty() || outcome.scenario.clients == 1) return {};
  const auto first = std::ranges::find(holds, BeliefEnd::crashed, &Belief::end);
  if (first == holds.end()) return {};
  // The holders of a semaphore's other permits have crashed too.
  std::int64_t permits = std::max<std::int64_t>(first->permits, 1);
  const auto next = std::find_if(first, holds.end(), [&](const Belief& one) {
    return compete(*first, one) && --permits == 0;
  });
  if (next == holds.end()) return {};
  const Duration wait = next->from - first->from;
  if (wait < std::max(shortest_measured_lease, retry_interval * 5 / 4)) return {};
  return std::chrono::floor<std::chrono::milliseconds>(wait);
}

Duration requested_expiry_between(const Record& record, Duration shortest, Duration longest) {
  if (!record.events) return 0s;
  Duration found{};
  for (const Event& event : record.events->events) {
    if (event.sent > record.beliefs.front().from) break;
    for (const DataAccess& access : event.accesses) {
      if (access.ttl > shortest && access.ttl <= longest) found = std::max(found, access.ttl);
    }
  }
  return found;
}

Duration error_of_measured_lease(const Record& probe, Duration lease) {
  const auto first = std::ranges::find(probe.beliefs, BeliefEnd::crashed, &Belief::end);
  const auto next = std::find_if(first, probe.beliefs.end(), [&](const Belief& one) {
    return one.lock == first->lock && one.from >= first->from + lease;
  });
  if (next == probe.beliefs.end()) return 0s;
  const std::optional<Refusal> refusal = last_refusal_before(*next, probe);
  return refusal && refusal->at > first->from ? next->from - refusal->at : 0s;
}

}  // namespace lockstep::assess
