#include "programs/deployment/services/launcher.hpp"

#include <algorithm>
#include <utility>

#include "core/fault_kinds.hpp"
#include "core/scenario.hpp"
#include "formats/protocols/redis_key_specs.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/services/preparation.hpp"
#include "programs/deployment/services/prepared_data.hpp"
#include "programs/deployment/services/python_bytecode.hpp"
#include "programs/deployment/services/server_commands.hpp"
#include "programs/deployment/text.hpp"
#include "programs/files/location.hpp"
#include "programs/workers/simulated_redis.hpp"

namespace lockstep::deployment {
namespace {

/// The data of a server that has nothing to prepare. Each node writes to a private copy of it.
Result<std::string> empty_data_directory() {
  static const Deployment nothing{.directory = "/",
                                  .services = {{.name = "empty", .command = "true"}}};
  Result<std::string> data = prepared_data(nothing, 0s);
  if (!data) return data;
  return *data + "/" + nothing.services.front().node_name(1);
}

bool varies_replica(const Fault& fault) {
  return fault.kind == FaultKindId::time_zone || fault.kind == FaultKindId::upgrade;
}

/// The group as a fault has changed it for one replica. A zone that the user has set is the same
/// wherever the program runs.
NodeGroup variant_of(NodeGroup group, const sim::ProgramTrouble& trouble,
                     const std::string& previous_command) {
  if (trouble.previous_versions > 0) {
    group.command = previous_command;
    group.words.clear();
  }
  if (!trouble.time_zone.empty())
    group.environment.emplace(group.environment.begin(), "TZ", trouble.time_zone);
  return group;
}

std::string tls_key_of(const NodeGroup& service, const programs::PathResolver* files) {
  const auto content_of_key = [](const programs::Descriptor& file) {
    constexpr std::size_t longest_key_file = 64 << 10;
    std::string pem(longest_key_file, '\0');
    const ssize_t size = ::read(file.number(), pem.data(), pem.size());
    return pem.substr(0, static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  };
  constexpr int flags = O_RDONLY | O_NONBLOCK | O_CLOEXEC;
  if (!service.access.key.empty())
    return content_of_key(programs::Descriptor(::open(service.access.key.c_str(), flags)));
  if (files == nullptr) return {};
  Words paths = service.kind != nullptr ? service.kind->tls_keys : Words();
  if (!service.access.generated_key.empty()) paths = {service.access.generated_key};
  for (const std::string& path : paths) {
    const programs::Descriptor file =
        files->open(fill_in(path, {{"data", programs::data_dir}}), flags);
    if (file) return content_of_key(file);
  }
  return {};
}

bool prepares_bytecode(const Scenario& scenario) {
  return runs_deployment(scenario) && scenario.programs.prepares_bytecode;
}

}  // namespace

void Launcher::introduce_services() {
  const auto loaded = deployment_of(host().scenario);
  if (!loaded) return programs().give_up(loaded.error().text);
  deployment_ = *loaded;
  hide_in_reports(workers::SecretMask(deployment().secrets, deployment().entered_mask));
  if (needs_preparation(deployment()) || std::ranges::any_of(deployment().services, has_data)) {
    const Result<std::string> data =
        prepared_data(deployment(), start_date().value_or(0s), &node_logs());
    if (!data) return programs().give_up(data.error().text);
    data_ = *data;
  }
  if (std::ranges::any_of(deployment().programs, has_data)) {
    const Result<std::string> data = empty_data_directory();
    if (!data) return programs().give_up(data.error().text);
    program_data_ = *data;
  }
  for (const NodeGroup& group : deployment().programs) {
    if (!prepares_bytecode(host().scenario)) break;
    const Result<std::string> bytecode = bytecode_of(group, start_date().value_or(0s));
    if (!bytecode)
      return programs().give_up("Python's bytecode cannot be prepared: " + bytecode.error().text +
                                ". To run without it, add --set bytecode=false");
  }
  nodes_ = std::make_unique<Nodes>(deployment());
  for (const Place& place : host().servers) {
    const bool is_simulated = deployment().group_of(place.name).is_simulated;
    nodes_->add(place.name, place.node, programs(), server_codec(is_simulated));
  }
  recorder().describe_command = [this](Event& command, NodeId server) {
    const Nodes::Member* const member = nodes_->find(server);
    const ServiceKind* const kind = member != nullptr ? member->group->kind : nullptr;
    if (kind == nullptr || kind->protocol != "redis") return;
    protocols::apply_key_specs(commands_of_server(*member->group, data_ + "/" + member->name),
                               command);
  };
  if (!host().scenario.programs.reads_tls) return;
  programs().tls_key_of = [this](NodeId server) {
    const Nodes::Member* const member = nodes_->find(server);
    const RunAttempt* const attempt = host().attempt;
    if (member == nullptr || (attempt && attempt->encrypted_servers.contains(member->name)))
      return std::string();
    return tls_key_of(*member->group, programs().files_of(server));
  };
}

Guests::Problems Launcher::problems() const {
  Problems problems = WorkerCluster::problems();
  if (!is_loaded()) return problems;
  std::ranges::move(warnings_of_preparation(deployment()), std::back_inserter(problems.warnings));
  for (const NodeGroup& service : deployment().services) {
    if (service.stands_in_for.empty()) continue;
    problems.warnings.push_back(service.kind->names.front() + " stands in for " +
                                service.stands_in_for + ", whose server is not first in PATH");
  }
  return problems;
}

/// Only a server that Lockstep has set up has a known sign of readiness.
Task<void> Launcher::wait_for_turn(Env& env) {
  if (nodes_->find(env.id()) != nullptr) co_return;
  for (const auto& [id, member] : nodes_->all()) {
    while (member.group->kind != nullptr && !nodes_->has_started(world().node(id))) {
      co_await env.sleep_for(10ms);
    }
  }
}

Task<void> Launcher::serve(Env& server, std::size_t) {
  attach(server);
  if (!is_loaded()) co_return world().stop();
  co_await wait_for_turn(server);
  const NodeGroup& service = deployment().group_of(server.name());
  if (service.is_simulated) {
    co_await workers::serve_simulated_redis(server);
    co_return;
  }
  if (service.stub) {
    co_await stubs_.serve(server, programs(), *service.stub, service.name);
    co_return;
  }
  programs::Program program = server_program(service, server.name(), data_ + "/" + server.name());
  co_await run_server(server, std::move(program));
}

Task<bool> Launcher::play(Env& client, std::int64_t process) {
  attach(client);
  if (!is_loaded()) {
    world().stop();
    co_return false;
  }
  // Nodes start before the faults of time zero are injected.
  const bool may_differ = std::ranges::any_of(host().scenario.faults, varies_replica);
  if (may_differ) co_await client.sleep_for(1ns);
  co_await wait_for_turn(client);
  const bool restarts = co_await WorkerCluster::play(client, process);
  co_return restarts;
}

programs::Program Launcher::program_for(const Env& client) const {
  const NodeGroup& group = deployment().group_of(client.name());
  const sim::ProgramTrouble& trouble = world().node(client.id()).program_trouble();
  std::optional<NodeGroup> variant;
  if (trouble.previous_versions > 0 || !trouble.time_zone.empty())
    variant = variant_of(group, trouble, host().scenario.programs.previous_command);
  const bool needs_empty_data = group.cluster && group.client_data.empty();
  programs::Program program =
      main_program(variant ? *variant : group, client.name(),
                   needs_empty_data ? program_data_ : group.client_data,
                   runs_deployment(host().scenario) && host().scenario.programs.has_quick_jit);
  const bool has_more_replicas =
      &group == deployment().clients() && host().scenario.clients > group.replicas;
  if (has_more_replicas && group.image && program.container)
    program.container->mounts = group.image->mounts_of_replicas;
  if (prepares_bytecode(host().scenario))
    use_bytecode(program, bytecode_of(group, start_date().value_or(0s)).value_or(""));
  return program;
}

void Launcher::handle_line(const programs::Line& line) {
  nodes_->on_line(line);
  WorkerCluster::handle_line(line);
}

void Launcher::on_send(NodeId from, NodeId to) {
  if (!is_loaded() || host().servers.empty() || deployment().services.front().is_simulated) return;
  note_message(host().servers.front().node, from, to);
}

}  // namespace lockstep::deployment
