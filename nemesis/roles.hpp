#pragma once
// Targets such as "etcd:leader", which name nodes by their role at the time of the fault.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/record.hpp"
#include "sim/world.hpp"

namespace lockstep {

enum class Role : std::uint8_t { leader, follower, minority, majority, all };
/// In the order of Role.
inline constexpr std::string_view role_names[] = {"leader", "follower", "minority", "majority",
                                                  "all"};

struct RoleTarget {
  std::string group;
  Role role{};

  bool needs_leader() const { return role == Role::leader || role == Role::follower; }
};

/// Returns nothing unless the text is GROUP:ROLE with a known role.
std::optional<RoleTarget> parse_role_target(std::string_view text);
/// Whether the node's name is GROUP-NUMBER.
bool is_in_group(std::string_view node, std::string_view group);

/// The nodes that have the role now, with the leader first. The leader is the node that was elected
/// last and has not stepped down. The minority contains it, and the majority is the rest. Returns
/// none if the role needs a leader and there is none.
std::vector<sim::Node*> nodes_in_role(sim::World& world, const std::vector<LedSpan>& leaders,
                                      const RoleTarget& target);

}  // namespace lockstep
