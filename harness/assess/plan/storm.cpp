#include "harness/assess/plan/storm.hpp"

#include <algorithm>
#include <array>

#include "core/datagram_log.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

constexpr std::size_t most_targets_of_fault = 16;

struct HazardType {
  Hazard hazard;
  const char* kind;
  Condition at_client;
  Condition at_server;
};

constexpr auto hazard_types = std::to_array<HazardType>({
    {Hazard::loss, "packet-loss", conditions::lost_packets, conditions::lost_packets},
    {Hazard::duplicates, "duplicate", conditions::duplicates, conditions::duplicates},
    {Hazard::reordering, "reorder", conditions::reordering, conditions::reordering},
    {Hazard::late_messages, "delay-message", conditions::message_delay.with(Stress::delay),
     conditions::message_delay.with(Stress::delay)},
    {Hazard::slow_links, "message-delay", conditions::message_delay.with(Stress::delay),
     conditions::message_delay.with(Stress::delay)},
    {Hazard::resets, "connection-reset", conditions::connection_reset,
     conditions::connection_reset},
    {Hazard::partitions, "partition", conditions::partition, conditions::server_partition},
    {Hazard::pauses, "pause", conditions::long_pause, conditions::server_pause},
    {Hazard::crashes, "crash", conditions::client_crash, conditions::server_restart},
    {Hazard::power_losses, "power-loss", conditions::client_crash, conditions::server_restart},
});

const HazardType& type_of(Hazard hazard) {
  return *std::ranges::find(hazard_types, hazard, &HazardType::hazard);
}

/// Noise lasts for a whole storm, and the other hazards come as single events.
bool is_noise(Hazard hazard) {
  return hazard <= Hazard::late_messages;
}

Duration share_of_lease(const StormTarget& target, std::int64_t percent) {
  return std::chrono::ceil<std::chrono::milliseconds>(target.lease * percent / 100);
}

void add_fault(Trial& trial, Fault fault, const Condition& condition) {
  if (fault.targets.empty()) return;
  if (fault.targets.size() > most_targets_of_fault) {
    Fault rest = fault;
    rest.targets.erase(rest.targets.begin(), rest.targets.begin() + most_targets_of_fault);
    fault.targets.resize(most_targets_of_fault);
    add_fault(trial, std::move(rest), condition);
  }
  trial.scenario.faults.push_back(std::move(fault));
  trial.fault_conditions.push_back(condition);
  const auto covers_it = [&](const Condition& one) { return one.covers(condition); };
  if (std::ranges::none_of(trial.conditions, covers_it)) trial.conditions.push_back(condition);
}

std::vector<std::string> common_nodes(std::vector<std::string> nodes,
                                      const std::vector<std::string>& others) {
  std::erase_if(nodes,
                [&](const std::string& one) { return std::ranges::count(others, one) == 0; });
  return nodes;
}

/// One fault disturbs the links between them, so a large group gets another part in each storm.
std::vector<std::string> linked_nodes(const StormTarget& target, Random random) {
  std::vector<std::string> nodes = target.nodes();
  nodes.insert(nodes.end(), target.steady_servers.begin(), target.steady_servers.end());
  while (nodes.size() > most_targets_of_fault)
    nodes.erase(nodes.begin() + random.between(1, std::ssize(nodes) - 1));
  return nodes;
}

}  // namespace

std::vector<std::string> StormTarget::nodes() const {
  std::vector<std::string> all = servers;
  all.insert(all.end(), clients.begin(), clients.end());
  return all;
}

Trigger StormTarget::trigger_at(Duration offset) const {
  offset = std::chrono::floor<std::chrono::milliseconds>(offset);
  return waits_for_cluster ? Trigger{.step = std::string(ready_step), .after = offset}
                           : Trigger{.at = WorldTime{} + offset};
}

