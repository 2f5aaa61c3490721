#pragma once
// The resource policies, in the order in which lists show them.

#include "core/scenario.hpp"

namespace lockstep {

constexpr ResourcePolicy all_resource_policies[] = {
    ResourcePolicy::none, ResourcePolicy::fence_writes, ResourcePolicy::fence_all,
    ResourcePolicy::compare_version, ResourcePolicy::same_store};

}  // namespace lockstep
