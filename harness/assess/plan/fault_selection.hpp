#pragma once
// The part of a plan that `lockstep test --faults` asks for.

#include <algorithm>
#include <set>
#include <string>

#include "harness/assess/conditions.hpp"
#include "harness/injection/cluster_faults.hpp"

namespace lockstep::assess {

struct FaultSelection {
  bool is_all = true;
  std::set<FaultId> risks{};
  std::set<std::string, std::less<>> kinds{};    // of the faults of a cluster
  std::set<std::string, std::less<>> recipes{};  // values of ClusterRecipe::summary
  bool has_power_loss = false;  // A server that does not sync its locks loses them then.

  bool has(const ClusterRecipe& recipe) const {
    return is_all || risks.contains(FaultId::failover) || kinds.contains(recipe.kind) ||
           recipes.contains(recipe.summary);
  }
  bool has(const Condition& condition) const {
    if (has_power_loss && condition.id == FaultId::state_loss && condition.breaks_assumption)
      return true;
    return condition.recipe != nullptr ? has(*condition.recipe)
                                       : is_all || risks.contains(condition.id);
  }
};

}  // namespace lockstep::assess