Storm::Storm(const StormTarget& target, const FaultSelection& selection, Random random)
    : target_(target),
      selection_(selection),
      linked_(linked_nodes(target, random.fork(1))),
      is_mild_(!target.steps.empty() && random.fork(2).below(2) == 0) {
  // Only frequent events coincide, and only rare ones let a slow protocol recover in between.
  constexpr std::array percents_of_lease{400, 150, 400, 50, 25};
  const std::size_t paces = names_real_programs(target.lock) ? 3 : percents_of_lease.size();
  const int percent = percents_of_lease.at(random.fork(3).below(paces));
  longest_gap_ = share_of_lease(target, is_mild_ ? 100 : percent);
  std::vector<Hazard> possible;
  for (const HazardType& type : hazard_types) {
    if (is_possible(type.hazard)) possible.push_back(type.hazard);
  }
  // Events often end a run with a known risk, so some storms have none.
  const bool has_events = !target.has_datagrams || random.below(3) != 0;
  for (const Hazard hazard : possible) {
    if (random.below(is_noise(hazard) && !has_events ? 4 : 2) != 0 &&
        (has_events || is_noise(hazard)))
      add_hazard(hazard, random);
  }
  if (hazards_.empty() && !possible.empty()) add_hazard(random.pick(possible), random);
}

Storm::Storm(const StormTarget& target, const FaultSelection& selection, Random random, Hazard only)
    : target_(target), selection_(selection), linked_(linked_nodes(target, random.fork(1))) {
  if (is_possible(only)) add_hazard(only, random);
}

