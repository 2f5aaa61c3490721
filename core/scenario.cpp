#include "core/scenario.hpp"

namespace lockstep {
namespace {

struct PolicyName {
  ResourcePolicy policy;
  std::string_view name;
  std::string_view meaning;
};
constexpr PolicyName policies[] = {
    {ResourcePolicy::none, "unfenced", "the resource accepts every write"},
    {ResourcePolicy::fence_writes, "fence-writes",
     "the resource rejects writes with an old fencing token"},
    {ResourcePolicy::fence_all, "fence-all",
     "the resource rejects reads and writes with an old fencing token"},
    {ResourcePolicy::compare_version, "compare-version",
     "the resource rejects a write based on an old version (compare-and-set)"},
    {ResourcePolicy::same_store, "same-store",
     "the resource checks the lock and writes in one transaction"},
};

}  // namespace

std::string_view name_of(ResourcePolicy policy) {
  for (const PolicyName& p : policies) {
    if (p.policy == policy) return p.name;
  }
  return "?";
}

std::string_view meaning_of(ResourcePolicy policy) {
  for (const PolicyName& p : policies) {
    if (p.policy == policy) return p.meaning;
  }
  return "?";
}

std::optional<ResourcePolicy> resource_policy_named(std::string_view name) {
  for (const PolicyName& p : policies) {
    if (p.name == name) return p.policy;
  }
  return std::nullopt;
}

}  // namespace lockstep
