#pragma once
// The state of the hosts, owners and locks while their events are replayed. The maps of holders are
// by the order of the lines that began their holds.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "formats/logs/event_log.hpp"
#include "formats/logs/holds/hold_history.hpp"

namespace lockstep {

struct Holder;
using Holders = std::map<std::uint64_t, Holder*>;

/// A line of the merged logs.
struct MarkedLine {
  LineMark mark{};
  const LineKind* kind = nullptr;
};

struct HostState {
  Holders holds{};
  Holders without_hint{};
  MarkedLine last_unknown{};
};

struct OwnerState {
  std::string name{};
  HostState* host = nullptr;
  Holders holds{};
  Holder* last_used = nullptr;
  LineMark last_line{};
  bool may_fail_to_release = false;
};

struct LockState {
  std::string name{};
  Holders holders{};
  LockState* exclusive = nullptr;  // set for one reader's share of that lock
  std::size_t readers = 0;
  std::uint64_t holds = 0;
  bool has_acquisitions = false;  // these two are about the whole log
  bool has_releases = false;
  std::size_t owners = 0;
  LoggedHold previous{};  // the hold that ended last
  const Holder* previous_holder = nullptr;
  bool previous_is_kept = false;

  std::string label() const { return name.empty() ? "the lock" : name; }
};

/// One owner's use of one lock.
struct Holder {
  /// Another owner's hold that began at the same time, and has ended.
  struct Twin {
    MarkedLine begin{};
    WorldTime end{};
    bool is_inferred = false;
  };

  OwnerState* owner = nullptr;
  LockState* lock = nullptr;
  const LineKind* names = nullptr;
  std::ptrdiff_t balance = 0;  // acquisitions minus releases, in the whole log
  std::optional<std::int64_t> process{};
  std::optional<LineMark> request{};
  MarkedLine last{};                   // the owner's last line about the lock
  std::uint64_t holds_at_release = 0;  // LockState::holds after its last hold

  // The current hold.
  std::size_t depth = 0;
  MarkedLine begin{};
  std::uint64_t token = 0;
  std::uint16_t qualifier = 0;
  LineMark confirmed{};                 // the last line that shows that it holds the lock
  std::optional<LineMark> releasing{};  // the release, unless a later line says that it failed
  MarkedLine hint{};                    // the first line after which the hold may be over
  std::vector<std::pair<const EventPattern*, std::size_t>> unexplained{};  // with their counts
  Duration lease{};
  MarkedLine next_by_another{};
  std::optional<Twin> twin{};
  std::size_t overlaps = 0;
  bool matters = false;

  std::string name() const { return owner->name.empty() ? "an unnamed owner" : owner->name; }
};

}  // namespace lockstep
