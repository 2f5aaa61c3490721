#pragma once
// What the kernel is to the real programs of one node, wherever it could make them wait.
//
// Who runs: one thread of the whole World; all others stand in a syscall that has no answer yet. A
// thread runs inside of `let_run` and nowhere else, from its own wake-up in the agenda of the
// World.
//
// Who owns what: run_program's frame owns the Kernel, that owns processes, threads and sockets, and
// a thread or socket owns the task that is its life. Nothing is spawned and nothing is shared: a
// crash, which destroys that one frame, tears all of it down.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "programs/kernel/clocks.hpp"
#include "programs/kernel/output.hpp"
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
  Kernel(Env& env, Run& run, Machine& machine, Descriptor page_file);
  ~Kernel() override;
  Kernel(const Kernel&) = delete;
  Kernel& operator=(const Kernel&) = delete;

  /// Lives as long as the first program. Needs a machine that has just started it, or has kept a
  /// start of it to be copied.
  Task<Result<Ending>> run();

  // For those who answer syscalls.
  Env& env() { return env_; }
  sim::Node& node() { return static_cast<sim::Node&>(env_); }
  Run& shared() { return run_; }
  Clocks& clocks() { return clocks_; }
  Network& network() { return network_; }
  Output& output() { return output_; }
  NodeFiles& files() { return *machine_.files; }
  /// The moment that the running program has reached.
  Instant now() const { return {clocks_.reached(), clocks_.read(CLOCK_REALTIME)}; }
  bool has_disk() const { return why_no_disk().empty(); }
  bool has_pid_namespace() const { return processes_.front()->own_pid != processes_.front()->pid; }
  bool has_own_proc();
  /// Empty: the node has a disk of its own.
  const std::string& why_no_disk() const { return supervisor_.why_no_disk(); }
  Timers& timers() { return timers_; }
  std::vector<std::unique_ptr<Thread>>& threads() { return threads_; }
  std::vector<std::unique_ptr<Process>>& processes() { return processes_; }
  /// The process with that PID in the node, if it runs or is a zombie; else null.
  Process* find_process(int own_pid) const;
  Activity activity() const;
  /// The start of the first program, while it lasts; else null.
  Start* start() { return is_starting_ ? &start_ : nullptr; }
  /// Programs may leave what can't be seen: the next run gets another machine.
  void keep_no_machine() { supervisor_.leave_traces(); }
  /// Counts the waits for futexes: who came first goes first.
  std::uint64_t next_wait() { return ++waits_; }

  /// Waits until `thread.ready()` holds or a signal came; false when the deadline passed first.
  /// What was ready still is when this returns: answer without awaiting anything else.
  Task<bool> until(Thread& thread, Deadline deadline);
  /// The deadline that the socket option `option` sets for the thread's call on `file`.
  Deadline socket_deadline(Thread& thread, const Descriptor& file, int option);
  /// True if the call uses the shared directory and has not waited for the file server yet. Its
  /// function must then return nothing. Other nodes run, and it is called again.
  bool must_wait_for(Thread& thread, const Location& file);
  /// Runs `action` after the kernel has executed the current call, before any other call that could
  /// observe its effect.
  void after_call(std::function<void()> action) { after_call_ = std::move(action); }
  /// The current call may make another thread runnable, which then competes with the caller.
  void may_wake_others() { has_woken_others_ = true; }
  /// Something happened: whoever waits looks whether it was that.
  void look();
  /// Passes on what programs have written, and wakes the threads that wait for it.
  void publish();
  /// Somebody may have got a signal.
  void signal_sent() { signals_ = true; }
  /// The call that the kernel is about to execute kills that process.
  void mark_killed(Process& process) { killed_.push_back(&process); }
  /// Gives the thread a duplicate of `what`, as `number` or else under its lowest free number.
  /// Returns that number, or the error.
  Reply give(const Thread& thread, const Descriptor& what, bool close_on_exec,
             std::optional<int> number = std::nullopt) const;
  /// Ends the run undecided: `what` the thread did is not covered, or went beyond a limit.
  void give_up(const Thread& thread, const std::string& what);

 private:
  sim::Admission admit(NodeId from, Ports ports, std::size_t queued) override;
  void on_wall_clock_set() override { timers_.on_wall_clock_set(); }

  Task<void> live(Thread& thread);
  Task<Reply> answer(Thread& thread);
  Task<void> run_at(Thread& thread, SteadyTime time);
  Duration scheduling_delay(Duration if_alone);
  bool has_several_threads() const;
  bool has_competitor(const Thread& thread) const;
  bool begin_copy(const Start& kept);
  void end_start(Thread* thread);
  void begin(Thread& thread);
  std::optional<Reply> answer_now(Thread& thread);
  void step(Thread& thread, Reply reply);
  std::vector<Thread*> let_run(Thread& thread, const Reply& reply);
  void respond(Thread& thread, const Reply& reply);
  bool exec(Thread& thread);
  Thread* hear(const Process* running, const Birth& birth);
  Thread* place_of(const seccomp_notif& call, const Birth& birth);
  Process* adopt(int pid, Process* parent);
  void end_thread(Thread& thread);
  void end_process(Process& process, const Thread* caller);
  void reap();
  Reply interrupted_reply(const Thread& thread) const;
  Task<void> ring(Thread& thread, Deadline deadline);

  Env& env_;
  Run& run_;
  Machine& machine_;
  Supervisor& supervisor_;
  Clocks clocks_;
  Output output_;
  std::uint64_t seed_;
  std::uint64_t waits_ = 0;
  std::size_t calls_ = 0;
  std::size_t running_processes_ = 0;
  Duration cpu_time_of_ended_processes_{};
  WorldTime last_shared_file_call_{};
  std::uint64_t threads_started_ = 0;
  std::function<void()> after_call_;
  bool has_woken_others_ = false;
  bool signals_ = false;
  bool started_ = false;  // the first program has begun
  bool is_starting_;
  bool is_ahead_ = false;  // it has started, and the World has yet to come to that instant
  Start start_;
  bool over_ = false;
  std::string failure_;
  Signal ended_;
  std::vector<std::unique_ptr<Process>> processes_;  // the first is the node's program
  std::vector<Process*> killed_;
  Network network_;
  std::vector<std::unique_ptr<Thread>> threads_;
  Timers timers_;
};

}  // namespace lockstep::programs
