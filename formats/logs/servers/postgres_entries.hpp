#pragma once
// The entries of PostgreSQL's log, whatever log_destination and log_line_prefix are
// (postgresql.org/docs/current/runtime-config-logging.html).

#include <string>
#include <string_view>
#include <vector>

#include "formats/text/file_error.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

struct PostgresEntry {
  ClockText time;
  std::string process;   // empty where the log does not tell it
  std::string database;  // likewise
  std::string text;      // has "LOG:  statement: SELECT 1", with all its lines
  Place at;
};

/// In the order of their times, which a file that was joined from several sources may not have.
std::vector<PostgresEntry> postgres_entries(std::string_view log);

}  // namespace lockstep
