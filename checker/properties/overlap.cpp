#include "checker/properties/overlap.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "checker/properties/verdicts.hpp"
#include "checker/usage/holders.hpp"
#include "core/sorting.hpp"

namespace lockstep {
namespace {

/// The beliefs that count. Under a lock whose release commits all that was done, a hold that the
/// service ended otherwise never was: nothing of it will ever be seen.
std::vector<const Belief*> beliefs_that_count(const Case& judged) {
  const Record& record = judged.record;
  std::vector<const Belief*> beliefs;
  beliefs.reserve(record.beliefs.size());
  if (!judged.claims.transactional) {
    for (const Belief& belief : record.beliefs) beliefs.push_back(&belief);
    return beliefs;
  }
  const Ledger ledger(record);
  for (const Belief& belief : record.beliefs) {
    const Grant* grant = ledger.of(belief);
    if (grant == nullptr || !grant->taken_away()) beliefs.push_back(&belief);
  }
  return beliefs;
}

/// An owner may believe twice: it may enter a lock again. Without a name it can't. Readers bear
/// each other.
bool rivals(const Belief& a, const Belief& b) {
  if (!compete(a, b)) return false;
  return a.process != b.process || a.owner != b.owner || a.owner.empty() || a.holder != b.holder;
}

/// The first belief, in the order of `from`, that begins while too many rivals have theirs; those
/// rivals are left in `active`. Null when there is none.
const Belief* first_too_many(const std::vector<const Belief*>& beliefs, const Claims& claims,
                             std::vector<const Belief*>& active) {
  for (const Belief* belief : beliefs) {
    if (belief->to <= belief->from) continue;
    std::erase_if(active, [&](const Belief* other) { return other->to <= belief->from; });
    const auto count = std::count_if(active.begin(), active.end(),
                                     [&](const Belief* other) { return rivals(*other, *belief); });
    if (count >= permits_for(*belief, claims)) {
      std::erase_if(active, [&](const Belief* other) { return !rivals(*other, *belief); });
      return belief;
    }
    active.push_back(belief);
  }
  return nullptr;
}

/// Later instants at which too many begin to believe though no fault is in force any more: what was
/// done to the lock is over, and the lock is still broken.
std::vector<WorldTime> breaks_again(const Record& record, const std::vector<const Belief*>& beliefs,
                                    const Claims& claims, WorldTime first) {
  std::vector<WorldTime> again;
  std::vector<const Belief*> active;
  WorldTime over{};  // of all faults so far
  for (const FaultSpan& fault : record.faults) over = std::max(over, fault.to);
  if (record.faults.empty() || over == never) return again;
  for (const Belief* belief : beliefs) {
    if (belief->from <= over || belief->to <= belief->from) continue;
    std::erase_if(active, [&](const Belief* other) { return other->to <= belief->from; });
    const auto met =
        std::ranges::count_if(active, [&](const Belief* other) { return rivals(*other, *belief); });
    if (met >= permits_for(*belief, claims) && belief->from > first) again.push_back(belief->from);
    active.push_back(belief);
  }
  return again;
}

/// "; with no fault in force any more it broke again at 36.001 s, at 62.010 s".
std::string told_again(const Record& record, const std::vector<WorldTime>& again) {
  constexpr std::size_t most = 3;
  if (again.empty()) return {};
  std::string text =
      record.faults.empty() ? "; it happened again" : "; with no fault active, it happened again";
  for (std::size_t i = 0; i < std::min(again.size(), most); ++i) {
    text += (i == 0 ? " at " : ", at ") + at_text(again[i]);
  }
  if (again.size() <= most) return text;
  const std::size_t more = again.size() - most;
  return text + (more == 1 ? " and once more" : fmt::format(" and {} more times", more));
}

}  // namespace

std::optional<Verdict> too_many_believe(const Case& judged) {
  const Record& record = judged.record;
  std::vector<const Belief*> beliefs = beliefs_that_count(judged);
  const auto earlier = [](const Belief* a, const Belief* b) { return a->from < b->from; };
  sort_stably(beliefs, earlier);
  std::vector<const Belief*> active;
  const Belief* late = first_too_many(beliefs, judged.claims, active);
  if (late == nullptr) return std::nullopt;

  assert(std::ssize(active) >= permits_for(*late, judged.claims));
  assert(std::ranges::all_of(active, [late](const Belief* other) {
    return other->lock == late->lock && other->from <= late->from && late->from < other->to;
  }));
  EvidenceList story(judged);
  const Ledger ledger(record);
  const Belief& first = **std::min_element(
      active.begin(), active.end(),
      [&](const Belief* a, const Belief* b) { return is_staler(ledger, *a, *b); });
  const auto by_hand = [&ledger](const Belief* belief) { return ended_by_hand(ledger, *belief); };
  const bool claimed =
      judged.claims.exclusion && !by_hand(late) && std::ranges::none_of(active, by_hand);
  const WorldTime both_until = std::min(first.to, late->to);
  const bool late_is_stale = is_staler(ledger, *late, first);
  const std::string how = late_is_stale ? story.how_it_came(ledger, *late, first, both_until)
                                        : story.how_it_came(ledger, first, *late, both_until);
  std::string others;
  for (const Belief* belief : active) {
    story.believed(*belief);
    others += (others.empty() ? "" : " and ") + story.who(belief->process);
  }
  story.believed(*late);
  std::string what = fmt::format(
      "{} thought it held {} from {} while {} still did, {}", story.who(late->process), late->lock,
      at_text(late->from), others,
      both_until == never ? "until the end of the run" : "until " + at_text(both_until));
  if (first.process == late->process && first.holder != late->holder) {
    what = fmt::format(
        "two threads or tasks of {} thought that they held {} from {} {}", story.who(late->process),
        late->lock, at_text(late->from),
        both_until == never ? "until the end of the run" : "until " + at_text(both_until));
  }
  what = explained(std::move(what), how) +
         told_again(record, breaks_again(record, beliefs, judged.claims, late->from));
  return violated(claimed, late->from, std::move(what), std::move(story),
                  two_holds(record, first, *late));
}

}  // namespace lockstep
