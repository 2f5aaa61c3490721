#include "harness/assess/plan/program_storms.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/datagram_log.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

/// That is about five seconds of CPU time.
constexpr std::uint64_t events_of_slow_storm = 50'000;
constexpr std::uint64_t storms_per_round = 4;

}  // namespace

ProgramStorms::ProgramStorms(const Outcome& observed, const Profile& profile,
                             FaultSelection selection)
    : selection_(std::move(selection)) {
  const Record& record = observed.record;
  if (!profile.reports_holds || record.beliefs.empty()) return;
  has_protocol_ = !record.cluster.groups.empty() || !profile.peers.empty() || has_datagrams(record);
  if (!has_protocol_ && !record.application.requests.empty()) return;
  lacks_leader_ = has_protocol_ && record.leaders.empty() &&
                  std::ranges::none_of(record.cluster.groups, &ServerGroup::has_leader_pattern);
  add_nodes(observed, profile);
  first_hold_ = std::max<Duration>(record.beliefs.front().from - record.cluster.ready_at, 0s);
  observed_length_ = std::max<Duration>(record.ended_at - record.cluster.ready_at, 1s);
  if (!has_protocol_) add_points(record);
  if (record.datagrams) add_streams(*record.datagrams);
  const Duration turn = (observed_length_ - first_hold_) / std::ssize(record.beliefs);
  const Duration lease = profile.type.lease_is_known && !profile.awaits_restart
                             ? std::min<Duration>(profile.type.lease, 1min)
                             : std::clamp<Duration>(2 * turn, 1s, 10s);
  target_.lease = lease;
  // One holder may keep the lock for a whole run.
  target_.episode = std::chrono::ceil<std::chrono::seconds>(
      std::clamp(12 * turn, (has_protocol_ ? 4 : 2) * lease, 10 * lease));
  events_per_storm_ += observed.stats.events * episodes_per_storm *
                       static_cast<std::uint64_t>(target_.episode / 1s) /
                       static_cast<std::uint64_t>(observed_length_ / 1s);
  if (Storm(target_, selection_, {}).is_empty()) return;
  // The plan has a simpler trial for each risk of a plain worker. Its start is often most of a run,
  // and the copies of started programs serve only one seed.
  const auto make = [base = observed.scenario, is_plain = !has_protocol_](std::uint64_t seed,
                                                                          const auto& add_faults) {
    Trial trial{.scenario = base, .conditions = {conditions::storm}, .reports_risks = !is_plain};
    if (!is_plain) trial.scenario.seed = seed;
    add_faults(trial);
    return trial;
  };
  source_ = std::make_shared<StormSource>(target_, selection_, observed.scenario.seed, make);
}

void ProgramStorms::add_nodes(const Outcome& observed, const Profile& profile) {
  const Record& record = observed.record;
  target_.lock = observed.scenario.lock;
  for (const ServerGroup& group : record.cluster.groups)
    target_.servers.insert(target_.servers.end(), group.nodes.begin(), group.nodes.end());
  // The servers of a plugin form no group.
  if (!record.events && has_protocol_) target_.servers = profile.servers;
  if (!has_protocol_) target_.steady_servers = profile.servers;
  target_.clients = node_names(observed.scenario).clients;
  std::erase_if(target_.clients, [&](const auto& one) { return record.cluster.group_of(one); });
  target_.waits_for_cluster = !record.cluster.groups.empty();
  target_.has_datagrams = has_datagrams(record);
  const auto is_for_lock = [](const ObservedConnection& one) { return one.server != "resource"; };
  target_.has_connections = record.events
                                ? std::ranges::any_of(record.events->connections, is_for_lock)
                                : !target_.has_datagrams;
}

void ProgramStorms::add_points(const Record& record) {
  for (const Point& point : points_of(record)) {
    if (point.recurs && !point.is_mirrored && (point.changes || point.follows_effect))
      target_.steps.push_back({point.name, observed_length_ / point.visits});
  }
}

void ProgramStorms::add_streams(const DatagramLog& log) {
  std::map<std::pair<std::string, std::string>, std::int64_t> counts;
  for (const SentDatagram& one : log.streamed) ++counts[{one.from, one.to}];
  for (const auto& [link, count] : counts)
    target_.streams.push_back({link.first, link.second, observed_length_ / count});
}

Adversary::Share ProgramStorms::share() const {
  if (!source_) return {};
  if (!has_protocol_) {
    // The plan has tried each of their points, so plain workers get only a few.
    constexpr std::uint64_t most = 8;
    const std::uint64_t storms = std::min(2 * events_of_slow_storm / events_per_storm_, most);
    return {.round_size = std::min(storms, storms_per_round),
            .rounds = (storms + storms_per_round - 1) / storms_per_round};
  }
  if (!lacks_leader_ && events_per_storm_ > events_of_slow_storm) return {};
  constexpr std::uint64_t fewest = 16;
  constexpr std::uint64_t most = 96;
  const std::uint64_t storms =
      std::clamp(fewest * events_of_slow_storm / events_per_storm_, fewest, most);
  return {storms_per_round, storms / storms_per_round, 1};
}

std::string ProgramStorms::left_out() const {
  const bool is_too_slow = source_ && share().rounds == 0;
  return is_too_slow ? "storms of random faults (they are slow here; lockstep sweep has them)" : "";
}

}  // namespace lockstep::assess
