#pragma once
// Splits PostgreSQL's log into entries, for any log_destination and log_line_prefix
// (postgresql.org/docs/current/runtime-config-logging.html).

#include <string>
#include <string_view>
#include <vector>

#include "formats/text/file_error.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

struct PostgresEntry {
  Timestamp time;
  std::string process;   // empty if not logged
  std::string database;  // empty if not logged
  std::string text;      // contains "LOG:  statement: SELECT 1", with any continuation lines
  Place at;
};

/// Returns the entries sorted by time, because a file merged from several sources may be unsorted.
std::vector<PostgresEntry> postgres_entries(std::string_view log);

}  // namespace lockstep
