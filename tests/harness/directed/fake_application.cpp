#include "tests/harness/directed/fake_application.hpp"

#include <algorithm>

#include "checker/work/footprint.hpp"
#include "core/fault_kinds.hpp"
#include "core/point.hpp"
#include "core/random.hpp"
#include "harness/directed/orders.hpp"
#include "harness/run.hpp"
#include "programs/deployment/deployment_lock.hpp"

namespace lockstep::tests {
namespace {

constexpr Duration time_of_statement = 1ms;
constexpr Duration time_between_requests = 250ms;

constexpr Duration start_of_clock = 1'700'000'000s;

struct Crash {};

Order usual_load(const FakeApplication& app) {
  Order order{.gap = time_between_requests};
  for (std::size_t i = 0; i < app.requests; ++i) {
    order.units.push_back({"app-" + std::to_string(i % 2 + 1), i + 1, i % app.loads + 1,
                           i / app.loads % app.senders + 1});
  }
  return order;
}

}  // namespace

/// A rival runs inside the call at which the stopped request waits, so nothing needs a thread.
class FakeRun {
 public:
  FakeRun(const FakeApplication& app, const Scenario& scenario, Order order,
          std::map<std::string, FakeData>& memory)
      : app_(app), memory_(memory), order_(std::move(order)), transactions_(order_.units.size()) {
    outcome_.scenario = scenario;
    data_ = app.prepared;
    units_->is_read = {{"cache", true}, {"db", true}, {"queue", false}};
    units_->requests = order_.units;
    for (const OrderedUnit& unit : order_.units) units_->units.push_back({unit, unit.node});
    outcome_.record.application.requests.resize(order_.units.size());
    for (const char* replica : {"app-1", "app-2"}) {
      log_->connections.push_back(
          {"load-1", replica, replica, ObservedConnection::Origin::tool, Protocol::http});
    }
  }

  Outcome run() && {
    FakeData before;
    now_ += order_.delay;
    for (std::size_t unit = 0; unit <= order_.units.size(); ++unit) {
      if (unit == order_.compared_from) before = data_;
      if (unit == order_.units.size() || units_->units[unit].from != never) continue;
      now_ += order_.gap + time_of_statement;
      serve(unit);
    }
    for (const auto& [state, count] : {std::pair(&before, -1), std::pair(&data_, 1)}) {
      for (const auto& [key, value] : *state) {
        if (!app_.unwatched_keys.contains(key))
          units_->data.push_back({key, {{"value", std::to_string(value)}}, count});
      }
    }
    units_->read_at = now_;
    units_->is_complete = true;
    units_->data_error.clear();
    check_invariant();
    Record& record = outcome_.record;
    record.application.is_deployment = true;
    record.healed_at = record.ended_at = now_;
    if (!is_directed(outcome_.scenario)) *units_ = {.requests = order_.units};
    for (std::size_t load = 1; load <= app_.loads; ++load) {
      log_->loads.push_back({.name = "POST /" + std::to_string(load),
                             .has_succeeded = succeeded_ > 0,
                             .has_overlapped = true,
                             .group = "app",
                             .senders = app_.senders,
                             .differs_by_request = app_.differs_by_request});
      if (app_.recorded.empty()) continue;
      log_->loads.back().name = app_.recorded.at(load - 1);
      log_->loads.back().kind = LoadEvidence::Kind::recorded;
    }
    log_->units = units_;
    record.events = log_;
    return std::move(outcome_);
  }

 private:
  friend class FakeRequest;

