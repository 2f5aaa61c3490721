#pragma once
// Maps CSV columns and JSON fields to the fields of an operation, and parses their text.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history.hpp"
#include "formats/history/file.hpp"
#include "formats/history/process_names.hpp"
#include "formats/text/clean_name.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

enum class OpField : std::uint8_t {
  process,
  type,
  f,
  index,
  time,
  key,
  value,
  owner,
  token,
  error
};

struct NamedField {
  OpField field{};
  std::int64_t unit = 1;  // nanoseconds per unit of a numeric time; 0: Unix time, unit detected
  bool own = true;        // Lockstep writes this name; it is not an alias
};

/// Looks up a name, ignoring case, spaces and punctuation: "Time (ms)" is time_ms.
std::optional<NamedField> field_named(std::string_view name);

/// The canonical field names, which Lockstep writes.
const std::vector<std::string>& op_field_names();

/// Parses the text of a field into an operation. The reader of each format parses `value` itself.
class OpFieldParser {
 public:
  /// Returns nothing on success. Otherwise describes what was expected: "a whole number".
  std::optional<std::string_view> read(NamedField named, std::string_view text, Op& op,
                                       ProcessNames& processes);

  /// A table has no null, so it marks a missing process with a word such as "n/a".
  void allow_placeholders() { has_placeholders_ = true; }

  /// Turns off clean_name for operations and types. Other names always stay as they are.
  void keep_names() { exact_ = true; }
  bool keeps_names() const { return exact_; }

  /// The missing or ambiguous fields of the current operation. The caller sets their positions.
  std::vector<EventGap>& gaps() { return gaps_; }
  /// Finishes the current operation. The caller must append it to `file` next.
  void end(HistoryFile& file);

 private:
  bool read_time(std::int64_t unit, std::string_view text, Op& op);
  void read_process(std::string_view text, Op& op, ProcessNames& processes);

  std::string_view name_in(std::string_view text) {
    return exact_ ? text : clean_name(text, copy_);
  }

  bool exact_ = false;
  bool has_placeholders_ = false;
  bool has_dates_ = false;      // a time had a date, so all times are Unix times
  int utc_offset_minutes_ = 0;  // the UTC offset of the first date
  DayOrder dates_ = DayOrder::settled;
  std::vector<EventGap> gaps_;
  std::string copy_;  // storage for the result of name_in
};

/// Parses an integer, also as spreadsheets write it: 12, 12.0, 1E+01 or "1,000".
std::optional<std::int64_t> whole_number(std::string_view text);

}  // namespace lockstep
