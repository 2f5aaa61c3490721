#pragma once
// The exact messages of programs that log their locks. Each program is one file in data/logs/, and
// users can supply more. docs/recordings.md describes the files.

#include <string>
#include <string_view>
#include <vector>

#include "formats/logs/line_pattern.hpp"
#include "formats/text/file_error.hpp"

namespace lockstep {

struct KnownProgram {
  std::string name{};  // empty for the patterns of --message
  std::string source{};
  std::string versions{};
  std::string lock{};  // the lock's name if a message has none
  std::string note{};
  std::string sample{};
  bool per_process = false;  // the threads of a process are one owner
  bool reentrant = false;
  bool whole_log = false;  // its other lines about locks are not an application's own locks
  std::vector<std::string> markers{};  // if there are any, a line must contain one of them
  std::vector<LinePattern> messages{};
};

FileResult<KnownProgram> read_known_program(std::string_view text);

/// The programs of data/logs/, sorted by the names of their files.
const std::vector<KnownProgram>& known_programs();

}  // namespace lockstep
