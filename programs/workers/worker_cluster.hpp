#pragma once
// Runs and observes the real programs of one run. A subclass decides which programs those are.

#include <map>
#include <memory>
#include <set>
#include <string>

#include "checker/usage/waits.hpp"
#include "env/guests.hpp"
#include "formats/protocols/output_tail.hpp"
#include "formats/protocols/worker_protocol.hpp"
#include "programs/events/point_watch.hpp"
#include "programs/events/recorder.hpp"
#include "programs/locks/permit_count.hpp"
#include "programs/locks/starvation_check.hpp"
#include "programs/locks/waiters.hpp"
#include "programs/program.hpp"
#include "programs/workers/cpu_time_watch.hpp"
#include "programs/workers/failure_log.hpp"
#include "programs/workers/resource_log.hpp"
#include "programs/workers/rival_supply.hpp"
#include "programs/workers/secret_mask.hpp"
#include "programs/workers/slow_runs.hpp"
#include "programs/workers/tight_loops.hpp"
#include "programs/workers/worker_session.hpp"
#include "sim/world.hpp"

namespace lockstep::workers {

class WorkerCluster : public Guests {
 public:
  void arrive(Host host) override;
  Task<bool> play(Env& client, std::int64_t process) override;
  void leave(Record& record) override;
  std::string undecided() const override { return programs_.undecided(); }
  Problems problems() const override { return problems_; }
  std::optional<Duration> start_date() const override { return start_date_; }
  Nondeterminism find_nondeterminism() const override;
  bool has_unserved_waiter() const override;
  /// Only begins to follow the waiters, and so returns false.
  bool run_after_faults(Duration liveness_bound) override;
  void check_for_starvation(Duration liveness_bound) override {
    find_starved_client(liveness_bound);
    count_permits(liveness_bound);
  }
  std::vector<NodeLog> logs() const override;
  void hide_secrets(Outcome& outcome) override;
  std::string public_text_of(const Frame& frame) const override;

 protected:
  /// Makes the servers known to the programs.
  virtual void introduce_services() = 0;
  virtual programs::Program program_for(const Env& client) const = 0;
  /// The messages in a line that has none of the protocol.
  virtual std::vector<ProtocolMessage> translate(const programs::Line&) { return {}; }
  virtual void handle_line(const programs::Line& line);
  virtual void note_failure(const Env& env, const programs::ExitStatus& ending);
  /// Called when a server has ended by itself. Returns true to start it again.
  virtual bool on_server_exit(Env&, const programs::ExitStatus&) { return false; }
  /// Whether a cluster's own output is enough to check the run, without a lock or an invariant.
  virtual bool has_checked_cluster(const Record&) const { return false; }
  /// Adds what was observed besides the protocol lines, before the run's problems are collected.
  virtual void complete_record(Record& record, EventLog& log);
  virtual events::NodeRole role_of(NodeId node) const;
  /// See PointWatch::Listener and PointWatch::is_delayed.
  virtual bool on_point(Env& client, const std::string& point) {
    return host_->reached_point(client, point);
  }
  virtual bool is_delayed(std::size_t /*visit*/) const { return false; }

  /// For a hold whose line states none; zero if the lock is no semaphore.
  virtual std::int64_t permits_of(const std::string& lock) const;

  void find_starved_client(Duration liveness_bound);
  /// The run must end after this.
  void count_permits(Duration liveness_bound);
  /// Empty for a real server, whose bytes need no translation.
  decltype(programs::Host::codec) server_codec(bool is_simulated);
  /// Remembers when a client last sent a request to the real `server`, and when it got a reply.
  void note_message(NodeId server, NodeId from, NodeId to);
  /// Runs the program of a server until it ends.
  Task<void> run_server(Env& server, programs::Program program);
  /// Counts as progress of the client's process, as a protocol line does.
  void note_activity(NodeId client);
  std::string last_output_of(NodeId node) { return tails_[node].error_message(); }
  std::string last_error_of(NodeId node) { return tails_[node].last_error(); }
  WorldTime last_holds_line() const { return last_holds_line_; }
  bool has_running_client() const { return !unfinished_clients().empty(); }
  bool has_protocol_holds() const { return kinds_seen_.contains(ProtocolMessage::Kind::holds); }
  void attach(Env& env);
  sim::World& world() const { return *world_; }
  WorldTime now() const;
  bool has_world() const { return world_ != nullptr; }
  const Host& host() const { return *host_; }
  programs::Run& programs() { return programs_; }
  events::EventRecorder& recorder() { return events_; }
  const events::PointWatch* points() const { return points_.get(); }
  void hide_in_reports(SecretMask mask) { mask_ = std::move(mask); }
  std::map<std::string, std::string>& node_logs() { return logs_; }
  SlowRunWatch& slow_run_watch() { return slow_run_; }
  const SecretMask& secret_mask() const { return mask_; }
  /// A test reports an uncaught exception at once, and does not wait for its consequences.
  bool has_crashed_in_test() const;
  /// When the programs that have failed will have been started again.
  WorldTime last_restart() const { return last_restart_; }
  locks::LockWatch& lock_watch() { return locks_; }
  locks::StarvationCheck& starvation() { return starvation_; }
  bool ends_in_stack_trace(NodeId node) { return tails_[node].ends_in_stack_trace(); }

