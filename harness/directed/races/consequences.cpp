#include "harness/directed/races/consequences.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <span>

#include "core/cancellation.hpp"
#include "core/point.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "formats/wording/plain.hpp"
#include "harness/directed/races/serial_orders.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t most_later_requests = 16;

/// A request, after the further ones that it needs.
struct LaterRequest {
  std::string name;
  std::vector<OrderedUnit> flows;
};

class ConsequenceSearch {
 public:
  ConsequenceSearch(const Outcome& failed, const RecordedFlows& recorded, Experiments& runs)
      : failed_(failed),
        race_(order_in(failed.scenario)),
        flows_(recorded.flows),
        recording_(recorded.recording),
        runs_(runs),
        serial_(recording_.filter(), runs, runs) {}

  void send_later_requests(const std::vector<DataDifference>& differences,
                           RaceConsequences& found) {
    const std::vector<LaterRequest> requests = later_requests(differences);
    const LaterRequest* telling = nullptr;
    std::uint64_t compared = 0;
    for (const LaterRequest& request : requests) {
      const RaceConsequences own = effect_of(request);
      compared += own.effect == LaterEffect::not_tried ? 0 : 1;
      if (own.effect >= found.effect) continue;
      found = own;
      telling = &request;
      if (found.effect == LaterEffect::other_status) break;
    }
    if (CancellationScope::is_cancelled() || compared == 0) return;
    if (telling == nullptr) {
      found.effect = LaterEffect::none;
      found.notes.push_back(fmt::format("Of {} that used this data, none got another response.",
                                        counted(compared, "later request")));
    }
    add_persistence(telling != nullptr ? *telling : requests.front(), found);
  }

  void try_one_replica(RaceConsequences& found) {
    Order order = race_;
    const OrderedUnit& stopped = order.units[order.stopped];
    OrderedUnit& rival = order.units[order.stopped + 1];
    if (order.rivals > 1 || stopped.is_job() || rival.is_job() || !order.rival_stop.name.empty() ||
        group_of_node(stopped.node) != group_of_node(rival.node))
      return;
    const bool has_one_replica = std::exchange(rival.node, stopped.node) == stopped.node;
    const Outcome outcome = has_one_replica ? failed_ : run(order);
    if (!has_data(outcome)) return;
    const Status status =
        has_one_replica ? Status::violated : serial_.compare(outcome, race_).status;
    if (!has_one_replica && !could_rival_start(outcome)) {
      found.notes.emplace_back(
          "It needs two replicas or workers, because this one serves a request at a time.");
    } else if (status != Status::unknown) {
      found.notes.emplace_back(status == Status::violated
                                   ? "One replica is enough for it."
                                   : "The same overlap within one replica did no harm.");
    }
  }

 private:
  Outcome run(const Order& order) { return runs_.run_one(with_order(failed_.scenario, order)); }

  /// The loads of a saved finding have other numbers than today's.
  bool has_todays_loads() const {
    return failed_.scenario.programs.recorded == flows_.scenario_of({}).programs.recorded;
  }

  std::vector<LaterRequest> later_requests(const std::vector<DataDifference>& differences) const {
    std::vector<LaterRequest> requests;
    std::set<std::size_t> loads;
    for (OrderedUnit unit : std::span(race_.units).subspan(race_.compared_from)) {
      unit.step = 0;
      unit.is_repeat = false;
      if (!unit.is_job() && loads.insert(unit.load).second)
        requests.push_back({flows_.name_in(failed_.scenario, unit), {unit}});
    }
    if (!has_todays_loads()) return requests;
    const auto is_damaged = [&](const DataUse& use) {
      return std::ranges::any_of(differences, [&](const DataDifference& one) {
        return without_ids(one.object) == without_ids(use.object);
      });
    };
    std::vector<const Example*> users;
    for (const Example& example : recording_.examples) {
      const bool uses_damage = std::ranges::any_of(
          example.summary.footprint.statements,
          [&](const FootprintStatement& one) { return std::ranges::any_of(one.uses, is_damaged); });
      if (uses_damage && loads.insert(example.request.load).second) users.push_back(&example);
    }
    // Each endpoint gets one turn before any gets a second.
    std::map<std::string, int> turns;
    std::map<const Example*, int> turn_of;
    for (const Example* one : users) turn_of[one] = turns[flows_.name_of(one->request)]++;
    sort_stably_by(users, [&](const Example* one) { return turn_of.at(one); });
    for (const Example* example : users) {
      if (requests.size() < most_later_requests) requests.push_back(later_request_of(*example));
    }
    return requests;
  }

