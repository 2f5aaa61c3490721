#include "harness/assess/profile.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "core/events.hpp"
#include "core/program_settings.hpp"
#include "core/sorting.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

/// A lock that is free again sooner after a crash was released with the process.
constexpr Duration shortest_lease = 1500ms;
/// Commands within this time after a hold belong to its release.
constexpr Duration release_time = 100ms;
constexpr Duration longest_gap_in_request = 1ms;

/// One or more requests that a client sent together.
struct Sent {
  const Event* event;
  WorldTime complete;
};

std::vector<Sent> commands_of(const Outcome& outcome, const std::string& client) {
  std::vector<Sent> sent;
  if (!outcome.record.events) return sent;
  const std::vector<std::string> servers = node_names(outcome.scenario).servers;
  for (const Event& event : outcome.record.events->events) {
    const bool is_request =
        std::ranges::count(servers, event.server) > 0 && event.action != Event::Action::received;
    if (event.client != client || (!is_request && event.protocol != Protocol::file)) continue;
    const bool continues = is_request && !sent.empty() &&
                           sent.back().event->server == event.server &&
                           sent.back().event->answered > event.sent &&
                           event.sent - sent.back().complete < longest_gap_in_request;
    if (!continues) sent.push_back({&event, {}});
    sent.back().complete = event.sent_fully;
  }
  return sent;
}

/// Whether a query is followed by a statement that changes data, as in "insert if there is no row".
bool checks_before_writing(const Event& event, const Event& next) {
  return is_data_store(event.protocol) && event.protocol != Protocol::redis &&
         event.action == Event::Action::read && next.action == Event::Action::write;
}

Duration retry_interval_of(const Outcome& outcome, const Hold& first) {
  Duration longest{};
  for (const std::string& client : node_names(outcome.scenario).clients) {
    if (client == first.working.client) continue;
    const std::vector<Sent> sent = commands_of(outcome, client);
    for (std::size_t i = 1; i < sent.size() && sent[i].event->sent < first.to; ++i) {
      longest = std::max(longest, sent[i].event->sent - sent[i - 1].event->sent);
    }
  }
  return longest;
}

Hold hold_of(const Record& record, const Belief& belief) {
  const WorldTime to = std::min(belief.to, record.ended_at);
  WorldTime working = belief.from;
  for (const ResourceEvent& event : record.resource) {
    if (event.process != belief.process || event.at < belief.from || event.at > to) continue;
    if (!event.access.write) working = event.at;
    break;
  }
  // The reply to the read is then on its way, so a pause leaves the holder with stale data.
  const std::string& client = record.processes.at(static_cast<std::size_t>(belief.process));
  return {{client, working + 1ns}, belief.from, to};
}

/// Redis looks for expired keys every 100 ms, so it reports an expiry up to that much too late.
Duration without_expiry_delay(Duration length) {
  constexpr Duration period = 100ms;
  return length < period ? length : length / period * period;
}

/// A command with its rank. The lower the rank, the likelier a fault after it exposes a bug.
using Ranked = std::pair<std::size_t, Command>;

void add_commands(const Outcome& outcome, const Hold& hold, std::set<std::string>& seen,
                  std::vector<Ranked>& ranked) {
  const std::vector<Sent> sent = commands_of(outcome, hold.working.client);
  const auto count_until = [&](WorldTime at) {
    return static_cast<std::size_t>(
        std::ranges::count_if(sent, [at](const Sent& one) { return one.event->sent < at; }));
  };
  const std::size_t granted = count_until(hold.from);
  const std::size_t released = count_until(hold.to);
  // Going backwards keeps the successful attempt out of a waiter's many equal ones.
  for (std::size_t i = count_until(hold.to + release_time); i-- > 0;) {
    const bool after_work = i >= released;
    const Event& event = *sent[i].event;
    const Event* const next = i + 1 < sent.size() ? sent[i + 1].event : nullptr;
    const bool is_check = next != nullptr && checks_before_writing(event, *next);
    const char* role = is_check ? "check " : after_work ? "release " : "";
    if (!seen.insert(role + event.shape).second) continue;
    const std::size_t distance = i < granted ? granted - 1 - i : after_work ? i - released : 0;
    ranked.push_back({is_check ? 0 : distance + 1,
                      {{hold.working.client, sent[i].complete},
                       event.connection.has_value(),
                       after_work,
                       next != nullptr && checks_owner(event, *next)}});
  }
}

}  // namespace

