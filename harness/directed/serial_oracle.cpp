#include "harness/directed/serial_oracle.hpp"

#include <algorithm>
#include <span>

#include "core/cancellation.hpp"
#include "harness/directed/interleavings.hpp"
#include "harness/directed/load_shrinking.hpp"
#include "harness/directed/remembered_runs.hpp"
#include "harness/directed/unread_stores.hpp"

namespace lockstep::directed {
namespace {

/// Beyond this many, only the interleavings that a pass needs are compared.
constexpr std::size_t usual_interleavings = 40;
constexpr std::size_t id_offset = 1000;
constexpr std::size_t most_remembered_runs = 200;

/// Two units that share data need every stop. The serial run cannot rule one out, because a rival
/// that comes earlier may take another branch, and use other data.
bool is_due(const Interleaving& one, std::size_t number) {
  return number <= usual_interleavings || (one.promise != Interleaving::Promise::three_units &&
                                           one.promise != Interleaving::Promise::unrelated_units);
}

/// All orders of the stopped unit and its rivals, without the requests that were `refused`.
std::vector<Order> serial_orders_of(const Order& order, const std::set<std::size_t>& refused = {}) {
  std::vector<std::size_t> positions;
  for (std::size_t i = order.stopped; i <= order.stopped + order.rivals; ++i) {
    if (!refused.contains(order.units[i].request)) positions.push_back(i);
  }
  std::vector<Order> orders;
  do {
    Order& serial = orders.emplace_back(without_stop(order));
    serial.units.resize(order.stopped);
    for (const std::size_t position : positions) serial.units.push_back(order.units[position]);
  } while (std::ranges::next_permutation(positions).found);
  return orders;
}

Data without_responses(Data data, const std::set<std::size_t>& requests) {
  for (const std::size_t request : requests) {
    std::erase_if(data, [&](const DataItem& item) {
      const auto number = item.fields.find(request_field);
      return item.object == responses_object && number != item.fields.end() &&
             number->second == std::to_string(request);
    });
  }
  return data;
}

class SerialOracle {
 public:
  SerialOracle(const OracleOptions& options, Experiments& runs)
      : options_(options), runs_(runs, most_remembered_runs), comparison_(options.accepted) {}

  OracleResult test(const Outcome& busy) && {
    for (const Scenario& saved : options_.saved) result_.saved.push_back(test_saved(saved));
    if (!options_.has_only_saved && !result_.failure) test_all(busy);
    result_.runs = runs_.used_runs();
    result_.was_cut_short = CancellationScope::is_cancelled();
    result_.ignored = comparison_.ignored();
    std::erase_if(result_.unread_stores,
                  [this](const std::string& store) { return comparison_.ignores(store); });
    if (result_.failure) {
      result_.obstacle.clear();
    } else if (result_.obstacle.empty() && result_.compared == 0) {
      result_.obstacle =
          "no two requests or jobs can overlap. Give a load a `concurrency` of at least 2";
    } else if (result_.obstacle.empty() && !has_compared_data()) {
      result_.obstacle = "the requests changed no row or key that could be compared";
    }
    return std::move(result_);
  }

 private:
  using Differences = std::vector<DataDifference>;

  bool has_compared_data() const { return comparison_.has_stored_changes(compared_data_); }

  bool is_usable(const Outcome& outcome) {
    const UnitLog& log = unit_log_of(outcome);
    if (log.is_complete && log.data_error.empty()) return true;
    if (result_.obstacle.empty())
      result_.obstacle = !outcome.gave_up.empty() ? outcome.gave_up
                         : !log.is_complete       ? "a request never ended"
                                            : "the changed data cannot be read: " + log.data_error;
    return false;
  }

