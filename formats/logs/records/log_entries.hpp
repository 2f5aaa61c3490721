#pragma once
// Splits a log into its entries: lines, table rows, JSON objects or XML events. A large file is
// read in pieces.

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "formats/logs/records/export_columns.hpp"
#include "formats/logs/records/log_record.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {

/// An entry before it is parsed, so that a cache can save that work.
struct LogEntry {
  PlacedText raw;
  const ExportColumns* columns = nullptr;  // set for a row
  const LogRecord* record = nullptr;       // set if the container had to parse the entry
  bool is_object = false;
  std::string_view head{};       // the line that this line continues
  std::string_view following{};  // the text after a line

  /// Parses `text`, which is the raw text or a rewritten copy.
  std::optional<LogRecord> parse(std::string_view text) const;
  /// The value of a column or a field.
  std::optional<std::string> field(std::string_view name) const;
};

/// The whole text of a log, or only its beginning if `path` names a file in plain UTF-8.
struct LogText {
  std::string_view text;
  std::string path{};
};

/// Returns the first MiB of a regular file that is larger than that.
std::optional<std::string> beginning_of_large_file(const std::string& path);

/// Whether the log needs no decoding, and consists of lines, rows or the objects of an array.
bool can_be_read_in_pieces(std::string_view beginning, const std::string& path);

/// With `as_lines`, every line is an entry, whatever the layout is. Fails at the first entry whose
/// end cannot be found.
FileResult<void> read_entries(const LogText& log, bool as_lines,
                              const std::function<void(const LogEntry&)>& on_entry);

}  // namespace lockstep
