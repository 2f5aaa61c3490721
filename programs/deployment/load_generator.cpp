#include "programs/deployment/load_generator.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/program_settings.hpp"
#include "programs/deployment/http_client.hpp"
#include "programs/deployment/launch.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// Fewer failures may be requests that waited too long for a busy lock.
constexpr std::int64_t failures_of_a_broken_replica = 3;
/// The exit code with which a command says that it certainly had no effect (EX_TEMPFAIL).
constexpr int exit_code_of_failure = 75;
constexpr Duration longest_backoff = 700ms;

}  // namespace

void LoadGenerator::start(sim::World& world, Duration start_date, std::string_view pattern) {
  world_ = &world;
  avoids_paused_ = pattern != traffic::plain;
  sends_bursts_ = pattern == traffic::bursts;
  const auto add_node = [&](const std::string& name, sim::Node::Main main) {
    own_nodes_.push_back(world.add(name, std::move(main), start_date).id());
    run_.proxies.push_back(own_nodes_.back());
    return own_nodes_.back();
  };
  NodeId http_node = no_node;
  for (std::size_t number = 0; number < deployment_.loads.size(); ++number) {
    const Load& load = deployment_.loads[number];
    for (std::int64_t sender = 0; sender < load.concurrency; ++sender) {
      ++senders_;
      // A node runs one real program at a time, but any number of simulated requests.
      if (load.command.empty() && http_node != no_node) {
        world.node(http_node).spawn(run_sender(world.node(http_node), number));
        continue;
      }
      const std::string name = load.command.empty() ? "load" : fmt::format("load-{}", senders_);
      const NodeId id =
          add_node(name, [this, number](Env& env) { return run_sender(env, number); });
      if (load.command.empty()) http_node = id;
      if (!load.command.empty()) run_.add_host({name, id});
    }
  }
}

bool LoadGenerator::have_programs_started() {
  return std::ranges::all_of(nodes_.all(), [this](const auto& member) {
    return nodes_.has_started(world_->node(member.first));
  });
}

Task<void> LoadGenerator::run_sender(Env& env, std::size_t number) {
  const Load& load = deployment_.loads[number];
  do {
    co_await env.sleep_for(20ms);
  } while (!is_stopped_ && !have_programs_started());
  has_begun_ = true;
  for (;;) {
    co_await env.sleep_for(time_to_next_request(env, load));
    if (is_stopped_ || (load.requests > 0 && counts_[number] == load.requests)) break;
    ++counts_[number];
    loads_.push_back(number);
    const NodeId replica = next_replica(load);
    Task<void> request =
        load.command.empty() ? send_request(env, load, replica) : run_command(env, load, replica);
    co_await std::move(request);
  }
  if (--senders_ == 0 && !is_stopped_) world_->stop();
}

/// The first requests during a pause show most of its races, so later ones come less often.
Duration LoadGenerator::time_to_next_request(Env& env, const Load& load) {
  const WorldTime now = world_->now();
  if (sends_bursts_) {
    const Duration period = std::max<Duration>(load.interval, 1ms);
    return period - now.time_since_epoch() % period;
  }
  const bool has_paused_replica = std::ranges::any_of(nodes_.all(), [this](const auto& member) {
    return world_->node(member.first).state() == sim::NodeState::paused;
  });
  if (!has_paused_replica || !avoids_paused_) all_ran_at_ = now;
  return env.random().between(Duration(), 2 * load.interval) +
         std::min<Duration>((now - all_ran_at_) / 2, longest_backoff);
}

/// As a load balancer does, it skips replicas that are down. Only one with health checks knows
/// which are paused. Without those, all senders soon wait for the paused replica.
NodeId LoadGenerator::next_replica(const Load& load) {
  const std::vector<NodeId> replicas = nodes_.of_group(load.group);
  const std::uint16_t port = deployment_.find(load.group)->ready.port;
  for (std::size_t tries = 1;; ++tries) {
    const NodeId replica = replicas[turn_++ % replicas.size()];
    const sim::Node& node = world_->node(replica);
    const bool is_avoided = avoids_paused_ && node.state() == sim::NodeState::paused;
    const bool is_up = node.listens_on(port) || (avoids_paused_ && !load.command.empty());
    if ((is_up && !is_avoided) || tries == replicas.size()) return replica;
  }
}

Task<void> LoadGenerator::send_request(Env& env, Load load, NodeId replica) {
  const std::size_t index = requests_.size();
  const Variables values{{"n", std::to_string(index + 1)}};
  requests_.push_back({world_->now(), world_->node(replica).name(),
                       load.method + " " + fill_in(load.path, values)});
  const std::uint16_t port = deployment_.find(load.group)->ready.port;
  HttpCall call = http_call_of(load, values, replica, port);
  const HttpAnswer answer = co_await send_http(env, std::move(call));
  requests_[index].result = answer.result;
  requests_[index].reply = answer.text;
  if (answer.result == RequestResult::succeeded) {
    has_direct_success_ |= answer.page.empty();
    page_ = answer.page;
  }
  const auto waiting = unrecovered_.find(replica);
  if (waiting == unrecovered_.end() || requests_[index].sent < healed_) co_return;
  ++waiting->second.failures;
  waiting->second.symptom =
      fmt::format("its last reply to {} was \"{}\"", requests_[index].text, answer.text);
  if (answer.was_served) unrecovered_.erase(waiting);
}

Task<void> LoadGenerator::run_command(Env& env, Load load, NodeId replica) {
  const std::size_t index = requests_.size();
  const NodeGroup& group = *deployment_.find(load.group);
  const std::string command = fill_in(load.command, {{"n", std::to_string(index + 1)},
                                                     {"host", world_->node(replica).name()},
                                                     {"port", std::to_string(group.ready.port)}});
  requests_.push_back({.sent = world_->now(), .text = command, .reply = "it did not end"});
  programs::Program program = program_in(group, command);
  const Result<ToolResult> result = co_await tools_.run(env, std::move(program));
  if (!result) co_return;
  requests_[index].reply = result->describe();
  if (result->succeeded()) requests_[index].result = RequestResult::succeeded;
  if (result->ending.status == exit_code_of_failure)
    requests_[index].result = RequestResult::failed;
}

void LoadGenerator::expect_recovery() {
  if (is_finished()) return;
  healed_ = world_->now();
  for (const Load& load : deployment_.loads) {
    if (!load.command.empty()) continue;
    for (const NodeId replica : nodes_.of_group(load.group)) unrecovered_[replica] = {};
  }
  expects_recovery_ = !unrecovered_.empty();
}

void LoadGenerator::abandon() {
  for (const NodeId node : own_nodes_) world_->node(node).kill();
}

ReplicaRecovery LoadGenerator::recovery() const {
  if (!expects_recovery_) return {};
  for (const auto& [replica, state] : unrecovered_) {
    const bool is_down = !world_->node(replica).listens_on(nodes_.find(replica)->group->ready.port);
    if (is_finished() || (!is_down && state.failures < failures_of_a_broken_replica)) continue;
    return {true, world_->node(replica).name(), state.symptom};
  }
  return {.tested = unrecovered_.empty()};
}

}  // namespace lockstep::deployment
