#pragma once
// Searches for a directed run of a few units that breaks the same invariant as a busy run.

#include <functional>
#include <optional>

#include "harness/directed/window_search.hpp"

namespace lockstep::directed {

/// No order that `shrink_load` tries has more units, however long the busy run is.
constexpr std::size_t most_units_in_shrinking = 400;

struct ShrinkingOptions {
  Duration longest_stop{};  // that no lease or timeout notices
  /// The failure is excused by its faults, so no search without them is worthwhile.
  bool needs_faults = false;
};

/// The result fails, and its controls pass.
std::optional<Scenario> shrink_load(const Outcome& busy, const ShrinkingOptions& options,
                                    Experiments& runs);

/// Removes units before the stopped one, as long as the order `fails`.
Order without_needless_units(Order order, const std::function<bool(const Order&)>& fails);

}  // namespace lockstep::directed
