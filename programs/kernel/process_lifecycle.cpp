// Kernel: how threads and processes come and go, and how one of them is let run.
#include <fmt/format.h>
#include <linux/audit.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>

#include "core/sorting.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/kernel/signals.hpp"
#include "programs/kernel/stall_detector.hpp"
#include "programs/sandbox/exec.hpp"
#include "programs/syscalls/futex.hpp"

namespace lockstep::programs {
namespace {

Duration cpu_time_of(int pid) {
  clockid_t clock = 0;
  timespec used{};
  if (::clock_getcpuclockid(pid, &clock) == 0) ::clock_gettime(clock, &used);
  return length_of(used);
}

}  // namespace

Activity Kernel::activity() const {
  Activity activity;
  activity.cpu_time = cpu_time_of_ended_processes_ - clocks_.read(CLOCK_PROCESS_CPUTIME_ID);
  for (const auto& process : processes_) {
    if (!process->over) activity.cpu_time += cpu_time_of(process->pid);
  }
  activity.last_shared_file_call = last_shared_file_call_;
  int in_futex = 0;
  int elsewhere = 0;
  for (const auto& thread : threads_) {
    if (thread->gone) continue;
    const int call = thread->ready ? thread->number() : -1;
    activity.waits_for_file_lock |= call == SYS_flock || call == SYS_fcntl;
    const bool has_no_timeout = thread->argument(3) == 0;
    if (call == SYS_futex && has_no_timeout) {
      ++in_futex;
    } else if (call != SYS_wait4 && call != SYS_waitid) {
      ++elsewhere;
    }
  }
  activity.threads_wait_for_each_other = in_futex > 1 && elsewhere == 0;
  return activity;
}

Process* Kernel::find_process(int own_pid) const {
  for (const auto& process : processes_) {
    const bool is_zombie = !process->awaited && process->parent && !process->parent->over;
    if (process->own_pid == own_pid && (!process->over || is_zombie)) return process.get();
  }
  return nullptr;
}

/// Answers the syscall in which `thread` stands, and returns once each thread that runs by that
/// stands in its next one: itself, its child, whom its vfork had stopped. They are in a fixed
/// order.
std::vector<Thread*> Kernel::let_run(Thread& thread, const Reply& reply) {
  const int number = thread.number();
  const bool ends_process = number == SYS_exit_group;
  if (run_.on_call) run_.on_call(env_, describe(thread, reply));
  thread.stands = false;
  thread.progress = {};
  thread.may_have_signal = false;
  if (ends_process) cpu_time_of_ended_processes_ += cpu_time_of(thread.process->pid);
  bool has_new_program = false;
  if (number == SYS_execve && reply.by_kernel) {
    has_new_program = exec(thread);
  } else {
    respond(thread, reply);
  }
  if (over_) return {};

  const Birth birth = std::exchange(thread.birth, Birth());
  Thread* const released =
      has_new_program || ends_process ? std::exchange(thread.stopped_parent, nullptr) : nullptr;
  int running = ends_process || number == SYS_exit ? 0 : 1;
  if (birth.comes && !birth.stops_parent) ++running;
  if (released) ++running;
  if (ends_process) end_process(*thread.process, &thread);
  if (number == SYS_exit) end_thread(thread);
  reap();
  const Process* watched = ends_process ? nullptr : thread.process;
  std::vector<Thread*> heard;
  for (; running > 0 && !over_; --running) {
    Thread* const caller = hear(watched, birth);
    if (over_) break;
    if (!caller) {  // a signal killed it
      end_process(*thread.process, &thread);
      watched = nullptr;
      continue;
    }
    if (birth.stops_parent) caller->stopped_parent = &thread;
    heard.push_back(caller);
  }
  sort_stably(heard, [&](const Thread* a, const Thread* b) {
    return (a == &thread) != (b == &thread) ? a == &thread : a->tid < b->tid;
  });
  return heard;
}

void Kernel::respond(Thread& thread, const Reply& reply) {
  seccomp_notif_resp response{};
  response.id = thread.call.id;
  response.val = reply.value;
  response.error = -reply.error;
  response.flags = reply.by_kernel ? SECCOMP_USER_NOTIF_FLAG_CONTINUE : 0;
  programs::answer(supervisor_.listener(), response);
}

/// Whether the thread has a new program; if not, its call has failed and it goes on.
bool Kernel::exec(Thread& thread) {
  Process& process = *thread.process;
  if (is_starting_) start_.leave_program(process.pid);
  const auto page_file = static_cast<int>(give(thread, clocks_.page_file(), false).value);
  const Result<int> done =
      follow_exec(supervisor_.listener(), thread.call, process.pid,
                  seed_ + static_cast<std::uint64_t>(process.own_pid), page_file);
  if (!done) {
    give_up(thread, "can't be prepared: " + done.error().text);
    return false;
  }
  if (*done != 0 && !started_)
    give_up(thread, std::string("can't be started: ") + std::strerror(*done));
  if (*done != 0) return false;
  started_ = true;
  run_.host_files().on_executed(
      files().paths().read_proc_link(fmt::format("/proc/{}/exe", process.pid)));
  for (auto& other : threads_) {  // its other threads are no more
    if (other.get() == &thread || other->process != &process || other->gone) continue;
    other->gone = true;
    other->ready = nullptr;
    other->life = Task<void>(nullptr);
  }
  thread.tid = process.pid;
  thread.clear_at_exit = 0;
  process.reads_signals = false;
  return true;
}

/// The next thread that comes to a syscall of ours; null when `running` died instead.
Thread* Kernel::hear(const Process* running, const Birth& birth) {
  constexpr int a_second = 1000;
  std::vector<StallDetector> detectors;
  for (;;) {
    pollfd either[2] = {{supervisor_.listener(), POLLIN, 0},
                        {running ? running->pidfd.number() : -1, POLLIN, 0}};
    const int count = ::poll(either, 2, a_second);
    seccomp_notif call{};
    if ((either[0].revents & POLLIN) != 0) {
      if (::ioctl(supervisor_.listener(), SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) continue;
      return place_of(call, birth);
    }
    if (either[0].revents != 0 || either[1].revents != 0) return nullptr;
    if (count != 0) continue;
    if (detectors.empty()) {
      for (const auto& thread : threads_) detectors.emplace_back(thread->tid);
    }
    for (std::size_t each = 0; each < detectors.size(); ++each) {
      const Thread& thread = *threads_[each];
      const bool waits_for_child = std::any_of(threads_.begin(), threads_.end(), [&](auto& other) {
        return !other->gone && other->stopped_parent == &thread;
      });
      if (thread.stands || thread.gone || waits_for_child) continue;
      const std::string why =
          detectors[each].explain(run_.limits.spinning_seconds, has_several_threads());
      if (why.empty()) continue;
      give_up(thread, why);
      return nullptr;
    }
  }
}

Thread* Kernel::place_of(const seccomp_notif& call, const Birth& birth) {
  const int tid = static_cast<int>(call.pid);
  Thread* place = nullptr;
  for (auto& thread : threads_) {
    if (!thread->gone && thread->tid == tid) place = thread.get();
  }
  if (!place) {
    std::erase_if(threads_, [](auto& thread) {
      return thread->gone && (!thread->life.frame() || thread->life.frame().done());
    });
    place = threads_.emplace_back(std::make_unique<Thread>()).get();
    place->tid = tid;
    place->serial = ++threads_started_;
    place->clear_at_exit = birth.clear_at_exit;
    place->process = birth.shares ? birth.shares : adopt(tid, birth.parent);
  }
  place->call = call;
  place->stands = true;
  if (running_processes_ > run_.limits.processes) {
    give_up(*place, "is one of more than " + std::to_string(run_.limits.processes) + " processes");
  }
  if (++calls_ > run_.limits.calls) {
    give_up(*place, "has made more than " + std::to_string(run_.limits.calls) + " syscalls");
  }
  if (call.data.arch != AUDIT_ARCH_X86_64) {
    give_up(*place, "is a program of 32 bits, which isn't covered");
  }
  return place;
}

Process* Kernel::adopt(int pid, Process* parent) {
  auto process = std::make_unique<Process>();
  process->pid = pid;
  process->own_pid = own_number_of(pid);
  ++running_processes_;
  process->parent = parent;
  process->started = env_.steady_now();
  process->pidfd = Descriptor(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  return processes_.emplace_back(std::move(process)).get();
}

void Kernel::end_thread(Thread& thread) {
  thread.gone = true;
  // The kernel clears the word that joiners wait for; their futex is ours, so we wake them.
  while (thread.tid != thread.process->pid &&
         ::syscall(SYS_tgkill, thread.process->pid, thread.tid, 0) == 0) {
    ::sched_yield();
  }
  if (thread.clear_at_exit != 0) wake_futex(threads_, thread, thread.clear_at_exit);
}

void Kernel::end_process(Process& process, const Thread* caller) {
  pollfd ended{process.pidfd.number(), POLLIN, 0};
  while (::poll(&ended, 1, -1) <= 0) {
  }
  // That can be a moment before its parent has SIGCHLD. Both happen under one lock, which this
  // takes.
  siginfo_t nobody{};
  ::waitid(P_ALL, 0, &nobody, WEXITED | WNOHANG | WNOWAIT);
  process.over = true;
  process.pidfd.close();
  --running_processes_;
  signals_ = true;  // its parent has SIGCHLD
  for (auto& thread : threads_) {
    if (thread->process != &process) continue;
    thread->gone = true;
    thread->ready = nullptr;
    if (thread.get() != caller) thread->life = Task<void>(nullptr);  // with what it had borrowed
  }
  if (&process != processes_.front().get()) {
    if (run_.on_child_ended) run_.on_child_ended(env_, process.own_pid);
    return;
  }
  over_ = true;
  ended_.notify();
}

/// Ends those whom a signal kills that was sent just now.
void Kernel::reap() {
  for (Process* const process : std::exchange(killed_, {})) {
    if (!process->over) end_process(*process, nullptr);
  }
}

}  // namespace lockstep::programs
