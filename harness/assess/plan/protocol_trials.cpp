#include "harness/assess/plan/protocol_trials.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "core/datagram_log.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

constexpr std::size_t episodes_per_storm = 3;
constexpr std::size_t most_nodes_of_fault = 16;
/// That is about five seconds of CPU time.
constexpr std::uint64_t most_events_per_storm = 50'000;

struct MessageFault {
  const char* kind;
  Condition condition;
};

constexpr MessageFault message_faults[] = {{"duplicate-message", conditions::duplicates},
                                           {"lose-message", conditions::lost_packets},
                                           {"delay-message", conditions::reordering}};

using Link = std::pair<std::string, std::string>;

/// How often each kind of message was sent on each link.
std::map<std::string, std::map<Link, std::uint32_t>> counts_by_kind(const DatagramLog& log) {
  std::map<std::string, std::map<Link, std::uint32_t>> counts;
  for (const SentDatagram& one : log.sent) {
    if (one.from != one.to) counts[one.kind][{one.from, one.to}] = one.occurrence;
  }
  return counts;
}

Duration whole_seconds(Duration length) {
  return std::chrono::ceil<std::chrono::seconds>(length);
}

}  // namespace

ProtocolTrials::ProtocolTrials(const Outcome& observed, const Profile& profile,
                               FaultSelection selection)
    : base_(observed.scenario),
      selection_(std::move(selection)),
      datagrams_(observed.record.datagrams) {
  const Record& record = observed.record;
  const bool has_protocol = !record.cluster.groups.empty() || !profile.peers.empty();
  if (!has_protocol || !profile.reports_holds) return;
  lacks_leader_ = record.leaders.empty() &&
                  std::ranges::none_of(record.cluster.groups, &ServerGroup::has_leader_pattern);
  for (const ServerGroup& group : record.cluster.groups)
    target_.servers.insert(target_.servers.end(), group.nodes.begin(), group.nodes.end());
  target_.clients = node_names(base_).clients;
  std::erase_if(target_.clients, [&](const auto& one) { return record.cluster.group_of(one); });
  target_.waits_for_cluster = !record.cluster.groups.empty();
  target_.has_datagrams = datagrams_ != nullptr;
  target_.has_connections = std::ranges::any_of(
      record.events->connections, [](const auto& one) { return one.server != "resource"; });
  first_hold_ = std::max<Duration>(record.beliefs.front().from - record.cluster.ready_at, 0s);
  observed_length_ = std::max<Duration>(record.ended_at - record.cluster.ready_at, 1s);
  const Duration turn = (observed_length_ - first_hold_) / std::ssize(record.beliefs);
  target_.lease = profile.type.lease_is_known && !profile.awaits_restart
                      ? std::min<Duration>(profile.type.lease, 1min)
                      : std::clamp<Duration>(2 * turn, 1s, 10s);
  // One holder may keep the lock for a whole run.
  episode_ = whole_seconds(std::clamp(12 * turn, 4 * target_.lease, 10 * target_.lease));
  events_per_storm_ = observed.stats.events * episodes_per_storm *
                      static_cast<std::uint64_t>(episode_ / 1s) /
                      static_cast<std::uint64_t>(observed_length_ / 1s);
}

bool ProtocolTrials::has_storms() const {
  return (lacks_leader_ || events_per_storm_ <= most_events_per_storm) &&
         target_.nodes().size() <= most_nodes_of_fault &&
         !Storm(target_, selection_, {}).is_empty();
}

std::size_t ProtocolTrials::storms_per_test() const {
  constexpr std::uint64_t fewest = 16;
  constexpr std::uint64_t most = 96;
  const std::uint64_t affordable =
      fewest * most_events_per_storm / std::max<std::uint64_t>(events_per_storm_, 1);
  return std::clamp(affordable, fewest, most);
}

std::vector<Trial> ProtocolTrials::of_one_pass() const {
  if (episode_ == 0s) return {};
  std::vector<Trial> trials = trials_of_messages();
  if (Trial blackouts = trial_of_blackouts(); !blackouts.scenario.faults.empty())
    trials.insert(trials.begin(), std::move(blackouts));
  if (Trial outages = trial_of_outages_in_holds(); !outages.scenario.faults.empty())
    trials.push_back(std::move(outages));
  return trials;
}

