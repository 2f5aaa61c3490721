#pragma once
// One log in several files, as it is rotated by size or by day: what was begun in one file is ended
// in the next, and by the same writer.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "formats/logs/lock_log.hpp"

namespace lockstep {

/// What the files of one log have in common: "db/postgresql" of db/postgresql-2026-12-04_1015.log,
/// db/postgresql-Fri.log and db/postgresql.log.2.gz. app-1.log and app-2.log keep their numbers.
std::string name_before_rotation(const std::string& path);

struct LogPart {
  std::size_t file = 0;  // Place::file
  std::string_view text;
};

/// Puts the oldest first. False where one was begun before another was ended, or where that is not
/// known: those are the logs of several writers, whatever they are called.
bool put_in_sequence(std::vector<LogPart>& parts);

/// Reads them as one text; each event has its place in its own file.
LockLog read_in_sequence(const LogKind& kind, std::span<const LogPart> parts);

}  // namespace lockstep
