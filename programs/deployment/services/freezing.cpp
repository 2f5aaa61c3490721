// The part of Launcher that freezes a run, and runs queries and commands against that state.
#include <fmt/format.h>

#include <algorithm>

#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/services/launcher.hpp"
#include "programs/deployment/services/tool_runner.hpp"

namespace lockstep::deployment {
namespace {

constexpr Duration longest_probe = 30s;

/// The service that the probe names, or else the only one that takes queries.
Result<NodeGroup> service_to_query(const Deployment& deployment, const FrozenProbe& probe) {
  std::vector<NodeGroup> services = deployment.services;
  for (NodeGroup& service : services) {
    if (!service.is_simulated) continue;
    service.kind = find_service_kind("redis");
    service.access = {.port = service.kind->port, .database = service.kind->database};
  }
  std::erase_if(services, [](const NodeGroup& one) {
    return one.kind == nullptr || one.kind->query.empty();
  });
  std::vector<std::string> names;
  for (const NodeGroup& service : services) {
    if (probe.service.empty() ? services.size() == 1 : service.name == probe.service)
      return service;
    names.push_back(service.name);
  }
  if (names.empty()) return fail(ErrorCode::invalid, "no service takes queries, so use --exec");
  const std::string unknown =
      probe.service.empty() ? "" : "there is no service " + probe.service + ", so ";
  return fail(ErrorCode::invalid, unknown + fmt::format("begin the query with \"{}: \"",
                                                        fmt::join(names, ": \" or \"")));
}

Task<void> run_frozen_probe(Env& env, ToolRunner& tools, programs::Program program,
                            FrozenProbe& probe) {
  Result<ToolResult> result = co_await tools.run(env, std::move(program));
  probe.error = !result               ? result.error().text
                : result->succeeded() ? ""
                                      : "it " + result->describe();
  if (result) probe.output = std::move(result->lines);
  static_cast<sim::Node&>(env).world().stop();
}

}  // namespace

/// Only the servers run during a probe, and the members of a cluster even if they are programs.
void Launcher::pause_clients() {
  for (const std::unique_ptr<sim::Node>& node : world().nodes()) {
    const bool serves = std::ranges::count(host().servers, node->id(), &Place::node) > 0 ||
                        std::ranges::count(host().resources, node->id(), &Place::node) > 0 ||
                        host().record.cluster.group_of(node->name()) != nullptr;
    if (!serves && node->alive()) node->pause();
  }
}

void Launcher::run_probe(FrozenProbe& probe) {
  programs::Program program;
  if (probe.is_query) {
    const Result<NodeGroup> service = service_to_query(deployment(), probe);
    if (!service) {
      probe.error = service.error().text;
      return;
    }
    program = client_program(*service, service->node_name(1), service->kind->query,
                             {{"query", probe.text}});
  } else {
    program = program_in(deployment().programs.front(), probe.text);
  }
  ToolRunner tools(programs());
  programs().on_line = [&tools](const programs::Line& line) { tools.on_line(line); };
  probe.error = fmt::format("it did not end within {}, while the application was paused",
                            to_text(longest_probe));
  const std::string unfinished = probe.error;
  sim::Node& node = world().add(
      fmt::format("probe-{}", world().nodes().size()),
      [&](Env& env) { return run_frozen_probe(env, tools, program, probe); },
      start_date().value_or(0s));
  const WorldTime limit = now() + longest_probe;
  while (probe.error == unfinished && now() < limit) world().run_until(limit);
  node.kill();
  programs().on_line = [](const programs::Line&) {};
}

void Launcher::freeze(Freeze& request) {
  if (!is_loaded() || !has_world() || !undecided().empty()) return;
  std::vector<Place> places = host().clients;
  places.insert(places.end(), host().servers.begin(), host().servers.end());
  const auto states = [&] {
    std::vector<FrozenNode> nodes;
    for (const Place& place : places) {
      nodes.push_back(programs().state_of(place.node));
      nodes.back().name = place.name;
    }
    return nodes;
  };
  request.on_frozen(now(), states(), logs());
  world().give_up_at(WorldTime::max());
  if (!request.probes.empty()) pause_clients();
  const WorldTime frozen = now();
  for (FrozenProbe& probe : request.probes) {
    probe.error = "it was not run, because the state has changed during the wait before it";
    if (now() - frozen < longest_probe) run_probe(probe);
  }
  const std::vector<FrozenNode> nodes = states();
  for (const Place& place : places) programs().stop_for_debugger(place.node);
  request.on_stopped(nodes);
}

}  // namespace lockstep::deployment
