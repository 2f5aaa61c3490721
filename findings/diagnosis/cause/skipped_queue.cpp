// Finds the waiter of a ZooKeeper or etcd queue that took the end of its predecessor for its turn.
#include <algorithm>

#include "checker/usage/session_entries.hpp"
#include "core/session_keys.hpp"
#include "findings/diagnosis/cause/cause.hpp"

namespace lockstep {
namespace {

/// The last entry in a queue that the client had made, and not given up, when its hold began.
const SessionEntry* entry_behind(const Belief& hold, const std::deque<SessionEntry>& entries,
                                 const Record& record) {
  const std::string client = client_name(record, hold.process);
  const SessionEntry* last = nullptr;
  for (const SessionEntry& entry : entries) {
    const bool is_open = entry.creation->replied <= hold.from &&
                         (entry.release == nullptr || entry.release->sent >= hold.from);
    if (entry.client() == client && is_open && (entry.turn != nullptr || !entry.waits.empty()))
      last = &entry;
  }
  return last;
}

/// Whether another listing at that time would have shown `ahead` before `waiter`.
bool was_still_ahead(const SessionEntry& ahead, const SessionEntry& waiter, WorldTime at) {
  const auto is_later = [at](const Event* end) { return end == nullptr || end->sent > at; };
  return ahead.store == waiter.store && parent_of_key(ahead.key) == parent_of_key(waiter.key) &&
         std::pair(ahead.revision, sequence_of_key(ahead.key)) <
             std::pair(waiter.revision, sequence_of_key(waiter.key)) &&
         ahead.key != waiter.predecessor && ahead.expires > at && is_later(ahead.release) &&
         is_later(ahead.deleted_by);
}

Cause skipped_queue_at(const FailedRun& run, const SessionEntry& waiter, const SessionEntry& ahead,
                       WorldTime at) {
  const bool enters_on_wakeup = waiter.wakeup != nullptr && waiter.wakeup->answered <= at &&
                                (waiter.turn == nullptr || waiter.turn->sent > at);
  if (!enters_on_wakeup || !was_still_ahead(ahead, waiter, at)) return {};
  const Unit* const first = unit_with(run.units, *ahead.creation);
  const Unit* const second = unit_with(run.units, *waiter.waits.back());
  if (first == nullptr || second == nullptr || first == second) return {};
  Cause cause{.anomaly = Anomaly::two_holders,
              .mechanism = Mechanism::skipped_queue,
              .units = {first, second},
              .holder = second,
              .facts = {{"lock", parent_of_key(waiter.key)}},
              .marks = {{ahead.creation, ""},
                        {waiter.waits.back(), "last listing"},
                        {waiter.wakeup, "not first"}}};
  if (waiter.watch != nullptr) cause.marks.try_emplace(waiter.watch);
  return cause;
}

}  // namespace

Cause cause_of_skipped_queue(const FailedRun& run, const Belief& first, const Belief& second) {
  const std::deque<SessionEntry> entries = session_entries(run.log());
  const SessionEntry* const a = entry_behind(first, entries, run.record());
  const SessionEntry* const b = entry_behind(second, entries, run.record());
  if (a == nullptr || b == nullptr) return {};
  Cause cause = skipped_queue_at(run, *b, *a, second.from);
  // The client that was overtaken may have been still waiting itself.
  if (cause.anomaly == Anomaly::unknown) cause = skipped_queue_at(run, *a, *b, first.from);
  return cause;
}

}  // namespace lockstep
