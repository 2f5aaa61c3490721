#include "programs/deployment/directed/conductor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

#include "core/point.hpp"
#include "core/scenario.hpp"
#include "core/sqlite_event.hpp"
#include "programs/deployment/directed/data_fields.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr Duration longest_wait_for_job = 5s;
/// A request that takes longer may be waiting for a job.
constexpr Duration longest_request_alone = 3s;
/// A program may finish its work just after its answer.
constexpr Duration least_time_after_answer = 20ms;
constexpr Duration longest_wait_for_fault = 35s;
/// Computing takes no simulated time, so a statement has reached the gate by then.
constexpr Duration time_to_reach_gate = 20ms;

bool is_loop_of(const std::string& loop, const std::string& group) {
  return loop.starts_with(group + " ");
}

}  // namespace

bool takes_turns(const Order& order, const std::string& group) {
  return std::ranges::any_of(order.loops,
                             [&](const std::string& one) { return is_loop_of(one, group); });
}

Task<void> Conductor::await_programs(Env& env, std::vector<std::string> loops) {
  world_ = &static_cast<sim::Node&>(env).world();
  for (const Guests::Place& place : host_.clients) {
    for (const std::string& loop : loops) {
      if (is_loop_of(loop, group_of_node(place.name)))
        workers_.emplace_back(world_->node(place.node), loop, events_);
    }
  }
  const auto has_started = [this](const auto& one) {
    return nodes_.has_started(world_->node(one.first));
  };
  while (!std::ranges::all_of(nodes_.all(), has_started) || !load_.awaits_orders())
    co_await env.sleep_for(10ms);
  for (const WorldTime limit = now() + longest_wait_for_job;
       now() < limit && !std::ranges::all_of(workers_, &TurnTaker::has_reached_loop);)
    co_await env.sleep_for(10ms);
}

void Conductor::start(Order order, std::vector<UnitRun> done) {
  const bool is_first = log_.read_at == never;
  start_ = is_first ? LogPosition() : LogPosition{events_.events.size(), statements_.size()};
  order_ = std::move(order);
  log_ = {.units = std::move(done), .began = world_ == nullptr ? WorldTime() : now()};
  for (const OrderedUnit& unit : std::span(order_.units).subspan(log_.units.size()))
    log_.units.push_back({unit, unit.node});
  answers_.clear();
  next_worker_ = 0;
  stopped_node_ = nullptr;
  delays_bytes_ = false;
}

Task<std::size_t> Conductor::run_unit(Env& env, std::size_t unit, ChangedData& data) {
  co_await env.sleep_for(order_.gap);
  begin(unit);
  while (is_open(unit) && !is_stopped() && !is_finishing_) co_await tick(env);
  if (is_stopped()) unit = co_await run_rivals(env, data);
  while (!open_.empty() && !is_finishing_) co_await tick(env);
  co_return unit + 1;
}

Task<void> Conductor::await_rivals_arrival(Env& env) {
  const WorldTime arrival = now() + length_of_faults_at_stop(host_.scenario) - order_.rival_lead;
  while (order_.rival_lead > 0s && now() < arrival && is_open(order_.stopped) && !is_finishing_)
    co_await tick(env);
}

Task<std::size_t> Conductor::run_rivals(Env& env, ChangedData& data) {
  co_await await_rivals_arrival(env);
  if (order_.stop.is_inside) {
    (void)co_await data.set_gate(env, true);
    stop_.end();
    co_await env.sleep_for(time_to_reach_gate);
  }
  // The rival needs as long to get to the work after its answer as the stopped unit did.
  const bool has_answered = log_.units[order_.stopped].to != never;
  const WorldTime limit = now() + order_.longest_stop + (has_answered ? time_after_answer() : 0s);
  const auto is_down = [this](const auto& one) {
    const std::uint16_t port = one.second.group->access.port;
    return one.second.is_service && one.second.group->kind != nullptr &&
           !world_->node(one.first).listens_on(port);
  };
  while (!host_.record.faults.empty() && now() < limit &&
         std::ranges::any_of(nodes_.all(), is_down))
    co_await env.sleep_for(50ms);
  std::size_t rival = order_.stopped;
  while (rival < order_.stopped + order_.rivals && now() < limit && !log_.has_rival_stopped) {
    begin(++rival);
    while (is_open(rival) && now() < limit && !log_.has_rival_stopped) co_await tick(env);
  }
  while (order_.rivals == 0 && now() < limit) co_await tick(env);
  if (order_.stop.is_inside) (void)co_await data.set_gate(env, false);
  co_await resume_stopped_unit(env, rival);
  co_return rival;
}

