#pragma once
// Follows the order of a directed run, and notes which statements belong to which unit.

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "core/guests.hpp"
#include "core/unit_log.hpp"
#include "programs/deployment/directed/changed_data.hpp"
#include "programs/deployment/directed/job_turns.hpp"
#include "programs/deployment/load/load_generator.hpp"

namespace lockstep::deployment {

/// The scenario's order, or why it does not fit the deployment.
Result<Order> checked_order(const Deployment& deployment, const Guests::Host& host);

class Conductor {
 public:
  Conductor(Order order, const Guests::Host& host, const Deployment& deployment, Nodes& nodes,
            LoadGenerator& load, const EventLog& events, ChangedData data);

  /// The program of the conductor's node. After the order, workers take turns until `finish`.
  Task<void> run(Env& env);
  /// Makes `run` read the changed data and return.
  void finish() { is_finishing_ = true; }
  bool is_finished() const { return is_finished_; }

  /// It must see every visit. Returns true if the thread must yield before its statement.
  bool on_point(sim::Node& client, const std::string& point);
  bool is_delayed(std::size_t visit) const {
    return delays_bytes_ && log_.stop == visit && log_.resumed == never;
  }
  UnitLog complete(EventLog& events);
  void add_problems(Guests::Problems& problems) const;

 private:
  Task<void> tick(Env& env);
  Task<void> follow_order(Env& env);
  /// Returns the index of the last unit that it has run.
  Task<std::size_t> run_rivals(Env& env);
  Task<void> await_faults(Env& env);
  void begin(std::size_t unit);
  void advance_request(std::size_t unit);
  void advance_job(std::size_t unit);
  void stop_at(sim::Node& client, const std::string& statement);
  bool is_open(std::size_t unit) const { return open_.contains(unit); }
  bool is_stopped() const { return log_.stop && log_.resumed == never; }
  bool serves(const std::string& node, const OrderedUnit& request) const;
  std::optional<std::size_t> request_of(const std::string& node, WorldTime at) const;
  bool is_of_rival(const Event& event, bool is_on_its_connection) const;
  WorldTime now() const { return world_->now(); }

  const Order order_;
  const Guests::Host& host_;
  const Deployment& deployment_;
  Nodes& nodes_;
  LoadGenerator& load_;
  const EventLog& events_;
  ChangedData data_;
  sim::World* world_ = nullptr;
  UnitLog log_;
  std::deque<TurnTaker> workers_;
  std::map<std::size_t, TurnTaker*> open_;  // the open units, and who has the turn for each job
  std::vector<std::string> statements_;     // of all visits
  std::size_t next_worker_ = 0;
  sim::Node* stopped_node_ = nullptr;
  NodePause stop_;
  NodePause rival_pause_;
  bool delays_bytes_ = false;
  bool is_finishing_ = false;
  bool is_finished_ = false;
};

}  // namespace lockstep::deployment
