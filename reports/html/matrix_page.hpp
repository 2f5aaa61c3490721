#pragma once
// The verdict matrix as a page: locks by faults, what was expected against what was seen, each cell
// with its counterexample to open.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::reports {

struct MatrixPageColumn {
  std::string name;     // "pause"
  std::string summary;  // "a client is paused for longer than the lease"
};

struct MatrixPageCell {
  std::string observed;  // "V", ".", "-" for what does not apply
  std::string expected;
  std::string why;  // why we expect otherwise than the sources
  bool agrees = false;
  bool harm = false;    // some run did harm to the data
  bool enough = false;  // the fault met a hold often enough to say so
  std::uint64_t runs = 0;
  std::uint64_t overlapping_runs = 0;
  std::string timeline;  // the file that shows its counterexample; empty: there is none
  bool lost_update = false;
  std::string note{};                   // limits the result to some faults
  std::optional<std::uint64_t> seed{};  // of the counterexample

  /// "!" if the result is unexpected, "?" if it is inconclusive, and empty otherwise.
  std::string mark() const {
    if (observed.empty() || (agrees && enough)) return "";
    return agrees ? "?" : "!";
  }
};

struct MatrixPageRow {
  std::string lock;
  std::string summary;
  std::string claims;  // in words
  std::string source;
  std::string group;
  std::vector<MatrixPageCell> cells;  // in the order of the columns
  bool guards_its_data = false;       // it was measured with the data in the lock's own store
  bool has_tokens = false;

  /// After an interrupt, a row lacks its last cells. They count as not run.
  MatrixPageCell cell(std::size_t column) const {
    return column < cells.size() ? cells[column] : MatrixPageCell();
  }
};

struct MatrixPage {
  std::string command;  // that makes it again
  std::vector<MatrixPageColumn> columns;
  std::vector<MatrixPageRow> rows;
  bool interrupted = false;
  bool lacks_columns = false;  // only some of the faults were asked for
};

/// One self-contained file of HTML; the same matrix gives the same bytes.
std::string matrix_page(const MatrixPage& matrix);

}  // namespace lockstep::reports
