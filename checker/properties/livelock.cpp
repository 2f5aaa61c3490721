// no-livelock (P7l): detects clients that need several locks, and repeatedly acquire and release
// some without ever holding all. These clients never wait while they hold a lock. A deadlock ends
// at the first acquire timeout, but a livelock lasts as long as all clients retry at the same pace.
// No lock guarantees this property. Its users must acquire locks in a fixed order, or back off
// randomly. Redisson's MultiLock had this bug before 3.17.0 (redisson#4050).
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

/// With random backoff and a 50% chance of a collision, 20 collisions in a row occur in one run of
/// a million.
constexpr std::int64_t max_futile_rounds = 20;

/// A period in which locks were acquired, but no client held all the locks that it needs.
struct FutilePeriod {
  std::map<std::string_view, std::int64_t> acquisitions{};
  const Belief* first = nullptr;
  const Belief* last = nullptr;

  void add(const Belief& belief) {
    if (first == nullptr) first = &belief;
    last = &belief;
    ++acquisitions[belief.lock];
  }
  /// How often the least acquired lock was acquired. Returns 0 if a lock was never acquired:
  /// waiting for a dead or paused holder is not a livelock.
  std::int64_t rounds(std::int64_t needed) const {
    if (static_cast<std::int64_t>(acquisitions.size()) < needed) return 0;
    const auto by_count = [](const auto& a, const auto& b) { return a.second < b.second; };
    return std::ranges::min_element(acquisitions, by_count)->second;
  }
};

bool has_active_fault(const Record& record, WorldTime at) {
  return std::ranges::any_of(
      record.faults, [&](const FaultSpan& fault) { return fault.from <= at && at < fault.to; });
}

/// Considers only periods without faults, because attempts fail for other reasons during a fault.
FutilePeriod longest_futile_period(const Record& record, std::int64_t needed) {
  std::map<std::int64_t, std::vector<const Belief*>> held;  // by process
  FutilePeriod longest;
  FutilePeriod current;
  for (const Belief& belief : record.beliefs) {
    std::vector<const Belief*>& own = held[belief.process];
    std::erase_if(own, [&](const Belief* other) { return other->to <= belief.from; });
    own.push_back(&belief);
    current.add(belief);
    if (has_active_fault(record, belief.from)) current = FutilePeriod();
    if (static_cast<std::int64_t>(own.size()) >= needed) current = FutilePeriod();
    if (current.rounds(needed) > longest.rounds(needed)) longest = current;
  }
  return longest;
}

Verdict check_livelock(const Case& judged) {
  if (judged.record.beliefs.empty()) return not_tested(false, nobody_held);
  const FutilePeriod futile = longest_futile_period(judged.record, judged.locks_at_once);
  const std::int64_t times = futile.rounds(judged.locks_at_once);
  if (times <= max_futile_rounds) {
    return holds(false, "clients that acquired one lock soon acquired the others that they needed");
  }
  EvidenceList story(judged);
  story.believed(*futile.first);
  story.believed(*futile.last);
  std::string what = fmt::format(
      "livelock: from {} to {}, each lock was acquired and released {} times, but no client held "
      "{} at once",
      at_text(futile.first->from), at_text(futile.last->from), times, judged.locks_at_once);
  return violated(false, futile.last->from, std::move(what), std::move(story),
                  {BreachKind::livelock});
}

bool livelock_applies(const Case& judged) {
  return judged.locks_at_once > 1;
}

}  // namespace

Property properties::livelock() {
  return {.name = "no-livelock",
          .code = "P7l",
          .summary = "clients that need several locks eventually hold all of them",
          .question = Question::progress,
          .needs = "a workload that holds several locks at once",
          .applies = livelock_applies,
          .judge = check_livelock};
}

}  // namespace lockstep
