#include "programs/deployment/directed/conductor.hpp"

#include <fmt/format.h>

#include <algorithm>

#include <span>
#include <utility>
#include "core/point.hpp"
#include "core/program_settings.hpp"
#include "core/sqlite_event.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr Duration longest_wait_for_job = 5s;
/// A request that takes longer may be waiting for a job.
constexpr Duration longest_request_alone = 3s;
/// A program may finish its work just after its answer.
constexpr Duration time_after_answer = 20ms;
constexpr Duration longest_wait_for_fault = 35s;

bool is_loop_of(const std::string& loop, const std::string& group) {
  return loop.starts_with(group + " ");
}

bool takes_turns(const Order& order, const std::string& group) {
  return std::ranges::any_of(order.loops,
                             [&](const std::string& one) { return is_loop_of(one, group); });
}

}  // namespace

Result<Order> checked_order(const Deployment& deployment, const Guests::Host& host) {
  const Settings& settings = host.scenario.lock_settings;
  Result<Order> order = parse_order(settings.text(order_setting));
  if (!order) return order;
  for (const OrderedUnit& unit : order->units) {
    if (unit.is_job()) {
      if (deployment.find(unit.node) != nullptr && takes_turns(*order, unit.node)) continue;
      return fail(ErrorCode::invalid,
                  "a job needs a line that starts with \"jobs begin where " + unit.node + "\"");
    }
    const auto refusal = [&](std::string_view why) {
      return fail(ErrorCode::invalid, fmt::format("request {} {}", unit.request, why));
    };
    if (unit.load > deployment.loads.size()) return refusal("names a load that does not exist");
    const Load& load = deployment.loads[unit.load - 1];
    if (std::cmp_greater(unit.sender, has_flag(settings, ensure_rivals_setting)
                                          ? load.concurrency_in_test
                                          : load.concurrency))
      return refusal("names a sender beyond its load's concurrency");
    if (std::ranges::count(host.clients, unit.node, &Guests::Place::name) == 0)
      return refusal("names a replica that does not exist");
    if (std::ranges::count(order->units, unit.request, &OrderedUnit::request) > 1)
      return refusal("occurs twice");
  }
  return order;
}

Conductor::Conductor(Order order, const Guests::Host& host, const Deployment& deployment,
                     Nodes& nodes, LoadGenerator& load, const EventLog& events, ChangedData data)
    : order_(std::move(order)),
      host_(host),
      deployment_(deployment),
      nodes_(nodes),
      load_(load),
      events_(events),
      data_(data) {
  for (const OrderedUnit& unit : order_.units) log_.units.push_back({unit, unit.node});
  log_.is_read = data_.read_services();
  load_.direct(order_.units);
}

