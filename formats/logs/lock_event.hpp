#pragma once
// Lock events: the common form of all application and server logs, and its conversion to a history.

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

/// The order matters: the values before `other` are lock operations, and the rest are context.
enum class LockAct : std::uint8_t {
  requested,  // is about to acquire, or is waiting
  acquired,
  refused,    // was refused, or gave up
  released,   // has released, or knows that it lost the lock
  releasing,  // is about to release
  release_failed,
  other,           // an unrelated line, which shows that the owner was still alive
  maybe_released,  // LockEvent::topic has the unrecognized line, or a reason
  restarted        // the owner no longer holds any of its locks
};

struct LockEvent {
  LockAct act{};
  WorldTime time{};    // since 1970 if the line has a date; zero if it has no time
  std::string host{};  // the machine, pod or file
  std::string who{};   // the worker, client or thread; may be empty if `host` is set
  std::string key{};   // the lock's name
  /// The subject of a message that names no lock: "Job mail" in "Job mail: lock acquired".
  std::string topic{};
  std::string thread{};  // the thread in the line's prefix; the message may name another `who`
  bool shared = false;   // a read lock, which may have several holders
  std::uint64_t token = 0;
  Place at{};
  TimestampAmbiguity open{};  // the parts that the timestamp lacks; see date_inference.hpp
};

/// The first line that was interpreted as one kind of operation, and the number of such lines.
struct LineExample {
  std::size_t count = 0;
  std::size_t event = 0;  // index in LockLog::events
  std::string text{};
};

/// The events of a whole log, in the order of its lines.
struct LockLog {
  std::vector<LockEvent> events{};
  std::map<LockAct, LineExample> examples{};  // only for logs that are read with heuristics
  std::vector<std::string> notes{};
  std::vector<std::string> ambiguities{};   // copied to HistoryFile
  std::vector<Unsettled> unsettled{};       // copied to HistoryFile
  std::optional<int> utc_offset_minutes{};  // UTC offset in minutes
};

/// The Op::error of a release that no line reports: the owner stopped logging, or acquired the lock
/// again. It may have released at any time after its last line, or never. If another owner acquired
/// the lock later, that is an ambiguity.
constexpr std::string_view unlogged_release = "no line says so";

/// Topics of LockAct::maybe_released that give a reason why the hold may have ended. The prefix
/// distinguishes them from quoted log lines, which never start with it.
constexpr char reason_prefix = '\t';
constexpr std::string_view reason_lease_expired = "\tits lease ended";
constexpr std::string_view reason_lines_missing = "\tlines of its host are missing";
constexpr std::string_view reason_release_failed = "\tit failed to let go";

/// Converts events to operations, each at the time of its line. Fails if two acquisitions of one
/// lock overlap and neither names an owner.
FileResult<HistoryFile> lock_history(LockLog log);

}  // namespace lockstep
