#pragma once
// What the columns of tables and the fields of JSON say about an operation, by the names that
// people give them.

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
  std::int64_t unit = 1;  // of a time that is a number: ns; 0: since 1970, told by its digits
  bool own = true;        // the name is the one that Lockstep writes
};

/// Case, blanks and signs don't count: "Time (ms)" is time_ms. Nothing for a name that says
/// nothing.
std::optional<NamedField> field_named(std::string_view name);

/// The names that Lockstep writes itself.
const std::vector<std::string>& op_field_names();

/// Reads what one field says, given as text, into an operation. Values are left to the format.
class OpText {
 public:
  /// Nothing, or what was expected: "a whole number".
  std::optional<std::string_view> read(NamedField named, std::string_view text, Op& op,
                                       ProcessNames& processes);

  /// Names are not made bare (formats/text/clean_name.hpp).
  void keep_names() { exact_ = true; }

  /// What the operation has left open so far; the format knows where it stands.
  std::vector<EventGap>& gaps() { return gaps_; }
  /// The operation is whole, and will be the next one of this file.
  void end(HistoryFile& file);

 private:
  bool read_time(std::int64_t unit, std::string_view text, Op& op);
  bool read_process(std::string_view text, Op& op, ProcessNames& processes);

  std::string_view name_in(std::string_view text) { return exact_ ? text : bare_name(text, copy_); }

  bool exact_ = false;
  bool dated_ = false;  // a time was a date: times are instants since 1970
  int east_ = 0;        // what the first date said of its zone, in minutes
  DayOrder dates_ = DayOrder::settled;
  std::vector<EventGap> gaps_;
  std::string copy_;  // of a name
};

/// 12, and 12.0, 1E+01 and "1,000" as spreadsheets write whole numbers. Nothing for all else.
std::optional<std::int64_t> whole_number(std::string_view text);

}  // namespace lockstep
