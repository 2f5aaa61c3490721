#include "programs/deployment/directed/order_runner.hpp"

#include <algorithm>

#include "formats/protocols/values.hpp"
#include "programs/deployment/directed/data_fields.hpp"

namespace lockstep::deployment {
namespace {

/// A comparison would take a time in the prepared data for the current one, but only in some runs.
Task<void> pass_prepared_times(Env& env, Duration length_of_preparation) {
  constexpr Duration longest_wait = 1min;
  const WorldTime end = WorldTime() + std::min(length_of_preparation, longest_wait) + 2s;
  const Duration rest = end - static_cast<sim::Node&>(env).world().now();
  if (length_of_preparation > 0s && rest > 0s) co_await env.sleep_for(rest);
}

std::set<std::string> names_in(const PhaseChanges& changes) {
  std::set<std::string> names;
  for (const DataItem& item : changes.items) names.insert(protocols::to_lower(item.object));
  for (const std::string& key : changes.keys) names.insert(protocols::to_lower(key));
  return names;
}

}  // namespace

OrderRunner::OrderRunner(Parts parts, Order first)
    : parts_(parts),
      conductor_(parts.host, parts.deployment, parts.nodes, parts.load, parts.events),
      next_(std::move(first)) {
  conductor_.start(*next_, {});
  parts_.load.direct();
}

Task<void> OrderRunner::run(Env& env) {
  ChangedData data(parts_.deployment, parts_.tools, parts_.probes, parts_.events, parts_.stubs);
  const ProbeRunner::KeptConnections connections(parts_.probes, env);
  co_await conductor_.await_programs(env, next_->loops);
  if (next_->late_work) co_await pass_prepared_times(env, parts_.length_of_preparation);
  do {
    while (!next_) co_await env.sleep_for(5ms);
    if (std::exchange(is_audit_, false)) {
      co_await audit_stores(env, data);
    } else {
      co_await follow(env, data);
    }
    next_.reset();
  } while (parts_.host.is_live);
}

Task<void> OrderRunner::follow(Env& env, ChangedData& data) {
  const bool is_live = parts_.host.is_live;
  co_await prepare(env, data);
  co_await run_units(env, data);
  const bool reads_early = next_->late_work && parts_.host.scenario.faults.empty();
  const SteadyTime settled = env.steady_now() + parts_.deployment.settle;
  while (is_live && !reads_early && env.steady_now() < settled) co_await conductor_.tick(env);
  if (is_live || reads_early) {
    co_await conductor_.run_remaining_jobs(env);
    co_await read_data(env, data);
  }
  if (is_live) {
    const std::set<std::string> views = conductor_.log().schema->views;
    co_await parts_.invariants.check_now(env, changed_, views);
    can_undo_ = error_.empty() && !data.has_lasting_change();
    co_return;
  }
  co_await conductor_.await_faults(env);
  parts_.load.end_orders();
  while (!conductor_.is_finishing()) co_await conductor_.tick(env);
  if (!reads_early) co_await read_data(env, data);
}

Task<void> OrderRunner::audit_stores(Env& env, ChangedData& data) {
  conductor_.start(*next_, {});
  conductor_.end_order();
  (void)co_await end_phase(env, data, Audit::required);
  UnitLog& log = conductor_.log();
  log.read_at = static_cast<sim::Node&>(env).world().now();
  log.unwatched = data.unexplained();
  log.data_error = error_;
  can_undo_ = error_.empty() && !data.has_lasting_change();
}

void OrderRunner::note(const Result<void>& result) {
  if (!result && error_.empty()) error_ = result.error().text;
}

/// The state of a worker is in its memory, so an order with jobs always begins at its first unit.
std::size_t OrderRunner::reusable_marks() const {
  const Order& order = *next_;
  if (!order.loops.empty() || order.gap > 0s || order.late_work.value_or(0s) != late_work_of_marks_)
    return 0;
  const std::size_t most =
      order.has_stop() && order.skipped_ids == 0 ? order.stopped : order.compared_from;
  std::size_t count = 0;
  while (count < std::min(most, marks_.size()) && marks_[count].run.unit == order.units[count])
    ++count;
  return count;
}

/// A login belongs to the initial state, because the sender keeps its cookies.
Task<void> OrderRunner::prepare(Env& env, ChangedData& data) {
  LoadGenerator& load = parts_.load;
  const auto lacks_setup = [&](const OrderedUnit& unit) {
    return !unit.is_job() && !load.is_set_up(unit);
  };
  const bool has_setup = std::ranges::any_of(next_->units, lacks_setup);
  const bool is_first = first_phases_ == 0;
  co_await env.sleep_for(next_->delay);
  marks_.resize(has_setup ? 0 : reusable_marks());
  late_work_of_marks_ = next_->late_work.value_or(0s);
  if (!is_first) {
    (void)co_await end_phase(env, data);  // A timer may have written since the order before.
    Result<void> undone;
    if (error_.empty())
      undone = co_await data.keep_first_phases(env, first_phases_ + marks_.size());
    note(undone);
    load.keep_first_units(marks_.empty() ? 0 : marks_.back().sent_units);
  }
  for (const OrderedUnit& unit : next_->units) {
    if (!lacks_setup(unit)) continue;
    load.set_up_sender_of(unit);
    while (lacks_setup(unit)) co_await env.sleep_for(5ms);
    co_await env.sleep_for(20ms + *late_work_of_marks_);
  }
  if (is_first) {
    const Result<void> watching = co_await data.begin(env, parts_.host.is_live);
    note(watching);
  } else if (has_setup) {
    (void)co_await end_phase(env, data);
    data.accept_state();
  }
  first_phases_ = std::max<std::size_t>(data.phases() - marks_.size(), 1);
  std::vector<UnitRun> done;
  std::ranges::transform(marks_, std::back_inserter(done), &Mark::run);
  conductor_.start(*next_, std::move(done));
  data.describe(conductor_.log());
  changed_.clear();
  for (std::size_t unit = 0; unit < marks_.size(); ++unit) add_result(unit, marks_[unit].changes);
}

void OrderRunner::add_result(std::size_t unit, const PhaseChanges& changes) {
  changed_.merge(names_in(changes));
  const DataItems& items = changes.items;
  DataItems& all = conductor_.log().data;
  if (unit >= next_->compared_from) all.insert(all.end(), items.begin(), items.end());
}

Task<PhaseChanges> OrderRunner::end_phase(Env& env, ChangedData& data, Audit audit) {
  if (!error_.empty()) co_return PhaseChanges();
  Result<PhaseChanges> changes = co_await data.end_phase(env, audit);
  if (!changes) error_ = changes.error().text;
  co_return std::move(changes).value_or(PhaseChanges());
}

/// With faults, a server may be down between two units, so all of them are one phase.
Task<void> OrderRunner::run_units(Env& env, ChangedData& data) {
  const Order& order = *next_;
  compared_since_ = env.wall_now();
  uncompared_phases_ = first_phases_ + std::min(order.compared_from, marks_.size());
  for (std::size_t unit = marks_.size(); unit < order.units.size() && !conductor_.is_finishing();) {
    if (unit == order.compared_from) compared_since_ = env.wall_now();
    if (unit == order.compared_from && order.skipped_ids > 0 && error_.empty()) {
      const Result<void> skipped = co_await data.skip_ids(env, order);
      note(skipped);
    }
    const std::size_t next = co_await conductor_.run_unit(env, unit, data);
    PhaseChanges changes;
    if (parts_.host.scenario.faults.empty()) changes = co_await end_phase(env, data);
    if (unit < order.compared_from) uncompared_phases_ = data.phases();
    UnitRun& run = conductor_.log().units[unit];
    if (next == unit + 1) run.changed = names_in(changes);
    for (std::size_t one = unit; one < next; ++one)
      std::ranges::move(conductor_.responses_of(one), std::back_inserter(changes.items));
    add_result(unit, changes);
    const bool is_plain = (!order.has_stop() || unit < order.stopped) && order.gap == 0s &&
                          (order.skipped_ids == 0 || unit < order.compared_from);
    if (parts_.host.is_live && is_plain && marks_.size() == unit) {
      marks_.push_back({run, std::move(changes), parts_.load.sent_units()});
      marks_.back().run.visits = marks_.back().run.events = {};
    }
    unit = next;
  }
  conductor_.end_order();
}

Task<void> OrderRunner::read_data(Env& env, ChangedData& data) {
  conductor_.log().read_at = static_cast<sim::Node&>(env).world().now();
  // A live run is audited when it ends. A fault may make a server lose data by design.
  Audit audit = parts_.host.is_live ? Audit::if_cheap : Audit::required;
  if (!parts_.host.scenario.faults.empty()) audit = Audit::none;
  PhaseChanges rest = co_await end_phase(env, data, audit);
  std::ranges::move(data.keys_changed_after(uncompared_phases_), std::back_inserter(rest.items));
  add_result(next_->units.size(), rest);
  const Result<DataItems> documents = co_await data.read_documents(env);
  if (documents) add_result(next_->units.size(), {*documents});
  if (!documents) note(fail(documents.error()));
  for (DataItem& item : conductor_.log().data) {
    for (auto& [name, value] : item.fields)
      mark_current_times(value, compared_since_, env.wall_now());
  }
  data.describe(conductor_.log());
  conductor_.log().data_error = error_;
}

}  // namespace lockstep::deployment
