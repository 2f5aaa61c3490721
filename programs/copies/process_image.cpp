#include "programs/copies/process_image.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "programs/arch/machine_code.hpp"
#include "programs/arch/syscalls.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/kernel/signals.hpp"
#include "programs/sandbox/exec.hpp"
#include "programs/sandbox/traced_thread.hpp"

namespace lockstep::programs {
namespace {

using ThreadGroup = std::vector<Thread*>;

std::vector<ThreadGroup> running_processes(Kernel& kernel) {
  std::vector<ThreadGroup> all;
  for (const auto& process : kernel.processes()) {
    ThreadGroup threads;
    for (const auto& thread : kernel.threads()) {
      if (!thread->exited && thread->process == process.get()) threads.push_back(thread.get());
    }
    if (!threads.empty()) all.push_back(std::move(threads));
  }
  return all;
}

/// Pipes and sockets are listed without their inode numbers, which differ between runs.
std::map<int, std::string> descriptors_of(int tid) {
  namespace fs = std::filesystem;
  std::map<int, std::string> all;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(fmt::format("/proc/{}/fd", tid), ignored)) {
    const std::string target = fs::read_symlink(entry, ignored);
    all[std::stoi(entry.path().filename())] = target.substr(0, target.find(":["));
  }
  return all;
}

/// Takes the thread out of its call for `action`, which must leave it ready to make the call that
/// the Kernel knows.
template <class Action>
bool while_stopped(Kernel& kernel, Thread& thread, Action action) {
  auto traced = TracedThread::stop_after(thread.tid, kernel.listener(), {thread.call.id, 0, 0, 0});
  if (!traced || !action(*traced)) return false;
  traced.reset();
  const std::optional<seccomp_notif> call = receive_call(kernel.listener());
  if (!call || call->pid != thread.call.pid || call->data.nr != thread.number()) return false;
  thread.call = *call;
  return true;
}

void inject_sigaction(TracedThread& thread, int signal, std::uint64_t action, std::uint64_t old) {
  thread.inject_syscall(SYS_rt_sigaction, {static_cast<std::uint64_t>(signal), action, old,
                                           sizeof(SignalAction::mask)});
}

bool save_thread(Kernel& kernel, Thread& thread, ProcessImage& image) {
  const Signals signals(thread.tid);
  return while_stopped(kernel, thread, [&](TracedThread& traced) {
    traced.set_registers(traced.registers().rewound_to_syscall(thread.call.data));
    image.threads.push_back({traced.registers(), arch::vector_registers(thread.tid),
                             signals.blocked, signals.own | signals.shared});
    for (int signal = 1; signal <= 64 && image.threads.size() == 1; ++signal) {
      if ((signals.caught >> (signal - 1) & 1) == 0) continue;
      inject_sigaction(traced, signal, 0, mailbox_structure_address);
      image.signal_actions[signal] =
          std::bit_cast<SignalAction>(kernel.clocks().mailbox().structure);
    }
    return true;
  });
}

bool load_thread(Kernel& kernel, Thread& thread, const ProcessImage& process, std::size_t index) {
  const ThreadImage& image = process.threads[index];
  const Signals signals(thread.tid);
  if ((signals.own | signals.shared) != image.pending_signals) return false;
  return while_stopped(kernel, thread, [&](TracedThread& traced) {
    for (const auto& [signal, action] : process.signal_actions) {
      if (index > 0) break;
      std::memcpy(kernel.clocks().mailbox().structure, &action, sizeof action);
      inject_sigaction(traced, signal, mailbox_structure_address, 0);
    }
    traced.set_signal_mask(image.blocked_signals);
    traced.set_registers(image.registers);
    return arch::set_vector_registers(thread.tid, image.vector_registers);
  });
}

Result<void> load_process(Kernel& kernel, const ThreadGroup& threads, const ProcessImage& image) {
  const Thread& first = *threads.front();
  if (threads.size() != image.threads.size() || descriptors_of(first.tid) != image.descriptors)
    return fail(ErrorCode::unsupported, "its copy has other threads or open files");
  for (const auto& [number, position] : image.file_positions)
    ::lseek(first.borrow(number).number(), position, SEEK_SET);
  if (Result<void> loaded = load_memory(first.tid, image.memory); !loaded) return loaded;
  for (std::size_t i = 0; i < threads.size(); ++i) {
    if (!load_thread(kernel, *threads[i], image, i))
      return fail(ErrorCode::unsupported, "a thread of its copy cannot be restored");
  }
  return {};
}

}  // namespace

bool can_save_processes(Kernel& kernel) {
  return std::ranges::all_of(kernel.threads(), [](const auto& thread) {
    if (thread->exited) return true;
    if (!thread->in_syscall || thread->spin_loop) return false;
    const Signals signals(thread->tid);
    return ((signals.own | signals.shared) & ~signals.blocked) == 0;
  });
}

Result<std::vector<ProcessImage>> save_processes(Kernel& kernel, Arena& arena) {
  std::vector<ProcessImage> images;
  for (const ThreadGroup& threads : running_processes(kernel)) {
    const Thread& first = *threads.front();
    Result<MemoryImage> memory = save_memory(first.tid, arena);
    if (!memory) return fail(memory.error());
    ProcessImage& image = images.emplace_back();
    image.memory = std::move(*memory);
    image.descriptors = descriptors_of(first.tid);
    for (const auto& [number, target] : image.descriptors) {
      const off_t position = ::lseek(first.borrow(number).number(), 0, SEEK_CUR);
      if (position >= 0) image.file_positions[number] = position;
    }
    for (Thread* const thread : threads) {
      if (!save_thread(kernel, *thread, image))
        return fail(ErrorCode::invalid, "one of its threads cannot be stopped");
    }
  }
  return images;
}

Result<void> load_processes(Kernel& kernel, const std::vector<ProcessImage>& images) {
  const std::vector<ThreadGroup> processes = running_processes(kernel);
  if (processes.size() != images.size())
    return fail(ErrorCode::unsupported, "its copy has other processes");
  for (std::size_t i = 0; i < images.size(); ++i) {
    if (Result<void> loaded = load_process(kernel, processes[i], images[i]); !loaded) return loaded;
  }
  return {};
}

}  // namespace lockstep::programs