 private:
  struct Client {
    locks::UnfinishedClient seen;
    std::unique_ptr<WorkerSession> session{};  // null between two processes, except after a crash
    std::uint64_t incarnation = 0;             // of the node, when the session began
    protocols::ProtocolReader reader{};
    Duration restart_delay{};
    bool finished = false;
    WorldTime started{};
    WorldTime last_release{};
    Event next_file_call{};  // A call becomes an event only when it returns.
  };
  struct LearnedWait {
    std::string lock;
    WorldTime first{};  // attempt
    WorldTime last{};
    bool is_blocked = false;
  };

  /// Returns true when the node's program must start again, or false if it never will.
  Task<bool> wait_until_needed(Env& env);
  /// Returns false unless a fault lets these processes outlive the client's main one.
  bool keep_orphans(Env& env, const std::vector<int>& orphans);
  /// Whether the lock has yet to show that it works after the faults.
  bool awaits_hold() const;
  bool has_learned_waits() const { return !waits_.uses().empty(); }  // only after the faults
  void follow_waiters();
  std::optional<LearnedWait> wait_of(const Client& client) const;
  void note_wait(Client& client, bool is_exiting);
  void stop_if_idle(const Client& client);

  void apply(Client& client, const ProtocolMessage& message, int pid);
  void watch_waits(Client& client, const ProtocolMessage& message);
  /// The state of a client, or of a server that has reported a hold; null for other nodes.
  Client* reporter_of(const programs::Line& line, const protocols::OutputLine& output);
  bool was_refused(const Client& client) const;
  void record_events();
  /// Whether the node runs the application, and is no member of a cluster.
  bool is_plain_client(const Env& env) const;
  void read_stacks(Inspection& inspection);
  void prepare_inspection(Inspection& inspection, Env& client, programs::Program& program);
  void add_to_log(const programs::Line& line);
  std::unique_ptr<programs::Tap> watch_points(Env& env, const programs::ConnectionEnd& end,
                                              std::unique_ptr<programs::Tap> tap);
  void watch_shared_files();
  /// Ends the run if this line shows that a client fails in a tight loop.
  void watch_for_loop(const programs::Line& line, const protocols::OutputLine& output);
  bool had_contact(const Env& client, WorldTime since) const;
  WorkerSession* session_of(NodeId client) const;
  std::vector<locks::UnfinishedClient> unfinished_clients() const;
  LockKeys lock_keys() const;
  std::vector<SuspectedWait> suspected_waits(const LockKeys& keys, WorldTime recently) const;
  void collect_problems(const Record& record);
  void warn_about_waiting(const Record& record);
  void warn_about_output();

  SecretMask mask_;
  events::EventRecorder events_;                // It must outlive the programs' sockets.
  std::unique_ptr<events::PointWatch> points_;  // null if no fault can wait for a point
  programs::Run programs_;
  std::unique_ptr<Host> host_;
  sim::World* world_ = nullptr;  // known once the first node has started
  std::map<NodeId, Client> clients_;
  std::map<NodeId, Client> holding_servers_;
  std::optional<RivalSupply> rivals_;
  mutable Waits waits_{events_.log(), {}};  // It reads the log only when it is asked.
  locks::LockWatch locks_;
  locks::StarvationCheck starvation_{locks_};
  locks::PermitCount permit_count_{locks_};
  std::optional<Starvation> starved_;
  std::map<NodeId, protocols::OutputTail> tails_;
  std::map<std::string, std::string> logs_;  // by node
  ResourceLog resource_;
  FailureLog failures_;
  std::map<NodeId, TightLoopCheck> loops_;
  std::map<NodeId, WorldTime> last_connects_;  // to or from another node
  SlowRunWatch slow_run_;
  CpuTimeWatch cpu_times_;
  std::optional<Duration> start_date_;
  std::vector<std::uint64_t> abandoned_;              // holds of programs that ended
  std::vector<std::uint64_t> unwound_;                // those of them that failed or got SIGTERM
  std::vector<std::uint64_t> replaced_;               // see WorkerSession::take_replaced_holds
  std::vector<NodeSpan> restarts_;                    // of programs that failed
  std::map<std::uint64_t, WorldTime> released_late_;  // see WorkerSession::released_late
  std::set<ProtocolMessage::Kind> kinds_seen_;
  std::map<ProtocolMessage::Kind, std::string> lookalikes_;  // the first of each kind
  WorldTime last_holds_line_{};
  WorldTime last_restart_{};
  std::set<WorldTime> refused_exits_;
  std::set<WorldTime> failed_disk_calls_;
  std::shared_ptr<EventLog> finished_log_;
  bool uses_datagrams_ = false;          // between peers
  bool has_uncaught_exception_ = false;  // after the first hold
  Problems problems_;
};

}  // namespace lockstep::workers
