#include "nemesis/roles.hpp"

#include <algorithm>

namespace lockstep {
namespace {

/// The order depends only on the seed and the number of elections. So faults that are injected
/// under one leader agree on who the follower and the minority are.
void shuffle(std::vector<sim::Node*>& nodes, Random random) {
  for (std::size_t count = nodes.size(); count > 1; --count) {
    std::swap(nodes[count - 1], nodes[static_cast<std::size_t>(random.below(count))]);
  }
}

}  // namespace

std::optional<RoleTarget> parse_role_target(std::string_view text) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto* const role = std::ranges::find(role_names, text.substr(colon + 1));
  if (role == std::end(role_names)) return std::nullopt;
  return RoleTarget{std::string(text.substr(0, colon)),
                    static_cast<Role>(role - std::begin(role_names))};
}

bool is_in_group(std::string_view node, std::string_view group) {
  const std::size_t dash = node.find_last_not_of("0123456789");
  return dash == group.size() && dash + 1 < node.size() && node[dash] == '-' &&
         node.starts_with(group);
}

std::vector<sim::Node*> nodes_in_role(sim::World& world, const std::vector<LedSpan>& leaders,
                                      const RoleTarget& target) {
  const auto leads = [&](const LedSpan& span) {
    return span.to == never && is_in_group(span.server, target.group);
  };
  const auto latest = std::find_if(leaders.rbegin(), leaders.rend(), leads);
  sim::Node* const leader = latest == leaders.rend() ? nullptr : world.find(latest->server);
  if (leader == nullptr && target.needs_leader()) return {};
  std::vector<sim::Node*> nodes;
  for (const auto& node : world.nodes()) {
    if (node.get() != leader && is_in_group(node->name(), target.group))
      nodes.push_back(node.get());
  }
  shuffle(nodes, world.random("roles").fork(leaders.size()));
  if (target.role == Role::follower) {
    const auto without_leaders_from = [&](std::uint64_t term) {
      std::vector<sim::Node*> rest = nodes;
      std::erase_if(rest, [&](const sim::Node* node) {
        return !node->alive() || std::ranges::any_of(leaders, [&](const LedSpan& span) {
          return leads(span) && span.server == node->name() && span.term >= term;
        });
      });
      return rest;
    };
    const std::vector<sim::Node*> followers = without_leaders_from(0);
    // A server need not report that it has stepped down.
    nodes = followers.empty() && leader != nullptr ? without_leaders_from(latest->term) : followers;
  } else if (leader != nullptr) {
    nodes.insert(nodes.begin(), leader);
  }
  if (nodes.empty() || target.role == Role::all) return nodes;
  if (target.needs_leader()) return {nodes.front()};
  const auto split = nodes.begin() + std::max<std::ptrdiff_t>((std::ssize(nodes) - 1) / 2, 1);
  if (target.role == Role::minority) return {nodes.begin(), split};
  return {split, nodes.end()};
}

}  // namespace lockstep
