#pragma once
// Sends the load of a deployment from nodes of its own, which no fault targets.

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "core/application_log.hpp"
#include "core/events.hpp"
#include "core/order.hpp"
#include "core/program_run.hpp"
#include "core/scenario.hpp"
#include "programs/deployment/load/http_client.hpp"
#include "programs/deployment/nodes.hpp"
#include "programs/deployment/recorded/suite_watch.hpp"
#include "programs/deployment/services/store_connection.hpp"

namespace lockstep::deployment {

/// The node of all senders that run no command.
constexpr const char* http_load_node = "load";

/// The request that makes a replica load its routes asks for this path, which does not exist.
constexpr const char* warm_up_path = "/lockstep/warms/up/";

/// How long one request of the load can take, with all its steps and retries.
Duration longest_request(const Load& load);

class LoadGenerator {
 public:
  struct Origin {
    std::size_t load = 0;  // its index
    std::string id{};
    OrderedUnit unit{};
  };
  struct Response {
    std::size_t step = 0;  // 0 if the load has only one
    std::string status{};  // or how the command ended
    std::string location{};
    std::string body{};
  };
  /// What has become of a unit of an order.
  struct Answer {
    bool has_ended = false;
    bool was_refused = true;
    std::vector<Response> responses{};
  };

  LoadGenerator(const Deployment& deployment, Nodes& nodes, programs::Run& run, ToolRunner& tools)
      : deployment_(deployment),
        nodes_(nodes),
        run_(run),
        tools_(tools),
        progress_(deployment.loads.size()) {}

  /// Replicas for which this is true are avoided as paused ones are.
  std::function<bool(const sim::Node&)> is_cut_off = [](const sim::Node&) { return false; };

  /// Chooses the loads and the warm-up. Call it before `start`.
  Result<void> configure(const ProgramRun& programs);
  /// Adds the senders. They begin when all programs have started.
  void start(sim::World& world, Duration start_date, TrafficPattern pattern, bool ensures_rivals);
  /// Before `start`, this makes the senders wait for `send`.
  void direct() { is_directed_ = true; }
  bool awaits_orders() const { return std::ssize(ordered_senders_) == senders_; }
  /// Begins the setup of the unit's sender, which `send` needs.
  void set_up_sender_of(const OrderedUnit& request);
  bool is_set_up(const OrderedUnit& request) const;
  /// Returns the number of the unit, which counts from 0.
  std::size_t send(const OrderedUnit& request);
  std::size_t sent_units() const { return ordered_.size(); }
  const Answer& answer_to(std::size_t unit) const { return ordered_.at(unit).answer; }
  /// Forgets all later units, with the cookies and the values that they got. They must have ended.
  void keep_first_units(std::size_t count);
  void end_orders() { has_orders_ = false; }
  /// In rounds, the senders wait for this call before each request.
  void begin_round() { ++round_; }
  void end_rounds() { has_rounds_ = false; }
  bool is_idle() const {
    return std::ranges::all_of(progress_, [](const Progress& one) { return one.open == 0; }) &&
           queued_ == 0;
  }
  /// From now on, no request goes to a paused replica.
  void avoid_paused_replicas() { avoids_paused_ = true; }
  /// From now on, each replica that gets HTTP requests must serve one.
  void expect_recovery();
  bool awaits_recovery() const { return !is_finished() && !unrecovered_.empty(); }
  /// Lets the open requests finish, and begins no new ones.
  void stop() { is_stopped_ = true; }
  /// Ends the commands that are still running. Their results stay unknown.
  void abandon();

  /// Whether there was a load, and it has made all its requests.
  bool is_finished() const { return has_begun_ && senders_ == 0; }
  bool has_begun() const { return has_begun_; }
  const std::vector<LoadRequest>& requests() const { return requests_; }
  /// One for each request.
  const std::vector<Origin>& origins() const { return origins_; }
  std::vector<LoadEvidence> evidence(const EventLog& log) const;
  std::size_t files_of_warm_up() const { return files_of_warm_up_; }
  /// Whether the requests of a load that used to succeed have only hung or timed out since then.
  bool hangs_since(WorldTime time) const;
  /// The latest finished request of a load that used to succeed, but has not since then; or null.
  const LoadRequest* failing_since(WorldTime time) const;
  /// Why a sender's setup last failed; empty if none did.
  const std::string& setup_error() const { return setup_error_; }
  /// Set if every request that succeeded was redirected to another page, such as a login form.
  std::string redirected_page() const { return has_direct_success_ ? "" : page_; }
  /// Call it when the time for the recovery is over.
  ReplicaRecovery recovery() const;

 private:
  struct Unrecovered {
    std::int64_t failures = 0;
    std::string symptom = "it no longer accepts connections";
  };

