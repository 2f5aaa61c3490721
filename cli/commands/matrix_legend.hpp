#pragma once
// What the codes of the matrix mean, for the terminal. docs/verdicts.md has all of them.

#include <string>
#include <vector>

#include "harness/matrix/matrix.hpp"

namespace lockstep {

/// A line for each column of these cells, and for each code that stands in one.
std::string matrix_key(const std::vector<MatrixCell>& cells);

}  // namespace lockstep
