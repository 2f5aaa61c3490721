#pragma once
// What was recorded of one incident, in as many files as it takes: histories, logs and folders,
// read as one history.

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

/// Place::file counts these.
struct SourceFile {
  std::string path;
  std::string content{};  // as text, where it is text
  std::string format{};   // "CSV", "Redis MONITOR", "a log"
};

struct RecordedFiles {
  HistoryFile file;
  std::vector<SourceFile> sources;
  bool of_locks = false;               // logs that tell of locks, and of nothing else
  std::optional<ClockBound> clocks{};  // of the hosts, by the messages between them
  LeftOut left_out{};                  // see ReadingTerms::in_brief
  std::size_t writers = 1;             // of the sources: those of a rotated log have one
};

struct ReadingTerms {
  RecordingTerms recording{};
  std::vector<LinePattern> lines{};  // what the lines of logs look like; empty: to be found out
  std::string code_page{};           // of text that is not in UTF-8; empty: to be found out
  bool in_brief = false;             // holds that are nothing new may be left out, and counted
  std::vector<OwnField> fields{};    // of logs, whose names don't tell what they mean
  bool reentrant = false;            // a host that takes what it holds is one holder
};

/// Why the files can't be read: which of them, and where.
struct UnreadableFile {
  SourceFile source;
  FileError error;
};

/// The files that stand for a folder: the history of a run of Lockstep's or Jepsen's, or else all
/// files in it. A file stands for itself.
FileResult<std::vector<std::filesystem::path>> files_of(const std::filesystem::path& path);

/// Reads files and folders as one history. Times put the events of several files in order; without
/// times, or with times that don't count from one instant, several are refused.
tl::expected<RecordedFiles, UnreadableFile> read_recorded_files(
    const std::vector<std::string>& paths, const ReadingTerms& terms);

}  // namespace lockstep
