// P7 over several locks, of clients that never wait with a lock in hand: whether they took some and
// gave them back again and again, and nobody had all that it needs. A deadlock ends when somebody's
// patience does; this goes on for as long as all of them try at the same pace. No lock promises
// that it does not: it is for its users to take locks in one order, or to pause at random.
// As with Redisson's MultiLock before 3.17.0 (redisson#4050).
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

/// Where pauses are random, clients that collide once in two tries do so twenty times in a row in
/// one run of a million.
constexpr std::int64_t most_in_vain = 20;

/// Locks that were taken while nobody came to hold all that it needs.
struct Stretch {
  std::map<std::string_view, std::int64_t> taken{};
  const Belief* first = nullptr;
  const Belief* last = nullptr;

  void add(const Belief& belief) {
    if (first == nullptr) first = &belief;
    last = &belief;
    ++taken[belief.lock];
  }
  /// How often each of so many locks was taken. One that nobody could take, because a dead or a
  /// paused client had it, makes others wait, and that is no livelock.
  std::int64_t in_vain(std::int64_t needed) const {
    if (static_cast<std::int64_t>(taken.size()) < needed) return 0;
    const auto by_count = [](const auto& a, const auto& b) { return a.second < b.second; };
    return std::ranges::min_element(taken, by_count)->second;
  }
};

bool troubled(const Record& record, WorldTime at) {
  return std::ranges::any_of(
      record.faults, [&](const FaultSpan& fault) { return fault.from <= at && at < fault.to; });
}

/// Of the times in which no fault was in force: under one, tries fail for other reasons.
Stretch longest_in_vain(const Record& record, std::int64_t needed) {
  std::map<std::int64_t, std::vector<const Belief*>> held;  // by process
  Stretch longest;
  Stretch current;
  for (const Belief& belief : record.beliefs) {
    std::vector<const Belief*>& own = held[belief.process];
    std::erase_if(own, [&](const Belief* other) { return other->to <= belief.from; });
    own.push_back(&belief);
    current.add(belief);
    if (troubled(record, belief.from)) current = Stretch();
    if (static_cast<std::int64_t>(own.size()) >= needed) current = Stretch();
    if (current.in_vain(needed) > longest.in_vain(needed)) longest = current;
  }
  return longest;
}

Verdict judge(const Case& judged) {
  if (judged.record.beliefs.empty()) return not_tested(false, nobody_held);
  const Stretch vain = longest_in_vain(judged.record, judged.locks_at_once);
  const std::int64_t times = vain.in_vain(judged.locks_at_once);
  if (times <= most_in_vain) {
    return holds(false, "clients that took a lock soon had the others that they needed");
  }
  Story story(judged);
  story.believed(*vain.first);
  story.believed(*vain.last);
  std::string what = fmt::format(
      "livelock: from {} to {} each lock was taken {} times and given back, and nobody held {} at "
      "once",
      at_text(vain.first->from), at_text(vain.last->from), times, judged.locks_at_once);
  return violated(false, vain.last->from, std::move(what), std::move(story),
                  {BreachKind::livelock});
}

bool applies(const Case& judged) {
  return judged.locks_at_once > 1;
}

}  // namespace

Property properties::livelock() {
  return {.name = "no-livelock",
          .code = "P7l",
          .summary = "clients that take several locks come to hold them all",
          .question = Question::progress,
          .needs = "a workload that holds several locks at once",
          .applies = applies,
          .judge = judge};
}

}  // namespace lockstep
