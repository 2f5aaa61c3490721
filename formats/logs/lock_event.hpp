#pragma once
// Lock events: the common form of the lines of all application and server logs.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "formats/history/file.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

/// The order matters: the values before `ignored` are about one owner and one lock.
enum class LockAct : std::uint8_t {
  requested,  // is about to acquire, or is waiting
  acquired,
  refused,    // was refused, or gave up
  released,   // has released, or knows that it lost the lock
  releasing,  // is about to release
  release_failed,
  holding,  // holds the lock now
  renewed,  // may have renewed this lock, or some other lease
  dropped,  // releases the lock if it holds it
  standby,  // does not hold the lock, and does not say since when
  ignored,  // says nothing about the writer's own holds
  // After each of the next four, a hold on this host that has no release line may be over.
  mentioned,  // mentions a lock, and does not need a pattern
  unknown,    // mentions a lock, and matches no pattern
  restarted,
  lines_missing,
  other  // an unrelated line, which shows that its writer was still alive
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
  std::string process{};
  bool shared = false;  // a read lock, which may have several holders
  std::uint64_t token = 0;
  Place at{};
  TimestampAmbiguity open{};  // the parts that the timestamp lacks
  std::string scope{};        // other fields that may be part of the lock's name, such as a tenant
};

/// The events of a log that has its own reader (log_kinds.hpp), in the order of its lines.
struct LockLog {
  std::vector<LockEvent> events{};
  std::vector<std::string> notes{};
  std::vector<std::string> ambiguities{};
  std::vector<Unsettled> unsettled{};
  std::optional<int> utc_offset_minutes{};
};

/// The Op::error of a release that no line reports. The owner may have released the lock at any
/// later time, or never.
constexpr std::string_view unlogged_release = "no line says so";

inline std::string owner_of(const LockEvent& event) {
  if (event.who.empty() || event.host.empty()) return event.who + event.host;
  return event.host + " " + event.who;
}

}  // namespace lockstep
