#pragma once
// The part of a plan that `lockstep test --faults` asks for.

#include <algorithm>
#include <set>
#include <string>

#include "findings/conditions.hpp"
#include "harness/injection/cluster_faults.hpp"

namespace lockstep::assess {

struct FaultSelection {
  bool is_all = true;
  std::set<FaultId> risks{};
  std::set<std::string, std::less<>> names{};    // They select the faults of a cluster.
  std::set<std::string, std::less<>> recipes{};  // values of ClusterRecipe::summary
  bool accepts_dead_holders = false;             // see LockType::may_outlive_holder

  /// Adds one word of --faults.
  void add(const std::string& name) {
    names.insert(name);
    const FaultType* const row = find_fault_type(name);
    if (row == nullptr) return add_risks_of_kind(name);
    // A late release is what a pause can lead to, and has no trial of its own.
    risks.insert(row->id == FaultId::late_release ? FaultId::pause : row->id);
  }
  /// Leaves out the failover, which would select all faults of a cluster.
  void add_risks_of_kind(std::string_view kind) {
    for (const FaultType& row : fault_table) {
      if (row.uses(kind) && row.id != FaultId::failover) risks.insert(row.id);
    }
  }

  bool has(const ClusterRecipe& recipe) const {
    const auto selects = [&](const std::string& name) { return selects_recipe(name, recipe); };
    return is_all || risks.contains(FaultId::failover) || recipes.contains(recipe.summary) ||
           std::ranges::any_of(names, selects);
  }
  bool has(const Condition& condition) const {
    // A server that does not sync its locks loses them in a power loss.
    if (names.contains("power-loss") && condition.id == FaultId::state_loss &&
        condition.breaks_assumption)
      return true;
    return condition.recipe != nullptr ? has(*condition.recipe)
                                       : is_all || risks.contains(condition.id);
  }
};

inline FaultSelection selection_of(const std::string& name) {
  FaultSelection selection{.is_all = false};
  selection.add(name);
  return selection;
}

}  // namespace lockstep::assess