Task<void> Conductor::resume_stopped_unit(Env& env, std::size_t last_rival) {
  const bool has_faults = !host_.record.faults.empty();
  const auto give_time = [this](std::size_t unit) {
    WorldTime& end = log_.units[unit].to;
    if (is_open(unit) && end != never) end = now() + time_after_answer();
  };
  // A rival that was kept out must not race with the rest of the stopped unit by chance.
  sim::Node* const node = world_->find(log_.units[last_rival].node);
  if (is_open(last_rival) && node != nullptr && node != stopped_node_ && !has_faults)
    rival_pause_.begin(*node);
  stop_.end();
  while (has_faults && stopped_node_->state() == sim::NodeState::paused && is_open(order_.stopped))
    co_await tick(env);
  log_.resumed = now();
  give_time(order_.stopped);
  while (is_open(order_.stopped) && now() < log_.resumed + order_.longest_stop) {
    if (last_rival != order_.stopped) give_time(last_rival);
    co_await tick(env);
  }
  rival_pause_.end();
}

Task<void> Conductor::run_remaining_jobs(Env& env) {
  const WorldTime limit = now() + deployment_.settle;
  for (bool has_work = !workers_.empty(); has_work && now() < limit && !is_finishing_;) {
    begin_extra_job();
    while (!open_.empty() && !is_finishing_) {
      co_await env.sleep_for(2ms);
      advance_job(open_.begin()->first);
    }
    has_work = std::ranges::any_of(log_.units.back().events, [&](std::size_t index) {
      return std::ranges::any_of(events_.events[index].accesses, [](const DataAccess& access) {
        return access.writes() && access.has_effect;
      });
    });
  }
}

/// The end of the load ends all faults, also one that still waits for a job.
Task<void> Conductor::await_faults(Env& env) {
  const std::vector<FaultSpan>& spans = host_.record.faults;
  const std::vector<Fault>& faults = host_.scenario.faults;
  const auto lasts = [&](const FaultSpan& span) {
    return span.to == never &&
           now() < span.from + faults[span.fault].lasts + longest_wait_for_fault;
  };
  const WorldTime limit = now() + (order_.has_stop() ? 0s : longest_wait_for_fault);
  while ((spans.size() < faults.size() && now() < limit) || std::ranges::any_of(spans, lasts))
    co_await tick(env);
}

Task<void> Conductor::tick(Env& env) {
  const Duration step = !log_.is_complete ? 2ms : workers_.empty() ? 100ms : 10ms;
  co_await env.sleep_for(step);
  const auto waits_for_job = [this](const auto& one) {
    const UnitRun& run = log_.units[one.first];
    const bool was_stopped = log_.stop && now() - longest_request_alone < log_.resumed;
    return !run.unit.is_job() && run.to == never && now() - run.from > longest_request_alone &&
           !was_stopped;
  };
  if (!workers_.empty() && (log_.is_complete || !open_.empty()) &&
      std::ranges::all_of(open_, waits_for_job))
    begin_extra_job();
  for (const auto& [unit, worker] : std::map(open_))
    log_.units[unit].unit.is_job() ? advance_job(unit) : advance_request(unit);
}

void Conductor::begin_extra_job() {
  if (!open_.empty() && log_.units[open_.rbegin()->first].unit.node.empty()) return;
  log_.units.emplace_back();
  begin(log_.units.size() - 1);
}

void Conductor::begin(std::size_t unit) {
  UnitRun& run = log_.units[unit];
  run.from = now();
  open_[unit] = nullptr;
  if (!run.unit.is_job()) answers_[unit] = load_.send(run.unit);
}

