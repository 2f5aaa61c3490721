#pragma once
// Queries a copy of a node's SQLite file. The application notices nothing, and SQLite's recovery
// removes an unfinished transaction from the copy.

#include <string>
#include <vector>

#include "core/events.hpp"
#include "programs/files/location.hpp"

namespace lockstep::deployment {

/// `path` is the main file, without a symbolic link at its end. The query sees `now` as the time.
/// Returns the rows of its last statement.
Result<std::vector<std::vector<Datum>>> query_sqlite_copy(const programs::PathResolver& files,
                                                          const std::string& path,
                                                          const std::string& query, WallTime now);

}  // namespace lockstep::deployment
