#include "harness/injection/named_faults.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "backends/backend.hpp"
#include "core/fault_kinds.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

/// Draws a fault of a kind that may otherwise hit any node.
Fault draw_among(const std::vector<std::string>& nodes, std::string_view kind, Random& random,
                 Cluster cluster, Duration within) {
  cluster.clients = cluster.servers = nodes;
  return find_fault_kind(kind)->draw(random, cluster, within);
}

Fault draw_server_restart(Random& random, const Cluster& cluster, Duration within) {
  const std::string_view kind = random.below(2) == 0 ? "crash" : "power-loss";
  return draw_among(cluster.servers, kind, random, cluster, within);
}

/// One server loses the others, but not its clients.
Fault draw_server_partition(Random& random, const Cluster& cluster, Duration within) {
  Fault cut = draw_among(cluster.servers, "partition", random, cluster, within);
  cut.targets = cluster.servers;
  random.shuffle(cut.targets);
  cut.detail = "pair";
  return cut;
}

/// A message gets at least half of a delay, so this one makes it arrive after the lease.
Fault draw_late_message(std::vector<std::string> link, Random& random, const Cluster& cluster,
                        Duration within) {
  Fault delay = find_fault_kind("message-delay")->draw(random, cluster, within);
  delay.targets = std::move(link);
  delay.detail = "one-way";
  delay.amount = random.between(cluster.lease * 11 / 5, cluster.lease * 4).count();
  return delay;
}

/// Without a resource, the data is in the servers.
Fault draw_delayed_write(Random& random, const Cluster& cluster, Duration within) {
  const std::string client = random.pick(cluster.clients);
  const std::string store =
      random.pick(cluster.resources.empty() ? cluster.servers : cluster.resources);
  return draw_late_message({client, store}, random, cluster, within);
}

Fault draw_late_reply(Random& random, const Cluster& cluster, Duration within) {
  const std::string server = random.pick(cluster.servers);
  const std::string client = random.pick(cluster.clients);
  return draw_late_message({server, client}, random, cluster, within);
}

Fault draw_late_release(Random& random, const Cluster& cluster, Duration within) {
  Fault delay = draw_late_reply(random, cluster, within);
  std::ranges::reverse(delay.targets);
  return delay;
}

Fault draw_message_delay(Random& random, const Cluster& cluster, Duration within) {
  Cluster without_resources = cluster;
  without_resources.resources.clear();
  Fault delay = find_fault_kind("message-delay")->draw(random, without_resources, within);
  delay.amount = random.between(cluster.lease / 100, cluster.lease / 6).count();
  return delay;
}

Fault draw_sql_conflict(Random& random, const Cluster& cluster, Duration within) {
  Fault error = find_fault_kind("sql-error")->draw(random, cluster, within);
  error.detail.clear();
  return error;
}

Fault draw_sql_timeout(Random& random, const Cluster& cluster, Duration within) {
  Fault error = draw_sql_conflict(random, cluster, within);
  error.detail = "timeout";
  return error;
}

struct OwnDraw {
  FaultId id;
  decltype(FaultKind::draw) draw;
};

/// The other names are their main kind, on a client or on a server.
constexpr OwnDraw own_draws[] = {
    {FaultId::sql_error, draw_sql_conflict},
    {FaultId::sql_timeout, draw_sql_timeout},
    {FaultId::server_restart, draw_server_restart},
    {FaultId::server_partition, draw_server_partition},
    {FaultId::delayed_write, draw_delayed_write},
    {FaultId::late_reply, draw_late_reply},
    {FaultId::late_release, draw_late_release},
    {FaultId::message_delay, draw_message_delay},
};

void restore_given(Settings& settings, const Settings& base,
                   const std::vector<std::string>& given) {
  for (const Settings::Entry& entry : base.entries()) {
    if (std::ranges::count(given, entry.name) > 0) settings.put(entry.name, entry.value);
  }
}

/// A lock's recipe chooses among several kinds of failover, which need different servers.
bool allows_failover(DrawOptions options) {
  constexpr std::uint64_t tries = 32;
  options.faults = {std::string(name_of(FaultId::failover))};
  return std::ranges::all_of(std::views::iota(std::uint64_t{0}, tries), [&](std::uint64_t seed) {
    return problems_of(calm_scenario(options, seed)).empty();
  });
}

}  // namespace

