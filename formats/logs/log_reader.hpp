#pragma once
// The first stage of reading logs: adds the events of each file to an LogEvents.

#include <deque>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>

#include "formats/logs/line_shapes.hpp"
#include "formats/logs/log_kinds.hpp"

namespace lockstep {

class LogReader {
 public:
  /// The options and the reader must live as long as the log is used.
  LogReader(const LogOptions& options, LogEvents& log)
      : options_(options), log_(log), matcher_(options, log) {}

  /// Returns the file's index in LogEvents::files.
  std::uint32_t add_file(const std::string& path, std::size_t source);

  /// Reads the log of an application.
  void read(std::uint32_t file, const LogText& text);

  /// Adds what a kind's own reader found. The events' Place::file is an index in LogEvents::files.
  void add(const LogKind& kind, LockLog events);

 private:
  void read_entry(std::uint32_t file, const LogEntry& entry,
                  const std::optional<TimeFormat>& format);
  std::size_t add_fields_below(std::string_view following, MatchedLine& line) const;
  void add_line(std::uint32_t file, const MatchedLine& line, const std::string& key,
                const Place& at);
  std::uint32_t kind_of(std::uint32_t file, const MatchedLine& line, const std::string& key,
                        const std::optional<Timestamp>& time, const Place& at);

  const LogOptions& options_;
  LogEvents& log_;
  LineMatcher matcher_;
  LineShapeCache shapes_;
  std::deque<std::optional<TimeZone>> zones_;  // by file
  std::unordered_map<std::string, std::uint32_t> kinds_;
  std::unordered_set<std::string> owners_;
  std::size_t unrelated_kinds_ = 0;
  std::size_t next_byte_ = 0;  // the lines before it were fields of the last entry
  std::string section_;        // the host of the lines below a header of `tail`
  std::string lookup_key_;     // reused to avoid allocations
};

}  // namespace lockstep
