#include "harness/assess/status/applicable_faults.hpp"

#include <algorithm>

#include "backends/backend.hpp"
#include "harness/injection/aim.hpp"
#include "harness/plug_in.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

TargetParts parts_of_model(const Scenario& base, const Backend& backend) {
  // A lock has the parameters of the simulated server that it uses.
  const auto has_parameter = [&](std::string_view name) {
    return std::ranges::count(backend.parameters, name, &Parameter::name) > 0;
  };
  const bool is_sql_database = has_parameter("deadlock_timeout");
  const bool is_cloud_store = has_parameter("failover_time");
  const auto servers = std::ssize(node_names(base).servers);
  // A plugin need not say that it renews, or that its own servers form a cluster.
  const bool is_plugin = needs_plug_in(base);
  const bool are_independent = backend.quorum > 1 && servers <= backend.servers;
  const bool has_linked_servers = backend.replicated || (servers > 1 && !are_independent);
  return {.has_sql = is_sql_database,
          .has_redis = harmless_to(base.lock, "redis-error").empty(),
          .has_http = is_cloud_store || backend.product == "etcd" || backend.product == "consul",
          .has_server = servers > 0,
          .has_linked_servers = has_linked_servers,
          .has_cluster = has_linked_servers,
          .has_renewal = is_plugin || !aim::renewing_step(backend).empty()};
}

TargetParts parts_of_programs(const Scenario& base, const TestEvidence& evidence) {
  const std::set<Protocol>& used = evidence.protocols;
  const bool has_cluster = !server_groups_of(base).empty();
  const bool has_server = has_cluster || !node_names(base).servers.empty();
  const bool uses_files = used.contains(Protocol::file);
  const bool sends_requests = std::ranges::any_of(
      used, [](Protocol one) { return one != Protocol::file && one != Protocol::output; });
  // Datagrams leave no events, so a program that shows neither may use the network.
  return {.has_sql = std::ranges::any_of(used, is_sql),
          .has_redis = used.contains(Protocol::redis),
          .has_http = used.contains(Protocol::http),
          .has_network = has_server || sends_requests || !uses_files,
          .has_server = has_server,
          .has_disk = has_server || uses_files,
          .has_linked_servers = has_cluster || evidence.has_linked_servers,
          .has_cluster = has_cluster};
}

}  // namespace

TargetParts parts_of(const Scenario& base, const TestEvidence& evidence) {
  const Backend& backend = *find_backend(base.lock);
  return backend.guests == nullptr ? parts_of_model(base, backend)
                                   : parts_of_programs(base, evidence);
}

bool could_apply(FaultId fault, const TargetParts& parts) {
  switch (fault) {
    case FaultId::sql_error:
    case FaultId::sql_timeout: return parts.has_sql;
    case FaultId::redis_error: return parts.has_redis;
    case FaultId::http_error: return parts.has_http;
    case FaultId::partition:
    case FaultId::delayed_write:
    case FaultId::late_reply:
    case FaultId::connection_reset:
    case FaultId::packet_loss:
    case FaultId::message_delay: return parts.has_network;
    case FaultId::failover:
    case FaultId::server_restart:
    case FaultId::server_pause:
    case FaultId::server_clock_jump: return parts.has_server;
    case FaultId::slow_disk:
    case FaultId::disk_error:
    case FaultId::state_loss: return parts.has_disk;
    case FaultId::server_partition: return parts.has_linked_servers;
    case FaultId::membership: return parts.has_cluster;
    case FaultId::release_race: return parts.has_renewal;
    case FaultId::pause:
    case FaultId::long_work:
    case FaultId::late_release:
    case FaultId::client_clock_jump:
    case FaultId::clock_drift:
    case FaultId::client_crash:
    case FaultId::sigterm:
    case FaultId::contention: break;
  }
  return true;
}

}  // namespace lockstep::assess
