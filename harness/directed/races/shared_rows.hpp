#pragma once
// Finds the requests of a load that meet on a row or key although their IDs or numbers differ, as
// two products with one stock do.

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checker/work/footprint.hpp"

namespace lockstep::directed {

/// A unit, and the number of the branch that it takes.
using UnitOfBranch = std::pair<const Footprint*, std::size_t>;

/// Indices into `units`. For each row and key, it pairs the first two users from each branch, so
/// the result grows linearly with the units.
std::set<std::pair<std::size_t, std::size_t>> pairs_on_shared_rows(
    const std::vector<UnitOfBranch>& units);

/// For each of two units, its branch and its statements that conflict with the other. Pairs that
/// are equal in this have the same interleavings.
using ConflictShape = std::set<std::pair<std::size_t, std::set<std::string>>>;
ConflictShape conflict_shape_of(const UnitOfBranch& one, const UnitOfBranch& other);

}  // namespace lockstep::directed
