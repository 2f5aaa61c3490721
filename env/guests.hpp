#pragma once
// The interface through which real programs replace the simulated clients and servers of a run.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "core/record.hpp"
#include "core/scenario.hpp"
#include "env/env.hpp"
#include "env/pen.hpp"

namespace lockstep {

struct RunAttempt;

/// The real programs of one run. This object outlives the run's nodes.
class Guests {
 public:
  struct Place {
    std::string name;
    NodeId node{};
  };

  /// The parts of the run that the programs may use.
  struct Host {
    const Scenario& scenario;
    const Record& record;
    Pen& pen;
    std::vector<Place> servers;
    std::vector<Place> resources;
    std::vector<Place> clients;
    /// Reports that a client has reached a named protocol step, like Env::step. A fault that waits
    /// for this step is injected before the client continues.
    std::function<void(Env& client, std::string_view step)> reached;
    /// Start each program from scratch, instead of copying one that an earlier run has started.
    bool fresh_start = false;
    /// Reports that a client is at a point (core/point.hpp). Returns true if a fault is injected
    /// there, for which the client must yield. It is empty if no fault can wait for a point.
    std::function<bool(Env& client, const std::string& point)> reached_point{};
    /// Gives a server that holds a lock itself a number in Record::processes.
    std::function<std::int64_t(Env& server)> begin_process{};
    Inspection* inspection = nullptr;
    /// Sets Belief::permits of the newest hold.
    std::function<void(std::int64_t permits)> declare_permits{};
    RunAttempt* attempt = nullptr;
    bool is_live = false;  // The run follows one order after the other, see `run_experiment`.
  };

  /// What went wrong with the programs themselves.
  struct Problems {
    std::vector<ProgramError> errors{};
    std::vector<std::string> warnings{};
    /// Why no pass of this run can be trusted; empty if they can. Violations still count.
    std::string distrust{};
    /// Pauses that stand for CPU time which the programs used but which was not simulated.
    std::vector<Fault> cpu_time_as_pauses{};
    /// An application had neither an invariant nor a lock. Any other reason for distrust comes
    /// first.
    bool has_nothing_to_check = false;
    bool has_spinning_thread = false;  // That is why the run is `undecided`.
  };

  virtual ~Guests() = default;

  /// Called once, before any node starts.
  virtual void arrive(Host host) = 0;
  /// The main coroutine of a server. It runs at the start and after each restart.
  virtual Task<void> serve(Env& server, std::size_t number) = 0;
  /// The main coroutine of a client. `process` is its number in the record. Returns true if the
  /// program failed. It is then restarted, as a process supervisor would do.
  virtual Task<bool> play(Env& client, std::int64_t process) = 0;
  /// Called after the run and before the checkers. Corrects the record with facts that only the
  /// programs' side knows.
  virtual void leave(Record& record) = 0;
  /// Why the run is inconclusive. Empty if everything that happened was understood.
  virtual std::string undecided() const = 0;
  /// Called after `leave`.
  virtual Problems problems() const { return {}; }
  /// The wall-clock time at the start, as the time since 1970. Called after `arrive`.
  virtual std::optional<Duration> start_date() const { return std::nullopt; }
  /// Looks for the reason why two runs of these programs differ. This can be slow.
  virtual Nondeterminism find_nondeterminism() const { return {}; }
  /// Whether a client has been waiting for a lock that nobody has acquired since the faults ended.
  /// The run then continues, although other locks are acquired.
  virtual bool has_unserved_waiter() const { return false; }
  /// Called when the faults have ended. Returns true if it has run the rest of the simulation
  /// itself, in which clients had `liveness_bound` to make progress.
  virtual bool run_after_faults(Duration /*liveness_bound*/) { return false; }
  /// Called for each message that one node sends to another on a connection.
  virtual void on_send(NodeId /*from*/, NodeId /*to*/) {}
  /// Whether a cluster of servers is still starting. The run's duration begins after that.
  virtual bool is_cluster_starting() { return false; }
  /// Called last. If a client has not got a lock that others have had, the run continues until it
  /// is known whether that was only bad luck.
  virtual void check_for_starvation(Duration /*liveness_bound*/) {}
  /// Called instead of the rest of the run. The programs cannot continue afterwards.
  virtual void freeze(Freeze& /*request*/) {}
  /// Called instead of the rest of a live run, once for each order. It undoes the order before, and
  /// fills in the record of `experiment`. Returns false if no further order can follow.
  virtual bool run_experiment(Outcome& /*experiment*/) { return false; }
  /// Empty unless the run has a trace.
  virtual std::vector<NodeLog> logs() const { return {}; }
  /// Called after the checkers, so that hiding a secret cannot change a verdict.
  virtual void hide_secrets(Outcome& /*outcome*/) {}
  /// A message's content without secrets. Unlike its description, it needs no trace.
  virtual std::string public_text_of(const Frame& frame) const { return frame->describe(); }
  /// Whether the node is a member of a cluster, and runs a command of the user.
  virtual bool is_own_server(NodeId /*node*/) const { return false; }
};

}  // namespace lockstep
