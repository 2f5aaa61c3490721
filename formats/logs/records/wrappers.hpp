#pragma once
// Removes what grep, kubectl, Docker, journald and log stores print before a program's own line.

#include <optional>
#include <string>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

struct UnwrappedLine {
  std::string_view line;  // the program's own line
  std::string_view file{};
  std::string_view host{};
  std::string_view program{};  // "worker[99]"
  std::optional<Timestamp> time{};
};

UnwrappedLine remove_wrappers(std::string_view line);

/// Returns FILE for the line "==> FILE <==" that head and tail print, and nothing for other lines.
inline std::string_view file_in_header(std::string_view line) {
  const bool is_header = line.size() > 8 && line.starts_with("==> ") && line.ends_with(" <==");
  return is_header ? line.substr(4, line.size() - 8) : std::string_view();
}

/// Gives the record this time, or keeps it beside the record's own.
void add_wrapper_time(LogRecord& record, const std::optional<Timestamp>& time);

/// Returns the program's own time, with the date and the zone of the wrapper's time if it lacks
/// them. The wrapper's time alone may be late, or rounded to seconds.
Timestamp combine_times(const Timestamp& own, const Timestamp& wrapper);

}  // namespace lockstep