std::vector<std::string> fault_names() {
  std::vector<std::string> names;
  for (const FaultType& row : fault_table) names.emplace_back(row.name);
  for (const FaultKind& kind : all_fault_kinds()) {
    if (find_fault_type(name_of_kind(kind.name, true)) == nullptr) names.emplace_back(kind.name);
  }
  return names;
}

bool is_fault_name(std::string_view word) {
  return std::ranges::count(fault_names(), word) > 0;
}

const FaultType* find_named_fault(std::string_view name) {
  const FaultType* const row = find_fault_type(name);
  if (row == nullptr) return nullptr;
  if (row->kinds.front() != name) return find_fault_kind(name) == nullptr ? row : nullptr;
  const bool is_narrower = name_of_kind(name, !row->hits_client) != name ||
                           std::ranges::count(own_draws, row->id, &OwnDraw::id) > 0;
  return is_narrower ? row : nullptr;
}

std::string_view kind_behind(std::string_view name) {
  const FaultType* const named = find_named_fault(name);
  return named == nullptr ? name : named->kinds.front();
}

Fault draw_fault(std::string_view name, Random& random, const Cluster& cluster, Duration within) {
  const FaultType* const named = find_named_fault(name);
  if (named == nullptr) return find_fault_kind(name)->draw(random, cluster, within);
  const auto* const own = std::ranges::find(own_draws, named->id, &OwnDraw::id);
  if (own != std::end(own_draws)) return own->draw(random, cluster, within);
  return draw_among(named->hits_client ? cluster.clients : cluster.servers, named->kinds.front(),
                    random, cluster, within);
}

std::string why_impossible(const DrawOptions& options, const std::string& name) {
  const Scenario& base = options.base;
  std::string harmless = harmless_to(base, kind_behind(name));
  const FaultType* const named = find_named_fault(name);
  if (!harmless.empty() || named == nullptr || named->hits_client) return harmless;
  if (!server_groups_of(base).empty()) return {};
  const std::size_t servers = node_names(base).servers.size();
  if (named->id == FaultId::failover) {
    if (find_backend(base.lock)->fail_over == nullptr)
      return "failover needs a service in which one server can replace another";
    return allows_failover(options) ? "" : "the settings leave no server to fail over to";
  }
  if (named->id == FaultId::server_partition && servers < 2)
    return "server-partition needs at least two servers";
  const bool hits_link = named->id == FaultId::message_delay;
  return servers > 0 || hits_link ? "" : fmt::format("{} needs a server, but there is none", name);
}

void prepare_for_named_faults(Scenario& scenario, const DrawOptions& options, Random random) {
  const Backend& backend = *find_backend(scenario.lock);
  if (backend.guests != nullptr) return;
  const auto has = [&](std::string_view name) {
    return std::ranges::count(options.faults, name) > 0;
  };
  const auto is_named = [&](FaultId id) {
    return has(name_of(id)) && find_named_fault(name_of(id)) != nullptr;
  };
  // The other faults also get runs with the usual setup.
  const auto has_turn = [&](FaultId id) {
    return is_named(id) && (options.faults.size() == 1 || random.below(2) == 0);
  };
  if (!is_named(FaultId::server_restart) && !is_named(FaultId::late_reply) &&
      !is_named(FaultId::failover))
    return;
  Settings& lock = scenario.lock_settings;
  // A restart keeps the state. A `power-loss` shows what the usual settings lose.
  if (is_named(FaultId::server_restart) && !has("power-loss")) {
    aim::put_if_there(lock, "persistence", std::string("aof"));
    aim::put_if_there(lock, "appendfsync", std::string("always"));
  }
  if (has_turn(FaultId::late_reply))
    aim::put_if_there(lock, "request_timeout", cluster_of(scenario).lease * 8);
  if (has_turn(FaultId::failover)) aim::fail_over(scenario, backend, random);
  restore_given(lock, options.base.lock_settings, options.given);
  restore_given(scenario.workload_settings, options.base.workload_settings, options.given);
}

}  // namespace lockstep