  void serve(std::size_t unit) {
    UnitRun& run = units_->units[unit];
    run.from = now_;
    Event& call = log_->events.emplace_back(Event{.protocol = Protocol::http,
                                                  .action = Event::Action::request,
                                                  .index = log_->events.size(),
                                                  .client = "load-1",
                                                  .server = run.node,
                                                  .connection = run.node == "app-1" ? 0U : 1U,
                                                  .sent = now_,
                                                  .read = now_});
    int status = 0;
    try {
      FakeRequest request(*this, unit);
      status = app_.handler(request);
    } catch (const Crash&) {
      outcome_.record.nodes.push_back({run.node, "process dead", now_});
    }
    run.to = call.replied = call.answered = now_ += time_of_statement;
    run.was_refused = status != 200;
    run.status = std::to_string(status);
    succeeded_ += run.was_refused ? 0 : 1;
    outcome_.record.application.requests[unit] = {
        run.from, run.node, "POST /",
        run.was_refused ? RequestResult::failed : RequestResult::succeeded};
    if (unit < order_.compared_from) return;
    units_->data.push_back({std::string(responses_object),
                            {{request_field, request_label(run.unit)}, {"status", run.status}}});
    if (bodies_.contains(unit)) units_->data.back().fields["body"] = bodies_[unit];
  }

  void check_invariant() {
    if (!app_.invariant) return;
    const Status status = app_.invariant(data_, succeeded_) ? Status::holds : Status::violated;
    outcome_.record.application.invariants = {{"the data is right", status, now_}};
    log_->invariants = {{status == Status::holds, app_.checked_data}};
    outcome_.verdicts = {
        {.property = "invariants", .status = status, .explanation = {}, .witness = {}, .at = now_}};
  }

  void inject_faults(const std::string& step, const std::string& node) {
    const std::uint32_t occurrence = ++steps_[step];
    const std::vector<Fault>& faults = outcome_.scenario.faults;
    for (std::size_t i = 0; i < faults.size(); ++i) {
      const Fault& fault = faults[i];
      if (fault.when.step != step || fault.when.occurrence != occurrence) continue;
      outcome_.record.faults.push_back({i, fault.kind, {node}, "", now_, now_ + fault.lasts});
      if (fault.kind == FaultKindId::crash) throw Crash();
      now_ += fault.lasts;
    }
  }

  void stop(std::size_t visit) {
    const std::string& node = order_.units[order_.stopped].node;
    units_->stop = visit;
    if (order_.rivals == 0) now_ += order_.longest_stop;
    for (std::size_t rival = order_.stopped + 1; rival <= order_.stopped + order_.rivals; ++rival) {
      now_ += 10 * time_of_statement;
      if (order_.units[rival].node == node && !app_.has_threads) break;
      serve(rival);
    }
    inject_faults(std::string(stop_step), node);
    units_->resumed = now_;
  }

  std::size_t connection_to(const std::string& server, const std::string& client,
                            Protocol protocol) {
    std::deque<ObservedConnection>& all = log_->connections;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i].client == client && all[i].server == server) return i;
    }
    all.push_back({client, server, server, ObservedConnection::Origin::application, protocol});
    return all.size() - 1;
  }

  /// The caller changes the data after this, because rivals may run first.
  Event& send(std::size_t unit, Event event) {
    UnitRun& run = units_->units[unit];
    event.shape = event.name + (event.accesses.empty() ? "" : " " + event.accesses[0].object);
    const std::string statement = "app sends " + event.shape + " to " + event.server;
    const std::string point = std::string(point_prefix) + statement;
    const std::size_t visit = log_->visits.size();
    log_->visits.push_back({.point = point, .client = run.node, .at = now_ += time_of_statement});
    run.visits.push_back(visit);
    if (unit == order_.stopped && !units_->stop &&
        statements_of(*log_, run.visits).back() == order_.stop)
      stop(visit);
    inject_faults(point, run.node);
    event.text = event.shape;
    event.index = log_->events.size();
    event.client = run.node;
    if (!event.server.empty())
      event.connection = connection_to(event.server, run.node, event.protocol);
    event.sent = event.sent_fully = now_;
    event.clock = WallTime(start_of_clock + now_.time_since_epoch());
    event.replied = event.answered = now_ += time_of_statement;
    event.result.status = EventResult::Status::ok;
    event.transaction = transactions_[unit].value_or(event.index);
    if (!transactions_[unit]) event.committed_by = event.index;
    log_->visits[visit].event = event.index;
    run.events.push_back(event.index);
    return log_->events.emplace_back(std::move(event));
  }

  Event& access(std::size_t unit, std::string name, DataAccess::Kind kind, const std::string& key) {
    const bool is_sql = transactions_[unit].has_value();
    return send(unit, {.protocol = is_sql ? Protocol::postgres : Protocol::redis,
                       .action = kind == DataAccess::Kind::read ? Event::Action::read
                                                                : Event::Action::write,
                       .name = std::move(name),
                       .accesses = {{kind, key, true}},
                       .server = is_sql ? "db-1" : "cache-1"});
  }

  const FakeApplication& app_;
  std::map<std::string, FakeData>& memory_;  // by replica
  const Order order_;
  Outcome outcome_;
  std::shared_ptr<EventLog> log_ = std::make_shared<EventLog>();
  std::shared_ptr<UnitLog> units_ = std::make_shared<UnitLog>();
  WorldTime now_{1s};
  FakeData data_;
  std::map<std::string, std::size_t> locks_;              // their grants
  std::map<std::string, std::uint32_t> steps_;            // how often each was reached
  std::vector<std::optional<std::size_t>> transactions_;  // the open one of each unit
  std::map<std::size_t, std::string> bodies_;             // by unit
  std::int64_t succeeded_ = 0;
};

