#pragma once
// The readable names of the resource policies. Input accepts them as well as RP0 to RP4, and text
// output uses them. Files and JSON keep the codes.

#include <string_view>

#include "core/scenario.hpp"

namespace lockstep {

constexpr ResourcePolicy all_resource_policies[] = {
    ResourcePolicy::none, ResourcePolicy::fence_writes, ResourcePolicy::fence_all,
    ResourcePolicy::compare_version, ResourcePolicy::same_store};

constexpr std::string_view alias_of(ResourcePolicy policy) {
  switch (policy) {
    case ResourcePolicy::none: return "unfenced";
    case ResourcePolicy::fence_writes: return "fence-writes";
    case ResourcePolicy::fence_all: return "fence-all";
    case ResourcePolicy::compare_version: return "compare-version";
    case ResourcePolicy::same_store: return "same-store";
  }
  return "?";
}

}  // namespace lockstep
