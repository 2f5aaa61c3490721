#pragma once
// Runs the one order of a directed run, or the many of a live run. Before each of those, it undoes
// the units of the order before, apart from the first ones that both have in common.

#include <optional>
#include <vector>

#include "programs/deployment/directed/conductor.hpp"
#include "programs/deployment/invariants/invariant_schedule.hpp"

namespace lockstep::deployment {

class OrderRunner {
 public:
  struct Parts {
    const Guests::Host& host;
    const Deployment& deployment;
    Nodes& nodes;
    ToolRunner& tools;
    LoadGenerator& load;
    ProbeRunner& probes;
    InvariantSchedule& invariants;
    HttpStubs& stubs;
    const EventLog& events;
    Duration length_of_preparation;
  };

  OrderRunner(Parts parts, Order first);

  /// The program of the conductor's node. After the order of a directed run, the workers take
  /// turns until Conductor::finish.
  Task<void> run(Env& env);
  /// A live run takes an order whenever it is idle. All must have the same loops.
  void submit(Order order) { next_ = std::move(order); }
  /// Undoes nothing and runs no unit, but audits all stores. The result's UnitLog::unwatched has
  /// the tables and keys that any audit of this run could not explain.
  void submit_audit(Order order) {
    submit(std::move(order));
    is_audit_ = true;
  }
  bool is_idle() const { return !next_; }
  /// Whether the next order would begin with the same data as the first one did.
  bool can_undo() const { return can_undo_; }
  Conductor& conductor() { return conductor_; }

 private:
  /// A unit that ran alone, with the state after it.
  struct Mark {
    UnitRun run;
    PhaseChanges changes;
    std::size_t sent_units = 0;
  };

  Task<void> follow(Env& env, ChangedData& data);
  Task<void> audit_stores(Env& env, ChangedData& data);
  Task<void> prepare(Env& env, ChangedData& data);
  std::size_t reusable_marks() const;
  Task<void> run_units(Env& env, ChangedData& data);
  Task<PhaseChanges> end_phase(Env& env, ChangedData& data, Audit audit = Audit::none);
  Task<void> read_data(Env& env, ChangedData& data);
  void add_result(std::size_t unit, const PhaseChanges& changes);
  void note(const Result<void>& result);

  const Parts parts_;
  Conductor conductor_;
  std::optional<Order> next_;
  std::vector<Mark> marks_;
  std::optional<Duration> late_work_of_marks_;
  std::size_t first_phases_ = 0;       // that are never undone
  std::size_t uncompared_phases_ = 0;  // before the compared units of this order
  std::set<std::string> changed_;      // by all units of this order, in lower case
  WallTime compared_since_{};
  std::string error_;
  bool can_undo_ = false;
  bool is_audit_ = false;
};

}  // namespace lockstep::deployment
