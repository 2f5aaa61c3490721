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
#include "formats/logs/holds/hold_history.hpp"
#include "formats/logs/log_options.hpp"

namespace lockstep {

/// Place::file is an index into a list of these.
struct SourceFile {
  std::string path;
  std::string content{};  // decoded to UTF-8; empty for a large log that was read in pieces
  std::string format{};   // "CSV", "Redis MONITOR", "a log"
};

struct RecordedFiles {
  HistoryFile file;
  std::vector<SourceFile> sources;
  bool of_locks = false;                   // all sources are lock logs, and none is a history
  std::optional<ClockSkewBound> clocks{};  // the clock skew, from messages between the hosts
  OmittedCounts left_out{};                // see LogOptions::keep_all_holds
  std::size_t writers = 1;                 // the number of sources, with a rotated log as one
};

struct ImportOptions {
  RecordingOptions recording{};
  LogOptions logs{};
  std::string code_page{};  // the encoding; empty: detect it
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
