#include "programs/kernel/kernel.hpp"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>

#include "programs/arch/syscalls.hpp"
#include "programs/kernel/scheduler.hpp"
#include "programs/kernel/signals.hpp"
#include "programs/sandbox/fixed_directory.hpp"
#include "sim/world.hpp"

namespace lockstep::programs {
namespace {

/// A thread that polls for a file without sleeping needs the time to pass.
constexpr std::uint32_t most_free_lookups = 1 << 15;

bool may_be_lookup(const Thread& thread) {
  constexpr int changes = O_WRONLY | O_RDWR | O_CREAT | O_TRUNC;
  switch (thread.number()) {
#define LOCKSTEP_CASE(name) case SYS_##name:
    LOCKSTEP_CALLS_THAT_INSPECT_FILES(LOCKSTEP_CASE)
#undef LOCKSTEP_CASE
    case SYS_read: return true;
    case SYS_open: return (thread.integer(1) & changes) == 0;
    case SYS_openat: return (thread.integer(2) & changes) == 0;
    default: return false;
  }
}

}  // namespace

Kernel::Kernel(Env& env, Run& run, Machine& machine, Descriptor page_file,
               std::unique_ptr<Start> start)
    : env_(env),
      run_(run),
      machine_(machine),
      supervisor_(*machine.supervisor),
      start_(std::move(start)),
      clocks_(env, std::move(page_file)),
      output_(env, run, supervisor_, refusals_),
      seed_(env.random().next()),
      startup_(env),
      network_(*this),
      timers_(*this) {
  // This is SECCOMP_IOCTL_NOTIF_SET_FLAGS with SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP (Linux 6.6). A
  // thread that gets its reply then runs immediately, on the same core.
  ::ioctl(supervisor_.listener(), SECCOMP_IOW(4, std::uint64_t), 1ul);
  for (const int pipe : {supervisor_.output(), supervisor_.errors()}) network_.watch_output(pipe);
  machine_.kernel = this;
  machine_.is_new = false;
  node().set_hooks(this);
  start_->attach(*this);
}

Kernel::~Kernel() {
  node().set_hooks(nullptr);
  machine_.kernel = nullptr;
  network_.close();
  supervisor_.end_programs();
}

sim::Admission Kernel::admit(NodeId from, Ports ports, std::size_t queued) {
  return network_.admit(from, ports, queued);
}

Task<Result<ExitStatus>> Kernel::run(std::string program) {
  program_ = std::move(program);
  clocks_.seed_hardware(mix64(seed_));
  Thread* const first = wait_for_syscall(nullptr, PendingClone());
  if (first && !first->borrow(1)) {
    give_up(*first, "cannot run on this machine; run `lockstep doctor` to see why");
  } else if (first) {
    start_thread(*first);
  }
  while (!finished_) co_await ended_.wait();
  // The coroutine that notified `ended_` is still on the stack, and cannot be destroyed yet.
  co_await env_.sleep_for(1us);
  output_.finish();
  if (!failure_.empty()) co_return fail(ErrorCode::unsupported, failure_);
  ExitStatus ending = supervisor_.exit_status();
  if (ending.status != 0 || ending.signal != 0) {
    ending.refused_call = refusals_.before_failure(env_.steady_now());
  }
  co_return ending;
}

void Kernel::start_thread(Thread& thread) {
  thread.task = run_thread(thread);
  thread.task.frame().resume();
}

Task<void> Kernel::run_thread(Thread& thread) {
  while (!thread.exited && !finished_) {
    while (!thread.in_syscall) co_await thread.woken.wait();
    const Reply reply = co_await answer(thread);
    if (finished_) break;
    step(thread, reply);
  }
}

/// Waits for the thread's turn, and then for whatever its syscall waits for.
Task<Reply> Kernel::answer(Thread& thread) {
  CallProgress& progress = thread.progress;
  // The simulation catches up with the cost of the program's syscalls and clock readings.
  const SteadyTime reached = startup_.is_over() ? clocks_.reached() : env_.steady_now();
  const Duration delay = progress.must_wait ? 0s : scheduling_delay(thread, 0s);
  co_await run_at(thread, reached + delay + std::exchange(thread.stall, 0s));
  if (progress.shared_file == CallProgress::SharedFile::not_used && !progress.must_wait &&
      !progress.reply) {
    progress.reply = answer_now(thread);
  }
  if (progress.shared_file == CallProgress::SharedFile::latency_due) {
    shared_file_calls_.before_call(thread);
    co_await run_at(thread, env_.steady_now() + draw_shared_file_latency(env_.random()));
    co_await wait_while_file_call_is_held(thread);
    progress.shared_file = CallProgress::SharedFile::latency_passed;
    last_shared_file_call_ = node().world().now();
    announce_request(thread);
    progress.reply = answer_now(thread);
  }
  if (!progress.reply) {
    thread.history.free_lookups = 0;
    progress.reply = co_await find_syscall(thread.number())->wait(*this, thread);
    thread.ready = nullptr;
    thread.times_out_at = SteadyTime::max();
    if (std::exchange(thread.interrupted, false)) progress.reply = interrupted_reply(thread);
  }
  if (thread.process->is_stopped) co_await run_at(thread, env_.steady_now());
  co_return progress.reply.value_or(by_kernel);
}

/// Lets other threads and nodes run until `time`, and for as long as the process is stopped.
Task<void> Kernel::run_at(Thread& thread, SteadyTime time) {
  for (bool is_first = true; is_first || thread.process->is_stopped; is_first = false) {
    if (!is_first) co_await thread.woken.wait();
    thread.runs_at = time;
    co_await env_.sleep_until(time);
    thread.runs_at = SteadyTime::max();
  }
}

/// It leaves the node's stream alone, so a program's random bytes do not depend on the schedule.
Random Kernel::scheduling_random(Thread& thread) {
  ThreadHistory& history = thread.history;
  return env_.random()
      .fork(seed_)
      .fork(history.lineage)
      .fork(static_cast<std::uint64_t>(thread.number()))
      .fork(history.calls[thread.number()])
      .fork(thread.progress.scheduling_draws++);
}

Duration Kernel::scheduling_delay(Thread& thread, Duration if_alone) {
  if (!startup_.is_over()) return 0s;
  if (!has_several_threads()) return if_alone;
  Random random = scheduling_random(thread);
  return draw_scheduling_delay(random, node().world().options().step_max);
}

void Kernel::consider_preemption(Thread& thread) {
  const bool reads = thread.number() == SYS_read || thread.number() == SYS_recvfrom;
  if (!reads || !startup_.is_over() || !run_.preempts || !run_.preempts(env_)) return;
  Random random = scheduling_random(thread);
  const std::optional<std::int64_t> readings = draw_preemption(random);
  if (!readings) return;
  clocks_.end_turn_after(*readings);
  thread.stall = preemption_time;
}

/// A wrapper that waits for its child does not count.
bool Kernel::has_several_threads() const {
  return std::ranges::count_if(threads_, [](const auto& thread) {
           const bool awaits_child = thread->ready && thread->number() == SYS_wait4;
           return !thread->exited && !(awaits_child && thread->process->runs_shell);
         }) > 1;
}

/// Whether another thread of the node could run before this thread's syscall.
bool Kernel::has_competitor(const Thread& thread) const {
  return std::ranges::any_of(threads_, [&](const auto& other) {
    if (other->exited || other.get() == &thread) return false;
    return has_woken_others_ || other->runs_at <= clocks_.reached();
  });
}

/// If the call has its own signal mask or reads a signalfd, Linux must execute it, and it will not
/// block. Other calls fail with EINTR or restart, as signal(7) lists them. ERESTARTSYS leaves that
/// choice to Linux, which is safe only in the thread that gets the signal.
Reply Kernel::interrupted_reply(const Thread& thread) const {
  if (has_own_signal_mask(thread) || may_read_signalfd(thread)) return by_kernel;
  constexpr int restart_if_handler_allows = 512;
  const bool restarts = is_restartable(thread) && gets_the_signal(thread, threads_);
  return failed(restarts ? restart_if_handler_allows : EINTR);
}

/// Returns nullopt if the syscall has to wait.
std::optional<Reply> Kernel::answer_now(Thread& thread) {
  if (const std::optional<Reply> known = start_->known_reply(thread)) return known;
  const Syscall* const call = find_syscall(thread.number());
  std::optional<Reply> reply = call->now ? call->now(*this, thread) : std::nullopt;
  if (reply) reply->is_lookup = thread.progress.is_lookup;
  thread.progress.must_wait = !reply;
  return reply;
}

bool Kernel::must_wait_for(Thread& thread, const Location& file) {
  CallProgress::SharedFile& state = thread.progress.shared_file;
  if (file.storage != Storage::shared || state == CallProgress::SharedFile::latency_passed) {
    return false;
  }
  start_->finish("it uses the shared directory");
  state = CallProgress::SharedFile::latency_due;
  return true;
}

/// Runs a thread from its current syscall until it has to wait, or another thread may run first.
void Kernel::step(Thread& thread, Reply reply) {
  std::vector<Thread*> callers;
  for (;;) {
    clocks_.begin_turn();
    if (!reply.is_lookup) consider_preemption(thread);
    const bool was_in_series = std::exchange(thread.history.has_looked_up, reply.is_lookup);
    if (!reply.is_lookup || !was_in_series) ++thread.history.calls[thread.number()];
    const bool reads_clock =
        thread.number() == SYS_clock_gettime || thread.number() == SYS_gettimeofday;
    clocks_.resume_streak(reads_clock ? thread.streak : ReadingStreak{});
    callers = resume_thread(thread, reply);
    thread.streak = clocks_.state().streak;
    if (after_call_) std::exchange(after_call_, nullptr)();
    shared_file_calls_.after_turn();
    if (!finished_) start_->after_turn();
    if (finished_) return;
    const bool is_alone = callers.size() == 1 && callers.front() == &thread;
    const bool may_continue = keeps_turn(thread) && is_alone && !signals_ && thread.stall == 0s;
    const std::optional<Reply> next = may_continue ? answer_now(thread) : std::nullopt;
    if (finished_) return;
    if (next && thread.process->is_stopped) thread.progress.reply = next;
    if (!next || thread.process->is_stopped) break;
    reply = *next;
  }
  network_.flush();
  for (Thread* const caller : callers) {
    if (!caller->task.frame()) {
      start_thread(*caller);
    } else if (caller != &thread) {
      caller->woken.notify();
    }
  }
  wake_ready_threads();
}

/// Charges the thread for its next call, and returns whether it may make that call without
/// yielding. A series of lookups counts as one call, because their number depends on the host.
bool Kernel::keeps_turn(Thread& thread) {
  ThreadHistory& history = thread.history;
  if (!startup_.is_over()) return !has_competitor(thread);
  const bool continues_series = !thread.exited && history.has_looked_up && may_be_lookup(thread);
  if (continues_series && history.free_lookups < most_free_lookups) {
    ++history.free_lookups;
    return true;
  }
  return clocks_.charge_call() && !has_competitor(thread);
}

Reply Kernel::refuse(const Thread& thread, int error) {
  refusals_.add(std::string(find_syscall(thread.number())->name), error, thread.serial,
                clocks_.reached());
  return failed(error);
}

void Kernel::give_up(const Thread& thread, const std::string& what, bool is_spinning) {
  failure_ = env_.name() + ": " + name_of(thread.tid) + " (process " +
             std::to_string(thread.process->node_pid) + ") " + what;
  run_.give_up(failure_, is_spinning);
  finished_ = true;
  ended_.notify();
}

Task<void> Kernel::wake_at(Thread& thread, Deadline deadline) {
  co_await env_.sleep_until(deadline);
  thread.woken.notify();
}

Task<bool> Kernel::wait_until(Thread& thread, Deadline deadline) {
  // An epoll instance with a signalfd must not be polled while a signal is pending. From Lockstep's
  // process the signalfd is not readable, so Linux would drop it from the ready list.
  const bool reads_signals = may_read_signalfd(thread);
  thread.interrupted = false;
  if (!reads_signals && thread.ready()) co_return true;
  // A signal can arrive while the thread waits for its turn, before it waits here.
  if (reads_signals || has_own_signal_mask(thread) || thread.may_have_signal) {
    thread.interrupted = is_interrupted(thread, threads_);
  }
  if (thread.interrupted || (reads_signals && thread.ready())) co_return true;
  const Task<void> alarm = wake_at(thread, deadline);
  if (deadline != never) alarm.frame().resume();
  thread.times_out_at = clocks_.on_steady_clock(deadline);
  thread.timeout = thread.times_out_at - env_.steady_now();
  while (!clocks_.passed(deadline)) {
    thread.runs_at = clocks_.on_steady_clock(deadline);
    co_await thread.woken.wait();
    // Always yield here: the waker is still on the stack, and it may be this wait's own alarm.
    co_await run_at(thread, env_.steady_now() + scheduling_delay(thread, 1us));
    const bool must_not_poll = reads_signals && thread.interrupted;
    if (!must_not_poll && thread.ready()) {  // As in Linux, readiness wins over a signal.
      thread.interrupted = false;
      co_return true;
    }
    if (thread.interrupted) co_return true;
  }
  co_return false;
}

Task<void> Kernel::yield_at_point(Thread& thread) {
  const Duration dump = run_.before_request ? std::exchange(thread.stall, 0s) : 0s;
  co_await env_.sleep_for(1us + dump);
  CallProgress& progress = thread.progress;
  while (progress.is_held_back && progress.is_held_back()) co_await env_.sleep_for(1ms);
  progress.must_yield = false;
}

Deadline Kernel::socket_deadline(Thread& thread, const Descriptor& file, int option) {
  timeval of_unix_socket{};
  socklen_t size = sizeof of_unix_socket;
  const Socket* const socket = network_.find(file);
  if (!socket) ::getsockopt(file.number(), SOL_SOCKET, option, &of_unix_socket, &size);
  const Duration timeout = socket ? socket->options.timeout(option) : to_duration(of_unix_socket);
  thread.progress.has_socket_timeout = timeout > 0s;
  return timeout > 0s ? clocks_.deadline_after(timeout) : never;
}

void Kernel::wake_ready_threads() {
  const bool signals = std::exchange(signals_, false);
  has_woken_others_ = false;
  for (std::size_t each = 0; each < threads_.size(); ++each) {
    Thread& thread = *threads_[each];
    thread.may_have_signal |= signals;
    if (!thread.ready || thread.process->is_stopped) continue;
    if (signals && is_interrupted(thread, threads_)) thread.interrupted = true;
    if (thread.interrupted || thread.ready()) thread.woken.notify();
  }
}

void Kernel::publish() {
  network_.flush();
  wake_ready_threads();
}

Reply Kernel::install_descriptor(const Thread& thread, const Descriptor& what, bool close_on_exec,
                                 std::optional<int> number) const {
  seccomp_notif_addfd add{};
  add.id = thread.call.id;
  add.srcfd = static_cast<std::uint32_t>(what.number());
  add.newfd = static_cast<std::uint32_t>(number.value_or(0));
  add.flags = number ? SECCOMP_ADDFD_FLAG_SETFD : 0;
  add.newfd_flags = close_on_exec ? O_CLOEXEC : 0;
  int given = 0;
  while ((given = ::ioctl(supervisor_.listener(), SECCOMP_IOCTL_NOTIF_ADDFD, &add)) < 0 &&
         errno == EINTR) {
  }
  return given < 0 ? failed(errno) : Reply{given};
}

std::string Kernel::host_path_of(const std::string& path) const {
  return machine_.container ? machine_.container->host_path(path) : real_path_of(path);
}

std::string Kernel::real_path_of(const std::string& path) const {
  if (machine_.real_directory.empty()) return path;
  return real_path_behind(path, machine_.real_directory).value_or(path);
}

void Kernel::use_real_directory(const Thread& thread) {
  if (machine_.real_directory.empty()) return;
  run_.attempt->needs_real_directories = run_.attempt->must_start_over = true;
  give_up(thread, "must start again");
  node().world().stop();
}

bool Kernel::has_own_proc() {
  struct stat of_node{};
  struct stat of_host{};
  ::fstat(files().paths().open("/proc", O_PATH).number(), &of_node);
  ::stat("/proc", &of_host);
  return of_node.st_dev != of_host.st_dev;
}

}  // namespace lockstep::programs
