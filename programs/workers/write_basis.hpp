#pragma once
// Works out which read each write of a real program is based on.
//
// The requests of all tasks of a thread look alike. Assuming that a write is based on
// the latest read hides every update that they lose among themselves. Assuming the opposite accuses
// programs that read twice or write twice. So the values decide, and if they fit both a correct and
// a racy program, the answer is "unclear".

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace lockstep::workers {

/// A read that was answered, or a write that was sent.
struct ObservedAccess {
  bool write = false;
  std::int64_t value = 0;
  /// Of a read, the version that it returned. Of a write, the newest that the process had seen.
  std::uint64_t version = 0;
  std::uint64_t hold = 0;                   // 0: outside of all holds
  std::optional<std::uint64_t> if_match{};  // the version that a write says it is based on
  bool applied = true;                      // false if a write was rejected or never arrived
  bool concurrent = false;   // the process had another request for this resource under way
  std::uint64_t thread = 0;  // All tasks of an event loop have the same.
};

/// A write that is, or may be, based on an older read than the process's latest.
struct StaleWrite {
  std::size_t write = 0;
  std::optional<std::size_t> read{};  // empty if it is unclear

  friend bool operator==(const StaleWrite&, const StaleWrite&) = default;
};

/// `accesses` are those of one process to one resource, in the order in which the process saw them,
/// without retries of writes that got no answer. The result refers to them by index.
std::vector<StaleWrite> find_stale_writes(std::span<const ObservedAccess> accesses);

/// The writes that seem not to depend on any read: the process writes in one hold after another
/// without reading, and does not count on from the last value that it knows.
std::vector<std::size_t> find_blind_writes(std::span<const ObservedAccess> accesses);

}  // namespace lockstep::workers
