#pragma once
// What the columns of an exported log hold: by their headings where these are known, else by what
// stands in the first rows, whatever language the headings are in.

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
  /// Nothing where the text is no table with a time, and with a message or a lock. A title and
  /// notes may stand above it.
  static std::optional<ExportColumns> of(std::string_view text);

  char separator() const { return separator_; }
  /// Where the headings stand.
  Place header() const { return header_; }

  RecordFields read(std::span<const Cell> row) const;
  /// What stands below that heading, in any case; nothing where there is none, or it is empty.
  std::optional<std::string_view> cell(std::span<const Cell> row, std::string_view heading) const;

 private:
  /// Columns of the date and of the time of day, where each has its own.
  struct Apart {
    std::size_t date = 0;
    std::size_t clock = 0;
  };

  static std::optional<ExportColumns> below(std::string_view text, Place header);

  char separator_ = ',';
  Place header_{};
  std::vector<std::string> names_;     // as RecordFields knows them
  std::vector<std::string> headings_;  // as they stand there, in small letters
  std::optional<Apart> apart_{};
};

}  // namespace lockstep
