#include "programs/deployment/nodes.hpp"

#include <algorithm>
#include <utility>

#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {

std::vector<std::string> node_names_of(const std::vector<NodeGroup>& groups, std::int64_t clients) {
  std::vector<std::string> names;
  for (const NodeGroup& group : groups) {
    const std::int64_t count =
        clients > 0 && !group.cluster ? std::exchange(clients, 0) : group.replicas;
    for (std::int64_t number = 1; number <= count; ++number)
      names.push_back(group.node_name(number));
  }
  return names;
}

void Nodes::add(const std::string& name, NodeId id, programs::Run& run,
                const decltype(programs::Host::codec)& codec) {
  const NodeGroup& group = deployment_.group_of(name);
  const bool is_service =
      std::ranges::count(deployment_.services, group.name, &NodeGroup::name) > 0;
  run_ = &run;
  members_[id] = {name, &group, is_service};
  if (is_service) run.add_host({name, id, codec});
  if (name != group.node_name(1)) return;
  run.add_host({group.name, id, codec});
  for (const std::string& alias : group.access.aliases) run.add_host({alias, id});
  if (group.access.port != 0) run.forwards.push_back({group.access.port, id, group.access.sockets});
}

const Nodes::Member* Nodes::find(NodeId id) const {
  const auto found = members_.find(id);
  return found == members_.end() ? nullptr : &found->second;
}

std::vector<NodeId> Nodes::of_group(const std::string& group) const {
  std::vector<NodeId> ids;
  for (const auto& [id, member] : members_) {
    if (member.group->name == group) ids.push_back(id);
  }
  return ids;
}

void Nodes::on_line(const programs::Line& line) {
  const auto found = members_.find(line.env.id());
  if (found == members_.end()) return;
  Member& member = found->second;
  // The entry script of a database image first starts a server that does not listen on TCP.
  const bool counts = !member.group->image || member.group->kind == nullptr ||
                      static_cast<sim::Node&>(line.env).listens_on(member.group->ready.port);
  member.has_said_ready |= counts && has_part(line.text, member.group->ready.says);
  member.is_healthy |= line.text == healthy_line;
  const std::vector<LogRegex>& patterns = member.group->ready.matches;
  for (std::size_t i = 0; !member.was_ready && i < patterns.size(); ++i) {
    if (patterns[i].search(line.text)) member.matched.insert(i);
  }
}

std::string Nodes::missing_sign(sim::Node& node) const {
  const Member& member = members_.at(node.id());
  const Readiness& ready = member.group->ready;
  if (!node.listens_on(ready.port)) return "listen on TCP port " + std::to_string(ready.port);
  if (member.is_asked && !member.has_said_ready) return "answer a query";
  if (!ready.says.empty() && !member.has_said_ready) return "print \"" + ready.says + '"';
  if (!ready.command.empty() && !member.is_healthy) return "pass its health check";
  for (std::size_t i = 0; i < ready.matches.size(); ++i) {
    if (member.matched.contains(i)) continue;
    return "print a line that matches \"" + ready.matches[i].pattern() + '"';
  }
  return {};
}

bool Nodes::has_started(sim::Node& node) {
  Member& member = members_.at(node.id());
  member.was_ready = member.was_ready || missing_sign(node).empty();
  if (!member.was_ready) ask_if_silent(node, member);
  return member.was_ready;
}

/// The log line costs nothing, but a question needs a client in every run.
void Nodes::ask_if_silent(sim::Node& node, Member& member) {
  constexpr Duration longest_silence = 200ms;
  const NodeGroup& group = *member.group;
  if (member.is_asked || group.kind == nullptr || group.kind->ping.empty() ||
      group.ready.says != group.kind->ready || !node.listens_on(group.ready.port))
    return;
  sim::World& world = node.world();
  member.listens_since = std::min(member.listens_since, world.now());
  if (world.now() - member.listens_since < longest_silence) return;
  member.is_asked = true;
  world.call_at(world.now(), [this, &node] {
    node.world().add("ping-" + node.name(),
                     [this, id = node.id()](Env& env) { return ask_until_ready(env, id); });
  });
}

Task<void> Nodes::ask_until_ready(Env& env, NodeId server) {
  Member& member = members_.at(server);
  const programs::Program client =
      client_program(*member.group, member.name, member.group->kind->ping, Variables());
  for (Duration wait = 100ms; !member.has_said_ready; wait += wait / 2) {
    const Result<programs::ExitStatus> ended = co_await programs::run_program(env, *run_, client);
    if (!ended) co_return;
    member.has_said_ready |= ended->status == 0 && ended->signal == 0;
    co_await env.sleep_for(wait);
  }
}

bool Nodes::may_start(sim::Node& node) {
  const Member& own = members_.at(node.id());
  return std::ranges::all_of(members_, [&](const auto& other) {
    const bool is_needed = (other.second.is_service && !own.is_service) ||
                           std::ranges::count(own.group->depends_on, other.second.group->name) > 0;
    return !is_needed || has_started(node.world().node(other.first));
  });
}

}  // namespace lockstep::deployment
