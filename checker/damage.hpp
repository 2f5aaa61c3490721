#pragma once
// The properties that are about the protected data. Their violation fails every command, whatever
// the lock guarantees.

#include <algorithm>
#include <string_view>

#include "core/scenario.hpp"
#include "core/verdict.hpp"

namespace lockstep {

/// The worst damage comes first.
inline constexpr std::string_view damage_properties[] = {
    "invariants",   "no-lost-update", "money-conserved", "no-overselling",  "job-once",
    "no-torn-read", "deposed-leader", "fenced-safety",   "effect-exclusion"};

/// Whether a violation of `property` is damage under this policy. A version check lets critical
/// sections interleave, and then rejects the second write. A semaphore's permits count as its data.
constexpr bool is_damage(std::string_view property, ResourcePolicy resource) {
  if (property == "effect-exclusion" && resource == ResourcePolicy::compare_version) return false;
  return property == "permits-conserved" || std::ranges::count(damage_properties, property) > 0;
}

/// Whether a run must pass this check, unless the user has chosen other properties.
inline bool must_pass(const Verdict& verdict, ResourcePolicy resource) {
  return verdict.claimed || is_damage(verdict.property, resource);
}

}  // namespace lockstep
