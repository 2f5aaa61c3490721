// The part of LoadGenerator that runs a team's tests, and records their requests.
#include <fmt/core.h>

#include <limits>

#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/load/load_generator.hpp"
#include "programs/deployment/recorded/hidden_values.hpp"
#include "programs/deployment/recorded/linking.hpp"
#include "programs/deployment/recorded/suite_history.hpp"
#include "programs/deployment/recorded/unsent_requests.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// A program may open its further ports just after the one that shows it to be ready.
constexpr Duration time_for_further_ports = 200ms;
/// Computing takes no simulated time, so tests that are silent for so long only wait.
constexpr Duration longest_silence_of_tests = 2min;

}  // namespace

/// The tests find each program on its ports of localhost, as they do on a developer's machine.
void LoadGenerator::connect_tests(NodeId tests) {
  for (const NodeGroup& program : deployment_.programs) {
    const NodeId first = nodes_.of_group(program.name).front();
    for (std::uint16_t port = std::numeric_limits<std::uint16_t>::max(); port > 0; --port) {
      if (world_->node(first).listens_on(port)) run_.forwards.push_back({port, first});
    }
  }
  run_.tap = [this, tests, usual = run_.tap](Env& env, const programs::ConnectionEnd& end) {
    const Nodes::Member* const peer = nodes_.find(end.peer);
    const bool is_recorded =
        env.id() == tests && !end.is_server && peer != nullptr && !peer->is_service;
    return is_recorded ? suites_.watch(env, peer->group->name, usual(env, end)) : usual(env, end);
  };
  run_.on_message = [this, tests, usual = run_.on_message](NodeId from, NodeId to) {
    if (from == tests) last_message_of_tests_ = world_->now();
    if (usual) usual(from, to);
  };
}

Task<void> LoadGenerator::end_silent_tests(Env& tests, std::size_t load) {
  last_message_of_tests_ = world_->now();
  const Progress& progress = progress_[load];
  while (progress.open > 0 && world_->now() < last_message_of_tests_ + longest_silence_of_tests)
    co_await tests.sleep_for(1s);
  if (progress.open == 0) co_return;
  suites_.add_in_process_calls(tests, run_, deployment_.loads[load].group);
  run_.give_up(
      fmt::format("the tests sent nothing for {}, and did not exit. Is their runner in "
                  "watch mode? Their last output was{}",
                  to_text(longest_silence_of_tests), tools_.last_error_of(tests.id())));
  world_->stop();
}

Task<Result<ToolResult>> LoadGenerator::run_tests(Sender& sender, std::size_t index) {
  Progress& progress = progress_[origins_[index].load];
  progress.node_of_tests = sender.env.name();
  co_await sender.env.sleep_for(time_for_further_ports);
  connect_tests(sender.env.id());
  NodeGroup group = *deployment_.find(sender.load.group);
  group.directory = sender.load.source->directory;
  set_variables(group.environment, sender.load.source->environment);
  Variables address;
  address.emplace_back("host", "localhost");
  address.emplace_back("port", std::to_string(group.ready.port));
  programs::Program program = program_in(group, fill_in(sender.load.command, address));
  add_test_adapters(program);
  sender.env.spawn(end_silent_tests(sender.env, origins_[index].load));
  Result<ToolResult> result = co_await tools_.run(sender.env, std::move(program));
  if (result) progress.failures_of_tests = failures_in(*result);
  suites_.add_in_process_calls(sender.env, run_, sender.load.group);
  co_return result;
}

void LoadGenerator::add_recording(std::size_t load, const EventLog& log,
                                  LoadEvidence& evidence) const {
  const Load& settings = deployment_.loads[load];
  evidence.senders = 1;
  evidence.differs_by_request = false;
  if (const std::optional<RecordedRequest>& request = settings.recorded) {
    evidence.kind = request->is_raced ? LoadEvidence::Kind::recorded : LoadEvidence::Kind::needed;
    evidence.steps = {evidence.name = request->name};
    evidence.needs = request->needs;
    return;
  }
  evidence.kind = LoadEvidence::Kind::recording;
  evidence.name = settings.source->har + settings.source->tests;
  const Progress& progress = progress_[load];
  if (progress.node_of_tests.empty()) return;
  Exchanges exchanges = suites_.exchanges(progress.node_of_tests, log, deployment_);
  evidence.unsent = take_unsent(exchanges);
  RecordedRequests requests =
      renumbered(requests_of_suite(exchanges), deployment_.loads.size() + 1);
  hide_known_secrets(requests, deployment_.secrets);
  for (RecordedRequest& request : requests) {
    request.recording = load + 1;
    request.name = endpoint_of(request);
  }
  evidence.recorded = std::move(requests);
  evidence.failures = progress.failures_of_tests;
}

}  // namespace lockstep::deployment
