#pragma once
// Detects the columns of a log that was exported as a table. Known headings decide first. Otherwise
// the content of the first rows decides, so the headings may be in any language.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "formats/logs/records/record_fields.hpp"
#include "formats/syntax/table_rows.hpp"

namespace lockstep {

class ExportColumns {
 public:
  /// Returns nullopt unless the text is a table with a time column, and a message or lock column. A
  /// title and notes may precede the table.
  static std::optional<ExportColumns> detect(std::string_view text);

  char separator() const { return separator_; }
  /// The position of the header row.
  Place header() const { return header_; }

  RecordFields read(std::span<const Cell> row) const;
  /// Returns the cell under this case-insensitive heading, or nullopt if it is missing or empty.
  std::optional<std::string_view> cell(std::span<const Cell> row, std::string_view heading) const;

 private:
  /// The columns of the date and the time of day, if they are separate.
  struct SplitTimestamp {
    std::size_t date = 0;
    std::size_t clock = 0;
  };

  static std::optional<ExportColumns> detect_at(std::string_view text, Place header);

  char separator_ = ',';
  Place header_{};
  std::vector<std::string> names_;     // field names for RecordFields
  std::vector<std::string> headings_;  // normalized by fold_word
  std::optional<SplitTimestamp> split_timestamp_{};
};

}  // namespace lockstep
