#pragma once
// Histories that are too large to be held whole: they are read in parts, each of which can be
// judged by itself. Of every lock a part ends where nobody holds it. Who waits for it then has
// called in the next part: had the lock been granted to it before, nobody else could have had it
// since.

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
  /// JSON Lines, CSV, or JSON as of can_be_lines. A part has at least so many events, but for the
  /// last.
  explicit HistoryParts(const std::string& path, std::size_t events = 200'000);

  /// Is this a list with one object a line, which is JSON Lines but for its commas?
  static bool can_be_lines(std::string_view beginning);

  /// The next part, as it stands in the file; nothing behind the last, which may end with locks
  /// held. Fails where the file can't be read so: its times go back, a release comes before its
  /// acquire, or a call ends in info. What is wrong then, if anything is, a reading of the whole
  /// tells.
  FileResult<std::optional<HistoryFile>> next();

  HistoryFormat format() const {
    return listed_ ? HistoryFormat::json : stream_.format().value_or(HistoryFormat::jsonl);
  }

 private:
  /// One lock, from when it was last free.
  struct Lock {
    std::int64_t holds = 0;
    std::size_t free_until = 0;  // behind so many events it was free
  };

  FileResult<void> read_on();
  bool follow(const Op& op, std::size_t place);
  std::int64_t change_by(const Op& op);
  std::size_t free_until(const std::string& lock) const;
  std::vector<bool> waiting_calls();
  HistoryFile take(bool all);

  std::ifstream in_;
  std::size_t events_;
  HistoryStream stream_;
  std::unordered_map<std::string, Lock> locks_;
  std::unordered_map<std::int64_t, std::string> calls_;  // process -> the lock that it calls for
  std::unordered_map<std::string, std::int64_t> acts_;   // "acquire" is 1, "release" is -1
  std::size_t followed_ = 0;
  WorldTime last_{};
  bool called_ = false;   // there was a call
  bool orphans_ = false;  // there was a reply without one
  bool listed_ = false;   // it is such a list
  bool over_ = false;
};

}  // namespace lockstep