Duration Conductor::time_after_answer() const {
  return least_time_after_answer + order_.late_work.value_or(0s);
}

void Conductor::advance_request(std::size_t unit) {
  UnitRun& run = log_.units[unit];
  const LoadGenerator::Answer& answer = load_.answer_to(answers_.at(unit));
  if (run.to == never && answer.has_ended) {
    run.to = now() + time_after_answer();
    run.was_refused = answer.was_refused;
    if (!answer.responses.empty()) run.status = answer.responses.back().status;
  }
  if (run.to != never && unit == order_.stopped && is_stopped())
    run.to = now() + time_after_answer();
  if (now() > run.to) open_.erase(unit);
}

DataItems Conductor::responses_of(std::size_t unit) const {
  DataItems items;
  if (!answers_.contains(unit)) return items;
  for (const LoadGenerator::Response& response : load_.answer_to(answers_.at(unit)).responses) {
    DataItem& item = items.emplace_back(DataItem{std::string(responses_object)});
    item.fields[request_field] = request_label(order_.units[unit]);
    if (response.step > 0) item.fields["step"] = std::to_string(response.step);
    item.fields["status"] = response.status.empty() ? "none" : response.status;
    add_data_field(item, "location", response.location);
    add_data_field(item, "body", response.body);
  }
  return items;
}

/// The workers of the group take turns until one of them has done a job.
void Conductor::advance_job(std::size_t unit) {
  UnitRun& run = log_.units[unit];
  TurnTaker*& worker = open_[unit];
  const bool has_stop = order_.has_stop() && unit == order_.stopped;
  if (worker != nullptr && !worker->try_to_end_turn()) return;
  const auto is_free = [&](const TurnTaker& one) {
    return !one.has_turn() && (run.unit.node.empty() || group_of_node(one.name()) == run.unit.node);
  };
  const bool have_all_looked = std::ranges::all_of(workers_, [&](const TurnTaker& one) {
    return !is_free(one) || one.has_looked_since(run.from);
  });
  if (worker != nullptr) {
    run.node = worker->name();
    run.visits = worker->visits();
    run.events = worker->events();
  }
  // During a stop, work may still become due.
  if ((worker != nullptr && worker->has_changed_data()) || (has_stop && log_.stop) ||
      (!is_stopped() && (have_all_looked || now() - run.from > longest_wait_for_job)) ||
      std::ranges::none_of(workers_, is_free)) {
    run.to = now();
    open_.erase(unit);
    return;
  }
  do {
    worker = &workers_[next_worker_++ % workers_.size()];
  } while (!is_free(*worker));
  // Jobs must begin in the order of their queue, also if blocked workers already have them.
  for (TurnTaker& other : workers_) {
    if (is_free(other) && other.waiting_job_since() < worker->waiting_job_since()) worker = &other;
  }
  run.node = worker->name();
  worker->begin_turn();
}

bool Conductor::is_at(const UnitStatement& stop, const std::vector<std::size_t>& visits) const {
  const auto is_its_statement = [&](std::size_t one) { return statements_[one] == stop.name; };
  return statements_.back() == stop.name &&
         std::cmp_equal(std::ranges::count_if(visits, is_its_statement), stop.occurrence);
}

bool Conductor::on_point(sim::Node& client, const std::string& point) {
  const std::size_t visit = statements_.size();
  const std::string& statement = statements_.emplace_back(statement_at(point));
  if (world_ == nullptr) return false;
  std::optional<std::size_t> unit;
  const std::vector<std::size_t>* visits = nullptr;
  if (const auto worker = std::ranges::find(workers_, client.name(), &TurnTaker::name);
      worker != workers_.end()) {
    if (nodes_.has_started(client) && worker->on_statement(statement, visit)) return true;
    const auto turn =
        std::ranges::find(open_, &*worker, [](const auto& one) { return one.second; });
    if (turn != open_.end()) unit = turn->first;
    visits = &worker->visits();
  } else if (!open_.empty()) {
    unit = ordered_request_of(client.name(), now(), open_.begin()->first, log_, direction());
  }
  if (unit && visits == nullptr) {
    log_.units[*unit].visits.push_back(visit);
    log_.units[*unit].node = client.name();
    visits = &log_.units[*unit].visits;
  }
  if (unit == order_.stopped && !log_.stop && is_at(order_.stop, *visits)) {
    log_.stop = visit;
    stop_at(client, statement);
    return true;
  }
  if (unit != order_.stopped + 1 || !is_stopped() || log_.has_rival_stopped ||
      &client == stopped_node_ || !is_at(order_.rival_stop, *visits))
    return false;
  log_.has_rival_stopped = true;
  rival_pause_.begin(client);
  return true;
}