std::int64_t FakeRequest::number() const {
  return static_cast<std::int64_t>(run_.order_.units[unit_].request);
}

std::uint64_t FakeRequest::seed() const {
  return run_.outcome_.scenario.seed;
}

Duration FakeRequest::now() const {
  return run_.now_.time_since_epoch();
}

std::int64_t FakeRequest::clock() const {
  return (start_of_clock + now()) / 1ms;
}

std::size_t FakeRequest::load() const {
  return run_.order_.units[unit_].load;
}

std::int64_t FakeRequest::random() {
  Random stream = Random(seed(), run_.order_.units[unit_].node)
                      .fork(static_cast<std::uint64_t>(++memory()["random numbers"]));
  return stream.between(1'000'000'000'000'000, 2'000'000'000'000'000);
}

void FakeRequest::answer(std::int64_t value) {
  run_.bodies_[unit_] = std::to_string(value);
}

FakeData& FakeRequest::memory() {
  return run_.memory_[run_.order_.units[unit_].node];
}

std::int64_t FakeRequest::get(const std::string& key) {
  EventResult& result = run_.access(unit_, "GET", DataAccess::Kind::read, key).result;
  const std::int64_t value = run_.data_.contains(key) ? run_.data_[key] : 0;
  result.columns = {"value"};
  result.rows = {{{Datum::Type::number, std::to_string(value)}}};
  return value;
}

void FakeRequest::set(const std::string& key, std::int64_t value) {
  run_.access(unit_, "SET", DataAccess::Kind::overwrite, key).accesses[0].values = {
      {"value", {Datum::Type::number, std::to_string(value)}}};
  run_.data_[key] = value;
}

std::int64_t FakeRequest::increment(const std::string& key, std::int64_t amount) {
  run_.access(unit_, amount == 1 ? "INCR" : "INCRBY", DataAccess::Kind::adjust, key);
  return run_.data_[key] += amount;
}

void FakeRequest::increment_with_timestamp(const std::string& key) {
  run_.access(unit_, "UPDATE", DataAccess::Kind::overwrite, key).accesses[0].values = {
      {.name = "value", .is_relative = true}, {.name = "updated", .time = WallTime()}};
  ++run_.data_[key];
}

bool FakeRequest::replace(const std::string& key, std::int64_t expected, std::int64_t value) {
  DataAccess& write = run_.access(unit_, "CAS", DataAccess::Kind::overwrite, key).accesses[0];
  write.is_conditional = true;
  write.has_effect = run_.data_[key] == expected;
  if (write.has_effect) run_.data_[key] = value;
  return write.has_effect;
}

