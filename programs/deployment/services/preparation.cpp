#include "programs/deployment/services/preparation.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include <sys/statvfs.h>
#include "programs/deployment/load/http_stub.hpp"
#include "programs/deployment/nodes.hpp"
#include "programs/deployment/services/database_setup.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/services/server_version.hpp"
#include "programs/deployment/services/tool_runner.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

constexpr Duration longest_preparation = 30min;  // simulated
/// Computing takes no simulated time, so a step that sends fewer messages in this period only
/// waits.
constexpr Duration period_of_progress = 2min;
constexpr std::uint64_t fewest_messages_of_progress = 2000;
/// No node has this name.
constexpr const char* length_file = "/.seconds";

/// What runs against the started services, in order.
std::vector<PreparationStep> steps_of(const Deployment& deployment) {
  std::vector<PreparationStep> steps;
  for (const NodeGroup& service : deployment.services) {
    if (service.kind == nullptr) continue;
    for (const std::string& node : node_names_of({service})) {
      std::ranges::move(database_steps(service, node), std::back_inserter(steps));
    }
  }
  for (const NodeGroup& job : deployment.jobs)
    steps.push_back({job.name, own_program(job, job.command)});
  for (const NodeGroup& program : deployment.programs) {
    for (const std::string& command : program.prepare) {
      steps.push_back({command, own_program(program, command)});
    }
  }
  // All steps run on one node, whose first program decides its data.
  if (!steps.empty() && !deployment.programs.empty()) {
    steps.front().program.data = deployment.programs.front().client_data;
  }
  return steps;
}

/// What runs on a service's node before its server first starts.
std::vector<PreparationStep> steps_of_node(const NodeGroup& service, const std::string& node,
                                           const std::string& data) {
  std::vector<PreparationStep> steps;
  for (std::size_t i = 0;
       service.kind != nullptr && !service.image && i < service.kind->prepare.size(); ++i) {
    const Words& words = service.kind->prepare[i];
    steps.push_back({words.front(), service_program(service, node, words, data)});
  }
  for (const std::string& command : service.prepare) {
    steps.push_back({"prepare on " + node, cluster_program(service, node, command, data)});
  }
  return steps;
}

bool is_nearly_full(const std::string& path) {
  struct statvfs disk{};
  return ::statvfs(path.c_str(), &disk) == 0 && disk.f_bavail < disk.f_blocks / 100;
}

bool has_any_file(const std::string& directory) {
  std::error_code absent;
  return std::ranges::any_of(
      fs::recursive_directory_iterator(directory, absent),
      [&](const fs::directory_entry& entry) { return entry.is_regular_file(absent); });
}

/// A dump or a migration may have been written for another product or version.
std::string servers_of(const Deployment& deployment) {
  Words servers;
  for (const NodeGroup& service : deployment.services) {
    if (service.kind != nullptr && !service.kind->init.empty() && !service.image)
      servers.push_back(describe_server(service));
  }
  if (servers.empty()) return {};
  return fmt::format(" ({}. To use another server, put it first in PATH)",
                     fmt::join(servers, "; "));
}

class Preparation {
 public:
  Preparation(const Deployment& deployment, std::string from, NodeOutput& output)
      : deployment_(deployment), from_(std::move(from)), nodes_(deployment), world_({}) {
    run_.start_mode = programs::StartMode::fresh;
    run_.host_files().keeps_opened = true;
    run_.on_line = [this, &output](const programs::Line& line) {
      tools_.on_line(line);
      output[line.env.name()] += fmt::format("{} {}\n", to_text(world_.now()), line.text);
      // A server may free some space before its client fails.
      if (full_node_.empty() && has_part(line.text, "No space left on device"))
        full_node_ = line.env.name();
      if (serving_.contains(line.env.id())) nodes_.on_line(line);
    };
  }

