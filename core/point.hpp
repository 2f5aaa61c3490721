#pragma once
// A point is a place in a real program's conversation: what it is about to send, and what it sent
// and got before, without literals. Its name is a step that a fault can wait for.

#include <algorithm>
#include <optional>
#include <string>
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

/// The name without its prefix and without the program's previous request.
inline std::string statement_at(std::string_view point) {
  return std::string(request_of_point(point).substr(point_prefix.size()));
}

/// What a point consists of. Files have these parts, so that its name can be reworded.
struct PointParts {
  std::string program{};  // the group of its nodes
  // It has one of the next five.
  std::string sends{};
  std::string calls{};  // on a file
  bool answers = false;
  bool holds = false;
  std::int64_t sync = 0;  // which one of a request

  std::string to{};                       // the server of `sends`
  std::string after{};                    // the previous request or call
  std::string returned{};                 // the kind of its reply, such as "no-row", or its code
  std::optional<std::int64_t> commits{};  // before this call of SQLite
  std::string serving{};                  // the HTTP request that those commits belong to

  bool operator==(const PointParts&) const = default;
};

/// The name without its prefix.
std::string name_of(const PointParts& point);
/// The inverse of name_of. Any other text becomes `program`, so that nothing is lost.
PointParts parts_of_point(std::string_view name);

/// "app" for "app-2".
inline std::string group_of_node(const std::string& node) {
  return node.substr(0, node.rfind('-'));
}

inline bool has_fault_at_point(const Scenario& scenario) {
  return std::ranges::any_of(scenario.faults,
                             [](const Fault& fault) { return is_point(fault.when.step); });
}

}  // namespace lockstep
