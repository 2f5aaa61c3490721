#include "formats/logs/holds/hold_tracker.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

namespace lockstep {
namespace {

// These bound the work and the memory if many holds are never released.
constexpr std::size_t max_compared_holders = 64;
constexpr std::size_t max_overlaps_per_hold = 1000;

bool is_release(LockAct act) {
  return act == LockAct::released || act == LockAct::releasing || act == LockAct::dropped;
}

/// Whether a known pattern says that the writer does not hold the lock, as after a restart.
bool denies_holding(const LineKind* kind) {
  if (kind == nullptr) return false;
  const bool asks = kind->first.act == LockAct::requested || kind->first.act == LockAct::refused;
  return kind->first.act == LockAct::standby ||
         (asks && kind->pattern->origin == EventPattern::Origin::program &&
          !kind->pattern->reentrant);
}

/// Whether the owner's last line about the lock was a request or a refusal.
bool is_outside(const Holder& holder) {
  if (holder.depth > 0 || holder.last.kind == nullptr) return false;
  const LockAct act = holder.last.kind->first.act;
  return act == LockAct::requested || act == LockAct::refused;
}

}  // namespace

HoldTracker::HoldTracker(LogEvents& log, const LogOptions& options) : log_(log), options_(options) {
  for (const LineKind& kind : log.kinds) {
    const LockEvent& line = kind.first;
    OwnerState& owner = owners_[{line.host, line.who}];
    owner.name = owner_of(line);
    owner.host = &hosts_[line.host];
    owner.may_fail_to_release |= line.act == LockAct::release_failed;
    subjects_.emplace_back(&owner, kind.is_operation() ? &holder_of(kind, owner) : nullptr);
  }
}

/// Each reader of a shared lock gets a lock of its own, so that readers never conflict.
Holder& HoldTracker::holder_of(const LineKind& kind, OwnerState& owner) {
  const LockEvent& line = kind.first;
  const std::string name =
      line.shared ? fmt::format("{} (shared, {})", line.key, owner.name) : line.key;
  LockState& lock = locks_[name];
  lock.name = name;
  if (line.shared) {
    lock.exclusive = &locks_[line.key];
    lock.exclusive->name = line.key;
    add_note(log_.report, "readers share a lock, so they are not compared with each other");
  }
  const auto [entry, is_new] =
      holders_.try_emplace({owner.name, name}, Holder{&owner, &lock, &kind});
  const auto count = static_cast<std::ptrdiff_t>(kind.count);
  if (line.act == LockAct::acquired) entry->second.balance += count;
  if (line.act == LockAct::released || line.act == LockAct::releasing)
    entry->second.balance -= count;
  lock.owners += is_new && kind.pattern->guesses_names() ? 1 : 0;
  lock.has_acquisitions |= line.act == LockAct::acquired || line.act == LockAct::holding;
  lock.has_releases |= is_release(line.act);
  return entry->second;
}

void HoldTracker::add(const StoredEvent& event) {
  const LineKind& kind = log_.kinds[event.kind];
  const auto [owner, named] = subjects_[event.kind];
  if (log_.files[kind.file].skipped || (named == nullptr && !log_.timelines.is_used(kind.timeline)))
    return;
  const Place at{event.line, event.column, event.byte, log_.files[kind.file].source};
  const MarkedLine line{{event.time, ++order_, at}, &kind};
  const LockAct act = kind.first.act;
  if (named != nullptr) {
    if (Holder* const holder = find_subject(*named, line)) apply(*holder, line, event);
  } else if (act != LockAct::other && act != LockAct::ignored) {
    Holders& holds = owner->host->without_hint;
    while (!holds.empty()) add_hint(*holds.begin()->second, line);
    for (const auto& [order, holder] :
         owner->host->holds | std::views::take(max_compared_holders)) {
      Doubts::on_unexplained(*holder, kind);
    }
    if (act == LockAct::unknown) owner->host->last_unknown = line;
    const Holder* const asker = owner->last_used;
    if (kind.pattern->proceeds && asker != nullptr && is_outside(*asker)) {
      doubts_.may_have_proceeded(*asker, line.mark);
    }
  }
  owner->last_line = line.mark;
}

/// Finds the hold that a line is about. The line may omit the owner or the lock's name, and another
/// thread on the same host may renew or release the lock.
Holder* HoldTracker::find_subject(Holder& named, const MarkedLine& line) {
  const LockEvent& names = line.kind->first;
  const LockAct act = names.act;
  if (named.depth > 0 || act <= LockAct::refused) return &named;
  const bool repeats = named.last.kind != nullptr &&
                       named.last.kind->first.act == LockAct::releasing && act == LockAct::released;
  const bool may_be_for_another =
      names.who.empty() ||
      (!names.host.empty() && (line.kind->named_owner.empty() || act == LockAct::released));
  for (const auto& [order, other] : named.lock->holders | std::views::take(max_compared_holders)) {
    const LockEvent& its = other->names->first;
    if (may_be_for_another && !repeats && its.host == names.host &&
        (names.process.empty() || its.process == names.process))
      return other;
  }
  const Holders& holds = named.owner->holds;
  if (holds.size() == 1 && (names.key.empty() || holds.begin()->second->lock->name.empty()))
    return holds.begin()->second;
  if (!names.key.empty()) return &named;
  if (holds.empty()) return named.owner->last_used != nullptr ? named.owner->last_used : &named;
  for (const auto& [order, holder] : holds | std::views::take(max_compared_holders)) {
    if (act != LockAct::holding && act != LockAct::renewed) add_hint(*holder, line);
  }
  return nullptr;
}

void HoldTracker::apply(Holder& holder, const MarkedLine& line, const StoredEvent& event) {
  const LockAct act = line.kind->first.act;
  if (holder.releasing && act != LockAct::release_failed) end_hold(holder, *holder.releasing);
  // In a file without hosts, a line that denies the hold may be another process's.
  const bool is_own_log = !line.kind->first.host.empty() && holder.hint.kind != nullptr &&
                          holder.hint.kind->first.act == LockAct::standby;
  const bool starts_anew = act == LockAct::dropped || (is_own_log && act == LockAct::holding);
  if (holder.depth > 0 && denies_holding(holder.hint.kind) && starts_anew)
    end_unreleased(holder, true);
  if (act == LockAct::acquired) {
    on_acquire(holder, line, event);
  } else if (act == LockAct::holding || act == LockAct::renewed) {
    if (holder.depth == 0 && act == LockAct::holding) {
      doubts_.acquisition_is_missing(holder, line);
      begin_hold(holder, line);
    }
    if (holder.depth > 0) confirm(holder, line.mark);
    if (holder.depth > 0 && event.lease_ms > 0)
      holder.lease = std::chrono::milliseconds(event.lease_ms);
    if (holder.depth == 0 && !holder.lock->holders.empty())
      doubts_.renewed_by_another(holder, line);
    if (act == LockAct::renewed) return;
  } else if (is_release(act)) {
    on_release(holder, line, event.qualifier);
  } else if (holder.depth >
             0) {  // A holder that asks again may be renewing, or may have restarted.
    if (std::exchange(holder.releasing, std::nullopt)) holder.hint = {};
    add_hint(holder, line);
  } else if (act == LockAct::requested || act == LockAct::refused) {
    on_request(holder, line);
  }
  holder.last = line;
  holder.owner->last_used = &holder;
}

void HoldTracker::on_request(Holder& holder, const MarkedLine& line) {
  if (holder.request) history_.add({process_of(holder), holder.request, {}, line.mark}, false);
  holder.request.reset();
  if (line.kind->first.act == LockAct::requested) holder.request = line.mark;
}

void HoldTracker::on_acquire(Holder& holder, const MarkedLine& line, const StoredEvent& event) {
  if (holder.depth > 0) {
    const LineKind* const hint = holder.hint.kind;
    const bool restarted = hint != nullptr &&
                           (hint->first.act == LockAct::restarted || denies_holding(hint)) &&
                           !line.kind->first.host.empty() && holder.balance != 0;
    const bool is_reentrant = options_.reentrant || line.kind->pattern->reentrant;
    if (!is_reentrant && !restarted) doubts_.acquired_twice(holder, line);
    if (holder.balance == 0) {
      ++holder.depth;
      return confirm(holder, line.mark);
    }
    if (holder.begin.kind->pattern != line.kind->pattern && !is_reentrant && !restarted) return;
    end_unreleased(holder, true);
  }
  begin_hold(holder, line);
  holder.token = event.token;
  holder.qualifier = event.qualifier;
  holder.lease = std::chrono::milliseconds(event.lease_ms);
}

void HoldTracker::on_release(Holder& holder, const MarkedLine& line, std::uint16_t qualifier) {
  const LockAct act = line.kind->first.act;
  if (holder.depth == 0) {
    const LineKind* const before = holder.last.kind;
    const EventPattern& pattern = *line.kind->pattern;
    const bool is_second_line =
        before != nullptr &&
        (before->first.act == LockAct::release_failed || is_release(before->first.act)) &&
        before->pattern != &pattern &&
        (before->first.act == LockAct::releasing || !pattern.guesses_names() ||
         holder.holds_at_release == holder.lock->holds);
    const bool is_cleanup =
        before != nullptr && holder.lock->has_acquisitions &&
        ((before->first.act == LockAct::refused && !before->pattern->guesses_names()) ||
         pattern.origin == EventPattern::Origin::server);
    if (act == LockAct::dropped || is_second_line || is_cleanup) return;
    doubts_.acquisition_is_missing(holder, line);
    if (holder.lock->holds > 0) return;
    begin_hold(holder, line);  // The acquisition precedes the log. The hold lasted until now.
  }
  const bool follows_restart = holder.hint.kind != nullptr &&
                               holder.hint.kind->first.act == LockAct::restarted &&
                               holder.next_by_another.kind != nullptr &&
                               line.kind->pattern->origin != EventPattern::Origin::program;
  doubts_.on_release(holder, qualifier);
  if (follows_restart) {  // The new process may only be cleaning up.
    end_unreleased(holder, true);
  } else if (holder.depth > 1) {
    --holder.depth;
  } else if (act == LockAct::releasing && holder.owner->may_fail_to_release) {
    holder.releasing = line.mark;
  } else {
    end_hold(holder, line.mark);
  }
}

void HoldTracker::begin_hold(Holder& holder, const MarkedLine& line) {
  LockState& lock = *holder.lock;
  process_of(holder);
  holder.depth = 1;
  holder.begin = line;
  holder.next_by_another = {};
  holder.token = holder.overlaps = holder.qualifier = 0;
  holder.lease = {};
  holder.matters = lock.holders.size() >= max_compared_holders;
  confirm(holder, line.mark);
  for (const auto& [order, other] : lock.holders | std::views::reverse) {
    if (other->next_by_another.kind != nullptr) break;
    other->next_by_another = line;
  }
  keep_if_closest(holder);
  doubts_.on_begin(holder);
  ++lock.holds;
  for (Holders* holds : {&lock.holders, &holder.owner->holds, &holder.owner->host->holds}) {
    holds->emplace(line.mark.order, &holder);
  }
}

void HoldTracker::end_hold(Holder& holder, const LineMark& end, bool is_inferred) {
  LockState& lock = *holder.lock;
  for (Holders* holds : {&lock.holders, &holder.owner->holds, &holder.owner->host->holds,
                         &holder.owner->host->without_hint}) {
    holds->erase(holder.begin.mark.order);
  }
  doubts_.on_end(holder, end, is_inferred);
  mark_overlaps(holder, end);
  lock.previous = {process_of(holder), std::exchange(holder.request, std::nullopt),
                   holder.begin.mark,  end,
                   holder.token,       is_inferred};
  lock.previous_holder = &holder;
  lock.previous_is_kept = history_.add(lock.previous, holder.matters);
  holder.depth = 0;
  holder.releasing.reset();
  holder.holds_at_release = lock.holds;
}

/// A hold without a release line is certain until its lease ends, or else until the owner's last
/// line about the lock. Later lines on other subjects may be from after a restart. They count only
/// for a known leader, because its file names the lines with which it starts and steps down.
void HoldTracker::end_unreleased(Holder& holder, bool was_superseded) {
  const KnownProgram* const program = holder.begin.kind->pattern->program;
  const bool leads = program != nullptr && program->per_process && !was_superseded;
  const LineKind* const hint = holder.hint.kind;
  const bool lease_ended = hint == nullptr && !was_superseded && holder.lease > Duration(0);
  LineMark end = holder.confirmed;
  if (lease_ended) {
    end = {end.time + holder.lease, 0, end.at};
  } else if (hint != nullptr) {
    const LockAct act = hint->first.act;
    const bool is_about_end = is_release(act) || act == LockAct::release_failed;
    if ((is_about_end && !was_superseded) || (leads && act == LockAct::mentioned))
      end = holder.hint.mark;
  } else if (leads && holder.owner->last_line.order > end.order) {
    end = holder.owner->last_line;
  }
  // At equal times the hold ends first, so that a tie is no evidence of an overlap.
  if (end.time > holder.confirmed.time) end.order = 0;
  doubts_.release_is_missing(holder, end, lease_ended);
  end_hold(holder, end, true);
}

void HoldTracker::confirm(Holder& holder, const LineMark& mark) {
  holder.confirmed = mark;
  holder.hint = {};
  holder.owner->host->without_hint.emplace(holder.begin.mark.order, &holder);
}

void HoldTracker::add_hint(Holder& holder, const MarkedLine& line) {
  if (holder.hint.kind == nullptr || denies_holding(line.kind)) holder.hint = line;
  holder.owner->host->without_hint.erase(holder.begin.mark.order);
}

/// The shortest handover between two clocks decides whether clock skew could hide an overlap.
void HoldTracker::keep_if_closest(Holder& holder) {
  LockState& lock = *holder.lock;
  const Holder* const before = lock.previous_holder;
  if (before == nullptr || before == &holder || !lock.previous.end) return;
  const Duration gap = holder.begin.mark.time - lock.previous.end->time;
  if (gap >= closest_ ||
      (before->owner->host == holder.owner->host && !holder.names->first.host.empty()))
    return;
  closest_ = gap;
  holder.matters = true;
  if (!std::exchange(lock.previous_is_kept, true)) history_.restore(lock.previous);
}

void HoldTracker::mark_overlaps(Holder& holder, const LineMark& end) {
  const auto writer_of = [&](const Holder& one) { return log_.files[one.begin.kind->file].writer; };
  for (const auto& [order, other] :
       holder.lock->holders | std::views::reverse | std::views::take(max_compared_holders)) {
    // Equal times in two logs have no order, so they are a handover.
    const bool is_handover =
        other->begin.mark.time == end.time && writer_of(*other) != writer_of(holder);
    if (is_handover ? std::exchange(closest_, Duration(0)) == Duration(0)
                    : ++other->overlaps > max_overlaps_per_hold)
      continue;
    holder.matters = other->matters = true;
    has_overlap_ |= !is_handover && other->begin.mark.time < end.time;
  }
}

std::int64_t HoldTracker::process_of(Holder& holder) {
  if (!holder.process) {
    holder.process =
        history_.add_process(holder.names->first.host, holder.owner->name, holder.lock->name);
  }
  return *holder.process;
}

OmittedCounts HoldTracker::finish() {
  for (auto& [name, holder] : holders_) {
    if (holder.releasing) end_hold(holder, *holder.releasing);
    if (holder.depth > 0) end_unreleased(holder, false);
    if (holder.request) history_.add({process_of(holder), holder.request}, true);
    if (is_outside(holder) && holder.last.kind->pattern->ends_wait) {
      doubts_.may_have_proceeded(holder, holder.last.mark);
    }
  }
  for (const auto& [name, lock] : locks_) {
    const bool means_a_named_lock = name.empty() && locks_.size() > 1;  // as in "lock released"
    if (!lock.has_acquisitions && lock.has_releases && lock.owners > 1 && !means_a_named_lock)
      doubts_.never_acquired(lock);
  }
  report_.write(log_, has_overlap_);
  return history_.finish(log_.report);
}

}  // namespace lockstep
