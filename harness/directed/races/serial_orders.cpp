#include "harness/directed/races/serial_orders.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <numeric>
#include <span>

#include "core/without_ids.hpp"
#include "harness/directed/races/blind_cycles.hpp"
#include "harness/directed/races/recording.hpp"
#include "harness/directed/races/sealed_values.hpp"
#include "harness/directed/races/unit_effects.hpp"

namespace lockstep::directed {
namespace {

/// No amount of money is likely to differ by a multiple of this prime.
constexpr std::size_t skipped_ids = 1009;

std::span<const UnitRun> compared_units(const Outcome& outcome) {
  const Order order = order_in(outcome.scenario);
  return std::span(unit_log_of(outcome).units)
      .first(order.units.size())
      .subspan(order.compared_from);
}

/// The run of the same request in another order; null if that order lacks it.
const UnitRun* run_of(const OrderedUnit& request, const Outcome& outcome) {
  for (const UnitRun& run : compared_units(outcome)) {
    if (run.unit.request == request.request && run.unit.is_repeat == request.is_repeat) return &run;
  }
  return nullptr;
}

/// 503 and the statuses from 400 on are answers that a program gives on purpose.
bool is_error_status(const std::string& status) {
  return status == "500" || status.empty();
}

template <class Visit>
void for_each_change(const Outcome& outcome, std::span<const UnitRun> units, const Visit& visit) {
  for (const UnitRun& run : units) {
    for (const std::size_t index : run.events) {
      const Event& event = outcome.record.events->events[index];
      for (const DataAccess& access : event.accesses) {
        if (access.writes() && access.has_effect) visit(event, access);
      }
    }
  }
}

std::span<const UnitRun> with_later_jobs(const Outcome& outcome) {
  return std::span(unit_log_of(outcome).units).subspan(order_in(outcome.scenario).compared_from);
}

/// Removes the old and the new expiry of each key that only refused requests have renewed. A
/// renewal moves the expiry by no more than the time that has passed.
void drop_extensions(Data& changes, const Outcome& outcome, const std::set<std::string>& refused) {
  constexpr std::chrono::microseconds longest_preparation = 1min;
  const std::optional<RunPeriod> period = period_of(outcome);
  if (!period) return;
  std::set<std::string> of_others;
  for (const UnitRun& run : with_later_jobs(outcome)) {
    if (!run.unit.is_job() && refused.contains(request_label(run.unit))) continue;
    for_each_change(outcome, {&run, 1}, [&](const Event&, const DataAccess& access) {
      of_others.insert(access.object);
    });
  }
  const auto is_expiry = [&](const DataItem& item) {
    return item.is_of_key && item.fields.contains(expiry_field) &&
           item.fields.contains(key_field) && !of_others.contains(item.fields.at(key_field));
  };
  std::map<std::string, std::chrono::microseconds> moves;  // huge if the key has only one expiry
  for (const DataItem& item : changes) {
    if (!is_expiry(item)) continue;
    const std::optional<TimeInText> time = time_at(item.fields.at(expiry_field), 0);
    moves[item.fields.at(key_field)] += item.count * (time ? time->value : period->to);
  }
  std::erase_if(changes, [&](const DataItem& item) {
    return is_expiry(item) && std::chrono::abs(moves[item.fields.at(key_field)]) <=
                                  period->to - period->simulation_start + longest_preparation;
  });
}

/// Two visitors may well see the same page before either of them saves it.
void drop_responses_of_early_steps(Data& data, const Outcome& outcome) {
  for (const UnitRun& run : compared_units(outcome)) {
    const std::size_t last = length_of_series(run.unit, *outcome.record.events);
    std::erase_if(data, [&](const DataItem& item) {
      return last > 0 && item.object == responses_object &&
             item.fields.at(request_field) == request_label(run.unit) &&
             item.fields.at("step") != std::to_string(last);
    });
  }
}

std::set<std::string> key_names_in(const Outcome& outcome) {
  std::set<std::string> names;
  for (const DataItem& item : unit_log_of(outcome).data) {
    if (item.is_of_key) names.insert(item.fields.at(key_field));
  }
  return names;
}

}  // namespace

std::vector<Order> serial_orders_of(const Order& order) {
  std::vector<std::size_t> positions(order.units.size() - order.compared_from);
  std::iota(positions.begin(), positions.end(), order.compared_from);
  std::vector<Order> orders;
  do {
    Order serial = without_stop(order);
    serial.stopped = serial.rivals = 0;
    serial.units.resize(order.compared_from);
    for (const std::size_t position : positions) serial.units.push_back(order.units[position]);
    if (std::ranges::count(orders, serial) == 0) orders.push_back(std::move(serial));
  } while (std::ranges::next_permutation(positions).found);
  return orders;
}

SerialOrders SerialOrders::for_runs(Experiments& runs) const {
  SerialOrders copy = *this;
  copy.runs_ = &runs;
  return copy;
}

SerialOrders SerialOrders::with_only(std::function<bool(const DataItem&)> is_compared) const {
  SerialOrders copy = *this;
  copy.is_compared_ = std::move(is_compared);
  return copy;
}

SerialOrders SerialOrders::without_accepted() const {
  SerialOrders copy = *this;
  copy.filter_ = DataFilter();
  copy.filter_.ignore(filter_.ignored());
  return copy;
}

void SerialOrders::compare_stored_headers(const std::vector<Outcome>& serial_runs) {
  for (const Outcome& serial : serial_runs) headers_.merge(stored_headers_in(serial));
  std::set<std::string> computed;
  for (const Outcome& other : std::span(serial_runs).subspan(1))
    computed.merge(headers_differing_between(serial_runs.front(), other));
  const std::optional<Outcome> repeat =
      computed.empty() ? std::nullopt : repeat_of(serial_runs.front());
  if (repeat)
    std::ranges::set_difference(computed, headers_differing_between(serial_runs.front(), *repeat),
                                std::inserter(headers_, headers_.end()));
}

Data SerialOrders::data_of(const Outcome& outcome, const std::set<std::string>& refused) const {
  Data data = effects_of(outcome, headers_);
  std::erase_if(data, [&](const DataItem& item) {
    return item.object == responses_object && refused.contains(item.fields.at(request_field));
  });
  if (is_compared_) std::erase_if(data, std::not_fn(is_compared_));
  if (compares_series(outcome)) drop_responses_of_early_steps(data, outcome);
  Data changes = filter_.changes_in(data, period_of(outcome));
  // A request that is refused may still extend its session.
  if (!refused.empty()) drop_extensions(changes, outcome, refused);
  return changes;
}

/// A request may name an ID that an earlier one has created, and then fails if that has moved.
std::optional<Outcome> SerialOrders::repeat_of(const Outcome& serial) {
  Order order = order_in(serial.scenario);
  order.counters = counters_;
  for_each_change(serial, with_later_jobs(serial),
                  [&](const Event& event, const DataAccess& access) {
                    if (event.protocol == Protocol::mysql &&
                        std::ranges::count(order.counters, access.object) == 0)
                      order.counters.push_back(access.object);
                  });
  std::ranges::sort(order.counters);
  order.skipped_ids = skipped_ids;
  for (const bool skips : {true, false}) {
    Outcome repeat = repeats_->run_one(
        with_other_timing(skips ? with_order(serial.scenario, order) : serial.scenario));
    if (took_same_course(serial, repeat)) return repeat;
  }
  return std::nullopt;
}

std::optional<ExpectedData> SerialOrders::expected_of(const Outcome& serial,
                                                      const std::set<std::string>& refused) {
  const std::optional<Outcome> repeat = repeat_of(serial);
  if (!repeat) return std::nullopt;
  ExpectedData expected(
      data_of(serial, refused), data_of(*repeat, refused),
      {order_in(repeat->scenario).skipped_ids, period_of(serial), period_of(*repeat)});
  not_compared_.insert(expected.not_compared().begin(), expected.not_compared().end());
  return expected;
}

std::optional<ExpectedData> SerialOrders::expected_of(const Outcome& serial) {
  return expected_of(serial, {});
}

/// It runs an order only if the earlier ones do not explain the result.
Comparison SerialOrders::compare_with(const Outcome& interleaved,
                                      const std::vector<Allowed>& orders) {
  Comparison nearest{Status::violated};
  std::vector<Outcome> serials;
  for (const Allowed& allowed : orders) {
    const Outcome& serial =
        serials.emplace_back(runs_->run_one(with_order(interleaved.scenario, allowed.order)));
    if (!has_data(serial)) return {.status = Status::unknown, .obstacle = obstacle_of(serial)};
    if (differences_between(data_of(serial, allowed.refused), data_of(interleaved, allowed.refused))
            .empty())
      return {};
  }
  for (std::size_t i = 0; i < orders.size(); ++i) {
    const std::optional<ExpectedData> expected = expected_of(serials[i], orders[i].refused);
    if (!expected) {
      nearest = {.status = Status::unknown,
                 .obstacle = "the same serial order has different results"};
      continue;
    }
    std::optional<std::vector<DataDifference>> found =
        expected->differences(data_of(interleaved, orders[i].refused), period_of(interleaved));
    if (!found) {
      nearest = {.status = Status::unknown,
                 .obstacle = "too many rows differ only in their generated values"};
      continue;
    }
    if (found->empty()) return {.blind = expected->blind()};
    if (nearest.differences.empty() || found->size() < nearest.differences.size())
      nearest.differences = std::move(*found);
  }
  return nearest;
}

/// A request may also refuse in the body of its response, as GraphQL does. Then it has left no
/// data, although it does in a serial order, and its response is unlike any there. The store must
/// have told it of the conflict, because otherwise it may just have seen half-done work.
bool SerialOrders::is_refusal(const Outcome& interleaved, std::size_t unit, const Order& race) {
  const UnitRun& run = unit_log_of(interleaved).units[unit];
  if (run.unit.is_job() || run.was_refused) return run.was_refused;
  const auto has_failed = [&](std::size_t index) {
    return is_failed_write(interleaved.record.events->events[index]);
  };
  if (std::ranges::none_of(run.events, has_failed)) return false;
  bool has_written = false;
  const Data changes = DataFilter().changes_in(unit_log_of(interleaved).data);
  for_each_change(interleaved, {&run, 1}, [&](const Event& event, const DataAccess& access) {
    has_written |= event.committed_by && std::ranges::any_of(changes, [&](const DataItem& item) {
                     return without_ids(item.object) == without_ids(access.object);
                   });
  });
  if (has_written) return false;
  bool writes_in_serial_order = false;
  for (const Order& order : serial_orders_of(race)) {
    const Outcome serial = runs_->run_one(with_order(interleaved.scenario, order));
    const std::optional<ExpectedData> expected = expected_of(serial);
    const auto is_usual = [&](const DataItem& item) {
      const auto label = item.fields.find(request_field);
      return item.object != responses_object || label == item.fields.end() ||
             label->second != request_label(run.unit) ||
             expected->has_item_like(item, period_of(interleaved));
    };
    if (!expected || std::ranges::all_of(data_of(interleaved), is_usual)) return false;
    writes_in_serial_order |= !run_of(run.unit, serial)->changed.empty();
  }
  return writes_in_serial_order;
}

/// A refused request must have had no effect, or else that of a serial order which refuses it too.
std::vector<SerialOrders::Allowed> SerialOrders::orders_with_refusals(const Outcome& interleaved,
                                                                      const Order& race) {
  std::set<std::string> refused;
  for (std::size_t unit = race.compared_from; unit < race.units.size(); ++unit) {
    if (is_refusal(interleaved, unit, race))
      refused.insert(request_label(unit_log_of(interleaved).units[unit].unit));
  }
  std::vector<Allowed> orders;
  if (refused.empty()) return orders;
  const auto is_refused = [&](const OrderedUnit& unit) {
    return !unit.is_job() && refused.contains(request_label(unit));
  };
  // A request that every serial order refuses owes its refusal to no race, so its effects count.
  const auto is_left_out = [&](const OrderedUnit& unit) {
    return is_refused(unit) && std::ranges::any_of(serial_orders_of(race), [&](const Order& order) {
             const Outcome serial = runs_->run_one(with_order(interleaved.scenario, order));
             return !run_of(unit, serial)->was_refused;
           });
  };
  Order rest = race;
  const auto removed =
      std::ranges::remove_if(rest.units.begin() + static_cast<std::ptrdiff_t>(race.compared_from),
                             rest.units.end(), is_left_out);
  rest.units.erase(removed.begin(), removed.end());
  for (const Order& order : serial_orders_of(rest)) orders.push_back({order, refused});
  for (const Order& order : serial_orders_of(race)) {
    const Outcome serial = runs_->run_one(with_order(interleaved.scenario, order));
    if (std::ranges::all_of(compared_units(serial), [&](const UnitRun& run) {
          return run.was_refused || !is_refused(run.unit);
        }))
      orders.insert(orders.begin(), {order, refused});
  }
  return orders;
}

/// The unit stops for as long as in the interleaving, before its rivals or after them.
std::vector<SerialOrders::Allowed> SerialOrders::orders_with_delay(
    const Outcome& interleaved) const {
  const Order first = order_in(with_equal_delay(interleaved));
  Order last = first;
  const auto stopped = last.units.begin() + static_cast<std::ptrdiff_t>(last.stopped);
  std::rotate(stopped, stopped + 1, last.units.end());
  last.stopped = last.units.size() - 1;
  return {{first}, {last}};
}

/// A command may send several requests, and then the other units may come between any two of them.
std::vector<SerialOrders::Allowed> SerialOrders::orders_of_whole_requests(
    const Outcome& interleaved) {
  const auto stops_between_requests = [](const Outcome& serial, std::size_t unit) {
    const std::vector<UnitStatement> all =
        statements_of(*serial.record.events, unit_log_of(serial).units[unit].visits);
    std::vector<UnitStatement> stops;
    for (const std::size_t start : starts_of_later_requests(serial, unit))
      stops.push_back(all[start]);
    return stops;
  };
  std::vector<Allowed> orders;
  if (compares_series(interleaved)) return orders;
  for (Order order : serial_orders_of(order_in(interleaved.scenario))) {
    const Outcome serial = runs_->run_one(with_order(interleaved.scenario, order));
    order.stopped = order.compared_from;
    order.rivals = order.units.size() - order.stopped - 1;
    if (!has_data(serial) || order.rivals == 0) continue;
    std::vector<UnitStatement> rival_stops = stops_between_requests(serial, order.stopped + 1);
    rival_stops.emplace(rival_stops.begin());
    for (const UnitStatement& stop : stops_between_requests(serial, order.stopped)) {
      for (const UnitStatement& rival_stop : rival_stops) {
        order.stop = stop;
        order.rival_stop = rival_stop;
        orders.push_back({order});
      }
    }
  }
  return orders;
}

Comparison SerialOrders::compare(const Outcome& interleaved, const Order& race) {
  Comparison found = compare_data(interleaved, race);
  if (found.status != Status::holds) return found;
  found.blind.insert(filter_.ignored().begin(), filter_.ignored().end());
  std::erase_if(found.blind, [this](const std::string& name) { return filter_.accepts(name); });
  found.differences = cycles_on(found.blind, interleaved);
  if (found.differences.empty() && !found.blind.empty() &&
      has_mixed_reads(interleaved, race, *runs_))
    found.differences = differences_in_sealed_values(found.blind, interleaved.scenario, *fresh_);
  if (!found.differences.empty()) found.status = Status::violated;
  return found;
}

Comparison SerialOrders::compare(const Outcome& interleaved, const std::vector<Order>& orders) {
  if (!has_data(interleaved))
    return {.status = Status::unknown, .obstacle = obstacle_of(interleaved)};
  std::vector<Allowed> allowed;
  for (const Order& order : orders) allowed.push_back({order});
  return compare_with(interleaved, allowed);
}

Comparison SerialOrders::compare_data(const Outcome& interleaved, const Order& race) {
  if (!has_data(interleaved))
    return {.status = Status::unknown, .obstacle = obstacle_of(interleaved)};
  std::vector<Allowed> orders;
  for (const Order& order : serial_orders_of(race)) orders.push_back({order});
  Comparison found = compare_with(interleaved, orders);
  if (found.status != Status::violated) return found;
  for (const UnitRun& run : compared_units(interleaved)) {
    const auto fails_too = [&](const Allowed& one) {
      return is_error_status(
          run_of(run.unit, runs_->run_one(with_order(interleaved.scenario, one.order)))->status);
    };
    found.has_error |= !run.unit.is_job() && is_error_status(run.status) &&
                       std::ranges::none_of(orders, fails_too);
  }
  if (does_delay_matter_) {
    Comparison delayed = compare_with(interleaved, orders_with_delay(interleaved));
    if (delayed.status == Status::holds) return delayed;
  }
  Comparison whole = compare_with(interleaved, orders_of_whole_requests(interleaved));
  if (whole.status == Status::holds) return whole;
  // The request has failed after its work was done, so the stored data is that of a serial order.
  if (found.has_error && std::ranges::all_of(found.differences, [](const DataDifference& one) {
        return one.object == responses_object;
      }))
    return found;
  const std::vector<Allowed> refusals = orders_with_refusals(interleaved, race);
  if (refusals.empty()) return found;
  Comparison without = compare_with(interleaved, refusals);
  without.has_error = found.has_error;
  if (without.status != Status::holds || !found.has_error) return without;
  std::erase_if(found.differences,
                [](const DataDifference& one) { return one.object != responses_object; });
  return found.differences.empty() ? without : found;
}

/// A counter gives IDs if advancing it changes the names of other keys, and nothing else.
void SerialOrders::find_id_counters(const Outcome& serial) {
  std::set<std::pair<std::string, std::string>> candidates;
  for_each_change(
      serial, with_later_jobs(serial), [&](const Event& event, const DataAccess& access) {
        const bool is_printable = std::ranges::all_of(
            access.object, [](unsigned char c) { return std::isgraph(c) != 0; });
        if (event.protocol == Protocol::redis && event.name.starts_with("INCR") && is_printable)
          candidates.emplace(event.database.empty() ? "0" : event.database, access.object);
      });
  for (const auto& [database, key] : candidates) {
    Order order = order_in(serial.scenario);
    order.skipped_ids = skipped_ids;
    order.counters = {fmt::format("{}/{}", database, key)};
    const Outcome moved = repeats_->run_one(with_order(serial.scenario, order));
    const ExpectedData expected(data_of(serial), data_of(moved), {skipped_ids});
    const auto names_key = [](const std::string& name) {
      return name.ends_with(std::string(".") + key_field);
    };
    if (!took_same_course(serial, moved) || key_names_in(serial) == key_names_in(moved) ||
        std::ranges::none_of(expected.varying(), names_key) ||
        std::ranges::count(counters_, order.counters[0]) > 0)
      continue;
    counters_.push_back(order.counters[0]);
    filter_.ignore({key});
  }
}

/// Empty if the other run has the result of the serial one.
std::vector<DataDifference> SerialOrders::differences_of_repeat(const Outcome& serial,
                                                                const Outcome& other) {
  const std::optional<ExpectedData> expected = expected_of(serial);
  if (!expected || !has_data(other)) return {};
  return expected->differences(data_of(other), period_of(other))
      .value_or(std::vector<DataDifference>());
}

void SerialOrders::ignore_what_differs(const Outcome& serial, const Outcome& other) {
  const std::vector<DataDifference> found = differences_of_repeat(serial, other);
  const std::optional<ExpectedData> expected = expected_of(serial);
  if (found.empty() || !expected || !took_same_course(serial, other)) return;
  std::set<std::string> names = ExpectedData(data_of(serial), data_of(other)).varying();
  // A time that was rounded, for example, has moved with the clock only by chance.
  std::erase_if(names, [&](const std::string& name) {
    return expected->varying().contains(name) &&
           std::ranges::none_of(found, [&](const DataDifference& one) {
             return DataFilter(one.names).accepts(name);
           });
  });
  filter_.ignore(names);
  not_compared_.merge(names);
}

Comparison SerialOrders::examine(const Outcome& interleaved) {
  constexpr int last_repeat = 3;
  const Order order = order_in(interleaved.scenario);
  const Outcome serial =
      runs_->run_one(with_order(interleaved.scenario, serial_orders_of(order).front()));
  Comparison found = compare(interleaved, order);
  const auto differs = [&] {
    return (found = compare(interleaved, order)).status == Status::violated;
  };
  if (found.status != Status::violated) return found;
  find_id_counters(serial);
  if (!differs()) return found;
  const Outcome delayed = runs_->run_one(with_equal_delay(interleaved));
  ignore_what_differs(serial, delayed);
  does_delay_matter_ = !differences_of_repeat(serial, delayed).empty();
  for (int number = 2; number <= last_repeat && differs(); ++number)
    ignore_what_differs(serial, repeats_->run_one(with_other_timing(serial.scenario, number)));
  differs();
  return found;
}

}  // namespace lockstep::directed
