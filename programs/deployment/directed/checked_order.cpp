#include "programs/deployment/directed/checked_order.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "core/scenario.hpp"
#include "programs/deployment/directed/conductor.hpp"

namespace lockstep::deployment {

Result<Order> checked_order(const ProgramRun& programs, const Deployment& deployment,
                            const std::vector<Guests::Place>& replicas) {
  const Order& order = programs.order.value();
  std::set<std::tuple<std::size_t, std::size_t, bool>> seen;
  for (const OrderedUnit& unit : order.units) {
    if (unit.is_job()) {
      if (deployment.find(unit.node) != nullptr && takes_turns(order, unit.node)) continue;
      return fail(ErrorCode::invalid, "a job of " + unit.node + " needs an entry in jobs_begin_at");
    }
    const auto refusal = [&](std::string_view why) {
      return fail(ErrorCode::invalid, fmt::format("request {} {}", unit.request, why));
    };
    if (unit.load > deployment.loads.size()) return refusal("names a load that does not exist");
    const Load& load = deployment.loads[unit.load - 1];
    if (load.source && load.command.empty()) return refusal("names a whole recording");
    if (unit.step > load.steps.size()) return refusal("names a step that its load does not have");
    if (std::cmp_greater(unit.sender,
                         programs.ensures_rivals ? load.concurrency_in_test : load.concurrency))
      return refusal("names a sender beyond its load's concurrency");
    if (std::ranges::count(replicas, unit.node, &Guests::Place::name) == 0)
      return refusal("names a replica that does not exist");
    if (!seen.emplace(unit.request, unit.step, unit.is_repeat).second)
      return refusal("occurs twice");
  }
  return order;
}

}  // namespace lockstep::deployment
