#pragma once
// Explains the codes of the matrix in the terminal. docs/verdicts.md lists all codes.

#include <string>
#include <vector>

#include "harness/matrix/matrix.hpp"

namespace lockstep {

/// One line for each column and each code that occurs in `cells`.
std::string matrix_legend(const std::vector<MatrixCell>& cells);

}  // namespace lockstep