  /// From the nearest serial order. A refused request may have had no effect, or only the first
  /// ones, so then each item may match another order.
  Differences differences_of(const Outcome& outcome) {
    Order order = order_in(outcome.scenario);
    order.rivals = order.units.size() - order.stopped - 1;
    order.longest_stop = options_.longest_stop;
    const UnitLog& log = unit_log_of(outcome);
    std::set<std::size_t> refused;
    for (std::size_t i = order.stopped; i <= order.stopped + order.rivals; ++i) {
      if (log.units[i].was_refused) refused.insert(order.units[i].request);
    }
    std::vector<Order> orders = serial_orders_of(order);
    if (!refused.empty())
      std::ranges::copy(serial_orders_of(order, refused), std::back_inserter(orders));
    Differences nearest;
    const Data data = without_responses(log.data, refused);
    std::vector<Data> controls;
    for (const Order& serial : orders) {
      const Outcome control = runs_.run_one(with_order(outcome.scenario, serial));
      if (!is_usable(control)) return {};
      controls.push_back(without_responses(unit_log_of(control).data, refused));
      Differences found = comparison_.differences(controls.back(), data);
      if (found.empty()) return {};
      if (nearest.empty() || found.size() < nearest.size()) nearest = std::move(found);
    }
    if (!refused.empty() && comparison_.is_between(controls, data)) return {};
    return nearest;
  }

  void learn_noise(const Scenario& one, const Scenario& other, bool with_counts) {
    const Outcome first = runs_.run_one(one);
    const Outcome second = runs_.run_one(other);
    const bool took_same_path =
        std::ranges::equal(first.record.application.requests, second.record.application.requests,
                           {}, &LoadRequest::result, &LoadRequest::result);
    if (is_usable(first) && is_usable(second) && took_same_path)
      comparison_.ignore_differences(unit_log_of(first).data, unit_log_of(second).data,
                                     with_counts);
  }

  /// Only a difference is worth the runs that show what depends on the seed, the time or an ID.
  Status check(const Outcome& outcome) {
    if (!is_usable(outcome)) return Status::unknown;
    const Order order = order_in(outcome.scenario);
    if (!order.has_stop()) return Status::holds;
    if (!unit_log_of(outcome).stop) return Status::unknown;
    if (order.rivals == 0)
      return differences_of(outcome).empty() ? Status::holds : Status::violated;
    const bool uses_sql = std::ranges::any_of(outcome.record.events->connections, is_sql,
                                              &ObservedConnection::protocol);
    for (Order serial : serial_orders_of(order)) {
      const Scenario control = with_order(outcome.scenario, serial);
      if (differences_of(outcome).empty()) break;
      learn_noise(control, with_other_timing(control), true);
      serial.skipped_ids = id_offset;
      if (uses_sql && !differences_of(outcome).empty())
        learn_noise(control, with_order(control, serial), false);
    }
    return differences_of(outcome).empty() ? Status::holds : Status::violated;
  }

  /// A random choice of the program can repeat by chance, so another seed must differ too. The
  /// delay alone must not.
  Status compare(const Scenario& scenario) {
    const Outcome outcome = runs_.run_one(scenario);
    result_.unread_stores.merge(unread_stores_of(outcome));
    Status status = check(outcome);
    if (status == Status::violated) {
      const Outcome again = runs_.run_one(with_other_timing(scenario));
      if (check(runs_.run_one(with_equal_delay(outcome))) != Status::holds) {
        status = Status::unknown;
      } else if (!is_usable(again) || differences_of(again).empty()) {
        status = Status::unknown;
        result_.obstacle = differences_of(outcome).at(0).object +
                           " differed from the serial orders with one seed, but not with another";
      }
    }
    ++(status == Status::unknown ? result_.skipped : result_.compared);
    if (status == Status::holds)
      compared_data_.insert(compared_data_.end(), unit_log_of(outcome).data.begin(),
                            unit_log_of(outcome).data.end());
    return status;
  }

