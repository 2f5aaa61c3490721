#pragma once
// The details of a violation as data. The reports generate their sentences from it.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace lockstep {

// The ways in which a property can be violated, if its name alone does not say how. The columns are
// the enumerator, the name in files, and a description.
#define LOCKSTEP_BREACHES(X)                                                                  \
  X(unsorted, "unsorted", "what the property forbids")                                        \
  X(two_holds, "two-holds", "somebody held, or still acted, while another held")              \
  X(cut_section, "cut-section", "a critical section was cut between its writes")              \
  X(wait_cycle, "wait-cycle", "each waits for what the next one holds")                       \
  X(orphan_grant, "orphan-grant", "the service keeps a grant that nobody uses any more")      \
  X(self_wait, "self-wait", "somebody waits for a grant that is its own")                     \
  X(lost_wake_up, "lost-wake-up", "the lock is free, and all who wait sleep")                 \
  X(split_votes, "split-votes", "nobody has enough servers, and all wait until votes end")    \
  X(livelock, "livelock", "attempts go on, and none succeeds")                                \
  X(shut_out, "shut-out", "nobody holds the lock, and yet every attempt fails")               \
  X(leaked_permits, "leaked-permits", "nobody holds a permit, and yet there is none left")    \
  X(no_quorum, "no-quorum", "too few servers are left to grant anything")                     \
  X(refused_session, "refused-session", "the service refuses everybody who was there before") \
  X(late_release, "late-release", "a release of an earlier hold ended a later one")           \
  X(foreign_release, "foreign-release", "somebody released a grant that was another's")       \
  X(foreign_renewal, "foreign-renewal", "somebody renewed a grant that was another's")        \
  X(foreign_takeover, "foreign-takeover",                                                     \
    "somebody took a lock whose grant to another still lived")                                \
  X(starvation, "starvation", "others got the lock, but one client did not even when it was free")

enum class BreachKind : std::uint8_t {
#define LOCKSTEP_NAME(name, text, meaning) name,
  LOCKSTEP_BREACHES(LOCKSTEP_NAME)
#undef LOCKSTEP_NAME
};

constexpr std::string_view name_of(BreachKind kind) {
  switch (kind) {
#define LOCKSTEP_CASE(name, text, meaning) \
  case BreachKind::name: return text;
    LOCKSTEP_BREACHES(LOCKSTEP_CASE)
#undef LOCKSTEP_CASE
  }
  return "?";
}

struct Breach {
  BreachKind kind = BreachKind::unsorted;
  /// If two holds overlapped: the earlier and the later one, as indices into Record::beliefs.
  std::optional<std::size_t> first{};
  std::optional<std::size_t> second{};
};

}  // namespace lockstep
