// Starts a program on a node's machine.
#include "programs/program.hpp"

#include <fmt/format.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "programs/kernel/kernel.hpp"
#include "programs/kernel/vdso_image.hpp"
#include "programs/sandbox/fixed_directory.hpp"
#include "sim/world.hpp"

namespace lockstep::programs {
namespace {

/// A file on the simulated disk. If it is missing, a fault has replaced the disk by an empty one.
constexpr const char* disk_marker = "real-programs";

struct StartedProgram {
  Machine* machine = nullptr;
  Descriptor page_file;
  std::unique_ptr<Start> start;
};

/// Decides what the node's last power loss has left of its writes, if it tore them.
std::optional<Random> tearing_of(sim::Node& node) {
  const std::optional<SteadyTime> torn_at = node.program_trouble().torn_at;
  if (!torn_at || torn_at != node.lost_power_at()) return std::nullopt;
  return node.world().random("torn writes").fork(index_of(node.id())).fork(node.incarnation());
}

Result<StartedProgram> launch(Env& env, Run& run, Program& program) {
  program.has_fixed_directory = run.attempt != nullptr && !run.attempt->needs_real_directories &&
                                wants_fixed_directory(program);
  const Result<Machine*> machine =
      run.machines().boot(env.id(), run.limits, env.wall_now().time_since_epoch(), program);
  if (!machine) return fail(machine.error());
  std::error_code absent;
  program.has_fixed_directory &= std::filesystem::equivalent((*machine)->real_directory,
                                                             working_directory_of(program), absent);
  const Result<std::string> exec_args = serialize_exec_args(program);
  if (!exec_args) return fail(exec_args.error());
  auto& node = static_cast<sim::Node&>(env);
  (*machine)->recover_from(node.lost_power_at(), tearing_of(node));
  Supervisor& supervisor = *(*machine)->supervisor;
  std::unique_ptr<Start> start =
      choose_start(env, run, **machine, program, *exec_args + (*machine)->real_directory);
  Result<Descriptor> page_file = make_page_file();
  if (!page_file) return fail(page_file.error());
  const Result<void> started = supervisor.start(*exec_args, start->reports_all_calls());
  if (!started) return fail(started.error());
  return StartedProgram{*machine, std::move(*page_file), std::move(start)};
}

Task<void> mark_disk(Env& env) {
  (void)co_await env.disk().replace(disk_marker, "1");
  (void)co_await env.disk().sync(disk_marker);
}

}  // namespace

Run::Run() {
  const char* const directory = std::getenv("LOCKSTEP_SYSCALL_LOG");
  if (directory == nullptr) return;
  static std::atomic<int> runs = 0;
  const auto log = std::make_shared<std::ofstream>(fmt::format("{}/run-{}.log", directory, ++runs));
  on_call = [log](Env& env, const std::string& call) {
    *log << nanos(env.steady_now()) << ' ' << env.name() << ' ' << call << '\n';
  };
}

Run::~Run() = default;

Machines& Run::machines() {
  if (!machines_) machines_ = std::make_unique<Machines>();
  return *machines_;
}

void Run::on_load_begins() {
  if (!std::exchange(awaits_load, false)) return;
  for (const auto& [node, machine] : machines().all()) {
    if (machine.kernel != nullptr) machine.kernel->start().finish("");
  }
}

Activity Run::activity_of(NodeId node) const {
  const Machine* const machine = machines_ ? machines_->find(node) : nullptr;
  return machine && machine->kernel ? machine->kernel->activity() : Activity();
}

std::string Run::data_of(NodeId node) const {
  const Machine* const machine = machines_ ? machines_->find(node) : nullptr;
  if (!machine || !machine->supervisor || !machine->supervisor->why_no_disk().empty()) return {};
  return fmt::format("/proc/{}/root{}", machine->supervisor->pid(), data_dir);
}

PathResolver* Run::files_of(NodeId node) const {
  const Machine* const machine = machines_ ? machines_->find(node) : nullptr;
  return machine && machine->files ? &machine->files->paths() : nullptr;
}

Task<Result<ExitStatus>> run_program(Env& env, Run& run, Program program) {
  const Task<void> marking = mark_disk(env);
  if (env.disk().size(disk_marker) == 0) {
    run.machines().replace(env.id());
    marking.frame().resume();
  }
  co_await env.sleep_for(1us);  // All nodes must exist before the program resolves names.
  Result<StartedProgram> launched = launch(env, run, program);
  if (!launched) {
    const std::string name = program.argv.empty() ? "a program" : program.argv.front();
    run.give_up(env.name() + ": " + name + " cannot be started: " + launched.error().text);
    co_return fail(ErrorCode::unsupported, run.undecided());
  }
  Kernel kernel(env, run, *launched->machine, std::move(launched->page_file),
                std::move(launched->start));
  if (!program.has_linux_aio) kernel.async_io().disable();
  Result<ExitStatus> ended = co_await kernel.run(program.argv.front());
  co_return ended;
}

}  // namespace lockstep::programs
