#pragma once
// A point is a place in a real program's conversation: what it is about to send, and what it sent
// and got before, without literals. Its name is a step that a fault can wait for.

#include <algorithm>
#include <string_view>

#include "core/scenario.hpp"

namespace lockstep {

constexpr std::string_view point_prefix = "point: ";

constexpr bool is_point(std::string_view step) {
  return step.starts_with(point_prefix);
}

/// Separates what a program is about to send from what it sent and got before.
constexpr std::string_view before_history = ", after ";

/// The name without the program's previous request.
constexpr std::string_view request_of_point(std::string_view point) {
  return point.substr(0, point.find(before_history));
}

/// "app" for "app-2".
inline std::string group_of_node(const std::string& node) {
  return node.substr(0, node.rfind('-'));
}

inline bool has_fault_at_point(const Scenario& scenario) {
  return std::ranges::any_of(scenario.faults,
                             [](const Fault& fault) { return is_point(fault.when.step); });
}

}  // namespace lockstep
