#include "harness/directed/races/tried_fixes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "core/cancellation.hpp"
#include "core/point.hpp"
#include "findings/diagnosis/cause/window.hpp"
#include "formats/protocols/sql_lookup.hpp"
#include "harness/directed/races/serial_orders.hpp"
#include "harness/directed/remembered_runs.hpp"

namespace lockstep::directed {
namespace {

constexpr std::string_view index_name = "lockstep_fix";

/// The index stays for the whole batch, so the triggers that watch the schema must not report it.
std::string statement_for_index(const protocols::LookupKey& key, Protocol dialect) {
  return fmt::format("{}CREATE UNIQUE INDEX {}{} ON {} {}",
                     dialect == Protocol::postgres ? "SET LOCAL lockstep.is_quiet = on; " : "",
                     dialect == Protocol::postgres ? "IF NOT EXISTS " : "", index_name, key.table,
                     key.definition());
}

/// It finds the unique indexes that have all columns of the new one, and more. Their authors have
/// allowed several rows for the shorter key.
std::string query_for_wider_indexes(Protocol dialect) {
  return fmt::format(
      fmt::runtime(dialect == Protocol::postgres
                       ? "SELECT 1 FROM pg_index wider JOIN pg_index own USING (indrelid) "
                         "JOIN pg_class ON pg_class.oid = own.indexrelid WHERE relname = '{0}' "
                         "AND wider.indisunique AND wider.indnatts > own.indnatts "
                         "AND wider.indkey::int2[] @> own.indkey::int2[]"
                       : "SELECT 1 FROM information_schema.statistics own "
                         "JOIN information_schema.statistics wider "
                         "USING (table_schema, table_name, column_name) "
                         "WHERE own.index_name = '{0}' AND wider.index_name <> '{0}' "
                         "AND wider.non_unique = 0 GROUP BY wider.index_name HAVING count(*) = "
                         "(SELECT count(*) FROM information_schema.statistics "
                         "WHERE index_name = '{0}')"),
      index_name);
}

/// Runs each order after some statements to the database, which it sends as recorded requests.
class ChangedDatabase final : public Experiments {
 public:
  ChangedDatabase(Experiments& fresh, const Event& statement_to_it, std::size_t loads,
                  std::vector<std::string> statements)
      : fresh_(fresh),
        batch_(fresh.start_batch()),
        to_it_(statement_to_it),
        loads_(loads),
        statements_(std::move(statements)) {}

  /// The scenario with the statements before its units. The first `sent` of them are sent.
  Scenario changed(Scenario scenario, std::size_t sent) const {
    RecordedLoads loads =
        scenario.programs.recorded ? *scenario.programs.recorded : RecordedLoads();
    const std::size_t recording =
        loads.requests.empty() ? loads_ + 1 : loads.requests.back().recording;
    std::size_t number = loads.requests.empty() ? recording : loads.requests.back().number;
    Order order = order_in(scenario);
    std::vector<OrderedUnit> units;
    for (const std::string& statement : statements_) {
      loads.requests.push_back({.number = ++number,
                                .recording = recording,
                                .name = "a fix",
                                .group = group_of_node(to_it_.server),
                                .method = std::string(sql_method),
                                .target = to_it_.database,
                                .body = statement,
                                .status = 200,
                                .is_raced = false});
      if (units.size() < sent) units.push_back({to_it_.client, first_number + number, number, 1});
    }
    order.units.insert(order.units.begin(), units.begin(), units.end());
    order.compared_from += sent;
    if (order.has_stop()) order.stopped += sent;
    scenario.programs.recorded = SharedLoads(std::move(loads));
    return with_order(scenario, order);
  }

  Outcome run_one(const Scenario& scenario) override {
    return (batch_ ? *batch_ : fresh_).run_one(scenario);
  }

 private:
  static constexpr std::size_t first_number = 1'000'000;  // of a request, which no order has

  Experiments& fresh_;
  std::unique_ptr<Experiments> batch_;
  const Event& to_it_;
  std::size_t loads_;
  std::vector<std::string> statements_;
};

class FixTrials {
 public:
  FixTrials(const Outcome& failed, const RecordedFlows& recorded, Experiments& runs)
      : scenario_(failed.scenario),
        experiment_(*failed.experiment),
        opening_(control_event(experiment_, opening_of(experiment_))),
        flows_(recorded.flows),
        recording_(recorded.recording),
        runs_(runs) {}

  /// A lock over the window makes the rival come just before it, or just after it.
  bool is_window_enough() const {
    Order order = order_in(scenario_);
    const std::vector<UnitStatement> statements =
        statements_of(*experiment_.control.record.events, experiment_.visits);
    SerialOrders serial(recording_.filter(), runs_, runs_);
    for (const std::size_t position : {opening_of(experiment_), experiment_.last + 1}) {
      if (position >= statements.size() || experiment_.kind != Experiment::Kind::race) continue;
      order.stop = statements[position];
      const Comparison found = serial.examine(runs_.run_one(with_order(scenario_, order)));
      if (found.status == Status::unknown ||
          std::ranges::count(found.differences, experiment_.differences.front().object,
                             &DataDifference::object) > 0)
        return false;
    }
    return true;
  }

