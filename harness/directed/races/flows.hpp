#pragma once
// Builds orders from the loads of an application. A flow is all that one request sets off: each of
// its steps, and then one job of each group of workers. Each of those is a unit.

#include <map>
#include <span>
#include <string>
#include <vector>

#include "harness/directed/orders.hpp"

namespace lockstep::directed {

class Flows {
 public:
  /// It may need one run to find the loops of the workers.
  Flows(const Outcome& busy, Duration longest_stop, Experiments& runs);

  const std::vector<LoadEvidence>& loads() const { return loads_; }
  const LoadEvidence& load_of(const OrderedUnit& request) const {
    return loads_.at(request.load - 1);
  }
  /// Request number `number` of a load, which has as many senders as its settings allow.
  OrderedUnit request(std::size_t load, std::size_t number, std::size_t id = 1) const;
  bool is_recorded(const OrderedUnit& unit) const {
    return !unit.is_job() && load_of(unit).kind != LoadEvidence::Kind::written;
  }
  /// The requests that a recorded one needs, in their order.
  std::vector<OrderedUnit> state_of(const OrderedUnit& request) const;
  /// Empty if the load has no `ids`.
  std::string id_of(const OrderedUnit& request) const;
  std::vector<OrderedUnit> units_of(const OrderedUnit& request) const;
  /// "POST /orders", or a command.
  const std::string& endpoint_of(const OrderedUnit& request) const;
  /// "POST /orders", or "job of worker".
  std::string name_of(const OrderedUnit& unit) const;
  /// The same for a unit of a saved scenario, which may have recorded requests of its own.
  std::string name_in(const Scenario& scenario, const OrderedUnit& unit) const;
  /// One of each group of workers.
  std::vector<OrderedUnit> jobs() const;
  std::vector<std::string> replicas_for(const OrderedUnit& unit) const {
    return directed::replicas_for(unit, nodes_);
  }

  /// The flows one after the other, of which the first `uncompared` only prepare the data.
  Order order_of(std::span<const OrderedUnit> requests, std::size_t uncompared = 0) const;
  Scenario scenario_of(const Order& order) const { return with_order(setup_, order); }

  Duration late_work{};  // for all orders from now on

 private:
  Scenario setup_;
  std::vector<LoadEvidence> loads_;
  std::vector<std::string> nodes_;
  std::map<std::string, std::string> loops_;  // by group
  Duration longest_stop_;
};

}  // namespace lockstep::directed
