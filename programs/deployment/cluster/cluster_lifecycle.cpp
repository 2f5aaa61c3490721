// What a deployment does for its clusters of servers: it waits until they are ready, reads their
// output, restarts them, and decides when they have recovered from the faults.
#include <fmt/format.h>

#include <algorithm>

#include "core/cut.hpp"
#include "programs/deployment/deployment_cluster.hpp"

namespace lockstep::deployment {
namespace {

constexpr Duration longest_cluster_start = 60s;
/// A cluster with no sign of readiness gets this long to print a `leads` line.
constexpr Duration start_without_sign = 3s;
/// A server may exit because its peers are not there yet.
constexpr int failures_of_a_broken_server = 3;
constexpr std::size_t longest_quoted_error = 300;

}  // namespace

void DeploymentCluster::handle_server_line(const programs::Line& line, const NodeGroup& service) {
  sim::Node& server = world().node(line.env.id());
  parts_->log_patterns.add(server.id(), line.text);
  const std::optional<ServerMessage> message = parse_server_message(line.text);
  if (!message) {
    if (service.cluster) parts_->leaders.on_log_line(server, *service.cluster, line.text);
    return;
  }
  if (!message->error.empty()) {
    return give_up(fmt::format("{} printed {}: {}", server.name(), line.text, message->error));
  }
  parts_->leaders.on_message(server, *message, line.text);
  if (message->kind == ServerMessage::Kind::grants || message->kind == ServerMessage::Kind::ends) {
    parts_->grants.on_message(server, service.name, *message);
  }
}

/// Returns nothing if the group is ready.
std::string DeploymentCluster::why_not_ready(const ServerGroup& group) {
  for (const NodeId id : parts_->nodes.of_group(group.name)) {
    sim::Node& node = world().node(id);
    if (!launched_.contains(id)) return node.name() + " was still waiting for its dependencies";
    if (parts_->nodes.has_started(node)) continue;
    return fmt::format("{} did not {}", node.name(), parts_->nodes.missing_sign(node));
  }
  if (parts_->leaders.has_had_leader(group)) return {};
  if (group.has_leader_pattern) return "no line of its logs showed a leader";
  const Readiness& ready = parts_->deployment.find(group.name)->ready;
  const bool has_sign = ready.port != 0 || !ready.says.empty() || !ready.matches.empty();
  const bool has_failed =
      std::ranges::any_of(parts_->nodes.of_group(group.name),
                          [this](NodeId id) { return failed_starts_.contains(id); });
  const Duration patience = has_failed ? start_without_sign * 2 : start_without_sign;
  return has_sign || now() >= WorldTime{} + patience ? "" : "it is starting";
}

void DeploymentCluster::give_up_on_cluster(const ServerGroup& group, const std::string& why) {
  std::string text = fmt::format("the cluster {} never became ready: {}", group.name, why);
  for (const NodeId id : parts_->nodes.of_group(group.name)) {
    const std::string error = cut(last_error_of(id), longest_quoted_error);
    text += fmt::format(". {} {}", world().node(id).name(),
                        error.empty() ? "printed nothing" : "printed: " + error);
  }
  give_up(text);
}

bool DeploymentCluster::is_cluster_starting() {
  if (!parts_ || !undecided().empty()) return false;
  if (!has_world()) return true;
  for (const ServerGroup& group : host().record.cluster.groups) {
    const std::string why = why_not_ready(group);
    if (why.empty()) continue;
    if (now() >= WorldTime{} + longest_cluster_start) give_up_on_cluster(group, why);
    return undecided().empty();
  }
  is_cluster_ready_ = true;
  return false;
}

void DeploymentCluster::note_exit(const Env& server, const programs::ExitStatus& ending,
                                  bool is_restarted) {
  if (parts_->membership.is_outside(server.name())) return;
  parts_->servers.on_exit(
      world().node(server.id()),
      {ending, last_output_of(server.id()), ends_in_stack_trace(server.id()), is_restarted});
  if (parts_->servers.is_hopeless()) world().stop();
}

bool DeploymentCluster::on_server_exit(Env& server, const programs::ExitStatus& ending) {
  parts_->leaders.on_exit(world().node(server.id()));
  if (parts_->membership.is_outside(server.name())) return true;
  const RestartPolicy policy = parts_->nodes.find(server.id())->group->restart;
  const bool has_failed = ending.status != 0 || ending.signal != 0;
  const bool restarts =
      policy == RestartPolicy::always || (policy == RestartPolicy::on_failure && has_failed);
  const ServerGroup* const group = host().record.cluster.group_of(server.name());
  if (group != nullptr && !is_cluster_ready_) {
    if (restarts && ++failed_starts_[server.id()] < failures_of_a_broken_server) return true;
    give_up_on_cluster(*group, server.name() + " " + ending.describe());
    return false;
  }
  note_exit(server, ending, restarts);
  // Without a fault, a restart would hide that the setup is broken.
  return restarts && (!has_failed || !host().record.faults.empty());
}

void DeploymentCluster::note_failure_of_member(const Env& env, const programs::ExitStatus& ending) {
  parts_->leaders.on_exit(world().node(env.id()));
  if (!is_cluster_ready_) {
    if (++failed_starts_[env.id()] < failures_of_a_broken_server) return;
    give_up_on_cluster(*host().record.cluster.group_of(env.name()),
                       env.name() + " " + ending.describe());
  } else if (host().record.faults.empty()) {
    // Without a fault, a restart would hide that the setup is broken.
    const std::string output = last_output_of(env.id());
    give_up(fmt::format("{} {} without a fault{}", env.name(), ending.describe(),
                        output.empty() ? "" : ": " + output));
  }
  note_exit(env, ending, true);
  WorkerCluster::note_failure(env, ending);
}

bool DeploymentCluster::finish_membership_changes() {
  const MembershipChanges& changes = parts_->membership;
  if (!run_while([&] { return !changes.is_finished(); }, longest_cluster_start)) return false;
  if (!changes.is_finished()) give_up("a membership change never succeeded: " + changes.obstacle());
  return changes.is_finished();
}

/// If there are clients, a run in which they do nothing is inconclusive whatever the cluster does.
bool DeploymentCluster::has_checked_cluster(const Record& record) const {
  if (!parts_ || deployment().clients() != nullptr) return false;
  return std::ranges::any_of(record.cluster.groups, [this](const ServerGroup& group) {
    return group.leader_claim != LeaderClaim::none && parts_->leaders.has_had_leader(group);
  });
}

/// A client that prints no `wants` lines shows progress only by its next `holds` line.
bool DeploymentCluster::awaits_cluster_progress(WorldTime healed) const {
  Duration failover{};
  for (const ServerGroup& group : host().record.cluster.groups) {
    failover = std::max(failover, group.failover);
  }
  const Duration lease = host().scenario.lock_settings.duration("lease");
  if (failover == 0s || now() - healed > lease + 2 * failover) return false;
  const bool prints_holds = has_protocol_holds() || (parts_->deployment.invariants.empty() &&
                                                     deployment().clients() != nullptr);
  const bool awaits_hold = !host().record.faults.empty() && prints_holds &&
                           last_holds_line() <= healed && has_running_client();
  return awaits_hold || parts_->leaders.has_rival_leaders();
}

}  // namespace lockstep::deployment
