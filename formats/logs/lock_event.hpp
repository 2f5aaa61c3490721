#pragma once
// What the log of an application or of a server says about locks, whatever its words were.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "formats/history/file.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

enum class LockAct : std::uint8_t {
  asks,     // is about to acquire, or waits
  takes,    // has acquired
  refused,  // was told that it can't, or gave up
  lets_go,  // has released, or knows that it lost the lock
  leaving,  // is about to release
  keeps,    // could not release
  speaks,   // of something else: it was still there
  hints,    // of a lock, in words that are not known (LockEvent::topic): it may have let go
  starts    // anew: whatever it had is not in its hands any more
};

struct LockEvent {
  LockAct act{};
  WorldTime time{};    // since 1970 where there is a date; zero where there is no time
  std::string host{};  // the machine, pod or file
  std::string who{};   // the worker, client or thread on it; may be empty where the host is not
  std::string key{};   // which lock
  /// Of a line that does not name the lock, what its message is about: of "Job mail: lock acquired"
  /// it is "Job mail".
  std::string topic{};
  std::string thread{};  // that the logger names, where the message names `who`
  bool shared = false;   // a lock for readers: others may have it, too
  std::uint64_t token = 0;
  Place at{};
  ClockGaps open{};  // of the time: see one_calendar.hpp
};

/// The first of the lines that were taken for one act, and how many they are.
struct LineExample {
  std::size_t count = 0;
  std::size_t event = 0;  // which one it became
  std::string text{};
};

/// What a whole log says, in the order of its lines.
struct LockLog {
  std::vector<LockEvent> events{};
  std::map<LockAct, LineExample> examples{};  // of logs that are read by their words
  std::vector<std::string> notes{};
  std::vector<std::string> doubts{};   // HistoryFile::doubts
  std::vector<Unsettled> unsettled{};  // HistoryFile::unsettled
  std::optional<int> east{};           // HistoryFile::east
};

/// The mark (Op::error) of a release that no line tells: its owner is not heard of any more, or
/// took the lock anew. It may have let go at any time after its last line, or never. Where another
/// took the lock since, that is a doubt.
constexpr std::string_view unseen_release = "no line says so";

/// Topics of LockAct::hints that say by themselves why the hold may have ended; a line has no such
/// sign in front.
constexpr char end_unknown = '\t';
constexpr std::string_view lease_ended = "\tits lease ended";
constexpr std::string_view lines_missing = "\tlines of its host are missing";
constexpr std::string_view failed_to_let_go = "\tit failed to let go";

/// The operations that these events were, each at the time of its line. Fails where two lines say
/// that a lock was taken and neither says by whom.
FileResult<HistoryFile> lock_history(LockLog log);

}  // namespace lockstep
