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
          .has_nats = false,
          .has_server = servers > 0,
          .has_linked_servers = has_linked_servers,
          .has_cluster = has_linked_servers,
          .has_renewal = is_plugin || !aim::renewing_step(backend).empty(),
          .has_programs = false,
          .has_replicas = false,
          .has_calls_in_work = false,
          .has_callers = false,
          .has_previous_version = false};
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
          .has_http = std::ranges::any_of(used, is_over_http),
          .has_nats = used.contains(Protocol::nats),
          .has_network = has_server || sends_requests || !uses_files,
          .has_server = has_server,
          .has_disk = has_server || uses_files,
          .has_linked_servers = has_cluster || evidence.has_linked_servers,
          .has_cluster = has_cluster,
          .has_renewal = false,
          .has_replicas = node_names(base).clients.size() > 1,
          // Any second server may be one of the work.
          .has_calls_in_work =
              std::ranges::any_of(used, is_over_http) || node_names(base).servers.size() > 1,
          .has_callers = !evidence.loads.empty(),
          .has_previous_version = !base.programs.previous_command.empty()};
}

}  // namespace

TargetParts parts_of(const Scenario& base, const TestEvidence& evidence) {
  const Backend& backend = *find_backend(base.lock);
  TargetParts parts =
      backend.guests == nullptr ? parts_of_model(base, backend) : parts_of_programs(base, evidence);
  parts.has_datagrams = std::ranges::any_of(
      evidence.messages, [](const auto& one) { return !one.second.is_streamed; });
  return parts;
}

bool could_apply(FaultId fault, const TargetParts& parts) {
  const auto needs = fault_type(fault).needs;
  return needs == nullptr || parts.*needs;
}

}  // namespace lockstep::assess
