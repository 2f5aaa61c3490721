#pragma once
// The results of the matrix in words, for its page and for the terminal.

#include <string>
#include <string_view>
#include <vector>

#include "findings/diagnosis/severity.hpp"
#include "reports/html/matrix_page.hpp"

namespace lockstep::reports {

/// With at most this many locks, a table has one column per lock and one row per fault.
constexpr std::size_t most_locks_as_columns = 4;

struct MatrixWord {
  std::string_view word;  // "two holders"
  Severity severity;
  std::string_view symbol;  // for narrow cells; empty for stripes
  std::string_view meaning;
};

struct MatrixResult {
  std::string words;  // "lost update, stuck"
  MatrixWord worst;
};
MatrixResult matrix_result(const MatrixPageCell& cell);

/// The words for a code of data/verdicts/. A code does not say whether two holders damaged data.
std::string matrix_code_words(const std::string& code);

/// The words that occur in the matrix, each once.
std::vector<MatrixWord> matrix_key(const MatrixPage& matrix);

/// "expected ok, observed stuck in 40 runs (38 affected by the fault)".
std::string matrix_evidence(const MatrixPageCell& cell);

/// "21 results from 800 runs: 21 as expected".
std::string matrix_totals(const MatrixPage& matrix);

struct MatrixFootnote {
  std::string cells;  // "zk-seq/failover, redlock/failover"
  std::string text;
};
/// The distinct texts of one field of the cells, such as `&MatrixPageCell::why`.
std::vector<MatrixFootnote> matrix_footnotes(const MatrixPage& matrix,
                                             std::string MatrixPageCell::* field);

}  // namespace lockstep::reports