  Result<programs::UsedPaths> run(Duration start_date, const std::string& to) {
    for (const std::string& name : node_names_of(deployment_.services)) {
      const auto main = [this](Env& env) { return serve(env); };
      nodes_.add(name, world_.add(name, main, start_date).id(), run_);
    }
    const auto main = [this](Env& env) { return run_steps(env); };
    run_.add_host({"prepare", world_.add("prepare", main, start_date).id()});
    run_.on_message = [this](NodeId, NodeId) { ++messages_; };
    world_.run_until(WorldTime{} + longest_preparation);
    if (!is_done_ && error_.empty()) error_ = "it did not end within 30 simulated minutes";
    std::ofstream(to + length_file)
        << std::chrono::ceil<std::chrono::seconds>(ended_at_ - WorldTime()).count();
    if (error_.empty()) stop_servers();
    if (error_.empty()) check_volumes();
    if (!run_.undecided().empty()) error_ = run_.undecided();
    if (!error_.empty()) return fail(ErrorCode::invalid, "the preparation failed: " + error_);
    for (const auto& [id, member] : nodes_.all()) {
      if (has_data(*member.group)) copy_for_server(run_.data_of(id), to + "/" + member.name);
    }
    return run_.host_files().used_paths();
  }

 private:
  void give_up(std::string why) {
    for (const auto& [id, member] : nodes_.all()) {
      if (is_nearly_full(run_.data_of(id))) full_node_ = member.name;
    }
    if (!full_node_.empty()) {
      why = fmt::format("the {} GiB disk of {} is full, so prepare less data. {}",
                        run_.limits.disk >> 30, full_node_, why);
    }
    if (error_.empty()) error_ = std::move(why);
    world_.stop();
  }

  Task<bool> run_step(Env& env, PreparationStep step) {
    const Result<ToolResult> result = co_await tools_.run(env, std::move(step.program));
    const bool may_continue = result && (result->succeeded() || step.may_fail);
    if (result && !may_continue)
      give_up(step.title + " " + result->describe() + servers_of(deployment_));
    co_return may_continue;
  }

  Task<void> serve(Env& env) {
    co_await env.sleep_for(1us);
    const NodeGroup& service = *nodes_.find(env.id())->group;
    if (service.stub) {
      co_await stubs_.serve(env, run_, *service.stub, service.name);
      co_return;
    }
    const std::string data = from_ + "/" + env.name();
    for (PreparationStep& step : steps_of_node(service, env.name(), data)) {
      const bool succeeded = co_await run_step(env, std::move(step));
      if (!succeeded) co_return;
    }
    while (!nodes_.may_start(world_.node(env.id()))) co_await env.sleep_for(10ms);
    if (service.cluster) co_await env.sleep_for(cluster_start_offset(env.random()));
    serving_.insert(env.id());
    programs::Program server = server_program(service, env.name(), data);
    const Result<ToolResult> result = co_await tools_.run(env, std::move(server));
    serving_.erase(env.id());
    if (result && !is_done_) give_up(env.name() + " " + result->describe());
  }

  Task<void> end_waiting_step(Env& env) {
    do {
      co_await env.sleep_for(period_of_progress);
    } while (std::exchange(messages_, 0) >= fewest_messages_of_progress);
    if (is_done_) co_return;
    give_up(fmt::format("{} did not end, and only waited for {}{}", step_,
                        to_text(period_of_progress), tools_.last_error_of(env.id())));
  }

  Task<void> run_steps(Env& env) {
    for (const auto& [id, member] : nodes_.all()) {
      while (!nodes_.has_started(world_.node(id))) {
        if (world_.now() > WorldTime{} + longest_start)
          co_return give_up(member.name + " did not become ready" + tools_.last_error_of(id));
        co_await env.sleep_for(10ms);
      }
    }
    env.spawn(end_waiting_step(env));
    for (PreparationStep& step : steps_of(deployment_)) {
      step_ = step.title;
      messages_ += fewest_messages_of_progress;
      const bool succeeded = co_await run_step(env, std::move(step));
      if (!succeeded) co_return;
    }
    is_done_ = true;
    ended_at_ = world_.now();
    world_.stop();
  }

  /// A server that shuts down cleanly needs no recovery at the start of each run.
  void stop_servers() {
    // A server may need those that it depends on for its shutdown.
    for (auto group = deployment_.services.rbegin(); group != deployment_.services.rend();
         ++group) {
      const std::vector<NodeId> ids = nodes_.of_group(group->name);
      const auto is_serving = [this](NodeId id) { return serving_.contains(id); };
      for (const NodeId id : ids) {
        if (is_serving(id)) world_.node(id).send_sigterm([] {});
      }
      const WorldTime limit = world_.now() + 60s;
      while (std::ranges::any_of(ids, is_serving) && world_.now() < limit &&
             run_.undecided().empty()) {
        world_.run_until(world_.now() + 100ms);
      }
    }
    for (const auto& [id, member] : nodes_.all()) {
      if (!has_data(*member.group) || !run_.data_of(id).empty()) continue;
      error_ = "programs cannot have a private disk on this machine; run 'lockstep doctor'";
    }
  }

