#pragma once
// Collects holds and failed attempts, and turns them into the operations of a history. In a long
// log, a hold that cannot affect the result is only counted.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "formats/history/file.hpp"

namespace lockstep {

/// The position of a line among the merged logs.
struct LineMark {
  WorldTime time{};
  std::uint64_t order = 0;
  Place at{};
};

/// Without `begin`, it is an attempt that was refused at `end`, or that is still waiting.
struct LoggedHold {
  std::int64_t process = 0;
  std::optional<LineMark> request{};
  std::optional<LineMark> begin{};
  std::optional<LineMark> end{};
  std::uint64_t token = 0;
  bool end_is_inferred = false;
};

/// The amount of history that the omitted holds would have produced.
struct OmittedCounts {
  std::size_t events = 0;
  std::size_t operations = 0;
  std::size_t holds = 0;
};

class HoldHistory {
 public:
  explicit HoldHistory(bool keep_all) : keep_all_(keep_all) {}

  /// Each owner of each lock is one sequential process.
  std::int64_t add_process(const std::string& host, const std::string& owner,
                           const std::string& key);

  /// Returns whether the hold was kept. It is if it `matters`, or if it is its process's first.
  bool add(const LoggedHold& hold, bool matters);
  /// Keeps a hold that `add` has omitted.
  void restore(const LoggedHold& hold);

  /// Sets the file's events, their places and their clocks.
  OmittedCounts finish(HistoryFile& file);

 private:
  struct Process {
    std::string host;
    std::string owner;
    std::string key;
    bool has_attempt = false;
    bool has_hold = false;
  };

  bool keep_all_;
  bool has_fraction_ = false;
  std::vector<Process> processes_;
  std::vector<LoggedHold> kept_;
  OmittedCounts omitted_;
};

}  // namespace lockstep