Task<void> Conductor::run(Env& env) {
  world_ = &static_cast<sim::Node&>(env).world();
  for (const Guests::Place& place : host_.clients) {
    for (const std::string& loop : order_.loops) {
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
  const Result<void> watching = co_await data_.begin(env, order_.skipped_ids);
  co_await follow_order(env);
  co_await await_faults(env);
  load_.end_orders();
  while (!is_finishing_) co_await tick(env);
  if (watching) {
    Result<std::vector<DataItem>> items = co_await data_.read(env);
    log_.data_error = items ? "" : items.error().text;
    if (items) log_.data = std::move(*items);
  } else {
    log_.data_error = watching.error().text;
  }
  is_finished_ = true;
}

Task<void> Conductor::follow_order(Env& env) {
  for (std::size_t unit = 0; unit < order_.units.size() && !is_finishing_; ++unit) {
    co_await env.sleep_for(order_.gap);
    begin(unit);
    while (is_open(unit) && !is_stopped() && !is_finishing_) co_await tick(env);
    if (is_stopped()) unit = co_await run_rivals(env);
    while (!open_.empty() && !is_finishing_) co_await tick(env);
  }
  log_.is_complete = !is_finishing_;
}

Task<std::size_t> Conductor::run_rivals(Env& env) {
  if (order_.rival_lead > 0s) {
    const WorldTime arrival = now() + length_of_faults_at_stop(host_.scenario) - order_.rival_lead;
    while (now() < arrival && is_open(order_.stopped) && !is_finishing_) co_await tick(env);
  }
  const WorldTime limit = now() + order_.longest_stop;
  const auto is_down = [this](const auto& one) {
    const std::uint16_t port = one.second.group->access.port;
    return one.second.is_service && one.second.group->kind != nullptr &&
           !world_->node(one.first).listens_on(port);
  };
  const bool has_faults = !host_.record.faults.empty();
  while (has_faults && now() < limit && std::ranges::any_of(nodes_.all(), is_down))
    co_await env.sleep_for(50ms);
  std::size_t rival = order_.stopped;
  while (rival < order_.stopped + order_.rivals && now() < limit) {
    begin(++rival);
    while (is_open(rival) && now() < limit) co_await tick(env);
  }
  while (order_.rivals == 0 && now() < limit) co_await tick(env);
  // A rival that was kept out must not race with the rest of the stopped unit by chance.
  sim::Node* const node = world_->find(log_.units[rival].node);
  if (is_open(rival) && node != nullptr && node != stopped_node_ && !has_faults)
    rival_pause_.begin(*node);
  stop_.end();
  while (has_faults && stopped_node_->state() == sim::NodeState::paused && is_open(order_.stopped))
    co_await tick(env);
  log_.resumed = now();
  while (is_open(order_.stopped) && now() < log_.resumed + order_.longest_stop) co_await tick(env);
  rival_pause_.end();
  co_return rival;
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
  const Duration step = log_.is_complete ? 10ms : 2ms;
  co_await env.sleep_for(step);
  const auto waits_for_job = [this](const auto& one) {
    const UnitRun& run = log_.units[one.first];
    const bool was_stopped = log_.stop && now() - longest_request_alone < log_.resumed;
    return !run.unit.is_job() && now() - run.from > longest_request_alone && !was_stopped;
  };
  if (!workers_.empty() && (log_.is_complete || !open_.empty()) &&
      std::ranges::all_of(open_, waits_for_job)) {
    log_.units.emplace_back();
    begin(log_.units.size() - 1);
  }
  for (const auto& [unit, worker] : std::map(open_))
    log_.units[unit].unit.is_job() ? advance_job(unit) : advance_request(unit);
}

void Conductor::begin(std::size_t unit) {
  UnitRun& run = log_.units[unit];
  run.from = now();
  open_[unit] = nullptr;
  if (!run.unit.is_job()) load_.send(run.unit);
}

void Conductor::advance_request(std::size_t unit) {
  UnitRun& run = log_.units[unit];
  for (std::size_t i = 0; run.to == never && i < load_.origins().size(); ++i) {
    const LoadGenerator::Origin& origin = load_.origins()[i];
    if (origin.unit.request != run.unit.request || !origin.has_ended) continue;
    run.to = now() + time_after_answer;
    run.was_refused = load_.requests()[i].result != RequestResult::succeeded;
  }
  if (now() > run.to) open_.erase(unit);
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
  run.node = worker->name();
  worker->begin_turn();
}

/// A command may choose any replica, and a replica may call other programs.
bool Conductor::serves(const std::string& node, const OrderedUnit& request) const {
  const Load& load = deployment_.loads[request.load - 1];
  const NodeGroup& group = deployment_.group_of(node);
  if (takes_turns(order_, group.name)) return false;
  if (group.name != load.group) return group.ready.port != 0;
  return node == request.node || !load.command.empty() || load.retries > 0;
}

std::optional<std::size_t> Conductor::request_of(const std::string& node, WorldTime at) const {
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < order_.units.size(); ++i) {
    const UnitRun& run = log_.units[i];
    if (run.unit.is_job() || at < run.from || at > run.to || !serves(node, run.unit)) continue;
    if (!found || at < log_.resumed || node != stopped_node_->name()) found = i;
  }
  return found;
}

bool Conductor::on_point(sim::Node& client, const std::string& point) {
  const std::size_t visit = statements_.size();
  const std::string& statement = statements_.emplace_back(statement_at(point));
  if (world_ == nullptr) return false;
  const std::vector<std::size_t>* visits = nullptr;  // of the unit that stops
  if (const auto worker = std::ranges::find(workers_, client.name(), &TurnTaker::name);
      worker != workers_.end()) {
    if (nodes_.has_started(client) && worker->on_statement(statement, visit)) return true;
    if (is_open(order_.stopped) && open_[order_.stopped] == &*worker) visits = &worker->visits();
  } else if (const std::optional<std::size_t> unit = request_of(client.name(), now())) {
    log_.units[*unit].visits.push_back(visit);
    log_.units[*unit].node = client.name();
    if (unit == order_.stopped) visits = &log_.units[*unit].visits;
  }
  if (visits == nullptr || log_.stop || statement != order_.stop.name) return false;
  const auto count = std::ranges::count_if(
      *visits, [&](std::size_t one) { return statements_[one] == statement; });
  if (std::cmp_not_equal(count, order_.stop.occurrence)) return false;
  log_.stop = visit;
  stop_at(client, statement);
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
    if (rival.is_job() || !can_wait_alone) continue;
    const Load& load = deployment_.loads[rival.load - 1];
    const bool goes_where_ordered = load.group == group_of_node(client.name()) &&
                                    (load.command.empty() || has_part(load.command, "{host}"));
    delays_bytes_ |=
        goes_where_ordered ? rival.node == client.name() : serves(client.name(), rival);
  }
  if (!delays_bytes_) stop_.begin(client);
}