  void explain(const Scenario& scenario) {
    const Order smaller = without_needless_units(order_in(scenario), [&](const Order& order) {
      return check(runs_.run_one(with_order(scenario, order))) == Status::violated;
    });
    const Outcome failed = runs_.run_one(with_order(scenario, smaller));
    const Differences differences = differences_of(failed);
    if (differences.empty()) return;
    // Another race of the same units must not widen the window.
    const auto has_same_difference = [&](const Outcome& other) {
      const Status status = check(other);
      if (status != Status::violated) return status;
      return std::ranges::count(differences_of(other), differences.front().object,
                                &DataDifference::object) > 0
                 ? status
                 : Status::holds;
    };
    result_.failure = failed;
    result_.differences = differences;
    result_.experiment = find_window(failed, has_same_difference, runs_);
    if (result_.experiment) result_.experiment->differences = differences;
  }

  Status test_saved(const Scenario& saved) {
    Order order = order_in(saved);
    const Outcome serial = runs_.run_one(with_order(saved, without_stop(order)));
    if (order.rivals == 0 || !unit_log_of(serial).is_complete) return Status::unknown;
    std::vector<UnitStatement> stops =
        statements_of(*serial.record.events, unit_log_of(serial).units[order.stopped].visits);
    std::ranges::rotate(stops, std::ranges::find(stops, order.stop));
    Status status = Status::unknown;
    for (const UnitStatement& stop : stops) {
      order.stop = stop;
      const Status one = compare(with_order(saved, order));
      if (one != Status::unknown) status = one;
      if (one != Status::violated) continue;
      if (!result_.failure) explain(with_order(saved, order));
      break;
    }
    return status;
  }

  void test_all(const Outcome& busy) {
    const Scenario setup = directed_setup(busy);
    const Outcome serial =
        runs_.run_one(with_order(setup, serial_order_of(busy, runs_, options_.longest_stop)));
    if (!is_usable(serial)) return;
    if (has_overlapping_requests(serial)) {
      result_.obstacle = "a command sends several requests at once, so it has no serial order";
      return;
    }
    const std::vector<Interleaving> all = interleavings_of(serial);
    for (std::span rest(all); !rest.empty() && !result_.failure;) {
      const auto batch = rest.first(std::min(rest.size(), runs_.batch_size()));
      rest = rest.subspan(batch.size());
      if (batch.size() > 1) prefetch(batch, setup);
      for (const Interleaving& one : batch) {
        if (!result_.failure) test_one(one, setup);
      }
    }
  }

  /// Most interleavings need only their own run, and the serial order in which they began.
  void prefetch(std::span<const Interleaving> batch, const Scenario& setup) {
    std::vector<Scenario> scenarios;
    for (std::size_t number = tried_; const Interleaving& one : batch) {
      if (one.promise == Interleaving::Promise::one_replica && !has_threads_) continue;
      if (!is_due(one, ++number)) continue;
      scenarios.push_back(with_order(setup, one.order));
      scenarios.push_back(with_order(setup, without_stop(one.order)));
    }
    runs_.prefetch(scenarios);
  }

  void test_one(const Interleaving& one, const Scenario& setup) {
    const Scenario scenario = with_order(setup, one.order);
    if (one.promise == Interleaving::Promise::one_replica && !CancellationScope::is_cancelled()) {
      has_threads_ = has_threads_ && could_rival_start(runs_.run_one(scenario));
      if (!has_threads_) return;
    }
    if (!is_due(one, ++tried_) || CancellationScope::is_cancelled()) {
      ++result_.skipped;
    } else if (compare(scenario) == Status::violated) {
      explain(scenario);
    }
  }

  const OracleOptions& options_;
  RememberedRuns runs_;
  DataComparison comparison_;
  OracleResult result_;
  Data compared_data_;
  std::size_t tried_ = 0;    // interleavings
  bool has_threads_ = true;  // A replica serves a rival while another request is stopped.
};

}  // namespace

OracleResult compare_with_serial_orders(const Outcome& busy, const OracleOptions& options,
                                        Experiments& runs) {
  return SerialOracle(options, runs).test(busy);
}

}  // namespace lockstep::directed
