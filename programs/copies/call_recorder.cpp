#include "programs/copies/call_recorder.hpp"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <set>

#include "programs/arch/syscalls.hpp"
#include "programs/copies/call_effects.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/kernel/signals.hpp"
#include "programs/sandbox/refusals.hpp"

namespace lockstep::programs {
namespace {

using Replay = RecordedCall::Replay;

int lowest_free_descriptor(int tid) {
  namespace fs = std::filesystem;
  std::set<int> used;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(fmt::format("/proc/{}/fd", tid), ignored))
    used.insert(std::stoi(entry.path().filename()));
  int number = 0;
  while (used.contains(number)) ++number;
  return number;
}

/// Only the calls that are frequent between the opening of a file and its closing are known.
bool may_use_descriptors(const seccomp_data& call) {
  constexpr int others[] = {SYS_brk,    SYS_clock_gettime,  SYS_futex,       SYS_getrandom,
                            SYS_gettid, SYS_madvise,        SYS_mprotect,    SYS_mremap,
                            SYS_munmap, SYS_rt_sigprocmask, SYS_gettimeofday};
  if (call.nr == SYS_mmap) return (call.args[3] & MAP_ANONYMOUS) == 0;
  return std::ranges::count(others, call.nr) == 0;
}

std::string describe_unknown(int number) {
  if (number == SYS_shmget || number == SYS_semget) return "it uses System V objects";
  const Syscall* const call = find_syscall(number);
  return call != nullptr ? fmt::format("it calls {}", call->name)
                         : fmt::format("it makes syscall {}", number);
}

}  // namespace

/// A stand-in's signal handler returns at once, so it gets the mask that the real one has set.
CallRecorder::ThreadState& CallRecorder::state_of(int tid) {
  const auto [entry, is_new] = threads_.try_emplace(tid);
  ThreadState& state = entry->second;
  if (is_new) {
    state.id = node_pid_of(tid);
    childless_clone_ = nullptr;
  }
  if (!std::exchange(state.may_have_run_handler, false)) return state;
  const std::uint64_t mask = Signals(tid).blocked;
  const std::string bytes(reinterpret_cast<const char*>(&mask), sizeof mask);
  recording_.calls.push_back({Replay::direct,
                              state.id,
                              SYS_rt_sigprocmask,
                              {SIG_SETMASK, 0, 0, sizeof mask},
                              recording_.arena.keep({{0, 0, sizeof mask, bytes}})});
  return state;
}

RecordedCall& CallRecorder::add(const seccomp_notif& call, Replay replay) {
  RecordedCall added{replay, state_of(static_cast<int>(call.pid)).id, call.data.nr};
  std::ranges::copy(call.data.args, added.arguments.begin());
  added.clocks = kernel_.clocks().state();
  return recording_.calls.emplace_back(added);
}

bool CallRecorder::seeks_in_read_only_file(const seccomp_notif& call) const {
  if (call.data.nr != SYS_lseek) return false;
  return std::ranges::any_of(kernel_.threads(), [&](const auto& thread) {
    if (thread->exited || thread->call.pid != call.pid) return false;
    const Location file =
        kernel_.files().paths().locate(thread->borrow(static_cast<int>(call.data.args[0])));
    return file.base.is_read_only() && file.storage != Storage::shared;
  });
}

/// An interpreter opens, reads and closes thousands of files, which leaves no trace in Linux.
bool CallRecorder::drops_with_its_opening(const seccomp_notif& close) {
  if (close.data.nr != SYS_close || opened_.empty()) return false;
  const auto [opening, descriptor] = opened_.back();
  if (descriptor != static_cast<int>(close.data.args[0]) ||
      opening->thread != state_of(static_cast<int>(close.pid)).id) {
    return false;
  }
  opening->replay = Replay::known;
  opened_.pop_back();
  return true;
}

std::string CallRecorder::add_direct_call(const seccomp_notif& call) {
  if (call.data.nr == SYS_rt_sigreturn) {
    state_of(static_cast<int>(call.pid)).may_have_run_handler = true;
    return {};
  }
  const CallEffect effect = effect_of(call.data);
  if (effect == CallEffect::unknown) return describe_unknown(call.data.nr);
  if (effect == CallEffect::none || seeks_in_read_only_file(call) || drops_with_its_opening(call))
    return {};
  add(call, Replay::direct).inputs = recording_.arena.keep(inputs_of(call));
  if (may_use_descriptors(call.data)) opened_.clear();
  return {};
}

void CallRecorder::add_intercepted_call(const seccomp_notif& call) {
  const bool is_refused = find_refusal(call.data.nr).has_value() ||
                          (call.data.nr == SYS_io_setup && kernel_.async_io().is_disabled());
  RecordedCall& added = add(call, is_refused ? Replay::refused : Replay::handled);
  state_of(static_cast<int>(call.pid)).call = &added;
}

std::string CallRecorder::obstacle_to(const Thread& thread, const Reply& reply) {
  const int number = thread.number();
  if (number == SYS_mmap && !thread.borrow(thread.integer(4)).is_read_only())
    return "it writes to a file through a shared mapping";
  if (number == SYS_execve && thread.tid != thread.process->pid)
    return "a thread other than its first calls execve";
  if (reply.by_kernel && effect_of(thread.call.data) == CallEffect::unknown)
    return describe_unknown(number);
  return {};
}

void CallRecorder::add_read(const Thread& thread, std::uint64_t from, std::size_t size,
                            std::string_view bytes) {
  reads_[thread.tid].push_back({thread.process->node_pid, from, size, std::string(bytes)});
}

void CallRecorder::begin_turn(const Thread& thread, const Reply& reply, RecordedTurn turn) {
  using FileUse = CallProgress::FileUse;
  ThreadState& state = state_of(thread.tid);
  const bool has_signal = kernel_.may_have_signal(thread);
  const FileUse use = has_signal ? FileUse::other : thread.progress.file_use;
  if (use == FileUse::inspects) reads_.erase(thread.tid);
  MemoryCopies reads;
  for (auto& [tid, some] : std::exchange(reads_, {}))
    std::ranges::move(some, std::back_inserter(reads));
  turn.reads = recording_.arena.keep(reads);
  recording_.turns.push_back(turn);
  if (state.call == nullptr) return;  // the first execve

  RecordedCall& call = *state.call;
  call.reply = reply;
  state.may_have_run_handler = has_signal || has_own_signal_mask(thread);
  if (use == FileUse::inspects) {
    call.replay = Replay::known;
    return;
  }
  if (has_signal) call.replay = Replay::signaled;
  if (reply.by_kernel && thread.progress.file_use != FileUse::inspects &&
      effect_of(thread.call.data) == CallEffect::repeatable) {
    call.replay = Replay::executed;
    call.inputs = recording_.arena.keep(inputs_of(thread.call));
  }
  if (use == FileUse::opens_to_read && call.replay == Replay::executed) {
    opened_.push_back({&call, lowest_free_descriptor(thread.tid)});
  } else if (may_use_descriptors(thread.call.data)) {
    opened_.clear();
  }
  if (thread.pending_clone.is_set) childless_clone_ = &call;
  if (call.number == SYS_exit || call.number == SYS_exit_group) threads_.erase(thread.tid);
}

/// A pending signal makes a clone fail, and the program repeats it after its handler.
void CallRecorder::end_turn() {
  if (childless_clone_ != nullptr)
    std::exchange(childless_clone_, nullptr)->replay = Replay::signaled;
}

}  // namespace lockstep::programs
