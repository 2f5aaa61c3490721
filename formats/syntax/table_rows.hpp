#pragma once
// Reads CSV (RFC 4180) as spreadsheets and databases export it.

#include <cstddef>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "formats/text/file_error.hpp"

namespace lockstep {

struct Cell {
  std::string_view text;  // without quotes and surrounding spaces
  Place at;
};

class TableRows {
 public:
  explicit TableRows(std::string_view text, char separator = ',')
      : text_(text), separator_(separator) {}

  /// Returns the next row, or an empty one at the end. Skips blank rows and horizontal rules
  /// (----). The cells are valid until the next call.
  FileResult<std::span<const Cell>> next();

  /// The offset after the last row that was read.
  std::size_t at() const { return at_; }

 private:
  Place here() const { return Place{line_, at_ - line_begin_ + 1, at_}; }
  bool at_line_end() const { return at_ >= text_.size() || text_[at_] == '\n'; }
  void advance();
  void read_unquoted_cell();
  FileResult<void> read_quoted_cell();
  FileResult<void> read_row();

  std::string_view text_;
  char separator_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t line_begin_ = 0;
  std::vector<Cell> row_;
  std::deque<std::string> unquoted_;  // storage for cells with escaped quotes
};

/// Returns the most frequent of comma, semicolon, tab and
/// outside quotes in the line.
char detect_separator(std::string_view line);

}  // namespace lockstep
