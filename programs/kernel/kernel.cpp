#include "programs/kernel/kernel.hpp"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>

#include "programs/kernel/scheduler.hpp"
#include "programs/kernel/signals.hpp"
#include "sim/world.hpp"

namespace lockstep::programs {

Kernel::Kernel(Env& env, Run& run, Machine& machine, Descriptor page_file)
    : env_(env),
      run_(run),
      machine_(machine),
      supervisor_(*machine.supervisor),
      clocks_(env, std::move(page_file)),
      output_(env, run, supervisor_),
      seed_(env.random().next()),
      is_starting_(std::exchange(machine.is_new, false)),
      network_(*this),
      timers_(*this) {
  // SECCOMP_IOCTL_NOTIF_SET_FLAGS with SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP, which Linux has from 6.6
  // on: whoever we wake runs at once, on this very core.
  ::ioctl(supervisor_.listener(), SECCOMP_IOW(4, std::uint64_t), 1ul);
  for (const int pipe : {supervisor_.output(), supervisor_.errors()}) network_.watch_output(pipe);
  machine_.kernel = this;
  node().set_hooks(this);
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

Task<Result<Ending>> Kernel::run() {
  const Start* const kept = is_starting_ ? supervisor_.kept() : nullptr;
  if (kept && !begin_copy(*kept)) co_return fail(ErrorCode::unsupported, run_.undecided());
  Thread* const first = hear(nullptr, Birth());
  if (first && !first->borrow(1)) {
    give_up(*first, "can't be run: lockstep doctor says what is refused here");
  } else if (first) {
    begin(*first);
  }
  while (!over_) co_await ended_.wait();
  co_await env_.sleep_for(1us);  // whoever told us is on the stack: it can't be destroyed yet
  output_.finish();
  if (!failure_.empty()) co_return fail(ErrorCode::unsupported, failure_);
  co_return supervisor_.ending();
}

bool Kernel::begin_copy(const Start& kept) {
  is_starting_ = false;
  started_ = is_ahead_ = true;
  clocks_.set(kept.clocks);
  calls_ = kept.calls;
  start_.turns = {env_.steady_now()};  // at which it was started
  start_.turns.insert(start_.turns.end(), kept.turns.begin(), kept.turns.end());
  if (supervisor_.start_copy(env_.random())) return true;
  run_.give_up(env_.name() + ": a copy of its program can't be started");
  return false;
}

/// `thread`: makes the first call that is no part of it; null: others run or know of it.
void Kernel::end_start(Thread* thread) {
  is_starting_ = false;
  is_ahead_ = true;
  if (!thread || run_.on_call || run_.start_mode == StartMode::fresh) return;
  Start kept;
  kept.turns = start_.turns;
  kept.clocks = clocks_.state();
  kept.page_file = clocks_.page_file().twin();
  kept.calls = calls_ - 1;
  kept.drawn = std::move(start_.drawn);
  kept.is_repeatable = start_.is_repeatable;
  supervisor_.keep_start(thread->call, std::move(kept));
}

void Kernel::begin(Thread& thread) {
  thread.life = live(thread);
  thread.life.frame().resume();
}

Task<void> Kernel::live(Thread& thread) {
  while (!thread.gone && !over_) {
    while (!thread.stands) co_await thread.woken.wait();
    if (std::exchange(is_ahead_, false)) {
      for (const SteadyTime turn : start_.turns) co_await env_.sleep_until(turn);
      const std::optional<Reply> at_once = clocks_.may_go_on() ? answer_now(thread) : std::nullopt;
      if (at_once && !over_) step(thread, *at_once);
      if (at_once) continue;
    }
    const Reply reply = co_await answer(thread);
    if (over_) break;
    step(thread, reply);
  }
}

/// Waits for the thread's turn, and for whatever its call waits for.
Task<Reply> Kernel::answer(Thread& thread) {
  CallProgress& progress = thread.progress;
  // The program ran in no simulated time, except for its calls. That time passes now.
  const Duration delay = progress.must_wait ? 0s : scheduling_delay(0s);
  co_await run_at(thread, clocks_.reached() + delay);
  if (progress.shared_file == CallProgress::SharedFile::not_used && !progress.must_wait &&
      !progress.reply) {
    progress.reply = answer_now(thread);
  }
  if (progress.shared_file == CallProgress::SharedFile::latency_due) {
    co_await run_at(thread, env_.steady_now() + draw_shared_file_latency(env_.random()));
    progress.shared_file = CallProgress::SharedFile::latency_passed;
    last_shared_file_call_ = node().world().now();
    progress.reply = answer_now(thread);
  }
  if (!progress.reply) {
    progress.reply = co_await find_call(thread.number())->wait(*this, thread);
    thread.ready = nullptr;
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

Duration Kernel::scheduling_delay(Duration if_alone) {
  return has_several_threads() ? draw_scheduling_delay(env_.random()) : if_alone;
}

bool Kernel::has_several_threads() const {
  return std::ranges::count(threads_, false, [](const auto& thread) { return thread->gone; }) > 1;
}

/// Whether another thread of the node could run before the call of this one.
bool Kernel::has_competitor(const Thread& thread) const {
  return std::ranges::any_of(threads_, [&](const auto& other) {
    if (other->gone || other.get() == &thread) return false;
    return has_woken_others_ || other->runs_at <= clocks_.reached();
  });
}

/// With a signal mask of its own, or to read a signalfd, the kernel has to execute the call, which
/// will not block. Other calls fail with EINTR or restart, as signal(7) lists them. ERESTARTSYS
/// leaves that choice to the kernel, which is safe only in the thread that gets the signal.
Reply Kernel::interrupted_reply(const Thread& thread) const {
  if (has_signals_of_its_own(thread) || may_read_signalfd(thread)) return by_kernel;
  constexpr int restart_if_handler_allows = 512;
  const bool restarts = is_restartable(thread) && gets_the_signal(thread, threads_);
  return failed(restarts ? restart_if_handler_allows : EINTR);
}

/// None: it has to wait.
std::optional<Reply> Kernel::answer_now(Thread& thread) {
  const Call* const call = find_call(thread.number());
  const std::optional<Reply> reply = call->now ? call->now(*this, thread) : std::nullopt;
  thread.progress.must_wait = !reply;
  return reply;
}

bool Kernel::must_wait_for(Thread& thread, const Location& file) {
  CallProgress::SharedFile& state = thread.progress.shared_file;
  if (file.storage != Storage::shared || state == CallProgress::SharedFile::latency_passed) {
    return false;
  }
  state = CallProgress::SharedFile::latency_due;
  return true;
}

/// Lets a thread go on from its syscall, until it has to wait or another thread may run first.
void Kernel::step(Thread& thread, Reply reply) {
  std::vector<Thread*> heard;
  for (;;) {
    clocks_.begin_turn();
    heard = let_run(thread, reply);
    if (after_call_) std::exchange(after_call_, nullptr)();
    if (over_) return;
    const bool is_in_time = clocks_.charge_call();
    const bool is_alone = heard.size() == 1 && heard.front() == &thread;
    const bool keeps_turn =
        is_starting_ ? belongs_to_start(thread.number()) : is_in_time && !has_competitor(thread);
    const bool may_go_on = is_alone && !signals_ && keeps_turn;
    const std::optional<Reply> next = may_go_on ? answer_now(thread) : std::nullopt;
    if (over_) return;
    if (!next && is_starting_) end_start(is_alone ? &thread : nullptr);
    if (next && thread.process->is_stopped) thread.progress.reply = next;
    if (!next || thread.process->is_stopped) break;
    if (!is_in_time) {
      start_.turns.push_back(clocks_.reached());
      clocks_.run_ahead();
    }
    reply = *next;
  }
  network_.carry();
  for (Thread* const caller : heard) {
    if (!caller->life.frame()) {
      begin(*caller);
    } else if (caller != &thread) {
      caller->woken.notify();
    }
  }
  look();
}

void Kernel::give_up(const Thread& thread, const std::string& what) {
  failure_ = env_.name() + ": " + name_of(thread.tid) + " (process " +
             std::to_string(thread.process->own_pid) + ") " + what;
  run_.give_up(failure_);
  over_ = true;
  ended_.notify();
}

Task<void> Kernel::ring(Thread& thread, Deadline deadline) {
  co_await env_.sleep_until(deadline);
  thread.woken.notify();
}

Task<bool> Kernel::until(Thread& thread, Deadline deadline) {
  // An epoll with a signalfd must not be looked at once a signal is there: seen from here it isn't
  // ready, and the kernel then takes it off the epoll's list.
  const bool reads_signals = may_read_signalfd(thread);
  thread.interrupted = false;
  if (!reads_signals && thread.ready()) co_return true;
  // A signal can arrive while the thread waits for its turn, before it waits here.
  if (reads_signals || has_signals_of_its_own(thread) || thread.may_have_signal) {
    thread.interrupted = is_interrupted(thread, threads_);
  }
  if (thread.interrupted || (reads_signals && thread.ready())) co_return true;
  const Task<void> alarm = ring(thread, deadline);
  if (deadline != never) alarm.frame().resume();
  while (!clocks_.passed(deadline)) {
    thread.runs_at = clocks_.on_steady_clock(deadline);
    co_await thread.woken.wait();
    // Never on from here at once: whoever woke us is on the stack, and may be our own alarm.
    co_await run_at(thread, env_.steady_now() + scheduling_delay(1us));
    const bool blind = reads_signals && thread.interrupted;
    if (!blind && thread.ready()) {  // as in the kernel, this comes before a signal
      thread.interrupted = false;
      co_return true;
    }
    if (thread.interrupted) co_return true;
  }
  co_return false;
}

Deadline Kernel::socket_deadline(Thread& thread, const Descriptor& file, int option) {
  timeval of_unix_socket{};
  socklen_t size = sizeof of_unix_socket;
  const Socket* const socket = network_.find(file);
  if (!socket) ::getsockopt(file.number(), SOL_SOCKET, option, &of_unix_socket, &size);
  const Duration timeout = socket ? socket->options.timeout(option) : length_of(of_unix_socket);
  thread.progress.has_socket_timeout = timeout > 0s;
  return timeout > 0s ? clocks_.after(timeout) : never;
}

void Kernel::look() {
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
  network_.carry();
  look();
}

Reply Kernel::give(const Thread& thread, const Descriptor& what, bool close_on_exec,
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

bool Kernel::has_own_proc() {
  struct stat of_node{};
  struct stat of_host{};
  ::fstat(files().paths().open("/proc", O_PATH).number(), &of_node);
  ::stat("/proc", &of_host);
  return of_node.st_dev != of_host.st_dev;
}

}  // namespace lockstep::programs
