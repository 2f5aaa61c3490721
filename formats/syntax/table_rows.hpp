#pragma once
// Rows of cells (RFC 4180), as spreadsheets and databases save them.

#include <cstddef>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "formats/text/file_error.hpp"

namespace lockstep {

struct Cell {
  std::string_view text;  // without its quotes and the blanks around it
  Place at;
};

/// Rows of cells, one after the other.
class TableRows {
 public:
  explicit TableRows(std::string_view text, char separator = ',')
      : text_(text), separator_(separator) {}

  /// The next row that holds more than blanks and rules (----); empty at the end. Cells last until
  /// the next call.
  FileResult<std::span<const Cell>> next();

  /// What comes behind the last row.
  std::size_t at() const { return at_; }

 private:
  Place here() const { return Place{line_, at_ - line_begin_ + 1, at_}; }
  bool ends() const { return at_ >= text_.size() || text_[at_] == '\n'; }
  void pass();
  void plain();
  FileResult<void> quoted();
  FileResult<void> read_row();

  std::string_view text_;
  char separator_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t line_begin_ = 0;
  std::vector<Cell> row_;
  std::deque<std::string> unquoted_;  // cells in which quotes stood twice
};

/// The one of , ; tab and | that stands most often in this line, outside quotes.
char separator_of(std::string_view line);

}  // namespace lockstep