bool FakeRequest::lock(const std::string& name, Duration lease) {
  Event& event = run_.access(unit_, "SETNX", DataAccess::Kind::create, name);
  const bool is_free = run_.locks_.try_emplace(name, run_.log_->grants.size()).second;
  event.accesses[0].has_effect = is_free;
  event.locks = {{.lock = name, .method = "SET NX", .succeeded = is_free, .lease = lease}};
  if (is_free) {
    run_.log_->grants.push_back({.lock = name,
                                 .key = name,
                                 .method = "SET NX",
                                 .hold = {.acquire = event.index, .lease = lease},
                                 .from = event.replied,
                                 .expires = event.replied + lease});
  }
  return is_free;
}

void FakeRequest::unlock(const std::string& name) {
  Event& event = run_.access(unit_, "DEL", DataAccess::Kind::remove, name);
  event.locks = {{.kind = LockOperation::Kind::release, .lock = name, .succeeded = true}};
  ObservedGrant& grant = run_.log_->grants[run_.locks_.extract(name).mapped()];
  grant.hold.release = event.index;
  grant.to = event.sent;
}

void FakeRequest::begin() {
  run_.transactions_[unit_] = run_.send(unit_, {.protocol = Protocol::postgres,
                                                .action = Event::Action::begin,
                                                .name = "BEGIN",
                                                .server = "db-1"})
                                  .index;
}

void FakeRequest::commit() {
  const Event& commit = run_.send(unit_, {.protocol = Protocol::postgres,
                                          .action = Event::Action::commit,
                                          .name = "COMMIT",
                                          .server = "db-1"});
  for (Event& event : run_.log_->events) {
    if (event.transaction == commit.transaction) event.committed_by = commit.index;
  }
  run_.transactions_[unit_].reset();
}

void FakeRequest::write_elsewhere(Protocol protocol, const std::string& server,
                                  const std::string& object) {
  run_.send(unit_, {.protocol = protocol,
                    .action = Event::Action::write,
                    .name = "WRITE",
                    .accesses = {{DataAccess::Kind::overwrite, object, true}},
                    .server = server});
}

Outcome FakeApplication::run_one(const Scenario& scenario) {
  const std::lock_guard lock(mutex);
  runs.push_back(scenario);
  std::map<std::string, FakeData> memory;
  return FakeRun(*this, scenario, is_directed(scenario) ? order_in(scenario) : usual_load(*this),
                 memory)
      .run();
}

class FakeApplication::Batch final : public directed::Experiments {
 public:
  explicit Batch(FakeApplication& app) : app_(app) {}

  Outcome run_one(const Scenario& scenario) override {
    const std::lock_guard lock(app_.mutex);
    ++app_.experiments_in_batches;
    return FakeRun(app_, scenario, order_in(scenario), memory_).run();
  }

 private:
  FakeApplication& app_;
  std::map<std::string, FakeData> memory_;
};

std::unique_ptr<directed::Experiments> FakeApplication::start_batch() {
  return has_batches ? std::make_unique<Batch>(*this) : nullptr;
}

Scenario FakeApplication::scenario() {
  deployment::add_deployment_lock();
  const deployment::DeploymentSource source{R"(
services.cache.command = "never-started"
services.db.command = "never-started"
services.queue.command = "never-started"
app = { command = "never-started", replicas = 2, ready.port = 8000 }
load = [{ post = "/", to = "app" }]
)",
                                            "/"};
  Scenario scenario = deployment::scenario_of(source, "fake");
  fill_defaults(scenario);
  scenario.clients = 2;
  scenario.duration = 4s;
  return scenario;
}

Outcome FakeApplication::busy_run_with_overlap(const std::string& statement) const {
  Order order = usual_load(*this);
  order.stopped = 2;
  order.stop = {stop_before(statement)};
  order.rivals = 1;
  std::map<std::string, FakeData> memory;
  return FakeRun(*this, scenario(), order, memory).run();
}

std::string stop_before(const std::string& statement, const std::string& server) {
  return "app sends " + statement + " to " + server;
}

std::string point_before(const std::string& statement) {
  return std::string(point_prefix) + stop_before(statement);
}

}  // namespace lockstep::tests
