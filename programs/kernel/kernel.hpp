#pragma once
// The simulated kernel of one node. It answers the intercepted syscalls of the node's programs.
//
// Scheduling: only one thread of the whole simulation runs at a time. All others are blocked in a
// syscall that has no reply yet. A thread runs only inside `resume_thread`, which is reached from
// the thread's own wake-up in the simulation's event queue.
//
// Ownership: the coroutine frame of run_program owns the Kernel. The Kernel owns the processes,
// threads and sockets, and each thread or socket owns its task. Nothing is detached or shared, so a
// crash tears everything down by destroying that one frame.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "programs/copies/start.hpp"
#include "programs/kernel/async_io.hpp"
#include "programs/kernel/clocks.hpp"
#include "programs/kernel/output.hpp"
#include "programs/kernel/refusal_log.hpp"
#include "programs/kernel/shared_file_calls.hpp"
#include "programs/kernel/sqlite_calls.hpp"
#include "programs/kernel/stall_detector.hpp"
#include "programs/kernel/startup.hpp"
#include "programs/kernel/thread.hpp"
#include "programs/kernel/timers.hpp"
#include "programs/net/network.hpp"
#include "programs/program.hpp"
#include "programs/sandbox/machine.hpp"
#include "programs/syscalls/table.hpp"
#include "sim/node.hpp"

namespace lockstep::programs {

class Kernel final : private sim::KernelHooks {
 public:
  Kernel(Env& env, Run& run, Machine& machine, Descriptor page_file, std::unique_ptr<Start> start);
  ~Kernel() override;
  Kernel(const Kernel&) = delete;
  Kernel& operator=(const Kernel&) = delete;

  /// Runs until the node's first process ends. The machine must have just started that process.
  Task<Result<ExitStatus>> run(std::string program);

  // The interface for the syscall handlers.
  Env& env() { return env_; }
  sim::Node& node() { return static_cast<sim::Node&>(env_); }
  Run& shared_run() { return run_; }
  Clocks& clocks() { return clocks_; }
  Network& network() { return network_; }
  Output& output() { return output_; }
  NodeFiles& files() { return *machine_.files; }
  /// The moment that the running program has reached.
  Instant now() const { return {clocks_.reached(), clocks_.read(CLOCK_REALTIME)}; }
  bool has_disk() const { return why_no_disk().empty(); }
  bool has_pid_namespace() const { return processes_.front()->node_pid != processes_.front()->pid; }
  bool has_own_proc();
  bool is_container() const { return machine_.container.has_value(); }
  std::string host_path_of(const std::string& path) const;
  /// The path without the fixed directory (sandbox/fixed_directory.hpp).
  std::string real_path_of(const std::string& path) const;
  /// If the node has such a directory, the run starts over without it.
  void use_real_directory(const Thread& thread);
  /// Why the node has no private file system; empty if it has one.
  const std::string& why_no_disk() const { return supervisor_.why_no_disk(); }
  Timers& timers() { return timers_; }
  AsyncIo& async_io() { return async_io_; }
  SqliteCalls& sqlite_calls() { return sqlite_calls_; }
  std::vector<std::unique_ptr<Thread>>& threads() { return threads_; }
  std::vector<std::unique_ptr<Process>>& processes() { return processes_; }
  /// The process with that PID in the node, if it runs or is a zombie; else null.
  Process* find_process(int node_pid) const;
  Activity activity() const;
  Start& start() { return *start_; }
  Startup& startup() { return startup_; }
  /// Numbers the futex waits, so that waiters are woken in the order of their arrival.
  std::uint64_t next_wait() { return ++waits_; }

  /// Waits until `thread.ready()` is true or a signal arrives. Returns false if the deadline passes
  /// first. The condition still holds on return, so the caller must reply without another co_await.
  Task<bool> wait_until(Thread& thread, Deadline deadline);
  /// The deadline that the socket option `option` sets for the thread's call on `file`.
  Deadline socket_deadline(Thread& thread, const Descriptor& file, int option);
  /// True if the call uses the shared directory and has not waited for the file server yet. The
  /// handler must then return nullopt. Other nodes run, and the handler is called again.
  bool must_wait_for(Thread& thread, const Location& file);
  bool must_wait_to_read(Thread& thread, const Location& file) {
    return !files().is_unchanged_copy(file) && must_wait_for(thread, file);
  }
  /// Runs `action` after Linux has executed the current call, before any other call that could
  /// observe its effect.
  void after_call(std::function<void()> action) { after_call_ = std::move(action); }
  /// The current call may make another thread runnable, which then competes with the caller.
  void may_wake_others() { has_woken_others_ = true; }
  /// Checks the condition of each waiting thread, and wakes those that can continue.
  void wake_ready_threads();
  /// Passes on what programs have written, and wakes the threads that wait for it.
  void publish();
  /// Notes that a thread of the node may have received a signal.
  void signal_sent() { signals_ = true; }
  bool may_have_signal(const Thread& thread) const { return signals_ || thread.may_have_signal; }
  /// Lets a stopped process run again, and delivers the signals that it has missed.
  void continue_process(Process& process);
  /// Notes that the call that Linux is about to execute will kill the process.
  void mark_killed(Process& process) { killed_.push_back(&process); }
  /// Gives the thread a duplicate of `what`, as `number` or else as its lowest free descriptor.
  /// Returns that number, or the error.
  Reply install_descriptor(const Thread& thread, const Descriptor& what, bool close_on_exec,
                           std::optional<int> number = std::nullopt) const;
  /// Tells Run::before_request that the thread is about to send something.
  void announce_request(Thread& thread);
  /// Lets a fault or a rival come before the call of a thread that has CallProgress::must_yield.
  Task<void> yield_at_point(Thread& thread);
  /// The descriptor from which the syscalls of the node's threads are received.
  int listener() const { return supervisor_.listener(); }
  /// The reply to a call that Linux could execute, but Lockstep does not.
  Reply refuse(const Thread& thread, int error);
  /// Ends the run as UNKNOWN. `what` describes the thread's unsupported call or exceeded limit.
  void give_up(const Thread& thread, const std::string& what, bool is_spinning = false);