/// Each trial hits every second or so message of one kind, so that the lock still makes progress.
std::vector<Trial> ProtocolTrials::trials_of_messages() const {
  constexpr std::int64_t most_messages_per_link = 24;
  // A message is held until its sender's next attempt, its next hold, or the end of a lease.
  const std::array<Duration, 4> delays{1ms, target_.lease / 6, target_.lease * 2 / 3,
                                       target_.lease * 6 / 5};
  std::vector<Trial> trials;
  if (!datagrams_) return trials;
  Random random(base_.seed, "message faults");
  const Duration length = whole_seconds(first_hold_ + episode_ * 2 / 3);
  for (const auto& [fault_kind, condition] : message_faults) {
    for (const auto& [kind, links] : counts_by_kind(*datagrams_)) {
      Trial trial{.scenario = base_, .conditions = {condition}};
      trial.scenario.duration = std::max(length, whole_seconds(observed_length_));
      for (const auto& [link, count] : links) {
        const std::int64_t expected = count * (trial.scenario.duration / observed_length_ + 1);
        for (std::int64_t n = 1; n <= std::min(expected, 2 * most_messages_per_link); ++n) {
          // The run repeats the observed one until its first fault, so at least that one hits.
          if (!trial.scenario.faults.empty() && random.below(2) == 0) continue;
          const std::size_t shortest = condition.id == FaultId::duplicate ? 0 : 1;
          const Duration delay =
              random.below(2) == 0 ? delays[shortest] : delays[1 + random.below(delays.size() - 1)];
          trial.scenario.faults.push_back(
              {.kind = fault_kind,
               .targets = {link.first, link.second},
               .when = {.step = std::string(message_step),
                        .occurrence = static_cast<std::uint32_t>(n)},
               .amount = condition.id == FaultId::packet_loss ? 0 : delay.count(),
               .detail = kind});
        }
      }
      trials.push_back(std::move(trial));
    }
  }
  return trials;
}

/// The first one comes after a few holds, so that the nodes have something to forget.
Trial ProtocolTrials::trial_of_blackouts() const {
  Trial trial{.scenario = base_, .conditions = {conditions::blackout}};
  if (!has_storms() || target_.servers.empty() || target_.clients.empty()) return trial;
  const Duration gap = std::max(episode_ / 3, 3 * target_.lease);
  add_blackout(trial, target_, selection_, target_.trigger_at(first_hold_ + gap), 100ms);
  add_blackout(trial, target_, selection_, target_.trigger_at(first_hold_ + 2 * gap),
               whole_seconds(target_.lease * 6 / 5));
  trial.scenario.duration = whole_seconds(first_hold_ + 3 * gap + target_.lease);
  return trial;
}

/// The servers must remember a holder that outlives them. Its pause gives a rival time to ask.
Trial ProtocolTrials::trial_of_outages_in_holds() const {
  Trial trial{.scenario = base_, .conditions = {conditions::blackout}};
  if (!has_storms() || !lacks_leader_ || target_.servers.empty() || target_.clients.empty())
    return trial;
  StormTarget servers = target_;
  servers.clients.clear();
  for (const std::uint32_t hold : {1U, 3U}) {
    const Trigger at_grant{.step = "granted", .occurrence = hold};
    add_blackout(trial, servers, selection_, at_grant, 50ms);
    if (trial.scenario.faults.empty() || !selection_.has(conditions::short_pause)) continue;
    const auto length = std::chrono::floor<std::chrono::milliseconds>(target_.lease / 2);
    trial.scenario.faults.push_back({"pause", {"self"}, at_grant, length});
    trial.fault_conditions.push_back(conditions::short_pause);
  }
  trial.scenario.duration = whole_seconds(first_hold_ + episode_);
  return trial;
}

Schedule::Episode ProtocolTrials::draw_episode(Random& random) const {
  return {.seed = random.next()};
}

/// The schedule's seed decides the hazards, so a variation of a storm keeps them.
Schedule ProtocolTrials::draw_schedule(Random& random) const {
  constexpr std::uint64_t seeds = 1'000'000;
  Schedule schedule{base_.seed + random.below(seeds)};
  while (schedule.episodes.size() < episodes_per_storm)
    schedule.episodes.push_back(draw_episode(random));
  return schedule;
}

Trial ProtocolTrials::trial_of(const Schedule& schedule) const {
  Trial trial{.scenario = base_, .conditions = {conditions::storm}};
  trial.scenario.seed = schedule.seed;
  const Storm storm(target_, selection_, Random(schedule.seed, "hazards"));
  Duration from{};
  for (const Schedule::Episode& episode : schedule.episodes) {
    storm.add_to(trial, from, from + episode_, Random(episode.seed, "episode"));
    from += episode_;
  }
  trial.scenario.duration = from;
  return trial;
}

}  // namespace lockstep::assess
