#include "harness/run.hpp"

#include <algorithm>
#include <cassert>
#include <memory>

#include "backends/additions.hpp"
#include "backends/backend.hpp"
#include "checker/check_result.hpp"
#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"
#include "core/events.hpp"
#include "core/order.hpp"
#include "core/point.hpp"
#include "core/run_attempt.hpp"
#include "core/scenario.hpp"
#include "env/guests.hpp"
#include "harness/contention.hpp"
#include "harness/directed_faults.hpp"
#include "harness/distrust.hpp"
#include "harness/live_run.hpp"
#include "harness/message_watch.hpp"
#include "harness/recorder.hpp"
#include "harness/run_count.hpp"
#include "nemesis/nemesis.hpp"
#include "sim/world.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

/// Wall clocks begin here (November 2023), so that nobody takes one for a monotonic clock.
constexpr Duration default_wall_start = std::chrono::seconds(1'700'000'000);

constexpr Duration never_ends = Duration::max();

/// One run, from the making of its world to the judging of its record.
class Run {
 public:
  Run(const Scenario& scenario, const RunOptions& options, RunAttempt& attempt)
      : options_(options),
        attempt_(attempt),
        backend_(*find_backend(scenario.lock)),
        workload_(*find_workload(scenario.workload)),
        world_({scenario.seed, scenario.network, scenario.step_max, options.trace,
                options.event_limit}),
        recorder_(world_, backend_, outcome_.record,
                  claims_of(backend_, scenario.lock_settings).permits) {
    outcome_.scenario = scenario;
    Record& record = outcome_.record;
    record.claims = claims_of(backend_, scenario.lock_settings);
    record.cluster.groups = server_groups_of(scenario);
    record.grants_expire = record.claims.expires;
    if (scenario.lock_settings.contains(backend_.lease)) {
      record.grant_timeout = scenario.lock_settings.duration(backend_.lease);
    }
  }

  Outcome finish() {
    try {
      set_up();
      let_it_happen();
    } catch (const sim::GaveUp& tired) {
      outcome_.gave_up = tired.what();
    } catch (const std::exception& bug) {
      outcome_.failure = bug.what();
    } catch (...) {
      outcome_.failure = "the code threw an exception that is not a std::exception";
    }
    if (guests_ && freeze() != nullptr && !attempt_.must_start_over) guests_->freeze(*freeze());
    close();
    return std::move(outcome_);
  }

  /// For a live run, instead of `finish`. Returns false if no further experiment can follow.
  bool run_experiment(Outcome& experiment) {
    try {
      if (!std::exchange(is_live_, true)) {
        set_up();
        world_.run_until(world_.now() + 1ms);
      }
      return guests_->run_experiment(experiment) &&
             (options_.event_limit == 0 || world_.events() < options_.event_limit / 4);
    } catch (const std::exception&) {
      return false;
    }
  }

  ~Run() { world_.set_observer(nullptr); }

  const std::vector<Fault>& cpu_time_as_pauses() const { return cpu_time_as_pauses_; }

 private:
  Freeze* freeze() const {
    Inspection* const inspection = options_.inspection;
    return inspection != nullptr && inspection->freeze ? &*inspection->freeze : nullptr;
  }

  void set_up() {
    if (freeze() != nullptr) world_.give_up_at(freeze()->at);
    world_.set_observer(&recorder_);
    const NodeNames names = node_names(scenario_);
    clients_ = std::ssize(names.clients);
    // Nodes are numbered in the order of their creation: servers know each other from the start.
    for (std::size_t i = 0; i < names.servers.size(); ++i) {
      servers_.push_back(NodeId{static_cast<std::uint32_t>(i)});
    }
    if (backend_.guests != nullptr) invite(names);
    set_roles();
    for (std::size_t i = 0; i < names.servers.size(); ++i) {
      const auto main = [this, i](Env& env) {
        return guests_ ? guests_->serve(env, i) : backend_.serve(env, server_options(i));
      };
      const sim::Node& node = world_.add(names.servers[i], main, wall_start_);
      assert(node.id() == servers_[i]);
      (void)node;
    }
    for (const std::string& name : names.resources) {
      resource_ =
          world_
              .add(
                  name, [this](Env& env) { return serve_resource(env, scenario_.resource); },
                  wall_start_)
              .id();
    }
    for (std::size_t i = 0; i < names.clients.size(); ++i) {
      const auto main = [this, i](Env& env) {
        return guests_ ? guest_main(env) : client_main(env, i);
      };
      world_.add(names.clients[i], main, wall_start_);
    }
    nemesis_ = std::make_unique<Nemesis>(world_, scenario_.faults, outcome_.record.faults);
    nemesis_->set_leaders(outcome_.record.leaders);
    if (options_.director != nullptr) {
      directed_.emplace(*options_.director, world_, *nemesis_, scenario_, outcome_.record);
    }
    recorder_.set_nemesis(nemesis_.get());
    recorder_.set_servers(names.servers, scenario_.lock_settings);
    if (backend_.end_grant != nullptr) world_.set_operator([this] { call_operator(); });
    watch_sends(names);
    watch_messages();
    if (!options_.reseed) return;
    world_.call_at(options_.reseed->at, [this] {
      world_.reseed(options_.reseed->seed);
      nemesis_->rest();
    });
  }

  void set_roles() {
    sim::World::Roles& roles = world_.roles();
    roles.servers = static_cast<std::uint32_t>(servers_.size());
    if (const Duration lease = shortest_lease(); lease > 0s) roles.lease = lease;
    if (!guests_) return;
    roles.is_program_write = [](const Frame& frame) {
      const auto* const request = content_of<ResourceRequest>(frame);
      return request != nullptr && request->write;
    };
  }

  /// A lock that marks a step of that name itself means its own.
  bool a_fault_waits_for_commands() const {
    const auto waits = [](const Fault& fault) { return fault.when.step == command_step; };
    return std::ranges::any_of(scenario_.faults, waits) &&
           std::ranges::count(backend_.steps, command_step) == 0;
  }

  void watch_sends(const NodeNames& names) {
    const bool commands = a_fault_waits_for_commands();
    if (!commands && !guests_) return;
    const std::size_t first = names.servers.size() + names.resources.size();
    const std::size_t end = first + names.clients.size();
    world_.watch_sends([this, commands, first, end](sim::Node& from, NodeId to) {
      if (guests_) guests_->on_send(from.id(), to);
      if (!commands) return;
      const bool of_a_client = index_of(from.id()) >= first && index_of(from.id()) < end;
      if (of_a_client && index_of(to) < servers_.size()) nemesis_->on_step(from, command_step);
    });
  }

  /// A built-in lock sends too many for a log that nothing reads.
  void watch_messages() {
    const auto hits_message = [](const Fault& fault) { return fault.when.step == message_step; };
    const bool is_built_in = !guests_ && !added_backends().has(scenario_.lock);
    if (is_built_in && std::ranges::none_of(scenario_.faults, hits_message)) return;
    messages_ = std::make_shared<MessageWatch>(*nemesis_, outcome_.record, guests_.get());
    world_.route_datagrams(std::bind_front(&MessageWatch::route, messages_.get()));
    if (guests_) world_.interceptors().push_back(messages_);
  }

  void invite(const NodeNames& names) {
    std::uint32_t node = 0;
    const auto places = [&node](const std::vector<std::string>& of) {
      std::vector<Guests::Place> all;
      for (const std::string& name : of) all.push_back({name, NodeId{node++}});
      return all;
    };
    std::vector<Guests::Place> servers = places(names.servers);
    std::vector<Guests::Place> resources = places(names.resources);
    std::vector<Guests::Place> clients = places(names.clients);
    const auto reached = [this](Env& client, std::string_view step) {
      if (step == "granted" && directed_) directed_->on_grant(client);
      const auto strike = [this, id = client.id(), step] {
        if (world_.node(id).alive()) recorder_.on_step(world_.node(id), step);
      };
      world_.call_at(world_.now(), strike);
    };
    guests_ = backend_.guests();
    Guests::Host host{scenario_,
                      outcome_.record,
                      recorder_,
                      std::move(servers),
                      std::move(resources),
                      std::move(clients),
                      reached,
                      options_.fresh_start};
    if (options_.director != nullptr || has_fault_at_point(scenario_) || is_directed(scenario_) ||
        !scenario_.programs.attempts.empty()) {
      host.reached_point = [this](Env& client, const std::string& point) {
        return reach_point(world_.node(client.id()), point);
      };
    }
    host.begin_process = [this](Env& env) {
      return recorder_.begin_process(world_.node(env.id()));
    };
    host.declare_permits = [this](std::int64_t permits) {
      outcome_.record.beliefs.back().permits = permits;
    };
    host.inspection = options_.inspection;
    host.attempt = &attempt_;
    host.is_live = is_live_;
    guests_->arrive(std::move(host));
    wall_start_ = guests_->start_date().value_or(wall_start_);
  }

  bool reach_point(sim::Node& client, const std::string& point) {
    const bool has_fault = nemesis_->on_step(client, point);
    return (directed_ && directed_->on_point(client, point)) || has_fault;
  }

  /// Somebody who is no client of the lock ends all grants that there are, from his own machine.
  void call_operator() {
    constexpr std::string_view name = "operator";
    if (sim::Node* there = world_.find(name)) {
      there->kill();
      there->start();
      return;
    }
    recorder_.set_operator(NodeId{static_cast<std::uint32_t>(world_.nodes().size())});
    world_.add(std::string(name), [this](Env& env) { return end_grants(env); }, wall_start_);
  }

  Task<void> end_grants(Env& env) {
    const std::vector<ServiceEvent> grants = recorder_.live_grants();
    for (const ServiceEvent& grant : grants) {
      LockOptions service;
      service.servers = servers_;
      service.settings = scenario_.lock_settings;
      co_await backend_.end_grant(env, std::move(service), grant.lock, grant.owner);
    }
  }

  ServerOptions server_options(std::size_t self) const {
    ServerOptions options;
    options.servers = servers_;
    options.self = self;
    options.settings = scenario_.lock_settings;
    return options;
  }

  /// A user of the same lock with a shorter lease, who works accordingly less.
  void shorten(Settings& lock, Settings& work, Duration lease) const {
    const std::int64_t parts = std::max<std::int64_t>(lock.duration(backend_.lease) / lease, 1);
    lock.put(backend_.lease, lease);
    for (const char* name : {"work_min", "work_max"}) {
      work.put(name, work.duration(name) / parts);
    }
  }

  Task<void> guest_main(Env& env) {
    for (bool again = true; again;) {
      const std::int64_t process = recorder_.begin_process(static_cast<sim::Node&>(env));
      again = co_await guests_->play(env, process);
    }
    ++clients_done_;
    if (clients_done_ == clients_ || !guests_->undecided().empty()) world_.stop();
  }

  Task<void> client_main(Env& env, std::size_t number) {
    LockOptions options;
    options.servers = servers_;
    options.settings = scenario_.lock_settings;
    Settings work = scenario_.workload_settings;
    const Duration odd_lease = work.duration("odd_lease");
    if (number % 2 == 1 && odd_lease > Duration::zero()) {
      shorten(options.settings, work, odd_lease);
    }
    const Duration timeout = scenario_.workload_settings.duration("resource_timeout");
    ResourceClient resource(env, resource_, timeout);
    Session::Options session_options;
    session_options.connect = [this, &env, options] { return backend_.connect(env, options); };
    session_options.one_handle = backend_.one_handle;
    session_options.permits = claims_of(backend_, scenario_.lock_settings).permits;
    session_options.liveness_bound = liveness_bound();
    session_options.process = recorder_.begin_process(static_cast<sim::Node&>(env));
    session_options.policy = scenario_.resource;
    session_options.settings = std::move(work);
    Session session(env, resource, recorder_, std::move(session_options));
    auto& node = static_cast<sim::Node&>(env);
    node.set_handles_sigterm(true);  // Recorder::on_step ends the process between two turns.
    co_await workload_.client(session);
    if (node.is_terminating()) co_return node.exit();
    node.set_handles_sigterm(false);
    if (++clients_done_ == scenario_.clients) world_.stop();
  }

  /// Returns false if the cluster did not become ready.
  bool start_cluster() {
    if (outcome_.record.cluster.groups.empty()) return true;
    while (guests_->is_cluster_starting()) world_.run_until(world_.now() + 10ms);
    if (!guests_->undecided().empty()) return false;
    outcome_.record.cluster.ready_at = world_.now();
    const std::string& first_member = outcome_.record.cluster.groups.front().nodes.front();
    nemesis_->on_step(servers_.empty() ? *world_.find(first_member) : world_.node(servers_.front()),
                      ready_step);
    return true;
  }

  /// Calm and faults, then heal, then liveness: somebody must get the lock within the bound.
  void let_it_happen() {
    if (!start_cluster()) return;
    if (directed_) directed_->run();
    const WorldTime heal = outcome_.record.cluster.ready_at + scenario_.duration;
    const WorldTime horizon = std::min(heal, options_.horizon.value_or(heal));
    if (!directed_) world_.run_until(horizon);
    if (horizon < heal && clients_done_ < clients_) throw sim::GaveUp(world_.events());
    nemesis_->heal();
    for (const NodeId server : servers_) world_.node(server).start();
    outcome_.record.healed_at = world_.now();
    if (guests_ && !guests_->undecided().empty()) return;
    if (guests_ && guests_->run_after_faults(liveness_bound()))
      return;
    if (clients_done_ == clients_) return;
    const std::int64_t wanted = locks_at_once(workload_, scenario_.workload_settings);
    recorder_.on_acquired([this, wanted](std::int64_t held) {
      if (held >= wanted && acquire_began_after_heal()) world_.stop();
    });
    bound_ = liveness_bound();
    const WorldTime limit = world_.now() + bound_ + 1ms;
    world_.run_until(limit);
    recorder_.on_acquired({});
    if (!guests_) return wind_down();  // guests don't know that the run is over
    while (world_.now() < limit && guests_->undecided().empty() && guests_->has_unserved_waiter()) {
      world_.run_until(std::min(limit, world_.now() + 1s));
    }
    guests_->check_for_starvation(bound_);
  }

  bool acquire_began_after_heal() const { return world_.now() > outcome_.record.healed_at; }

  /// Lets those who hold the lock finish what they are doing.
  void wind_down() {
    recorder_.finish();
    const Duration work = scenario_.workload_settings.duration("work_max");
    const Duration trip = 2 * scenario_.network.latency_max;
    WorldTime end = world_.now() + work + workload_.round_trips * trip + 100ms;
    if (workload_.audits) end += 2 * bound_;
    while (world_.now() < end && clients_done_ < scenario_.clients) world_.run_until(end);
  }

  void close() {
    recorder_.close();
    Record& record = outcome_.record;
    if (messages_) record.datagrams = messages_->log();
    if (guests_) {
      guests_->leave(record);
      Guests::Problems problems = guests_->problems();
      cpu_time_as_pauses_ = std::move(problems.cpu_time_as_pauses);
      if (options_.find_nondeterminism) outcome_.nondeterminism = guests_->find_nondeterminism();
      outcome_.logs = guests_->logs();
      outcome_.program_errors = std::move(problems.errors);
      outcome_.program_warnings = std::move(problems.warnings);
      distrusted_ = give_up_on_programs(outcome_, guests_->undecided(), problems);
    }
    record.ended_at = world_.now();
    if (record.healed_at == WorldTime{}) record.healed_at = world_.now();
    Digest digest = world_.digest();
    for (const Op& op : record.history) fold(digest, op);
    outcome_.digest = digest.value();
    outcome_.checkpoints = world_.checkpoints();
    count();
    if (options_.trace) outcome_.trace = world_.take_trace();
    world_.set_observer(nullptr);
    if (options_.judge) judge();
    if (guests_) guests_->hide_secrets(outcome_);
  }

  void count() {
    Stats& stats = outcome_.stats;
    const Record& record = outcome_.record;
    stats.events = world_.events();
    stats.messages = world_.messages();
    stats.simulated = world_.now() - WorldTime{};
    stats.holds = record.beliefs.size();
    for (const FaultSpan& span : record.faults) {
      stats.faults_in_hold +=
          std::any_of(record.beliefs.begin(), record.beliefs.end(), [&](const Belief& belief) {
            const bool killed = belief.end == BeliefEnd::crashed && span.from == belief.to;
            return (killed || span.from < belief.to) && belief.from <= span.to;
          });
    }
    stats.takeovers = takeovers_in(record);
    stats.uncontended = is_uncontended(record);
    const Settings& lock = scenario_.lock_settings;
    const Duration lease =
        lock.contains(backend_.lease) ? lock.duration(backend_.lease) : never_ends;
    for (const Belief& belief : record.beliefs) {
      stats.shared_holds += belief.shared;
      stats.long_holds += std::min(belief.to, record.ended_at) - belief.from > lease;
    }
  }

  /// A program that works by a schedule may leave a free lock alone for a few periods.
  Duration liveness_bound() const {
    return backend_.liveness_bound(scenario_.lock_settings) + scenario_.programs.period * 4;
  }

  /// Some clients may ask for less than the others.
  Duration shortest_lease() const {
    const Settings& lock = scenario_.lock_settings;
    const Settings& work = scenario_.workload_settings;
    const Duration lease = lock.contains(backend_.lease) ? lock.duration(backend_.lease) : 0s;
    const Duration odd = work.contains("odd_lease") ? work.duration("odd_lease") : 0s;
    return odd > 0s ? std::min(lease, odd) : lease;
  }

  void judge() {
    const Case judged{outcome_.scenario,
                      outcome_.record,
                      outcome_.record.claims,
                      liveness_bound(),
                      locks_at_once(workload_, scenario_.workload_settings),
                      shortest_lease()};
    if (options_.property.empty()) {
      outcome_.verdicts = judge_all(judged);
    } else if (const Property* one = find_property(options_.property)) {
      if (!one->applies(judged)) return;
      outcome_.verdicts.push_back(one->judge(judged));
      outcome_.verdicts.back().property = one->name;
    }
    for (Verdict& verdict : outcome_.verdicts) {
      if (std::optional<Verdict> doubt = doubt_about(verdict)) {
        doubt->property = std::move(verdict.property);
        verdict = std::move(*doubt);
      }
      verdict.tried = tried(verdict);
    }
  }

  /// What replaces a verdict that this run cannot support.
  std::optional<Verdict> doubt_about(const Verdict& verdict) const {
    const bool claimed = verdict.claimed;
    if (guests_ && !guests_->undecided().empty()) {
      return unknown(claimed, "this run could not be checked");
    }
    // A lock can be stuck before its first hold, if a client crashes while it acquires it.
    const bool is_stuck = verdict.status == Status::violated && !distrusted_;
    if (guests_ && outcome_.record.beliefs.empty() && outcome_.record.resource.empty() &&
        outcome_.record.application.invariants.empty() && outcome_.record.leaders.empty() &&
        !is_stuck) {
      return not_tested(claimed, "no program reported a lock or used the resource");
    }
    // A dead server explains why nobody gets the lock, but not why two clients do.
    const bool stands = !distrusted_ || is_safety_property(verdict.property);
    if ((verdict.status == Status::violated && stands) || is_inconclusive(verdict)) {
      return std::nullopt;
    }
    if (distrusted_) {
      if (!verdict.tested) return std::nullopt;
      return unknown(claimed, "the run cannot be trusted");
    }
    if (outcome_.failure.empty() && outcome_.gave_up.empty()) return std::nullopt;
    return unknown(claimed, "the run ended early: " + outcome_.failure + outcome_.gave_up);
  }

  /// A violation counts as met by a hold, even where none had begun.
  std::uint64_t tried(const Verdict& verdict) const {
    if (verdict.status == Status::unknown) return 0;
    if (verdict.status == Status::holds) return outcome_.stats.holds;
    const WorldTime until = verdict.at.value_or(never);
    const auto begun = std::ranges::count_if(
        outcome_.record.beliefs, [&](const Belief& belief) { return belief.from <= until; });
    return static_cast<std::uint64_t>(std::max<std::ptrdiff_t>(begun, 1));
  }

  const RunOptions& options_;
  RunAttempt& attempt_;
  const Backend& backend_;
  const Workload& workload_;
  Outcome outcome_;
  Scenario& scenario_ = outcome_.scenario;  // A director adds to it.
  std::int64_t clients_ = 0;
  std::int64_t clients_done_ = 0;
  Duration bound_{};
  Duration wall_start_ = default_wall_start;
  std::vector<Fault> cpu_time_as_pauses_;
  bool is_live_ = false;
  bool distrusted_ = false;  // Outcome::gave_up is about the real programs
  std::vector<NodeId> servers_;
  NodeId resource_ = no_node;
  std::unique_ptr<Nemesis> nemesis_;
  std::optional<DirectedFaults> directed_;
  std::shared_ptr<MessageWatch> messages_;
  std::unique_ptr<Guests> guests_;
  sim::World world_;  // after what its callbacks use, so that it is destroyed before
  Recorder recorder_;
};

}  // namespace

