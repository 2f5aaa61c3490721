#pragma once
// One simulated machine with one process on it: its tasks, its clocks, its kernel.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/call_failure.hpp"
#include "env/destruction_order.hpp"
#include "env/env.hpp"
#include "sim/clock.hpp"
#include "sim/disk.hpp"
#include "sim/ring.hpp"

namespace lockstep::sim {

class Channel;
class ClockWatch;
class World;

enum class NodeState : std::uint8_t { up, paused, process_dead, without_power };
constexpr std::string_view name_of(NodeState state) {
  switch (state) {
    case NodeState::up: return "up";
    case NodeState::paused: return "paused";
    case NodeState::process_dead: return "process dead";
    case NodeState::without_power: return "without power";
  }
  return "?";
}

/// What a kernel does with a request for a connection. The client repeats a dropped request.
enum class Admission : std::uint8_t { accept, refuse, drop };

enum class StopSignal : std::uint8_t { sigterm, sigint };

/// When a thread of a real program will wake up by itself.
struct ProgramTimer {
  WorldTime at{};
  /// It is known to be no timer of the runtime, and no short poll.
  bool is_of_program = false;
};

/// Decisions and events of the kernel that only a node with real programs cares about. They are
/// also called while the node is paused.
class KernelHooks {
 public:
  virtual ~KernelHooks() = default;
  /// `queued` connections to that port have arrived and wait for Env::accept.
  virtual Admission admit(NodeId from, Ports ports, std::size_t queued) = 0;
  virtual void on_wall_clock_set() = 0;
  virtual void on_stop_signal(StopSignal /*signal*/) {}
  virtual std::optional<ProgramTimer> next_timer() const { return std::nullopt; }
  virtual bool has_process(std::string_view /*name*/) const { return false; }
  /// Stops or continues the processes of that name, while the node's other processes run.
  virtual void set_paused(std::string_view /*name*/, bool /*is_paused*/) {}
  /// Makes the programs' next call of that sort fail, and then calls `done`. An empty `done`
  /// withdraws the request.
  virtual void fail_next_call(CallFailure /*failure*/, const std::function<void()>& /*done*/) {}
};

/// What faults do to a node, and only real programs notice. It outlives the node's processes.
struct ProgramTrouble {
  // These count the faults in force.
  int failing_syncs = 0;
  int full_disks = 0;
  int removals = 0;  // from its cluster
  int previous_versions = 0;
  std::string time_zone{};  // of the processes that start; empty for the usual one
  /// The power loss at this time left a part of the unsynced writes on the disk.
  std::optional<SteadyTime> torn_at{};
};

/// Invariant: no coroutine of a node that is not `up` ever runs.
class Node final : public Env, public Runtime {
 public:
  /// What the process runs from its start, and again after each restart.
  using Main = std::function<Task<void>(Env&)>;

  Node(World& world, NodeId id, std::string name, Main main, Clock steady, Clock wall);
  ~Node() override;

  // What may happen to it, from outside: never while one of its own coroutines runs. Each is
  // ignored when it makes no sense (pausing the dead).
  /// Stops the process where it stands; its clocks, kernel and sockets go on. Pauses count: each
  /// needs its resume, unless the process dies.
  void pause();
  /// Ends a pause. With the last, all that came due meanwhile happens now, in a random order.
  void resume();
  /// kill -9: memory is lost, the kernel closes the sockets (FIN), files keep what was written.
  void kill();
  /// Memory, unsynced writes and kernel state are lost; peers hear nothing.
  void power_off();
  /// The task that has just reached a step never goes on, and cleans nothing up; the others do.
  void end_thread();
  /// Asks the process to exit. `on_exit` is called when it has ended, for whatever reason. Returns
  /// false, and does nothing, if no process can get the signal or if it already has it.
  bool send_sigterm(std::function<void()> on_exit, StopSignal signal = StopSignal::sigterm);
  /// Makes a simulated process forget the signal. Returns false for a real program, which cannot.
  bool withdraw_sigterm();
  /// The task that is at this step, or else the next to reach it, waits for `end_step_delay`.
  void delay_step(std::string_view step);
  void end_step_delay();
  /// Starts the process again (and the machine, when it was off).
  void start();
  /// The disk comes back empty.
  void wipe_disk() { disk_.wipe(); }
  void slow_down_disk(Duration extra) { disk_.slow_down(extra); }
  void jump_wall(Duration by);
  void set_rate(ClockKind kind, std::int64_t ppb);
  /// Both clocks run `ppb` parts per billion too fast (negative: too slow; above -1e9) until that
  /// drift ends. Of drifts at the same time each changes what the others leave of true speed.
  void begin_drift(std::int64_t ppb);
  /// One that began.
  void end_drift(std::int64_t ppb);
  /// From now on it draws as in a world of that seed.
  void reseed(std::uint64_t seed);

  NodeState state() const { return state_; }
  bool powered() const { return state_ != NodeState::without_power; }
  bool alive() const { return state_ == NodeState::up || state_ == NodeState::paused; }
  /// Counts the lives of the process, from 1.
  std::uint64_t incarnation() const { return incarnation_; }
  const Clock& clock(ClockKind kind) const { return kind == ClockKind::steady ? steady_ : wall_; }
  /// When the machine last lost power, if it ever did.
  std::optional<SteadyTime> lost_power_at() const { return lost_power_at_; }
  /// The caller keeps `hooks` alive until it sets null.
  void set_hooks(KernelHooks* hooks) { hooks_ = hooks; }
  /// Null unless the node runs a real program.
  KernelHooks* hooks() const { return hooks_; }
  ProgramTrouble& program_trouble() { return program_trouble_; }
  bool is_step_delayed() const { return delayed_ != nullptr; }

