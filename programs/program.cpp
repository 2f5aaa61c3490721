// Starts a program on a node's machine.
#include "programs/program.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <atomic>
#include <cstdlib>
#include <fstream>

#include "programs/kernel/kernel.hpp"
#include "programs/kernel/vdso_image.hpp"
#include "programs/net/resolver.hpp"

namespace lockstep::programs {
namespace {

/// A disk that is replaced by an empty one takes this with it.
constexpr const char* mark = "real-programs";

/// Where this is the same, the start of a program is. Of the files that it reads, those count that
/// its command names.
std::string all_that_a_start_sees(const Env& env, const Run& run, const Program& program,
                                  const std::string& exec_args) {
  std::string all =
      fmt::format("{}\n{}\n{}\n{}\n{}", exec_args, env.name(), nanos(env.steady_now()),
                  nanos(env.wall_now()), hosts_file(run.hosts()));
  for (const std::string& word : program.words) {
    struct stat file{};
    if (::stat(word.c_str(), &file) != 0) continue;
    all += fmt::format("{} {} {} {}\n", file.st_ino, file.st_size, file.st_mtim.tv_sec,
                       file.st_mtim.tv_nsec);
  }
  return all;
}

/// A machine that has started a program, or has kept a start of it to be copied.
struct Begun {
  Machine* machine = nullptr;
  Descriptor page_file;
};

Result<Begun> begin(Env& env, Run& run, const Program& program) {
  const Result<std::string> exec_args = serialize_exec_args(program);
  if (!exec_args) return fail(exec_args.error());
  // Who is told of each syscall wants to hear of those of the start, too.
  const std::string purpose =
      run.on_call ? "" : all_that_a_start_sees(env, run, program, *exec_args);
  const Result<Machine*> machine =
      run.machines().boot(env.id(), run.limits, purpose, env.wall_now().time_since_epoch());
  if (!machine) return fail(machine.error());
  (*machine)->recover_from(static_cast<sim::Node&>(env).lost_power_at());
  Supervisor& supervisor = *(*machine)->supervisor;
  if ((*machine)->is_new && supervisor.kept())
    return Begun{*machine, supervisor.kept()->page_file.twin()};
  Result<Descriptor> page_file = make_page_file();
  if (!page_file) return fail(page_file.error());
  const Result<void> started = supervisor.start(*exec_args);
  if (!started) return fail(started.error());
  return Begun{*machine, std::move(*page_file)};
}

Task<void> mark_disk(Env& env) {
  (void)co_await env.disk().replace(mark, "1");
  (void)co_await env.disk().sync(mark);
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
  if (!machines_) machines_ = std::make_unique<Machines>(start_mode);
  return *machines_;
}

Activity Run::activity_of(NodeId node) const {
  const Machine* const machine = machines_ ? machines_->find(node) : nullptr;
  return machine && machine->kernel ? machine->kernel->activity() : Activity();
}

Task<Result<Ending>> run_program(Env& env, Run& run, Program program) {
  const Task<void> marking = mark_disk(env);
  if (env.disk().size(mark) == 0) {
    run.machines().replace(env.id());
    marking.frame().resume();
  }
  co_await env.sleep_for(1us);  // until all nodes are there: the program may look up their names
  Result<Begun> begun = begin(env, run, program);
  if (!begun) {
    const std::string name = program.words.empty() ? "a program" : program.words.front();
    run.give_up(env.name() + ": " + name + " can't be started: " + begun.error().text);
    co_return fail(ErrorCode::unsupported, run.undecided());
  }
  Kernel kernel(env, run, *begun->machine, std::move(begun->page_file));
  Result<Ending> ended = co_await kernel.run();
  co_return ended;
}

}  // namespace lockstep::programs
