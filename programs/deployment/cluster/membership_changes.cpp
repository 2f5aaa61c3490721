#include "programs/deployment/cluster/membership_changes.hpp"

#include <fmt/format.h>

#include "core/fault_kinds.hpp"
#include "programs/deployment/services/launch.hpp"

namespace lockstep::deployment {
namespace {

constexpr Duration membership_poll_interval = 10ms;
constexpr Duration membership_retry_delay = 1s;

}  // namespace

std::size_t MembershipChanges::next_change() const {
  std::size_t next = done_;
  while (next < record_.faults.size() && record_.faults[next].kind != FaultKindId::membership)
    ++next;
  return next;
}

Task<void> MembershipChanges::run(Env& env) {
  while (true) {
    while (is_finished()) co_await env.sleep_for(membership_poll_interval);
    done_ = next_change();
    server_ = record_.faults[done_].targets.front();
    sim::Node& server = *static_cast<sim::Node&>(env).world().find(server_);
    const NodeGroup& group = *nodes_.find(server.id())->group;
    const ClusterTraits traits = group.cluster.value_or(ClusterTraits());
    co_await repeat(env, &group, "remove", traits.remove_member);
    while (server.program_trouble().removals > 0) co_await env.sleep_for(membership_poll_interval);
    co_await repeat(env, &group, "add", traits.add_member);
    server_.clear();
    ++done_;
  }
}

Task<void> MembershipChanges::repeat(Env& env, const NodeGroup* group, const char* key,
                                     std::string command) {
  const std::string name = fmt::format("membership.{} for {}", key, server_);
  obstacle_ = name + " did not end";
  programs::Program program = cluster_program(*group, server_, command, "");
  if (program.is_unprivileged) program.working_directory = "/";  // It has no data directory.
  while (true) {
    const Result<ToolResult> result = co_await tools_.run(env, program);
    if (result && result->succeeded()) co_return;
    if (result) obstacle_ = name + " " + result->describe();
    co_await env.sleep_for(membership_retry_delay);
  }
}

}  // namespace lockstep::deployment
