#include "programs/copies/copied_start.hpp"

#include <algorithm>
#include <cstring>

#include "programs/arch/syscalls.hpp"
#include "programs/copies/copy_store.hpp"
#include "programs/copies/stand_ins.hpp"
#include "programs/kernel/kernel.hpp"

namespace lockstep::programs {
namespace {

using Replay = RecordedCall::Replay;

Duration cpu_time_of_this_thread() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return to_duration(used);
}

std::optional<std::string_view> find_bytes(std::span<const MemoryChunk> chunks, int process,
                                           std::uint64_t from, std::size_t size) {
  for (const MemoryChunk& chunk : chunks) {
    if (chunk.process != process || from < chunk.address) continue;
    const std::uint64_t offset = from - chunk.address;
    if (offset <= chunk.bytes.size() && offset + size <= chunk.size)
      return chunk.bytes.substr(offset, size);
  }
  return std::nullopt;
}

class CopiedStart final : public Start {
 public:
  CopiedStart(std::shared_ptr<const Recording> recording, std::size_t checkpoint)
      : recording_(std::move(recording)),
        checkpoint_(checkpoint),
        goal_(recording_->checkpoints[checkpoint]) {
    is_over_ = false;
  }

  void attach(Kernel& kernel) override {
    Start::attach(kernel);
    stand_ins_ = std::make_unique<StandIns>(kernel.listener(), kernel.clocks());
  }

  /// The first execve is real.
  bool is_replaying() const override { return !is_over_ && turns_ > 0; }

  std::optional<seccomp_notif> next_call() override {
    while (!has_failed_ && next_call_ != recording_->calls.end()) {
      const RecordedCall& call = *next_call_++;
      if (call.replay == Replay::direct) {
        if (stand_ins_->make(call)) continue;
        break;
      }
      const seccomp_notif* const real = call.replay == Replay::executed
                                            ? stand_ins_->begin(call)
                                            : stand_ins_->waiting_call(call.thread);
      if (real == nullptr) break;
      return as_recorded(*real, call);
    }
    discard("its syscalls have other effects when they are repeated");
    return std::nullopt;
  }

  std::optional<Reply> known_reply(const Thread& thread) override {
    const RecordedCall* const call = call_of(thread);
    if (call == nullptr || call->replay != Replay::known) return std::nullopt;
    return call->reply;
  }

  bool before_turn(Thread& thread, const Reply& reply) override {
    if (is_over_) return true;
    if (fingerprint(thread, reply) != recording_->turns[turns_].fingerprint) diverge();
    if (has_failed_) return false;
    const RecordedCall* const call = call_of(thread);
    ++turns_;
    if (call == nullptr) return true;
    if (call->replay != Replay::executed && call->replay != Replay::signaled) return false;
    if (call->replay == Replay::executed && !write_chunks(thread.tid, call->inputs))
      discard("the memory of its copy cannot be written");
    stand_ins_->before_reply(call->thread,
                             call->number == SYS_exit || call->number == SYS_exit_group);
    return !has_failed_;
  }

  void after_turn() override {
    if (is_over_ || has_failed_ || turns_ < goal_.turns) return;
    const Result<void> loaded = load_processes(*kernel_, goal_.processes);
    if (!loaded) return discard(loaded.error().text);
    is_over_ = true;
    goal_.balance += recording_->gain_of(checkpoint_).count();
    CopyStore::instance().note_copy(recording_->node);
  }

  /// This run may preview a write that the recorded one did not, so the call's inputs count too.
  std::size_t read(const Thread& thread, std::uint64_t from, void* to, std::size_t size) override {
    const RecordedCall* const call = call_of(thread);
    if (call == nullptr || size == 0) return Start::read(thread, from, to, size);
    if (has_failed_) return 0;
    auto bytes = find_bytes(recording_->turns[turns_].reads, thread.process->node_pid, from, size);
    if (!bytes) bytes = find_bytes(call->inputs, 0, from, size);
    if (bytes) return bytes->copy(static_cast<char*>(to), size);
    diverge();
    return 0;
  }

  void write(const Thread& thread, std::uint64_t to, const void* from, std::size_t size) override {
    if (is_over_) Start::write(thread, to, from, size);
  }

  void finish(std::string_view reason) override {
    if (!is_over_ && !reason.empty()) diverge();
  }

 private:
  const RecordedCall* call_of(const Thread& thread) const {
    const auto found = is_over_ ? calls_.end() : calls_.find(thread.tid);
    return found == calls_.end() ? nullptr : found->second;
  }

  seccomp_notif as_recorded(seccomp_notif shown, const RecordedCall& call) {
    shown.data.nr = call.number;
    std::ranges::copy(call.arguments, shown.data.args);
    kernel_->clocks().set(call.clocks);
    calls_[static_cast<int>(shown.pid)] = &call;
    if (call.replay == Replay::refused) shown.id = 0;  // The stand-in must not get the reply.
    return shown;
  }

  /// The program gets another input than in the recording, so it needs an earlier checkpoint.
  void diverge() {
    if (std::exchange(has_failed_, true)) return;
    RunAttempt& attempt = *kernel_->shared_run().attempt;
    attempt.differs_from = std::min({attempt.differs_from, now(), recording_->turns[turns_].at});
    if (turns_ < recording_->checkpoints.front().turns)
      attempt.fresh_nodes.insert(recording_->node);
    goal_.balance -= (cpu_time_of_this_thread() - began_).count();
    start_over();
  }

  void discard(const std::string& reason) {
    if (std::exchange(has_failed_, true)) return;
    CopyStore::instance().remove(recording_->key);
    CopyStore::instance().note_obstacle(recording_->node, reason);
    kernel_->shared_run().attempt->fresh_nodes.insert(recording_->node);
    start_over();
  }

  const std::shared_ptr<const Recording> recording_;
  const std::size_t checkpoint_;
  const NodeCheckpoint& goal_;
  const Duration began_ = cpu_time_of_this_thread();
  std::unique_ptr<StandIns> stand_ins_;
  std::pmr::deque<RecordedCall>::const_iterator next_call_ = recording_->calls.begin();
  std::map<int, const RecordedCall*> calls_;  // the latest one of each thread, by Thread::tid
  std::size_t turns_ = 0;
  bool has_failed_ = false;
};

}  // namespace

std::unique_ptr<Start> make_copied_start(std::shared_ptr<const Recording> recording,
                                         std::size_t checkpoint) {
  return std::make_unique<CopiedStart>(std::move(recording), checkpoint);
}

}  // namespace lockstep::programs