  /// Says whether the simulated process watches `is_terminating`. A restart resets it.
  void set_handles_sigterm(bool handles) { handles_sigterm_ = handles; }
  /// Whether the process has been sent SIGTERM.
  bool is_terminating() const { return on_exit_ != nullptr; }
  /// Ends the process after the current event. Unlike `kill`, its own coroutines may call this.
  void exit();

  // Env
  NodeId id() const override { return id_; }
  const std::string& name() const override { return name_; }
  SteadyTime steady_now() const override;
  WallTime wall_now() const override;
  Random& random() override { return random_; }
  Task<Result<ConnectionPtr>> connect(NodeId peer, Deadline until) override;
  Task<Result<ConnectionPtr>> connect(NodeId peer, Ports ports, Deadline until) override;
  void listen(std::uint16_t port) override;
  void stop_listening(std::uint16_t port) override;
  void post(NodeId to, Frame frame) override;
  void spawn(Task<void> task) override;
  Disk& disk() override { return disk_; }
  void note(const Note& note) override;

  // For sockets and the world.
  /// Makes this node responsible for a waiter: it is woken here and forgotten here.
  void hold(Waiter& waiter);
  /// Wakes it at `until` on the clock that `until` names.
  void arm(Waiter& waiter, const Deadline& until);
  /// Lets it run now, or as soon as the node is no longer paused.
  void wake(Waiter& waiter);
  /// Whether its kernel answers a connection to `port`. One to no port is always answered, as to a
  /// server that has listened since it began.
  bool listens_on(std::uint16_t port) const;
  Admission admit(NodeId from, Ports ports) const;
  void deliver_connection(ConnectionPtr connection);
  void deliver_datagram(Datagram datagram);
  void add_watch(ClockWatch& watch);
  void remove_watch(ClockWatch& watch);
  World& world() { return world_; }

  // Runtime
  void forget(Waiter& waiter) override;

 private:
  void wake_at(Waiter& waiter, const Deadline& until) override;
  void wake_after_step(Waiter& waiter, std::string_view name) override;
  bool connection_waiting() const override { return connection_waiting_at(0); }
  void park_accept(Waiter& waiter) override { park_accept_at(0, waiter); }
  ConnectionPtr take_connection() override { return take_connection_at(0); }
  bool connection_waiting_at(std::uint16_t port) const override;
  void park_accept_at(std::uint16_t port, Waiter& waiter) override;
  ConnectionPtr take_connection_at(std::uint16_t port) override;
  bool datagram_waiting() const override { return !datagrams_.empty(); }
  void park_datagram(Waiter& waiter) override;
  Datagram take_datagram() override { return datagrams_.pop(); }

  /// Where connections wait to be accepted.
  struct Door {
    Ring<ConnectionPtr> backlog;
    Waiter* accepting = nullptr;
    Door() = default;
    Door(const Door&) = delete;
    Door& operator=(const Door&) = delete;
    ~Door() {
      if (accepting) accepting->listed_at = nullptr;
    }
  };
  const Door& door(std::uint16_t port) const;
  Door& door(std::uint16_t port) { return const_cast<Door&>(std::as_const(*this).door(port)); }

  struct Root {
    Task<void> task;
    bool done = false;

    static void* operator new(std::size_t bytes) { return FrameMemory::take(bytes); }
    static void operator delete(void* root, std::size_t bytes) noexcept {
      FrameMemory::give_back(root, bytes);
    }
  };
  Task<void> guard(Task<void> task, Root* root);
  static void fire(void* waiter);
  void run(Waiter& waiter);
  void resume_coroutine(std::coroutine_handle<> coroutine);
  void schedule(Waiter& waiter, WorldTime at);
  void disarm(Waiter& waiter);
  void end_process();
  void report_exit();
  void hold_at_step();
  void clock_changed(ClockKind kind);
  void drift();
  void enter(NodeState state);

  World& world_;
  NodeId id_;
  std::string name_;
  Main main_;
  Random random_;   // the node's own
  Random machine_;  // the machine's: how long each step takes
  Random waking_;   // the order in which things happen at the end of a pause
  Clock steady_;
  Clock wall_;
  std::vector<std::int64_t> drifts_;  // in force
  NodeState state_ = NodeState::process_dead;
  std::uint32_t pauses_ = 0;  // in force
  bool running_ = false;      // one of its coroutines runs just now
  std::uint64_t incarnation_ = 0;
  std::vector<std::unique_ptr<Root>> tasks_;
  std::size_t finished_ = 0;
  std::vector<Waiter*> parked_;
  Waiter* stepping_ = nullptr;             // who reached a step last, until it goes on
  std::string_view step_;                  // which one
  Door front_;                             // for whoever names no port
  OrderedMap<std::uint16_t, Door> doors_;  // the ports that the process listens on
  bool accepts_any_ = false;               // it has asked for a connection to whichever port
  Ring<Datagram> datagrams_;
  Waiter* listening_ = nullptr;
  std::vector<ClockWatch*> watches_;
  SimDisk disk_;
  std::optional<SteadyTime> lost_power_at_;
  KernelHooks* hooks_ = nullptr;
  ProgramTrouble program_trouble_;
  bool handles_sigterm_ = false;
  std::function<void()> on_exit_;  // set between SIGTERM and the exit
  std::string_view step_to_delay_;
  Waiter* delayed_ = nullptr;  // the task that waits at that step
};

}  // namespace lockstep::sim
