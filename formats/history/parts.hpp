#pragma once
// Reads a history that is too large for memory in parts, which can be checked independently. For
// each lock, a part ends at a point where the lock is free. A call that is still waiting at that
// point moves to the next part. That is safe: if the call had already been granted, no other client
// could have held the lock since.

#include <cstdint>
#include <fstream>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "formats/history/stream.hpp"

namespace lockstep {

class HistoryParts {
 public:
  /// Reads JSON Lines, CSV, or a JSON array with one object per line. Each part except the last is
  /// cut from at least `events` events.
  explicit HistoryParts(const std::string& path, std::size_t events = 200'000);

  /// True for a JSON array with one object per line, which can be read like JSON Lines.
  static bool is_array_of_lines(std::string_view beginning);

  /// Returns the next part in file order, or nothing at the end. Locks may still be held at the end
  /// of the last part. Fails if the file cannot be split: its times decrease, a release precedes
  /// its acquire, or a call ends in info. The caller must then read the whole file, which may be
  /// valid.
  FileResult<std::optional<HistoryFile>> next();

  HistoryFormat format() const {
    return is_array_ ? HistoryFormat::json : stream_.format().value_or(HistoryFormat::jsonl);
  }

 private:
  struct Lock {
    std::int64_t holds = 0;
    std::size_t free_until = 0;  // the number of buffered events when the lock was last free
  };

  FileResult<void> read_chunk();
  bool track(const Op& op, std::size_t place);
  std::int64_t hold_delta(const Op& op);
  std::size_t free_until(const std::string& lock) const;
  std::vector<bool> waiting_calls();
  HistoryFile take_part(bool all);

  std::ifstream in_;
  std::size_t events_;
  HistoryStream stream_;
  std::unordered_map<std::string, Lock> locks_;
  std::unordered_map<std::int64_t, std::string> calls_;  // the lock of each process's open call
  std::unordered_map<std::string, std::int64_t> hold_deltas_;  // 1 for acquire, -1 for release
  std::size_t tracked_ = 0;
  WorldTime last_time_{};
  bool saw_call_ = false;          // a call was seen
  bool saw_orphan_reply_ = false;  // a reply without a call was seen
  bool is_array_ = false;          // the file is a JSON array
  bool at_end_ = false;
};

}  // namespace lockstep
