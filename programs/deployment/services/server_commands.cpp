#include "programs/deployment/services/server_commands.hpp"

#include <future>
#include <map>
#include <mutex>

#include "programs/deployment/nodes.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/events/recorder.hpp"

namespace lockstep::deployment {
namespace {

Task<void> run_and_stop(Env& env, programs::Run& run, programs::Program program) {
  co_await env.sleep_for(1us);  // Now the server has its host name.
  (void)co_await programs::run_program(env, run, std::move(program));
  static_cast<sim::Node&>(env).world().stop();
}

Datum ask_for_commands(const NodeGroup& service, const std::string& data) {
  const std::string name = service.node_name(1);
  events::EventRecorder recorder;
  recorder.role_of = [](NodeId) { return events::NodeRole{ObservedConnection::Origin::tool}; };
  programs::Run run;
  run.start_mode = programs::StartMode::fresh;
  run.on_line = [](const programs::Line&) {};
  run.tap = [&](Env& env, const programs::ConnectionEnd& end) { return recorder.tap(env, end); };
  sim::World world({});
  const sim::Node& server = world.add(
      name, [&](Env& env) { return run_and_stop(env, run, server_program(service, name, data)); });
  run.add_host({name, server.id()});
  for (Duration waited{}; waited < longest_start && !server.listens_on(service.access.port);
       waited += 100ms)
    world.run_until(world.now() + 100ms);
  const programs::Program client =
      client_program(service, name, service.kind->query, {{"query", "COMMAND"}});
  world.add("client", [&run, client](Env& env) { return run_and_stop(env, run, client); });
  world.run_until(world.now() + longest_start);
  const std::shared_ptr<EventLog> log = recorder.finish();
  const auto answer = std::ranges::find(log->events, "COMMAND", &Event::name);
  return answer != log->events.end() && answer->result.is_ok() ? answer->result.rows.at(0).at(0)
                                                               : Datum();
}

}  // namespace

const Datum& commands_of_server(const NodeGroup& service, const std::string& data) {
  static std::mutex mutex;
  static std::map<const NodeGroup*, Datum> answers;
  const std::lock_guard lock(mutex);
  if (!answers.contains(&service)) {
    // The caller is in the middle of a run, and a thread can simulate only one at a time.
    answers[&service] =
        std::async(std::launch::async, [&] { return ask_for_commands(service, data); }).get();
  }
  return answers[&service];
}

}  // namespace lockstep::deployment
