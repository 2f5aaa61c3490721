#pragma once
// Nodes of a run that real programs play instead of simulated clients and servers.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/env.hpp"
#include "core/outcome.hpp"
#include "core/pen.hpp"
#include "core/record.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// Those of one run, which outlive its nodes.
class Guests {
 public:
  struct Place {
    std::string name;
    NodeId node{};
  };

  /// What the run lends them.
  struct Host {
    const Scenario& scenario;
    const Record& record;
    Pen& pen;
    std::vector<Place> servers;
    std::vector<Place> resources;
    std::vector<Place> clients;
    /// A client has come to a named step of its protocol, as by Env::step. A fault that waits for
    /// it strikes before that client goes on.
    std::function<void(Env& client, std::string_view step)> reached;
    /// Start each program from scratch, instead of copying one that an earlier run has started.
    bool fresh_start = false;
  };

  /// What went wrong with the programs themselves.
  struct Problems {
    std::vector<ProgramError> errors{};
    std::vector<std::string> warnings{};
    /// Why no pass of this run can be trusted; empty if they can. Violations still count.
    std::string distrust{};
    /// Pauses that stand for CPU time which the programs used but which was not simulated.
    std::vector<Fault> cpu_time_as_pauses{};
  };

  virtual ~Guests() = default;

  /// Called once, before any node begins.
  virtual void arrive(Host host) = 0;
  /// What a server runs, from its start and after each restart.
  virtual Task<void> serve(Env& server, std::size_t number) = 0;
  /// What a client runs, likewise; `process` is its number in the record. True: it failed, and is
  /// started again, as whoever deploys it would.
  virtual Task<bool> play(Env& client, std::int64_t process) = 0;
  /// The run is over, and its record is about to be judged: what only they know is put right there.
  virtual void leave(Record& record) = 0;
  /// Why nothing can be said of this run; empty: all that happened was understood.
  virtual std::string undecided() const = 0;
  /// Called after `leave`.
  virtual Problems problems() const { return {}; }
  /// What the wall clocks show at the start, as the time since 1970. Called after `arrive`.
  virtual std::optional<Duration> start_date() const { return std::nullopt; }
  /// Looks for the reason why two runs of these programs differ. This can be slow.
  virtual Nondeterminism find_nondeterminism() const { return {}; }
  /// Whether a client has been waiting for a lock that nobody has acquired since the faults ended.
  /// The run then continues, although other locks are acquired.
  virtual bool has_unserved_waiter() const { return false; }
  /// Called for each message that one node sends to another on a connection.
  virtual void on_send(NodeId /*from*/, NodeId /*to*/) {}
};

}  // namespace lockstep
