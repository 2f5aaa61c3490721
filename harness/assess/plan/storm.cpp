#include "harness/assess/plan/storm.hpp"

#include <algorithm>
#include <array>

#include "harness/injection/aim.hpp"

namespace lockstep::assess {
namespace {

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
  return hazard <= Hazard::reordering;
}

Duration share_of_lease(const StormTarget& target, std::int64_t percent) {
  return std::chrono::ceil<std::chrono::milliseconds>(target.lease * percent / 100);
}

void add_fault(Trial& trial, Fault fault, const Condition& condition) {
  if (fault.targets.empty()) return;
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
    : target_(target), selection_(selection) {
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
    : target_(target), selection_(selection) {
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
  if (target_.nodes().size() < 2 || (needs_datagrams && !target_.has_datagrams)) return false;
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
    Fault noise = aim::fault_of(type_of(hazard).kind, target_.nodes(), to - from);
    noise.when = target_.trigger_at(from);
    noise.amount = random.between(share * 3 / 4, share * 5 / 4) / 1000 * 1000;
    add_fault(trial, std::move(noise), type_of(hazard).at_client);
  }
  if (reorder_by_ > 0s) trial.scenario.network.reorder_by = reorder_by_;
  const auto gap = [&] { return random.between(0s, 4 * target_.lease); };
  for (Duration at = from + gap() / 2; at < to && !events.empty(); at += gap())
    add_event(trial, random.pick(events), at, random);
}

void Storm::add_event(Trial& trial, Hazard hazard, Duration at, Random& random) const {
  constexpr std::array percents_of_lease{3, 30, 120};
  const HazardType& type = type_of(hazard);
  Fault fault =
      aim::fault_of(type.kind, {}, share_of_lease(target_, random.pick(percents_of_lease)));
  fault.when = target_.trigger_at(at);
  if (hazard >= Hazard::pauses) return add_outage(trial, hazard, std::move(fault), random);
  if (hazard == Hazard::resets) {
    fault.targets = {random.pick(target_.clients)};
    fault.lasts = {};
    return add_fault(trial, std::move(fault), type.at_client);
  }
  // One node, and some of the others.
  fault.targets = target_.nodes();
  random.shuffle(fault.targets);
  const bool is_client = std::ranges::count(target_.clients, fault.targets.front()) > 0;
  const Condition& condition = is_client ? type.at_client : type.at_server;
  const bool is_one_way = random.below(2) == 0;
  if (hazard == Hazard::partitions) {
    fault.targets.resize(2 + random.below(fault.targets.size() - 1));
    fault.detail = is_one_way ? "pair-one-way" : "pair";
  } else {
    fault.targets.resize(2);
    fault.detail = is_one_way ? "one-way" : "";
    fault.amount = fault.lasts.count();
  }
  fault.lasts = share_of_lease(target_, random.between(30, 250));
  if (selection_.has(condition)) add_fault(trial, std::move(fault), condition);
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
