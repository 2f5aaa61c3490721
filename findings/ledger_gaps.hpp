#pragma once
// Turns the entries of a ledger that were not tested into the gaps that forbid a pass.

#include <vector>

#include "findings/ledger.hpp"

namespace lockstep {

/// One gap for all entries of one kind that have the same obstacle.
std::vector<Gap> gaps_of(const TestLedger& ledger);

}  // namespace lockstep