/// A pause triggers no socket timeout, but a rival that needs the same node could not run.
void Conductor::stop_at(sim::Node& client, const std::string& statement) {
  stopped_node_ = &client;
  host_.reached_point(client, std::string(stop_step));
  for (const Fault& fault : host_.scenario.faults) {
    if (fault.when.step == stop_step && std::ranges::count(fault.targets, "self") > 0) return;
  }
  // A control run without rivals must stop in the same way.
  const std::size_t rivals =
      std::max<std::size_t>(order_.rivals, order_.stopped + 1 < order_.units.size() ? 1 : 0);
  const bool can_wait_alone =
      has_part(statement, " sends ") || has_part(statement, sqlite_shape_prefix);
  for (const OrderedUnit& rival : std::span(order_.units).subspan(order_.stopped + 1, rivals)) {
    if (rival.is_job() || !can_wait_alone || order_.stop.is_inside) continue;
    const Load& load = deployment_.loads[rival.load - 1];
    const bool goes_where_ordered = load.group == group_of_node(client.name()) &&
                                    (load.command.empty() || has_part(load.command, "{host}"));
    delays_bytes_ |=
        goes_where_ordered ? rival.node == client.name() : serves(client.name(), rival);
  }
  if (!delays_bytes_) stop_.begin(client);
}

/// A command may choose any replica, and a replica may call other programs.
bool Conductor::serves(const std::string& node, const OrderedUnit& request) const {
  const Load& load = deployment_.loads[request.load - 1];
  const NodeGroup& group = deployment_.group_of(node);
  if (takes_turns(order_, group.name)) return false;
  if (group.name != load.group) return group.ready.port != 0;
  return node == request.node || !load.command.empty() || load.retries > 0;
}

Direction Conductor::direction() const {
  return {order_, std::bind_front(&Conductor::serves, this),
          stopped_node_ == nullptr ? "" : stopped_node_->name(), delays_bytes_};
}

/// A worker may have asked for its job during an earlier order.
LogPosition Conductor::first_position() const {
  LogPosition first = start_;
  for (const UnitRun& run : log_.units) {
    if (!run.events.empty()) first.event = std::min(first.event, run.events.front());
    if (!run.visits.empty()) first.visit = std::min(first.visit, run.visits.front());
  }
  return first;
}

UnitLog Conductor::complete(EventLog& events, LogPosition first) const {
  UnitLog log = log_;
  if (log.stop) *log.stop -= first.visit;
  for (UnitRun& run : log.units) {
    for (std::size_t& event : run.events) event -= first.event;
    for (std::size_t& visit : run.visits) visit -= first.visit;
  }
  assign_to_ordered_requests(events, log, direction());
  return log;
}

void Conductor::add_problems(Guests::Problems& problems) const {
  if (!log_.is_complete) {
    if (problems.distrust.empty())
      problems.distrust = "the run ended before its order did. Raise its duration";
  } else if (order_.has_stop() && !log_.stop) {
    Words seen;
    for (const std::size_t visit : log_.units[order_.stopped].visits)
      add_once(seen, statements_[visit]);
    const std::string text = fmt::format("the unit never reached its stop. Its statements were: {}",
                                         fmt::join(seen, "; "));
    // A test moves the stop to those statements by itself.
    if (host_.scenario.programs.checks_all_waiters) return problems.warnings.push_back(text);
    problems.distrust = text;
  } else if (deployment_.invariants.empty()) {
    problems.warnings.emplace_back(
        "this run has no invariant, and only `lockstep test` compares it with its serial orders");
  }
}

}  // namespace lockstep::deployment