 private:
  sim::Admission admit(NodeId from, Ports ports, std::size_t queued) override;
  void on_wall_clock_set() override { timers_.on_wall_clock_set(); }
  void on_stop_signal(sim::StopSignal signal) override;
  std::optional<sim::ProgramTimer> next_timer() const override;
  void fail_next_call(CallFailure failure, const std::function<void()>& done) override {
    if (run_.on_call_failure) run_.on_call_failure(env_, failure, done);
  }
  Task<void> deliver_stop_signal(int signal);
  Task<void> wait_while_file_call_is_held(Thread& thread);
  bool has_process(std::string_view name) const override;
  void set_paused(std::string_view name, bool is_paused) override;
  std::vector<Process*> processes_named(std::string_view name) const;
  Task<void> continue_processes(std::string name);

  Task<void> run_thread(Thread& thread);
  Task<Reply> answer(Thread& thread);
  Task<void> run_at(Thread& thread, SteadyTime time);
  Random scheduling_random(Thread& thread);
  Duration scheduling_delay(Thread& thread, Duration if_alone);
  bool has_several_threads() const;
  void consider_preemption(Thread& thread);
  bool has_competitor(const Thread& thread) const;
  void start_thread(Thread& thread);
  std::optional<Reply> answer_now(Thread& thread);
  void step(Thread& thread, Reply reply);
  bool keeps_turn(Thread& thread);
  std::vector<Thread*> resume_thread(Thread& thread, const Reply& reply);
  void respond(Thread& thread, const Reply& reply);
  bool exec(Thread& thread);
  Thread* wait_for_syscall(const Process* running, const PendingClone& pending_clone,
                           Thread* may_spin = nullptr);
  Thread* next_replayed_caller(const PendingClone& pending_clone);
  bool gives_up_on_stall(std::vector<StallDetector>& detectors);
  bool answer_if_refused(const seccomp_notif& call, std::size_t earlier);
  Thread* thread_for(const seccomp_notif& call, const PendingClone& pending_clone);
  Process* add_process(int pid, Process* parent);
  void end_thread(Thread& thread);
  void end_process(Process& process, const Thread* caller);
  bool goes_on_with_orphans();
  void reap();
  Reply interrupted_reply(const Thread& thread) const;
  Task<void> wake_at(Thread& thread, Deadline deadline);

  Env& env_;
  Run& run_;
  Machine& machine_;
  Supervisor& supervisor_;
  std::unique_ptr<Start> start_;
  Clocks clocks_;
  RefusalLog refusals_;
  Output output_;
  std::uint64_t seed_;
  Startup startup_;
  std::uint64_t waits_ = 0;
  std::size_t calls_ = 0;
  std::size_t running_processes_ = 0;
  Duration cpu_time_of_ended_processes_{};
  WorldTime last_shared_file_call_{};
  std::uint64_t threads_started_ = 0;
  std::function<void()> after_call_;
  bool has_woken_others_ = false;
  bool signals_ = false;
  std::string program_;   // its first word, for an error
  bool started_ = false;  // The first execve has succeeded.
  bool finished_ = false;
  std::string failure_;
  Signal ended_;
  std::vector<std::unique_ptr<Process>> processes_;  // The first one is the node's main process.
  std::vector<Process*> killed_;
  Network network_;
  std::vector<std::unique_ptr<Thread>> threads_;
  Timers timers_;
  AsyncIo async_io_{*this};
  SharedFileCalls shared_file_calls_{*this};
  SqliteCalls sqlite_calls_{*this};
  Task<void> stop_signal_{nullptr};
  std::vector<Task<void>> continuations_;
};

}  // namespace lockstep::programs
