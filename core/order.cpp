#include "core/order.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <sstream>

#include "core/fault_kinds.hpp"
#include "core/point.hpp"
#include "core/program_settings.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_ordered_units = 100'000;

/// Reads one line from left to right. Each call returns false if the text does not fit.
class OrderLine {
 public:
  explicit OrderLine(std::string_view text) : rest_(text) { skip(0); }

  bool is_empty() const { return rest_.empty(); }
  bool take(std::string_view words) { return rest_.starts_with(words) && skip(words.size()); }
  bool read(std::size_t& number) {
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    return error == std::errc() && number > 0 && skip(static_cast<std::size_t>(end - rest_.data()));
  }
  bool read(std::string& word, std::string_view ends = " \t\r") {
    word = rest_.substr(0, rest_.find_first_of(ends));
    return !word.empty() && skip(word.size());
  }
  bool read(Duration& length) {
    std::string word;
    return read(word, "\r") && parse_duration(word, length) && length >= 0s && length <= 1h;
  }

 private:
  bool skip(std::size_t count) {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r", count), rest_.size()));
    return true;
  }

  std::string_view rest_;
};

bool read_stop(OrderLine& line, Order& order) {
  const bool is_of_rival = order.has_stop();
  if (order.units.empty() || (is_of_rival && order.units.size() != order.stopped + 2)) return false;
  if (is_of_rival && (order.rivals != 1 || !order.rival_stop.name.empty())) return false;
  if (!is_of_rival) order.stopped = order.units.size() - 1;
  UnitStatement& stop = is_of_rival ? order.rival_stop : order.stop;
  stop.is_inside = !is_of_rival && line.take("inside ");
  return (stop.is_inside || line.take("before ")) &&
         (!line.take("#") || line.read(stop.occurrence)) && line.read(stop.name, "\r");
}

bool read_unit(OrderLine& line, OrderedUnit& unit) {
  if (line.take("job of ")) return line.read(unit.node);
  const bool is_valid = (!line.take("step ") || (line.read(unit.step) && line.take("of "))) &&
                        line.take("request ") && line.read(unit.request) && line.take("of load ") &&
                        line.read(unit.load) && line.take("from sender ") &&
                        line.read(unit.sender) && line.take("to ") && line.read(unit.node) &&
                        (!line.take("with id ") || line.read(unit.id));
  unit.is_repeat = line.take("again");
  unit.is_detached = line.take("detached");
  return is_valid;
}

bool read_order_line(OrderLine& line, Order& order) {
  if (line.take("jobs begin where ")) return line.read(order.loops.emplace_back(), "\r");
  if (line.take("a stop lasts at most ")) return line.read(order.longest_stop);
  if (line.take("each unit waits ")) return line.read(order.gap);
  if (line.take("rivals arrive in the fault's last ")) return line.read(order.rival_lead);
  if (line.take("sequences skip ")) return line.read(order.skipped_ids);
  if (line.take("sequences include ")) return line.read(order.counters.emplace_back(), "\r");
  if (line.take("the order begins after ")) return line.read(order.delay);
  if (line.take("after its answer, a request works for "))
    return line.read(order.late_work.emplace());
  if (line.take("the comparison begins")) {
    order.compared_from = order.units.size();
    return !order.has_stop();
  }
  if (line.take("stops ")) return read_stop(line, order);
  if (line.take("meanwhile ") &&
      (!order.has_stop() || order.stopped + ++order.rivals != order.units.size()))
    return false;
  return read_unit(line, order.units.emplace_back());
}

std::string ordered_unit_text(const OrderedUnit& unit) {
  if (unit.is_job()) return "job of " + unit.node;
  return fmt::format("{}request {} of load {} from sender {} to {}{}{}{}",
                     unit.step == 0 ? "" : fmt::format("step {} of ", unit.step), unit.request,
                     unit.load, unit.sender, unit.node,
                     unit.id == 0 ? "" : fmt::format(" with id {}", unit.id),
                     unit.is_repeat ? " again" : "", unit.is_detached ? " detached" : "");
}

std::string stop_text(const UnitStatement& stop) {
  if (stop.name.empty()) return "";
  return fmt::format("  stops {} {}{}\n", stop.is_inside ? "inside" : "before",
                     stop.occurrence == 1 ? "" : fmt::format("#{} ", stop.occurrence), stop.name);
}

}  // namespace

std::string statement_at(std::string_view point) {
  return std::string(request_of_point(point).substr(point_prefix.size()));
}

std::string order_text(const Order& order) {
  std::string text = fmt::format("a stop lasts at most {}ms\n", order.longest_stop / 1ms);
  if (order.gap > 0s) text += fmt::format("each unit waits {}ms\n", order.gap / 1ms);
  if (order.rival_lead > 0s)
    text += fmt::format("rivals arrive in the fault's last {}ms\n", order.rival_lead / 1ms);
  if (order.skipped_ids > 0) text += fmt::format("sequences skip {}\n", order.skipped_ids);
  for (const std::string& name : order.counters) text += "sequences include " + name + "\n";
  if (order.delay > 0s) text += fmt::format("the order begins after {}ms\n", order.delay / 1ms);
  if (order.late_work)
    text += fmt::format("after its answer, a request works for {}ms\n", *order.late_work / 1ms);
  for (const std::string& loop : order.loops) text += fmt::format("jobs begin where {}\n", loop);
  for (std::size_t i = 0; i <= order.units.size(); ++i) {
    if (i > 0 && i == order.compared_from) text += "the comparison begins\n";
    if (i == order.units.size()) break;
    const bool is_rival =
        order.has_stop() && i > order.stopped && i <= order.stopped + order.rivals;
    text +=
        fmt::format("{}{}\n", is_rival ? "  meanwhile " : "", ordered_unit_text(order.units[i]));
    if (i == order.stopped) text += stop_text(order.stop);
    if (is_rival && i == order.stopped + 1) text += stop_text(order.rival_stop);
  }
  return text;
}

Result<Order> parse_order(const std::string& text) {
  Order order;
  std::istringstream lines(text);
  for (std::string one; std::getline(lines, one);) {
    OrderLine line(one);
    if (!line.is_empty() && (!read_order_line(line, order) || !line.is_empty()))
      return fail(ErrorCode::invalid,
                  fmt::format("the line \"{}\" is not valid here. See docs/directed-runs.md", one));
    if (order.units.size() > most_ordered_units)
      return fail(ErrorCode::invalid, fmt::format("it has more than {} units", most_ordered_units));
  }
  return order;
}

bool is_directed(const Scenario& scenario) {
  const Settings& settings = scenario.lock_settings;
  return scenario.lock == deployment_lock_name && settings.contains(order_setting) &&
         !settings.text(order_setting).empty();
}

Order order_in(const Scenario& scenario) {
  if (!is_directed(scenario)) return {};
  return parse_order(scenario.lock_settings.text(order_setting)).value_or(Order());
}

Scenario with_order(Scenario scenario, const Order& order) {
  scenario.lock_settings.put(order_setting, order_text(order));
  return scenario;
}

Duration length_of_faults_at_stop(const Scenario& scenario) {
  Duration length{};
  for (const Fault& fault : scenario.faults) {
    if (fault.when.step != stop_step) continue;
    // A message is delayed by at least half of the amount.
    length = std::max(length, fault.kind == FaultKindId::message_delay ? Duration(fault.amount) / 2
                                                                       : fault.lasts);
  }
  return length;
}

}  // namespace lockstep