Outcome run(const Scenario& scenario, const RunOptions& options) {
  std::vector<Fault> pauses;
  Outcome outcome = [&] {
    for (RunAttempt attempt;; attempt.must_start_over = false) {
      Run one(scenario, options, attempt);
      Outcome finished = one.finish();
      if (options.check_cpu_time) pauses = one.cpu_time_as_pauses();
      if (!attempt.must_start_over) return finished;
      if (options.director != nullptr) options.director->start_over();
    }
  }();
  ++finished_runs();
  if (!pauses.empty()) check_dependence_on_cpu_time(outcome, pauses, options);
  return outcome;
}

struct LiveRun::State {
  RunAttempt attempt;
  std::optional<Run> run;
};

LiveRun::LiveRun(Scenario first, std::uint64_t event_limit)
    : first_(std::move(first)),
      options_{.event_limit = event_limit},
      state_(std::make_unique<State>()) {}

LiveRun::~LiveRun() = default;

std::optional<Outcome> LiveRun::follow(const Scenario& scenario) {
  Outcome outcome;
  outcome.scenario = scenario;
  do {
    if (std::exchange(state_->attempt.must_start_over, false) || !state_->run)
      state_->run.emplace(first_, options_, state_->attempt);
    can_go_on_ = state_->run->run_experiment(outcome);
  } while (state_->attempt.must_start_over);
  return outcome.record.events ? std::optional(std::move(outcome)) : std::nullopt;
}

NodeNames node_names(const Scenario& scenario) {
  NodeNames names;
  const Backend& backend = *find_backend(scenario.lock);
  names.servers = backend.real_server_names != nullptr
                      ? backend.real_server_names(scenario)
                      : server_names(backend, scenario.lock_settings);
  if (find_workload(scenario.workload)->uses_resource) names.resources.push_back("resource");
  if (backend.client_names != nullptr) {
    names.clients = backend.client_names(scenario);
    return names;
  }
  for (std::int64_t i = 1; i <= scenario.clients; ++i) {
    names.clients.push_back("client-" + std::to_string(i));
  }
  return names;
}

std::vector<ServerGroup> server_groups_of(const Scenario& scenario) {
  const Backend& backend = *find_backend(scenario.lock);
  if (backend.server_groups == nullptr) return {};
  return backend.server_groups(scenario);
}

void fill_defaults(Scenario& scenario) {
  const Backend& backend = *find_backend(scenario.lock);
  const Workload& workload = *find_workload(scenario.workload);
  scenario.lock_settings.fill(backend.name, backend.parameters);
  scenario.workload_settings.fill(workload.name, workload.parameters);
}

}  // namespace lockstep
