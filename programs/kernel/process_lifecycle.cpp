// The part of Kernel that creates, resumes and ends threads and processes.
#include <fmt/format.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "core/cancellation.hpp"
#include "core/sorting.hpp"
#include "programs/arch/arch.hpp"
#include "programs/copies/stand_ins.hpp"
#include "programs/kernel/hardware_emulation.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/kernel/signals.hpp"
#include "programs/kernel/spin_loop.hpp"
#include "programs/kernel/stall_detector.hpp"
#include "programs/sandbox/exec.hpp"
#include "programs/sandbox/refusals.hpp"
#include "programs/syscalls/futex.hpp"

namespace lockstep::programs {
namespace {

Duration cpu_time_of(int pid) {
  clockid_t clock = 0;
  timespec used{};
  if (::clock_getcpuclockid(pid, &clock) == 0) ::clock_gettime(clock, &used);
  return to_duration(used);
}

/// Whether a clone that has returned in `caller` left a thread or a child that is not known yet. It
/// did not if it failed, or if a signal was pending: Linux then runs the handler first, and the
/// program repeats the call (copy_process in kernel/fork.c).
bool has_new_task(const Thread& caller, const std::vector<std::unique_ptr<Thread>>& threads,
                  const std::vector<std::unique_ptr<Process>>& processes, bool is_thread) {
  const std::string tasks = fmt::format("/proc/{}/task", caller.process->pid);
  if (is_thread) {
    std::error_code problem;
    for (const auto& task : std::filesystem::directory_iterator(tasks, problem)) {
      const int tid = std::stoi(task.path().filename());
      const auto is_it = [&](const auto& one) { return one->tid == tid && !one->exited; };
      if (tid != caller.process->pid && std::ranges::none_of(threads, is_it)) return true;
    }
    return static_cast<bool>(problem);
  }
  std::ifstream children(fmt::format("{}/{}/children", tasks, caller.tid));
  for (int pid = 0; children >> pid;) {
    const auto is_it = [&](const auto& one) { return one->pid == pid && !one->reaped; };
    if (std::ranges::none_of(processes, is_it)) return true;
  }
  return !children.is_open();
}

/// Linux has given the children of `ended` to PID 1 or to a subreaper, which may wait for them.
void reparent_orphans(const Process& ended, const std::vector<std::unique_ptr<Process>>& all) {
  for (const auto& orphan : all) {
    if (orphan->parent != &ended || orphan->reaped) continue;
    const int parent = parent_pid_of(orphan->pid);
    for (const auto& other : all) {
      if (other != orphan && !other->exited && other->pid == parent) orphan->parent = other.get();
    }
  }
}

}  // namespace

Activity Kernel::activity() const {
  Activity activity;
  activity.cpu_time = cpu_time_of_ended_processes_ - clocks_.read(CLOCK_PROCESS_CPUTIME_ID);
  for (const auto& process : processes_) {
    if (!process->exited) activity.cpu_time += cpu_time_of(process->pid);
  }
  activity.last_shared_file_call = last_shared_file_call_;
  int in_futex = 0;
  int elsewhere = 0;
  for (const auto& thread : threads_) {
    if (thread->exited) continue;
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

Process* Kernel::find_process(int node_pid) const {
  for (const auto& process : processes_) {
    const bool is_zombie = !process->reaped && process->parent && !process->parent->exited;
    if (process->node_pid == node_pid && (!process->exited || is_zombie)) return process.get();
  }
  return nullptr;
}

/// Replies to the thread's syscall, and waits until every thread that this unblocks is in its next
/// syscall: the thread itself, a new child, or a parent that waited in vfork. Returns those threads
/// in a deterministic order.
std::vector<Thread*> Kernel::resume_thread(Thread& thread, const Reply& reply) {
  const int number = thread.number();
  const bool ends_process = number == SYS_exit_group;
  const bool needs_reply = start_->before_turn(thread, reply);
  if (finished_) return {};
  if (run_.on_call) run_.on_call(env_, describe(thread, reply));
  refusals_.on_call(thread);
  if (thread.progress.shared_file == CallProgress::SharedFile::latency_passed) {
    shared_file_calls_.before_reply(thread, reply);
  }
  thread.in_syscall = false;
  thread.progress = {};
  thread.may_have_signal = false;
  if (ends_process) cpu_time_of_ended_processes_ += cpu_time_of(thread.process->pid);
  bool has_new_program = false;
  if (number == SYS_execve && reply.by_kernel) {
    has_new_program = exec(thread);
  } else if (needs_reply) {
    respond(thread, reply);
  }
  if (finished_) return {};

  const PendingClone pending_clone = std::exchange(thread.pending_clone, PendingClone());
  Thread* const released =
      has_new_program || ends_process ? std::exchange(thread.vfork_parent, nullptr) : nullptr;
  int running = ends_process || number == SYS_exit ? 0 : 1;
  if (pending_clone.is_set && !pending_clone.is_vfork) ++running;
  if (released) ++running;
  if (ends_process) end_process(*thread.process, &thread);
  if (number == SYS_exit) end_thread(thread);
  reap();
  const Process* watched = ends_process ? nullptr : thread.process;
  std::vector<Thread*> callers;
  for (; running > 0 && !finished_; --running) {
    const bool runs_alone =
        running == 1 && !thread.in_syscall && !thread.exited && !pending_clone.is_vfork;
    Thread* const caller = wait_for_syscall(watched, pending_clone, runs_alone ? &thread : nullptr);
    if (finished_) break;
    if (!caller) {  // A signal killed the process.
      start_->finish("a signal has killed one of its processes");
      end_process(*thread.process, &thread);
      watched = nullptr;
      continue;
    }
    const bool awaits_child = pending_clone.is_set && caller == &thread && running > 1;
    if (awaits_child &&
        !has_new_task(thread, threads_, processes_, pending_clone.thread_of != nullptr)) {
      --running;
    }
    if (pending_clone.is_vfork && caller != &thread) caller->vfork_parent = &thread;
    callers.push_back(caller);
  }
  sort_stably(callers, [&](const Thread* a, const Thread* b) {
    return (a == &thread) != (b == &thread) ? a == &thread : a->tid < b->tid;
  });
  return callers;
}

void Kernel::respond(Thread& thread, const Reply& reply) {
  if (const auto loop = std::exchange(thread.spin_loop, nullptr))
    return loop->resume(thread, listener());
  seccomp_notif_resp response{};
  response.id = thread.call.id;
  response.val = reply.value;
  response.error = -reply.error;
  response.flags = reply.by_kernel ? SECCOMP_USER_NOTIF_FLAG_CONTINUE : 0;
  if (killed_.empty()) return send_reply(listener(), response);
  // The sender waits until its victims are gone. Otherwise their SIGCHLD would race with it.
  const auto sender = TracedThread::stop_after(thread.tid, listener(), response);
  reap();
}

/// Returns false if execve failed, in which case the thread continues in the old program.
bool Kernel::exec(Thread& thread) {
  Process& process = *thread.process;
  const auto page_file =
      static_cast<int>(install_descriptor(thread, clocks_.page_file(), false).value);
  const bool hands_over = startup_.hands_over_to(*this, thread);
  if (hands_over) clocks_.rewind();
  const int pid = hands_over ? processes_.front()->node_pid : process.node_pid;
  const Result<int> done = follow_exec(supervisor_.listener(), thread.call, process.pid,
                                       seed_ + static_cast<std::uint64_t>(pid), page_file,
                                       start_->is_replaying() ? stand_in_entry() : 0);
  if (!done) {
    give_up(thread, "cannot be set up: " + done.error().text);
    return false;
  }
  if (*done != 0 && !started_)
    give_up(thread, fmt::format("cannot start {}: {}", program_, std::strerror(*done)));
  if (*done != 0) return false;
  started_ = true;
  const std::string executable =
      host_path_of(files().paths().read_proc_link(fmt::format("/proc/{}/exe", process.pid)));
  run_.host_files().on_executed(executable);
  start_->on_host_file(executable);
  process.runs_shell = is_shell(executable);
  if (hands_over) startup_.hand_over(thread);
  for (auto& other : threads_) {  // execve ends the process's other threads.
    if (other.get() == &thread || other->process != &process || other->exited) continue;
    other->exited = true;
    other->ready = nullptr;
    other->task = Task<void>(nullptr);
  }
  thread.tid = process.pid;
  thread.clear_at_exit = 0;
  process.reads_signals = false;
  async_io_.close_all_of(process);
  return true;
}

/// Returns the next thread that makes an intercepted syscall, or null if `running` dies first.
Thread* Kernel::wait_for_syscall(const Process* running, const PendingClone& pending_clone,
                                 Thread* may_spin) {
  if (start_->is_replaying()) return next_replayed_caller(pending_clone);
  constexpr int one_second_ms = 1000;
  std::optional<SpinWatch> watch;
  if (may_spin && has_several_threads()) watch.emplace(*may_spin);
  const int interval_ms = watch ? watch->interval_ms() : one_second_ms;
  int waited_ms = 0;
  std::vector<StallDetector> detectors;
  for (std::size_t refused = 0;;) {
    pollfd either[2] = {{supervisor_.listener(), POLLIN, 0},
                        {running ? running->pidfd.number() : -1, POLLIN, 0}};
    const int count = ::poll(either, 2, interval_ms);
    seccomp_notif call{};
    if ((either[0].revents & POLLIN) != 0) {
      if (::ioctl(supervisor_.listener(), SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) continue;
      const bool is_answered = start_->on_call(call);
      if (!is_answered && maps_library(call)) {
        emulate_hardware_in_library(listener(), call);
      } else if (!is_answered && !answer_if_refused(call, refused++)) {
        return thread_for(call, pending_clone);
      }
      if (finished_) return nullptr;
      continue;
    }
    if (either[0].revents != 0 || either[1].revents != 0) return nullptr;
    if (count != 0) continue;
    if (watch) watch->check();
    waited_ms += interval_ms;
    if (waited_ms % one_second_ms == 0 && gives_up_on_stall(detectors)) return nullptr;
  }
}

Thread* Kernel::next_replayed_caller(const PendingClone& pending_clone) {
  while (const std::optional<seccomp_notif> call = start_->next_call()) {
    if (!answer_if_refused(*call, 0)) return thread_for(*call, pending_clone);
  }
  return nullptr;
}

bool Kernel::gives_up_on_stall(std::vector<StallDetector>& detectors) {
  if (CancellationScope::is_cancelled() && !threads_.empty()) {
    give_up(*threads_.front(), "was interrupted");
    return true;
  }
  if (detectors.empty()) {
    for (const auto& thread : threads_) detectors.emplace_back(thread->tid);
  }
  for (std::size_t each = 0; each < detectors.size(); ++each) {
    const Thread& thread = *threads_[each];
    const bool waits_for_child = std::any_of(threads_.begin(), threads_.end(), [&](auto& other) {
      return !other->exited && other->vfork_parent == &thread;
    });
    if (thread.in_syscall || thread.exited || waits_for_child) continue;
    const std::string why = detectors[each].explain(run_.limits.spinning_seconds);
    if (why.empty()) continue;
    give_up(thread, why, detectors[each].is_spinning());
    return true;
  }
  return false;
}

/// The thread runs on at once, as if Linux had answered. `earlier` counts the refused calls that
/// came directly before this one.
bool Kernel::answer_if_refused(const seccomp_notif& call, std::size_t earlier) {
  constexpr std::size_t most_in_a_row = 100'000;
  std::optional<Refusal> refusal = find_refusal(call.data.nr);
  if (call.data.nr == SYS_io_setup && async_io_.is_disabled()) {
    refusal = {SYS_io_setup, "io_setup", ENOSYS};
  }
  if (!refusal || call.data.arch != arch::audit_architecture()) return false;
  const std::string name = refusal->name.empty() ? fmt::format("syscall {}", refusal->number)
                                                 : std::string(refusal->name);
  const auto caller = std::ranges::find_if(threads_, [&](const auto& thread) {
    return !thread->exited && thread->tid == static_cast<int>(call.pid);
  });
  const bool is_new = caller == threads_.end();
  refusals_.add(name, refusal->error, is_new ? threads_started_ + 1 : (*caller)->serial,
                clocks_.reached());
  if (earlier >= most_in_a_row) {
    give_up(is_new ? *threads_.front() : **caller, "repeats " + name + ", which Lockstep refuses");
    return true;
  }
  seccomp_notif_resp response{};
  response.id = call.id;
  response.error = -refusal->error;
  send_reply(supervisor_.listener(), response);
  return true;
}

Thread* Kernel::thread_for(const seccomp_notif& call, const PendingClone& pending_clone) {
  const int tid = static_cast<int>(call.pid);
  Thread* found = nullptr;
  for (auto& thread : threads_) {
    if (!thread->exited && thread->tid == tid) found = thread.get();
  }
  if (!found) {
    std::erase_if(threads_, [](auto& thread) {
      return thread->exited && (!thread->task.frame() || thread->task.frame().done());
    });
    found = threads_.emplace_back(std::make_unique<Thread>()).get();
    found->tid = tid;
    found->serial = ++threads_started_;
    found->clear_at_exit = pending_clone.clear_at_exit;
    found->history.lineage = pending_clone.lineage;
    found->process =
        pending_clone.thread_of ? pending_clone.thread_of : add_process(tid, pending_clone.parent);
  }
  found->call = call;
  found->in_syscall = true;
  startup_.on_call(*found);
  if (running_processes_ > run_.limits.processes) {
    give_up(*found, "exceeds the limit of " + std::to_string(run_.limits.processes) + " processes");
  }
  if (++calls_ > run_.limits.calls) {
    give_up(*found, "has made more than " + std::to_string(run_.limits.calls) + " syscalls");
  }
  if (call.data.arch != arch::audit_architecture()) {
    give_up(*found, "is a 32-bit program, which Lockstep does not support");
  }
  return found;
}

Process* Kernel::add_process(int pid, Process* parent) {
  auto process = std::make_unique<Process>();
  process->pid = pid;
  process->start = start_.get();
  process->node_pid = node_pid_of(pid);
  ++running_processes_;
  process->parent = parent;
  if (parent != nullptr) {
    process->user = parent->user;
    process->group = parent->group;
    process->runs_shell = parent->runs_shell;
  } else if (const std::optional<Container>& container = machine_.container) {
    process->user = {container->user, container->user, container->user};
    process->group = {container->group, container->group, container->group};
  }
  process->started = env_.steady_now();
  process->pidfd = Descriptor(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  return processes_.emplace_back(std::move(process)).get();
}

void Kernel::end_thread(Thread& thread) {
  thread.exited = true;
  // Linux clears the word that pthread_join waits for. The futex is simulated, so Lockstep waits
  // until the thread is gone and then wakes the waiters.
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
  // The pidfd can become readable just before the parent has SIGCHLD. Linux does both under one
  // lock, so this waitid, which takes that lock, returns only after both.
  siginfo_t nobody{};
  ::waitid(P_ALL, 0, &nobody, WEXITED | WNOHANG | WNOWAIT);
  process.exited = true;
  process.pidfd.close();
  async_io_.close_all_of(process);
  --running_processes_;
  signals_ = true;  // The parent has received SIGCHLD.
  for (auto& thread : threads_) {
    if (thread->process != &process) continue;
    thread->exited = true;
    thread->ready = nullptr;
    if (thread.get() != caller) thread->task = Task<void>(nullptr);  // Closes borrowed descriptors.
  }
  if (&process != processes_.front().get()) {
    if (is_container()) reparent_orphans(process, processes_);
    if (run_.on_child_ended) run_.on_child_ended(env_, process.node_pid);
    if (!processes_.front()->exited || running_processes_ > 0) return;
  } else if (goes_on_with_orphans()) {
    return;
  }
  if (!std::exchange(finished_, true)) ended_.notify();
}

bool Kernel::goes_on_with_orphans() {
  if (running_processes_ == 0 || is_container() || !run_.keeps_orphans) return false;
  std::vector<int> orphans;
  std::vector<Process*> dying;  // of PR_SET_PDEATHSIG
  for (const auto& process : processes_) {
    if (process->exited) continue;
    if (is_dying(*process)) {
      dying.push_back(process.get());
    } else {
      orphans.push_back(process->node_pid);
    }
  }
  if (orphans.empty() || !run_.keeps_orphans(env_, orphans)) return false;
  for (Process* const process : dying) end_process(*process, nullptr);
  return true;
}

void Kernel::on_stop_signal(sim::StopSignal signal) {
  stop_signal_ = deliver_stop_signal(signal == sim::StopSignal::sigint ? SIGINT : SIGTERM);
  stop_signal_.frame().resume();
}

/// As in a container, only the first process gets the signal. Every thread is blocked in a syscall
/// at this point, so the handler runs at the same instruction in each run.
Task<void> Kernel::deliver_stop_signal(int signal) {
  co_await env_.sleep_for(0s);  // If the node is paused, this waits until it resumes.
  if (!finished_ && !processes_.empty()) start_->finish("it gets a signal while it starts");
  if (finished_ || processes_.empty()) co_return;
  Process& process = *processes_.front();
  if (process.is_stopped) co_return process.deferred_signals.push_back(signal);
  const bool dies = is_fatal(process, signal);
  ::kill(process.pid, signal);
  if (dies) end_process(process, nullptr);
  if (finished_) co_return;
  if (dies) network_.flush();
  signal_sent();
  wake_ready_threads();
}

/// Ends the processes that were killed by the signal just sent.
void Kernel::reap() {
  for (Process* const process : std::exchange(killed_, {})) {
    if (!process->exited) end_process(*process, nullptr);
  }
}

}  // namespace lockstep::programs
