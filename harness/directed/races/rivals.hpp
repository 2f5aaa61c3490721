#pragma once
// Chooses the examples of two branches that meet in a race, and builds the order in which they do.

#include <optional>
#include <vector>

#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {

/// The examples of one branch of a unit, which differ in their IDs.
using Variants = std::vector<const Example*>;

inline OrderedUnit unit_of(const Flows& flows, const Example& example) {
  return flows.units_of(example.request).at(example.position);
}

bool is_same_flow(const OrderedUnit& one, const OrderedUnit& other);
const Footprint& main_footprint_of(const Example& example);
std::size_t stops_between(const Example& one, const Example& other,
                          RowMatch rows = RowMatch::same_rows);
/// A single conflict needs no stop, but it may lead the later unit into a branch that has more.
std::size_t weight_of_pair(const Example& one, const Example& other,
                           RowMatch rows = RowMatch::same_rows);

/// The rival gets the other unit's object, if its load has that ID too.
std::optional<Example> aimed_at(const Flows& flows, Example rival, const Example& other);
/// Of the variants of two recorded requests that use these rows, those that need the fewest
/// earlier requests.
std::vector<Example> recorded_pair_of(const Flows& flows, const Variants& one,
                                      const Variants& other, RowMatch rows);
/// The variant against a request of the other branch with the same ID; empty if there is none.
std::vector<Example> pair_with_id_of(const Flows& flows, const Example& unit,
                                     const Variants& other);
/// Of the variants of two written requests, those with the most in common. Empty if they never
/// use the same rows.
std::vector<Example> closest_pair_of(const Variants& one, const Variants& other);

/// The states of all units, the earlier units of their own flows, and then the units. Returns
/// nothing if they cannot overlap, because the load would send them from one sender.
std::optional<Order> order_for(const Flows& flows, const std::vector<Example>& examples);

}  // namespace lockstep::directed
