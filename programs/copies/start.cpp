#include "programs/copies/start.hpp"

#include <fmt/format.h>

#include "programs/arch/machine_code.hpp"
#include "programs/copies/copied_start.hpp"
#include "programs/copies/copy_store.hpp"
#include "programs/copies/recorded_start.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/net/resolver.hpp"
#include "sim/world.hpp"

namespace lockstep::programs {
namespace {

std::uint64_t peek_random(Env& env) {
  Random copy = env.random();
  return copy.next();
}

/// All that a program can see at its first instruction, apart from the host's files.
std::string key_of_start(Env& env, const Run& run, const Program& program,
                         const std::string& exec_args) {
  std::string key =
      fmt::format("{}\n{}\n{} {} {} {} {} {} {} {}\n{}", exec_args, program.data, env.name(),
                  index_of(env.id()), nanos(env.steady_now()), nanos(env.wall_now()),
                  peek_random(env), run.limits.disk, program.has_linux_aio,
                  run.attempt->encrypted_servers.size(), hosts_file(run.hosts()));
  if (!program.container) return key;
  const Container& container = *program.container;
  key += fmt::format("{} {} {} {}", container.root, container.user, container.group,
                     container.has_init);
  for (const Mount& mount : container.mounts)
    key += fmt::format("\n{} {} {}", static_cast<int>(mount.kind), mount.source, mount.target);
  return key;
}

std::string obstacle_to_copies(const Supervisor& supervisor) {
  if (arch::stand_in_code().bytes.empty()) return "copies need an x86-64 CPU";
  if (supervisor.missing_feature().empty()) return {};
  return "this machine refuses " + supervisor.missing_feature();
}

}  // namespace

std::size_t Start::read(const Thread& thread, std::uint64_t from, void* to, std::size_t size) {
  return read_memory(thread.tid, from, to, size);
}

void Start::write(const Thread& thread, std::uint64_t to, const void* from, std::size_t size) {
  write_memory(thread.tid, to, from, size);
}

std::uint64_t Start::fingerprint(const Thread& thread, const Reply& reply) const {
  const TimePage& clocks = kernel_->clocks().state();
  Digest digest = inputs_;
  for (const std::int64_t value : {clocks.now, clocks.horizon, clocks.wall_offset, reply.value,
                                   std::int64_t{reply.error}, std::int64_t{reply.by_kernel}}) {
    digest.fold(static_cast<std::uint64_t>(value));
  }
  digest.fold(thread.serial);
  digest.fold(peek_random(kernel_->env()));
  digest.fold(kernel_->shared_run().hosts().size());
  return digest.value();
}

WorldTime Start::now() const {
  return kernel_->node().world().now();
}

void Start::start_over() {
  kernel_->shared_run().attempt->must_start_over = true;
  kernel_->give_up(*kernel_->threads().front(), "must start again");
  kernel_->node().world().stop();
}

std::unique_ptr<Start> choose_start(Env& env, Run& run, const Machine& machine,
                                    const Program& program, const std::string& exec_args) {
  // A restarted program finds another disk and other clocks in each run.
  if (!program.may_be_copied || !machine.is_new || run.attempt == nullptr || run.on_call ||
      run.start_mode == StartMode::fresh || run.attempt->fresh_nodes.contains(env.name())) {
    return std::make_unique<Start>();
  }
  CopyStore& store = CopyStore::instance();
  if (const std::string obstacle = obstacle_to_copies(*machine.supervisor); !obstacle.empty()) {
    store.note_obstacle(env.name(), obstacle);
    return std::make_unique<Start>();
  }
  const std::string key = key_of_start(env, run, program, exec_args);
  if (std::shared_ptr<const Recording> recording = store.find(key)) {
    const auto checkpoint = recording->best_checkpoint(run.attempt->differs_from);
    if (checkpoint) return make_copied_start(std::move(recording), *checkpoint);
    store.note_obstacle(env.name(), "its start differs between runs");
    return std::make_unique<Start>();
  }
  // Only a test previews calls. The tools that read stacks
  // do not expect the filter of a recording.
  if (run.before_request || !store.should_record(key, env.name(), run.previews_calls))
    return std::make_unique<Start>();
  return make_recorded_start(key, env.name());
}

}  // namespace lockstep::programs
