#pragma once
// Follows an order, and notes when each unit could work.

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "checker/work/assignment/assignment.hpp"
#include "core/unit_log.hpp"
#include "env/guests.hpp"
#include "programs/deployment/directed/changed_data.hpp"
#include "programs/deployment/directed/job_turns.hpp"
#include "programs/deployment/load/load_generator.hpp"

namespace lockstep::deployment {

bool takes_turns(const Order& order, const std::string& group);

/// The numbers of the first event and the first visit that belong to an order.
struct LogPosition {
  std::size_t event = 0;
  std::size_t visit = 0;
};

class Conductor {
 public:
  Conductor(const Guests::Host& host, const Deployment& deployment, Nodes& nodes,
            LoadGenerator& load, const EventLog& events)
      : host_(host), deployment_(deployment), nodes_(nodes), load_(load), events_(events) {}

  /// Returns when the programs have started, and each worker waits for its turn.
  Task<void> await_programs(Env& env, std::vector<std::string> loops);
  /// The first units of the order have been run before, with these results.
  void start(Order order, std::vector<UnitRun> done);
  /// Runs the unit, and its rivals if it stops. Returns the index of the next unit.
  Task<std::size_t> run_unit(Env& env, std::size_t unit, ChangedData& data);
  void end_order() { log_.is_complete = !is_finishing_; }
  /// Lets the workers take turns until none has a job, or for at most `settle`.
  Task<void> run_remaining_jobs(Env& env);
  Task<void> await_faults(Env& env);
  /// Lets time pass. After the order, the workers take turns meanwhile.
  Task<void> tick(Env& env);
  /// Ends all waiting.
  void finish() { is_finishing_ = true; }
  bool is_finishing() const { return is_finishing_; }

  /// It must see every visit. Returns true if the thread must yield before its statement.
  bool on_point(sim::Node& client, const std::string& point);
  bool is_delayed(std::size_t visit) const {
    return delays_bytes_ && log_.stop == visit && log_.resumed == never;
  }
  const Order& order() const { return order_; }
  UnitLog& log() { return log_; }
  /// The responses of a unit that has ended.
  DataItems responses_of(std::size_t unit) const;
  LogPosition first_position() const;
  /// `events` is the part of the run's log that begins at `first`.
  UnitLog complete(EventLog& events, LogPosition first) const;
  void add_problems(Guests::Problems& problems) const;

 private:
  /// Returns the index of the last unit that it has run.
  Task<std::size_t> run_rivals(Env& env, ChangedData& data);
  Task<void> await_rivals_arrival(Env& env);
  Task<void> resume_stopped_unit(Env& env, std::size_t last_rival);
  void begin(std::size_t unit);
  void begin_extra_job();
  void advance_request(std::size_t unit);
  void advance_job(std::size_t unit);
  bool is_at(const UnitStatement& stop, const std::vector<std::size_t>& visits) const;
  void stop_at(sim::Node& client, const std::string& statement);
  bool is_open(std::size_t unit) const { return open_.contains(unit); }
  bool is_stopped() const { return log_.stop && log_.resumed == never; }
  Duration time_after_answer() const;
  bool serves(const std::string& node, const OrderedUnit& request) const;
  Direction direction() const;
  WorldTime now() const { return world_->now(); }

  const Guests::Host& host_;
  const Deployment& deployment_;
  Nodes& nodes_;
  LoadGenerator& load_;
  const EventLog& events_;
  sim::World* world_ = nullptr;
  std::deque<TurnTaker> workers_;
  std::vector<std::string> statements_;  // of all visits
  bool is_finishing_ = false;
  // The rest belongs to the current order.
  Order order_;
  UnitLog log_;
  LogPosition start_;
  std::map<std::size_t, TurnTaker*> open_;      // the open units, and who has the turn for each job
  std::map<std::size_t, std::size_t> answers_;  // the load's number for each request
  std::size_t next_worker_ = 0;
  sim::Node* stopped_node_ = nullptr;
  NodePause stop_;
  NodePause rival_pause_;
  bool delays_bytes_ = false;
};

}  // namespace lockstep::deployment
