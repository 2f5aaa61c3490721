#pragma once
// Joins the files of a log that was rotated by size or by day. A hold may begin in one file and end
// in the next.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "formats/logs/log_kinds.hpp"

namespace lockstep {

/// Returns the name that the files of one log share: "db/postgresql" for db/postgresql-Fri.log,
/// db/postgresql-2026-12-04_1015.log and db/postgresql.log.2.gz. app-1.log and app-2.log keep their
/// numbers.
std::string name_before_rotation(const std::string& path);

struct LogPart {
  std::size_t file = 0;  // the file's number in event positions
  std::string_view text;
};

/// Sorts the parts, oldest first. Returns false if their time ranges overlap or are unknown. Such
/// files are treated as the logs of different writers, whatever their names.
bool sort_rotated_parts(std::vector<LogPart>& parts);

/// Reads the parts as one text. Each event's position refers to its own file.
LockLog read_rotated_parts(const LogKind& kind, std::span<const LogPart> parts);

}  // namespace lockstep
