#pragma once
// The real programs of one run of a deployment: its services, its replicas, its load and its
// checks.

#include <memory>
#include <optional>

#include "programs/deployment/cluster/leader_watch.hpp"
#include "programs/deployment/cluster/log_patterns.hpp"
#include "programs/deployment/cluster/membership_changes.hpp"
#include "programs/deployment/cluster/reported_grants.hpp"
#include "programs/deployment/cluster/server_watch.hpp"
#include "programs/deployment/directed/order_runner.hpp"
#include "programs/deployment/invariants/invariant_schedule.hpp"
#include "programs/deployment/load/load_generator.hpp"
#include "programs/deployment/services/launcher.hpp"
#include "programs/locks/grants.hpp"
#include "programs/locks/lock_watch.hpp"

namespace lockstep::deployment {

class DeploymentCluster final : public Launcher {
 public:
  Task<bool> play(Env& client, std::int64_t process) override;
  bool run_after_faults(Duration liveness_bound) override;
  bool run_experiment(Outcome& experiment) override;
  bool is_cluster_starting() override;
  Problems problems() const override;
  /// Waiting clients are found from their statements, and not from the times of their messages.
  void on_send(NodeId, NodeId) override {}
  bool is_own_server(NodeId node) const override;

 private:
  /// What exists only if the deployment could be loaded.
  struct Parts {
    Parts(const Deployment& loaded, Nodes& members, programs::Run& run, const Record& record,
          const EventLog& events, const HttpStubs& stubs);

    const Deployment& deployment;
    Nodes& nodes;
    ToolRunner tools;
    LoadGenerator load;
    InvariantChecker checker;
    InvariantSchedule invariants;
    LeaderWatch leaders;
    ServerWatch servers;
    ReportedGrants grants;
    MembershipChanges membership;
    LogPatterns log_patterns;
    std::unique_ptr<OrderRunner> orders;  // of a directed run
    Conductor* conductor = nullptr;       // that of `orders`
  };

  void introduce_services() override;
  Task<void> wait_for_turn(Env& env) override;
  std::vector<protocols::ProtocolMessage> translate(const programs::Line& line) override;
  std::int64_t permits_of(const std::string& lock) const override;
  void handle_line(const programs::Line& line) override;
  void note_failure(const Env& env, const programs::ExitStatus& ending) override;
  bool on_server_exit(Env& server, const programs::ExitStatus& ending) override;
  bool has_checked_cluster(const Record& record) const override;
  void complete_record(Record& record, EventLog& event_log) override;
  events::NodeRole role_of(NodeId node) const override;
  bool on_point(Env& client, const std::string& point) override;
  bool is_delayed(std::size_t visit) const override {
    return parts_->conductor && parts_->conductor->is_delayed(visit);
  }

  void watch_wire();
  void add_conductor();
  void record_experiment(Outcome& experiment);
  void start_own_nodes();
  bool has_rounds() const;
  /// Whether the scenario is one of `lockstep test`.
  bool is_in_test() const;
  void note_exit(const Env& server, const programs::ExitStatus& ending, bool is_restarted);
  void give_up(const std::string& why);
  void give_up_if_not_started();
  void handle_server_line(const programs::Line& line, const NodeGroup& service);
  /// A node of a program that is a cluster has failed.
  void note_failure_of_member(const Env& env, const programs::ExitStatus& ending);
  std::string why_not_ready(const ServerGroup& group);
  void give_up_on_cluster(const ServerGroup& group, const std::string& why);
  /// Returns false if the run has become inconclusive.
  bool finish_membership_changes();
  bool awaits_cluster_progress(WorldTime healed) const;
  bool run_while(const std::function<bool()>& condition, Duration longest);
  bool is_starting(bool only_services = false) const;
  Task<void> check_from_start(Env& env);
  Task<void> check_at_end(Env& env, bool allows_no_items);
  /// Returns false if the run has become inconclusive.
  bool await_recovery(WorldTime healed, Duration liveness_bound, bool has_load_ended);
  void settle();
  void note_stalled_load(const EventLog& log, WorldTime healed);
  void note_leaked_lock(const EventLog& log);

  std::unique_ptr<Parts> parts_;
  locks::InferredLocks inferred_;
  std::set<NodeId> launched_;
  std::set<NodeId> active_;  // have had a reply from a service, or printed a hold
  std::map<NodeId, int> failed_starts_;
  // What was left when the time for the recovery ran out.
  std::vector<locks::LockAttempt> stuck_;
  std::optional<LoadRequest> stalled_request_;
  ReplicaRecovery recovery_;
  bool has_own_nodes_ = false;
  bool is_cluster_ready_ = false;
  std::string grant_warning_;
  std::set<std::string> unreadable_services_;
  bool has_sql_connection_ = false;
  std::string useless_redirect_;
  bool load_changed_data_ = false;
};

}  // namespace lockstep::deployment