  /// Empty unless the index works.
  std::string unique_key() const {
    if (opening_ == nullptr || opening_->accesses.empty()) return "";
    const protocols::LookupKey key = protocols::key_of_lookup(*opening_);
    const std::string& table = opening_->accesses.front().object;
    const auto inserts_row = [&](std::size_t position) {
      const Event* const event = control_event(experiment_, position);
      return event != nullptr && event->name == "INSERT" &&
             std::ranges::count(event->accesses, table, &DataAccess::object) > 0;
    };
    if (key.parts.empty() || experiment_.differences.front().object != table ||
        std::ranges::none_of(std::views::iota(experiment_.first, experiment_.last + 1),
                             inserts_row))
      return "";
    ChangedDatabase database(runs_, *opening_, flows_.loads().size(),
                             {statement_for_index(key, opening_->protocol),
                              query_for_wider_indexes(opening_->protocol)});
    const Order empty{.loops = order_in(scenario_).loops, .late_work = 0s};
    const Outcome created = database.run_one(database.changed(with_order(scenario_, empty), 2));
    if (!has_succeeded(created, 2) || has_found_wider_index(created)) return "";
    return removes_race(database, 1) && spares_other_requests(database, table) ? key.text() : "";
  }

  /// The weakest level that works, or an empty text. The setting reaches the open connections of
  /// PostgreSQL, and applies unless a transaction names its own level.
  std::string isolation_level() const {
    const Event* const closing = control_event(experiment_, experiment_.last);
    if (opening_ == nullptr || closing == nullptr || opening_->protocol != Protocol::postgres ||
        !opening_->transaction || opening_->transaction != closing->transaction)
      return "";
    for (const char* level : {"REPEATABLE READ", "SERIALIZABLE"}) {
      ChangedDatabase database(
          runs_, *opening_, flows_.loads().size(),
          {fmt::format("ALTER SYSTEM SET default_transaction_isolation = '{}'", level),
           "SELECT pg_reload_conf()"});
      if (removes_race(database, 2)) return level;
    }
    return "";
  }

 private:
  static bool has_succeeded(const Outcome& outcome, std::size_t units) {
    return has_data(outcome) &&
           std::ranges::none_of(unit_log_of(outcome).units | std::views::take(units),
                                &UnitRun::was_refused);
  }

  static bool has_found_wider_index(const Outcome& outcome) {
    return std::ranges::any_of(outcome.record.events->events, [](const Event& event) {
      return event.statement.find(" wider ") != std::string::npos && !event.result.rows.empty();
    });
  }

  static bool was_rejected_by_index(const Outcome& outcome) {
    return !has_data(outcome) ||
           std::ranges::any_of(outcome.record.events->events, [](const Event& event) {
             const std::size_t name = event.result.text.find(index_name);  // house: the server's
             return protocols::is_duplicate_key(event) && name != std::string::npos;
           });
  }

  /// The request that loses gets an error, which the application must still learn to handle.
  bool removes_race(ChangedDatabase& database, std::size_t statements) const {
    RememberedRuns runs(database);
    const Scenario race = database.changed(scenario_, statements);
    const Outcome raced = runs.run_one(race);
    if (!has_succeeded(raced, statements) || !unit_log_of(raced).stop) return false;
    for (const Order& order : serial_orders_of(order_in(race))) {
      if (was_rejected_by_index(runs.run_one(with_order(race, order)))) return false;
    }
    const Comparison found = SerialOrders(recording_.filter(), runs, runs).examine(raced);
    const auto is_harmless = [this](const DataDifference& one) {
      return one.object != experiment_.differences.front().object &&
             (one.object == responses_object || recording_.minor_objects.contains(one.object));
    };
    return found.status != Status::unknown && std::ranges::all_of(found.differences, is_harmless);
  }

  /// Each request that writes the table is sent twice, because it may be meant to add a further
  /// row.
  bool spares_other_requests(ChangedDatabase& database, const std::string& table) const {
    if (scenario_.programs.recorded != flows_.scenario_of({}).programs.recorded) return false;
    return std::ranges::none_of(recording_.examples, [&](const Example& example) {
      const auto writes_table = [&](const std::string& write) {
        return write.starts_with(table + " ");
      };
      if (std::ranges::none_of(example.summary.writes, writes_table)) return false;
      std::vector<OrderedUnit> requests = example.state;
      requests.insert(requests.end(), 2, example.request);
      for (std::size_t i = 0; i < requests.size(); ++i) requests[i].request = i + 1;
      return was_rejected_by_index(
          database.run_one(database.changed(flows_.scenario_of(flows_.order_of(requests)), 1)));
    });
  }

  const Scenario& scenario_;
  const Experiment& experiment_;
  const Event* opening_;
  const Flows& flows_;
  const Recording& recording_;
  Experiments& runs_;
};

}  // namespace

bool is_lock_over_window_enough(const Outcome& failed, const RecordedFlows& recorded,
                                Experiments& runs) {
  return FixTrials(failed, recorded, runs).is_window_enough();
}

void try_changes_of_database(Outcome& failed, const RecordedFlows& recorded, Experiments& fresh) {
  if (!failed.experiment) return;
  const FixTrials trials(failed, recorded, fresh);
  TriedFixes fixes = failed.experiment->fixes.value_or(TriedFixes());
  fixes.unique_key = trials.unique_key();
  if (fixes.unique_key.empty()) fixes.isolation_level = trials.isolation_level();
  if (CancellationScope::is_cancelled()) return;
  Experiment experiment = *failed.experiment;
  experiment.fixes = std::move(fixes);
  failed.experiment = std::make_shared<const Experiment>(std::move(experiment));
}

}  // namespace lockstep::directed