  /// Only the volumes of an image are kept, and a SQL database always has files.
  void check_volumes() {
    for (const auto& [id, member] : nodes_.all()) {
      const NodeGroup& service = *member.group;
      const bool is_database =
          service.image && service.kind != nullptr && !service.kind->init.empty();
      if (!is_database || has_any_file(run_.data_of(id))) continue;
      error_ =
          service.name +
          R"( keeps its data outside its volumes. Add the directory, as in volumes = ["/data"])";
    }
  }

  const Deployment& deployment_;
  std::string from_;
  programs::Run run_;
  ToolRunner tools_{run_};
  Nodes nodes_;
  HttpStubs stubs_;
  std::set<NodeId> serving_;
  std::string error_;
  std::string full_node_;
  std::string step_;  // that is running
  std::uint64_t messages_ = 0;
  bool is_done_ = false;
  WorldTime ended_at_{};
  sim::World world_;  // last, because its nodes use the other members
};

void hand_to_server(const fs::path& path) {
  if (::getuid() == 0)
    (void)!::lchown(path.c_str(), programs::unprivileged_id, programs::unprivileged_id);
  constexpr timespec fixed{1'600'000'000, 0};  // The time of the copy must not reach a run.
  const timespec times[2] = {fixed, fixed};
  ::utimensat(AT_FDCWD, path.c_str(), times, AT_SYMLINK_NOFOLLOW);
}

}  // namespace

bool names_data_directory(const NodeGroup& group) {
  const auto names_it = [](const std::string& text) { return has_part(text, "{data}"); };
  return !group.image && !group.is_verbatim &&
         (names_it(group.command) ||
          std::ranges::any_of(group.environment, names_it, &Variables::value_type::second));
}

Words warnings_of_preparation(const Deployment& deployment) {
  const auto prepares = [](const NodeGroup& group) { return !group.prepare.empty(); };
  if (deployment.jobs.empty() && std::ranges::none_of(deployment.programs, prepares)) return {};
  Words warnings;
  for (const NodeGroup& service : deployment.services) {
    if (has_data(service) || service.stub || service.is_simulated || service.image) continue;
    warnings.push_back(
        service.name +
        " keeps nothing that `prepare` stores in it. If it should, make {data} its data directory");
  }
  return warnings;
}

bool has_data(const NodeGroup& group) {
  const bool has_volume =
      group.image && std::ranges::count(group.image->mounts, programs::Mount::Kind::volume,
                                        &programs::Mount::kind) > 0;
  return group.kind != nullptr || group.cluster || has_volume || names_data_directory(group);
}

bool needs_preparation(const Deployment& deployment) {
  const auto has_commands = [](const NodeGroup& group) { return !group.prepare.empty(); };
  // Every SQL database has commands of its kind, and an image may fill its volumes when it starts.
  const auto fills_data = [&](const NodeGroup& service) {
    return has_commands(service) ||
           (service.image ? has_data(service)
                          : service.kind != nullptr && !service.kind->prepare.empty());
  };
  return !deployment.jobs.empty() || std::ranges::any_of(deployment.programs, has_commands) ||
         std::ranges::any_of(deployment.services, fills_data);
}

void copy_for_server(const std::string& from, const std::string& to) {
  fs::create_directory(to, from);
  for (const fs::directory_entry& entry : fs::directory_iterator(from)) {
    const fs::path copy = to / entry.path().filename();
    const fs::file_type type = entry.symlink_status().type();
    if (type == fs::file_type::directory) copy_for_server(entry.path(), copy);
    if (type == fs::file_type::regular) fs::copy_file(entry.path(), copy);
    if (type == fs::file_type::symlink) fs::copy_symlink(entry.path(), copy);
    hand_to_server(copy);
  }
  hand_to_server(to);
}

Duration length_of_preparation(const std::string& directory) {
  std::int64_t seconds = 0;
  std::ifstream(directory + length_file) >> seconds;
  return std::chrono::seconds(seconds);
}

Result<programs::UsedPaths> prepare_services(const Deployment& deployment, Duration start_date,
                                             const std::string& from, const std::string& to,
                                             NodeOutput& output) {
  return Preparation(deployment, from, output).run(start_date, to);
}

}  // namespace lockstep::deployment