bool checks_owner(const Event& event, const Event& next) {
  if (event.protocol != Protocol::redis || event.action != Event::Action::read) return false;
  if (!event.script.empty() || !next.script.empty()) return false;
  return std::ranges::any_of(next.accesses, [&](const DataAccess& change) {
    return (change.kind == DataAccess::Kind::remove || change.kind == DataAccess::Kind::expire) &&
           std::ranges::count(event.accesses, change.object, &DataAccess::object) > 0;
  });
}

Profile profile_of(const Outcome& traced) {
  Profile profile{.scenario = traced.scenario, .uses_resource = !traced.record.resource.empty()};
  for (const Belief& belief : traced.record.beliefs) {
    profile.holds.push_back(hold_of(traced.record, belief));
  }
  if (!profile.holds.empty()) profile.retry_interval = retry_interval_of(traced, profile.holds[0]);
  // The first holder finds the lock free, and the next ones have to wait for it.
  constexpr std::size_t first_holds = 3;
  std::set<std::string> seen;
  std::vector<Ranked> ranked;
  for (std::size_t i = 0; i < std::min(profile.holds.size(), first_holds); ++i) {
    add_commands(traced, profile.holds[i], seen, ranked);
  }
  sort_stably_by(ranked, &Ranked::first);
  for (Ranked& one : ranked) profile.commands.push_back(std::move(one.second));
  const Settings& settings = traced.scenario.lock_settings;
  const std::string service = settings.contains("service") ? settings.text("service") : "";
  profile.uses_service = std::ranges::any_of(profile.commands, &Command::is_request);
  profile.has_simulated_redis = profile.uses_service && names_redis_servers(service);
  return profile;
}

std::vector<Moment> takeover_commands(const Outcome& traced) {
  constexpr std::size_t most_commands = 5;
  const Record& record = traced.record;
  const auto crashed = std::ranges::find(record.beliefs, BeliefEnd::crashed, &Belief::end);
  if (record.beliefs.end() - crashed < 2) return {};
  const Hold next = hold_of(record, *std::next(crashed));
  std::vector<Moment> moments;
  for (const Sent& sent : commands_of(traced, next.working.client)) {
    const bool is_takeover = sent.complete < next.from && next.from - sent.complete < release_time;
    if (is_takeover) moments.push_back({next.working.client, sent.complete});
  }
  std::ranges::reverse(moments);
  moments.resize(std::min(moments.size(), most_commands));
  return moments;
}

std::optional<Duration> measured_lease(const Outcome& outcome, Duration retry_interval) {
  const Record& record = outcome.record;
  if (record.beliefs.empty()) return {};
  const Belief& first = record.beliefs.front();
  std::map<std::string, WorldTime> started;
  for (const ServiceEvent& event : record.service) {
    const std::string key = event.server + " " + event.lock;
    if (event.change == GrantChange::granted || event.change == GrantChange::renewed) {
      started[key] = event.at;
    } else if (event.change == GrantChange::expired && started.contains(key)) {
      if (event.at > first.to) return without_expiry_delay(event.at - started[key]);
    }
  }
  const auto next = std::ranges::find(record.beliefs.begin() + 1, record.beliefs.end(), first.lock,
                                      &Belief::lock);
  if (next == record.beliefs.end()) return {};
  if (next->from - first.from < std::max(shortest_lease, retry_interval * 5 / 4)) return {};
  // A single client restarts only when the probe ends, so its next hold says nothing.
  if (outcome.scenario.clients == 1) return {};
  return std::chrono::floor<std::chrono::milliseconds>(next->from - first.from);
}

}  // namespace lockstep::assess