void Storm::add_hazard(Hazard hazard, Random& random) {
  constexpr std::array shares{50'000, 150'000, 300'000};
  constexpr std::array percents_of_lease{10, 33, 100};
  hazards_.push_back({hazard, random.pick(shares)});
  if (hazard == Hazard::reordering)
    reorder_by_ = share_of_lease(target_, random.pick(percents_of_lease));
}

std::vector<std::string> Storm::allowed(std::vector<std::string> nodes,
                                        const Condition& one) const {
  if (!selection_.has(one)) nodes.clear();
  return nodes;
}

bool Storm::is_possible(Hazard hazard) const {
  const HazardType& type = type_of(hazard);
  const bool needs_datagrams = hazard == Hazard::duplicates || hazard == Hazard::reordering;
  if (linked_.size() < 2 || (needs_datagrams && !target_.has_datagrams) ||
      !harmless_to(target_.lock, type.kind).empty())
    return false;
  if (hazard == Hazard::late_messages && target_.streams.empty()) return false;
  // Clients that share only files have no links.
  const bool has_links = target_.has_datagrams || target_.has_connections;
  if (hazard <= Hazard::partitions && !has_links) return false;
  // A client loses nothing more with its power than with its process.
  if (hazard == Hazard::power_losses && !target_.steady_servers.empty()) return false;
  const bool hits_clients = !allowed(target_.clients, type.at_client).empty();
  if (hazard == Hazard::resets) return hits_clients && target_.has_connections;
  return hits_clients || !allowed(target_.servers, type.at_server).empty();
}

void Storm::add_to(Trial& trial, Duration from, Duration to, Random random) const {
  std::vector<Hazard> events;
  for (const auto& [hazard, share] : hazards_) {
    if (!is_noise(hazard)) {
      events.push_back(hazard);
      continue;
    }
    if (hazard == Hazard::late_messages) {
      add_late_messages(trial, share, from, to, random);
      continue;
    }
    Fault noise = aim::fault_of(type_of(hazard).kind, linked_, to - from);
    noise.when = target_.trigger_at(from);
    noise.amount = random.between(share * 3 / 4, share * 5 / 4) / 1000 * 1000;
    add_fault(trial, std::move(noise), type_of(hazard).at_client);
  }
  if (reorder_by_ > 0s) trial.scenario.network.reorder_by = reorder_by_;
  const auto gap = [&] { return random.between(0s, longest_gap_); };
  for (Duration at = from + gap() / 2; at < to && !events.empty(); at += gap())
    add_event(trial, random.pick(events), at, random);
}

/// A connection for each request lets such a message arrive after its sender's later ones.
void Storm::add_late_messages(Trial& trial, std::int64_t share, Duration from, Duration to,
                              Random& random) const {
  constexpr std::int64_t most_messages_per_link = 200;
  for (const StormTarget::Stream& stream : target_.streams) {
    const std::int64_t first = from / stream.period + 1;
    const std::int64_t last = std::min(to / stream.period, first + most_messages_per_link);
    for (std::int64_t n = first; n <= last; ++n) {
      // Each holds up its whole connection, so they are rarer than late datagrams.
      if (!random.chance(static_cast<std::uint32_t>(share / 2))) continue;
      Fault late = aim::fault_of(type_of(Hazard::late_messages).kind, {stream.from, stream.to});
      late.when = {.step = std::string(message_step), .occurrence = static_cast<std::uint32_t>(n)};
      late.amount = share_of_lease(target_, random.between(20, 250)).count();
      add_fault(trial, std::move(late), type_of(Hazard::late_messages).at_client);
    }
  }
}

void Storm::add_event(Trial& trial, Hazard hazard, Duration at, Random& random) const {
  const std::array percents_of_lease = is_mild_ ? std::array{1, 3, 15} : std::array{3, 30, 120};
  const HazardType& type = type_of(hazard);
  Fault fault =
      aim::fault_of(type.kind, {}, share_of_lease(target_, random.pick(percents_of_lease)));
  fault.when = target_.trigger_at(at);
  const bool can_wait_for_step =
      hazard == Hazard::resets || hazard == Hazard::pauses || hazard == Hazard::crashes;
  if (can_wait_for_step && !target_.steps.empty() && random.below(2) == 0)
    return add_at_step(trial, hazard, std::move(fault), at, random);
  if (hazard >= Hazard::pauses) return add_outage(trial, hazard, std::move(fault), random);
  if (hazard == Hazard::resets) {
    fault.targets = {random.pick(target_.clients)};
    fault.lasts = {};
    return add_fault(trial, std::move(fault), type.at_client);
  }
  // One node, and some of the others.
  fault.targets = linked_;
  random.shuffle(fault.targets);
  std::ranges::iter_swap(fault.targets.begin(),
                         std::ranges::find_first_of(fault.targets, target_.nodes()));
  const bool is_client = std::ranges::count(target_.clients, fault.targets.front()) > 0;
  const Condition& condition = is_client ? type.at_client : type.at_server;
  const bool is_one_way = random.below(2) == 0;
  if (!is_client && !selection_.has(type.at_client))
    fault.targets = common_nodes(std::move(fault.targets), target_.servers);
  if (fault.targets.size() < 2) return;
  if (hazard == Hazard::partitions) {
    fault.targets.resize(2 + random.below(fault.targets.size() - 1));
    fault.detail = is_one_way ? "pair-one-way" : "pair";
  } else {
    fault.targets.resize(2);
    fault.detail = is_one_way ? "one-way" : "";
    fault.amount = fault.lasts.count();
  }
  fault.lasts = share_of_lease(target_, is_mild_ ? random.between(3, 15) : random.between(30, 250));
  if (selection_.has(condition)) add_fault(trial, std::move(fault), condition);
}

/// Faults slow the clients down, so fewer visits are expected than without them.
void Storm::add_at_step(Trial& trial, Hazard hazard, Fault fault, Duration at,
                        Random& random) const {
  const StormTarget::Step& step = random.pick(target_.steps);
  const std::int64_t visits = at / std::max<Duration>(step.period, 1ms);
  fault.when = {.step = step.name,
                .occurrence = static_cast<std::uint32_t>(1 + random.between(visits / 4, visits))};
  if (hazard == Hazard::resets) fault.lasts = {};
  fault.targets = allowed({"self"}, type_of(hazard).at_client);
  add_fault(trial, std::move(fault), type_of(hazard).at_client);
}

/// Clients and servers get separate faults, because a lock may tolerate the outage of only one
/// sort.
void Storm::add_outage(Trial& trial, Hazard hazard, Fault fault, Random& random) const {
  std::vector<std::string> victims = target_.nodes();
  const std::uint64_t choice = random.below(4);
  if (choice == 0 && !target_.clients.empty() && !target_.servers.empty()) {
    victims = random.below(2) == 0 ? target_.clients : target_.servers;
  } else if (choice != 1) {
    random.shuffle(victims);
    victims.resize(1 + random.below(std::min<std::size_t>(victims.size(), 3)));
  }
  const HazardType& type = type_of(hazard);
  fault.targets = allowed(common_nodes(target_.servers, victims), type.at_server);
  add_fault(trial, fault, type.at_server);
  fault.targets = allowed(common_nodes(target_.clients, victims), type.at_client);
  add_fault(trial, std::move(fault), type.at_client);
}

void add_blackout(Trial& trial, const StormTarget& target, const FaultSelection& selection,
                  const Trigger& when, Duration lasts) {
  const HazardType& type = type_of(Hazard::power_losses);
  if ((!target.servers.empty() && !selection.has(type.at_server)) ||
      (!target.clients.empty() && !selection.has(type.at_client)))
    return;
  add_fault(trial, {type.kind, target.servers, when, lasts}, type.at_server);
  add_fault(trial, {type.kind, target.clients, when, lasts}, type.at_client);
}

}  // namespace lockstep::assess