/// Requests of one load may share a connection, but each sends each statement as often as the
/// other.
bool Conductor::is_of_rival(const Event& event, bool is_on_its_connection) const {
  const UnitRun& stopped = log_.units[order_.stopped];
  const UnitRun& rival = log_.units[order_.stopped + 1];
  if (rival.unit.is_job() || rival.to < event.sent) return false;
  if (is_sqlite(event) && !rival.events.empty())
    return events_.events[rival.events.back()].sender == event.sender;
  if (rival.unit.load != stopped.unit.load ||
      (event.transaction && event.transaction != event.index && is_sql(event.protocol)))
    return is_on_its_connection;
  const auto count_in = [&](const UnitRun& unit) {
    return std::ranges::count_if(
        unit.events, [&](std::size_t one) { return events_.events[one].shape == event.shape; });
  };
  return count_in(rival) < count_in(stopped);
}

UnitLog Conductor::complete(EventLog& events) {
  std::map<std::optional<std::size_t>, std::size_t> users;  // the last one of each connection
  bool awaits_delayed = delays_bytes_;
  for (const Event& event : events.events) {
    if (!events.is_from_application(event) || event.protocol == Protocol::output) continue;
    std::optional<std::size_t> unit = request_of(event.client, event.sent);
    if (!unit) continue;
    // Two requests are open on one node only if a rival was kept out until the stop ended.
    if (delays_bytes_ && log_.stop && event.sent >= log_.resumed &&
        event.client == stopped_node_->name()) {
      std::optional<std::size_t>& delayed = events.visits.at(*log_.stop).event;
      if (awaits_delayed && delayed && events.events[*delayed].shape == event.shape) {
        awaits_delayed = false;
        delayed = event.index;
      } else if (unit == order_.stopped &&
                 is_of_rival(event, users[event.connection] == *unit + 1)) {
        ++*unit;
      }
    }
    users[event.connection] = *unit;
    log_.units[*unit].events.push_back(event.index);
  }
  return log_;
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
    if (has_flag(host_.scenario.lock_settings, all_waiters_setting))
      return problems.warnings.push_back(text);
    problems.distrust = text;
  } else if (deployment_.invariants.empty()) {
    problems.warnings.emplace_back(
        "this run has no invariant, and only `lockstep test` compares it with its serial orders");
  }
}

}  // namespace lockstep::deployment