  struct Progress {
    bool is_active = true;
    bool is_silent = false;
    std::int64_t sent = 0;
    std::int64_t open = 0;
    bool has_overlapped = false;
    std::optional<WorldTime> last_success{};
    WorldTime last_prompt_end{};  // of a request that had a result, or failed quickly
    WorldTime last_end{};
    std::size_t last_request = 0;  // that has ended
    std::string node_of_tests{};
    Words failures_of_tests{};
  };
  struct Sender {
    Env& env;
    const Load& load;
    Variables values{};  // of the placeholders
    Variables cookies{};
    bool is_set_up = false;
    std::string replica{};  // that an order has chosen
    Answer answer{};        // to its latest request, only in a directed run
    /// For recorded statements, by service and database. The sender's copies share them.
    std::shared_ptr<std::map<std::string, StoreConnection>> stores =
        std::make_shared<std::map<std::string, StoreConnection>>();
  };
  /// A unit of an order, with all that is needed to forget it.
  struct Ordered {
    OrderedUnit unit;
    Variables values;  // of its sender, before it
    Variables cookies;
    std::size_t requests = 0;                                        // before it
    std::optional<std::pair<std::size_t, LoadRequest>> continued{};  // by a later step
    Answer answer{};
  };

  Result<void> select(const LoadNumbers& loads, bool silences_others);
  Task<void> warm_up(Env& env);
  Task<void> send_ordered(std::size_t number);
  const Ordered* earlier_unit(std::size_t number, std::size_t step) const;
  Sender& sender_of(const OrderedUnit& request) const;
  Task<void> run_sender(Env& env, std::size_t number, std::int64_t sender_number);
  Task<void> wait_for_round(Env& env);
  Task<void> send_at_intervals(Sender& sender, OrderedUnit own);
  Task<void> follow_orders(Sender& sender, OrderedUnit own);
  /// Returns the index of the new request.
  std::size_t add_request(const Load& load, const OrderedUnit& unit);
  Task<void> make_request(Sender& sender, OrderedUnit unit, std::size_t index);
  void note_end(std::size_t index, Progress& progress);
  Task<void> set_up(Sender& sender);
  Task<void> send_request(Sender& sender, std::size_t index);
  Task<HttpAnswer> send_step(Sender& sender, HttpStep step, NodeId replica);
  Task<void> run_command(Sender& sender, std::size_t index);
  Task<void> send_recording(Sender& sender, OrderedUnit own);
  Task<bool> send_with_needs(Sender& sender, OrderedUnit unit, std::set<std::size_t>& sent);
  Task<void> send_recorded(Sender& sender, std::size_t index);
  Task<HttpAnswer> send_statement(Sender& sender, RecordedRequest request, Variables values);
  Task<Result<ToolResult>> run_tests(Sender& sender, std::size_t index);
  void connect_tests(NodeId tests);
  Task<void> end_silent_tests(Env& tests, std::size_t load);
  void add_recording(std::size_t load, const EventLog& log, LoadEvidence& evidence) const;
  void note_recovery(NodeId replica, WorldTime sent, const std::string& text,
                     const HttpAnswer& answer);
  static Response response_in(const HttpAnswer& answer, std::size_t step);
  Task<void> wait_before_retry(Env& env, std::int64_t retries);
  Duration time_to_next_request(Env& env, const Load& load);
  bool is_stalled(NodeId node) const;
  NodeId next_replica(const Sender& sender) { return next_replica(sender, sender.load); }
  NodeId next_replica(const Sender& sender, const Load& load);
  bool have_programs_started();

  const Deployment& deployment_;
  Nodes& nodes_;
  programs::Run& run_;
  ToolRunner& tools_;
  sim::World* world_ = nullptr;
  std::vector<NodeId> own_nodes_;
  std::vector<Progress> progress_;  // of each load
  std::vector<LoadRequest> requests_;
  std::vector<Origin> origins_;
  bool is_directed_ = false;
  std::map<std::pair<std::size_t, std::size_t>, Sender*> ordered_senders_;  // by load and number
  std::set<const Sender*> busy_senders_;  // of commands, whose nodes run one program at a time
  std::deque<Ordered> ordered_;
  SuiteWatch suites_;
  WorldTime last_message_of_tests_{};
  bool is_sending_statement_ = false;
  enum class WarmUp : std::uint8_t { none, due, running } warm_up_ = WarmUp::none;
  std::size_t files_of_warm_up_ = 0;
  bool has_orders_ = true;
  std::string setup_error_;
  std::map<NodeId, Unrecovered> unrecovered_;
  WorldTime healed_ = WorldTime::max();
  std::size_t turn_ = 0;
  std::int64_t senders_ = 0;
  std::string page_;
  WorldTime all_ran_at_{};     // when a sender last saw no paused replica
  WorldTime all_served_at_{};  // and no service that was down
  std::uint64_t round_ = 0;
  std::int64_t queued_ = 0;  // senders that wait for their turn in a serial round
  bool has_rounds_ = false;
  bool is_serial_ = false;
  bool ensures_rivals_ = false;
  bool avoids_paused_ = false;
  bool sends_bursts_ = false;
  bool has_direct_success_ = false;
  bool has_begun_ = false;
  bool expects_recovery_ = false;
  bool is_stopped_ = false;
};

}  // namespace lockstep::deployment
