#pragma once
// The part of a plan that `lockstep test --faults` asks for.

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "findings/conditions.hpp"
#include "harness/injection/cluster_faults.hpp"

namespace lockstep::assess {

struct FaultSelection {
  bool is_all = true;
  std::set<FaultId> risks{};
  std::set<std::string, std::less<>> kinds{};    // of the faults of a cluster
  std::set<std::string, std::less<>> recipes{};  // values of ClusterRecipe::summary
  bool has_power_loss = false;  // A server that does not sync its locks loses them then.
  /// Each of `kinds`, with whether it may hit a client or a server. If it is empty, all hit both.
  std::set<std::pair<std::string, bool>> sides{};

  bool has(const ClusterRecipe& recipe) const {
    const bool hits_client = recipe.aim == ClusterRecipe::Aim::client;
    const bool has_side = sides.empty() || sides.contains({std::string(recipe.kind), hits_client});
    return is_all || risks.contains(FaultId::failover) ||
           (kinds.contains(recipe.kind) && has_side) || recipes.contains(recipe.summary);
  }
  bool has(const Condition& condition) const {
    if (has_power_loss && condition.id == FaultId::state_loss && condition.breaks_assumption)
      return true;
    return condition.recipe != nullptr ? has(*condition.recipe)
                                       : is_all || risks.contains(condition.id);
  }
};

}  // namespace lockstep::assess
