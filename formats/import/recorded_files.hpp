#pragma once
// Reads the histories, logs and directories of one incident, and merges them into one history.

#include <filesystem>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "formats/history/file.hpp"
#include "formats/import/recording.hpp"
#include "formats/logs/clock_skew_bounds.hpp"
#include "formats/logs/line_pattern.hpp"
#include "formats/logs/records/user_fields.hpp"
#include "formats/logs/regular_holds.hpp"

namespace lockstep {

/// Place::file is an index into a list of these.
struct SourceFile {
  std::string path;
  std::string content{};  // decoded to UTF-8, unless the file is binary
  std::string format{};   // "CSV", "Redis MONITOR", "a log"
};

struct RecordedFiles {
  HistoryFile file;
  std::vector<SourceFile> sources;
  bool of_locks = false;                   // all sources are lock logs, and none is a history
  std::optional<ClockSkewBound> clocks{};  // the clock skew, from messages between the hosts
  OmittedCounts left_out{};                // see ImportOptions::skip_regular_holds
  std::size_t writers = 1;                 // the number of sources, with a rotated log as one
};

struct ImportOptions {
  RecordingOptions recording{};
  std::vector<LinePattern> lines{};  // the patterns of log lines; empty: detect them
  std::string code_page{};           // the encoding; empty: detect it
  bool skip_regular_holds = false;   // a long log's regular holds may be only counted
  std::vector<UserField> fields{};   // log fields whose meaning the user gave (--field)
  bool reentrant = false;            // a host may acquire a lock that it already holds
};

/// A file that cannot be read, and the error.
struct UnreadableFile {
  SourceFile source;
  FileError error;
};

/// Returns the files to read for a path. For the directory of a Lockstep or Jepsen run, that is its
/// history. For another directory, it is all files in it. For a file, it is the file.
FileResult<std::vector<std::filesystem::path>> input_files(const std::filesystem::path& path);

/// Reads files and directories as one history, and orders the events of several files by time.
/// Fails if one of several files has no times, or if their times have different origins.
tl::expected<RecordedFiles, UnreadableFile> read_recorded_files(
    const std::vector<std::string>& paths, const ImportOptions& options);

}  // namespace lockstep