  LaterRequest later_request_of(const Example& example) const {
    LaterRequest later{flows_.name_of(example.request), {}};
    if (flows_.is_recorded(example.request)) {
      std::ranges::copy_if(
          example.state, std::back_inserter(later.flows), [&](const OrderedUnit& one) {
            return std::ranges::count(race_.units, one.load, &OrderedUnit::load) == 0;
          });
    }
    later.flows.push_back(example.request);
    return later;
  }

  /// The workers first do the jobs that the race has left.
  Order followed_by(Order order, const LaterRequest& later) const {
    std::size_t number = std::ranges::max(race_.units, {}, &OrderedUnit::request).request;
    const std::vector<OrderedUnit> jobs = flows_.jobs();
    order.units.insert(order.units.end(), jobs.begin(), jobs.end());
    for (OrderedUnit flow : later.flows) {
      flow.request = ++number;
      std::ranges::copy(has_todays_loads() ? flows_.units_of(flow) : std::vector{flow},
                        std::back_inserter(order.units));
    }
    return order;
  }

  std::vector<Order> serial_orders_with(const LaterRequest& later) const {
    std::vector<Order> orders = serial_orders_of(race_);
    for (Order& order : orders) order = followed_by(order, later);
    return orders;
  }

  /// A series of steps ends at its first refusal.
  static std::string last_status_in(const Outcome& outcome) {
    const Order order = order_in(outcome.scenario);
    const std::size_t last = std::ranges::max(order.units, {}, &OrderedUnit::request).request;
    std::string status = "no response";
    for (const UnitRun& run : unit_log_of(outcome).units) {
      if (run.unit.request == last && !run.status.empty()) status = run.status;
    }
    return status;
  }

  RaceConsequences effect_of(const LaterRequest& later) {
    const Order order = followed_by(race_, later);
    const Outcome raced = run(order);
    if (!has_data(raced) || !unit_log_of(raced).stop) return {};
    const std::vector<Order> orders = serial_orders_with(later);
    const std::string label =
        request_label(std::ranges::max(order.units, {}, &OrderedUnit::request));
    SerialOrders responses = serial_.with_only([&](const DataItem& item) {
      return item.object == responses_object && item.fields.at(request_field) == label;
    });
    const Status status = responses.compare(raced, orders).status;
    if (status != Status::violated)
      return {status == Status::holds ? LaterEffect::none : LaterEffect::not_tried};
    // A cache or a rate limit in memory would change the response of a repeated run too.
    const Outcome again = runs_.run_one(with_other_timing(raced.scenario));
    if (last_status_in(again) != last_status_in(raced) ||
        responses.compare(again, orders).status != Status::violated)
      return {};
    const auto has_same_status = [&](const Order& serial) {
      return last_status_in(run(serial)) == last_status_in(raced);
    };
    if (std::ranges::any_of(orders, has_same_status))
      return {LaterEffect::other_content, fmt::format("the next {} shows other data", later.name)};
    return {LaterEffect::other_status,
            fmt::format("the next {} gets {} instead of {}", later.name, last_status_in(raced),
                        last_status_in(run(orders.front())))};
  }

  void add_persistence(const LaterRequest& later, RaceConsequences& found) {
    const Status status =
        serial_.with_only([](const DataItem& item) { return item.object != responses_object; })
            .compare(run(followed_by(race_, later)), serial_orders_with(later))
            .status;
    if (status == Status::unknown) return;
    found.notes.push_back(fmt::format("The next {} {} the data.", later.name,
                                      status == Status::holds ? "repairs" : "does not repair"));
  }

  const Outcome& failed_;
  const Order race_;
  const Flows& flows_;
  const Recording& recording_;
  Experiments& runs_;
  SerialOrders serial_;
};

}  // namespace

RaceConsequences consequences_of(const Outcome& failed,
                                 const std::vector<DataDifference>& differences, RaceRank rank,
                                 const RecordedFlows& recorded, Experiments& runs) {
  RaceConsequences found;
  ConsequenceSearch search(failed, recorded, runs);
  if (rank == RaceRank::damaged_data) search.send_later_requests(differences, found);
  search.try_one_replica(found);
  return found;
}

}  // namespace lockstep::directed
