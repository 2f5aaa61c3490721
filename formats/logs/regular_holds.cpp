#include "formats/logs/regular_holds.hpp"

#include <algorithm>
#include <iterator>

#include "core/sorting.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"

namespace lockstep {
namespace {

/// Predicts the name that resolve_topics in heuristics/name_resolution.cpp will give the lock.
const std::string& resolved_lock_name(const LockEvent& event) {
  const bool has_owner = !event.host.empty() || !event.who.empty();
  const bool is_topic = event.key.empty() && has_owner && !has_digit(event.topic);
  return is_topic ? event.topic : event.key;
}

}  // namespace

/// Whether the event has a complete, unambiguous time and an exclusive lock.
bool RegularHoldFilter::is_supported(const LockEvent& event) {
  const TimestampAmbiguity& open = event.open;
  if (event.time == WorldTime{} || open.day != DateParts::whole ||
      open.order != DayOrder::settled || !open.zone.empty() || event.shared) {
    return false;
  }
  if (!zoned_) zoned_ = open.zoned;
  return open.zoned == *zoned_;
}

/// Whether the names can be resolved without other lines. Called once per owner and lock.
bool RegularHoldFilter::has_self_contained_names(const LockEvent& event) {
  const std::string& lock = resolved_lock_name(event);
  if (lock.find(' ') != std::string::npos) return false;
  if (named_.value_or(!lock.empty()) != !lock.empty()) return false;
  named_ = !lock.empty();
  if (event.host.empty() || event.who.empty() || event.who == event.thread) return true;
  if (reporting_host_.try_emplace(event.who, event.host).first->second != event.host) return false;
  return std::ranges::none_of(reporting_host_, [&](const auto& one) {
    return one.second != event.host &&
           (one.second.ends_with(event.who) || event.host.ends_with(one.first));
  });
}

RegularHoldFilter::Participant* RegularHoldFilter::participant_of(const LockEvent& event) {
  const std::string& lock = resolved_lock_name(event);
  lookup_key_.assign(event.host).append(1, '\n').append(event.who).append(1, '\n');
  lookup_key_.append(event.thread).append(1, '\n').append(lock);
  if (lock.empty()) lookup_key_.append(1, '\n').append(event.topic);
  const auto known = participants_.find(lookup_key_);
  if (known != participants_.end()) return &known->second;
  if (!has_self_contained_names(event)) return nullptr;
  Lock*& state = lock_names_[lock];
  if (state == nullptr) state = &locks_.emplace_back(Lock{.first_byte = event.at.byte});
  SharedHold& last = last_holds_[event.host + "\n" + event.who];
  return &participants_.emplace(lookup_key_, Participant{.lock = state, .last = &last})
              .first->second;
}

/// Detects a "released" line that follows "releasing".
bool RegularHoldFilter::is_repeated_release(const LockEvent& event,
                                            const Participant& participant) {
  const Lock& lock = *participant.lock;
  return event.act == LockAct::released && lock.holder == nullptr && lock.previous != nullptr &&
         lock.previous_holder == &participant &&
         lock.previous->events.back().act == LockAct::releasing;
}

/// Whether the event can be omitted, provided that the following events are regular too.
bool RegularHoldFilter::is_regular(const LockEvent& event, const Participant& participant) {
  const Lock& lock = *participant.lock;
  if (lock.irregular || event.time < lock.latest) return false;
  switch (event.act) {
    case LockAct::requested: return !participant.request && lock.holder != &participant;
    case LockAct::refused: return participant.request.has_value() && lock.holder != &participant;
    case LockAct::acquired: return lock.holder == nullptr;
    case LockAct::releasing:
    case LockAct::released:
      return lock.holder == &participant || is_repeated_release(event, participant);
    default: return false;
  }
}

bool RegularHoldFilter::add(LockEvent event) {
  if (!is_supported(event)) return false;
  Participant* const participant = participant_of(event);
  if (participant == nullptr) return false;
  Lock& lock = *participant->lock;
  if (event.time < lock.omitted_until) return false;
  // A failed release needs the hold that it belongs to, so that hold must not have been dropped.
  const bool lost = event.act == LockAct::release_failed && !lock.irregular &&
                    (lock.previous_holder != participant || lock.previous == nullptr);
  if (lost) return false;
  if (event.act == LockAct::acquired && (participant->depth > 0 || lock.holder == participant))
    return false;
  const bool regular = is_regular(event, *participant);
  lock.latest = std::max(lock.latest, event.time);
  if (!regular) {
    keep_irregular(std::move(event), *participant);
  } else if (event.act == LockAct::requested) {
    participant->request = std::move(event);
  } else if (event.act == LockAct::refused) {
    refuse(std::move(event), *participant);
  } else if (event.act == LockAct::acquired) {
    acquire(std::move(event), *participant);
  } else {
    release(std::move(event), *participant);
  }
  return true;
}

void RegularHoldFilter::refuse(LockEvent event, Participant& participant) {
  if (std::exchange(participant.was_refused, true)) {
    left_out_.events += 2;
    ++left_out_.operations;
    participant.lock->omitted_until = event.time;
    participant.request.reset();
    return;
  }
  keep_request(participant);
  kept_.push_back(std::move(event));
}

void RegularHoldFilter::acquire(LockEvent event, Participant& participant) {
  Lock& lock = *participant.lock;
  lock.current = std::make_shared<Hold>();
  lock.current->pinned = !participant.has_acquired || lock.pin_next;
  participant.has_acquired = true;
  lock.pin_next = false;
  if (lock.previous != nullptr) update_closest_pair(lock, event);
  if (participant.request) lock.current->events.push_back(std::move(*participant.request));
  participant.request.reset();
  lock.current->events.push_back(std::move(event));
  lock.holder = &participant;
  set_last_hold(participant, lock.current);
}

void RegularHoldFilter::release(LockEvent event, Participant& participant) {
  Lock& lock = *participant.lock;
  if (lock.holder == nullptr) {
    lock.previous->events.push_back(std::move(event));
    return;
  }
  if (lock.previous != nullptr) lock.omitted_until = lock.previous->end;
  drop(lock.previous);
  lock.current->end = event.time;
  set_last_hold(participant, lock.current);
  lock.current->events.push_back(std::move(event));
  lock.previous = std::move(lock.current);
  lock.previous_holder = std::exchange(lock.holder, nullptr);
}

void RegularHoldFilter::set_last_hold(Participant& participant, const SharedHold& hold) {
  if (*participant.last == hold) return;
  SharedHold previous = std::exchange(*participant.last, hold);
  drop(previous);
}

/// Tracks the smallest gap between consecutive holds. Ignores holds that were timed by one clock.
void RegularHoldFilter::update_closest_pair(Lock& lock, const LockEvent& acquisition) {
  const Duration gap = acquisition.time - lock.previous->end;
  if (gap > gap_ || (gap == gap_ && lock.first_byte >= closest_byte_)) return;
  const LockEvent& previous = lock.previous->events.back();
  const bool one_clock = previous.host == acquisition.host &&
                         (!acquisition.host.empty() || previous.who == acquisition.who);
  if (one_clock) return;
  gap_ = gap;
  closest_byte_ = lock.first_byte;
  auto [first, second] = std::exchange(closest_, {lock.previous, lock.current});
  drop(first);
  drop(second);
}

/// Keeps everything that is still buffered for this lock, and all its events until it is free.
void RegularHoldFilter::keep_irregular(LockEvent event, Participant& participant) {
  Lock& lock = *participant.lock;
  if (!std::exchange(lock.irregular, true)) {
    if (lock.previous != nullptr) keep(*lock.previous);
    lock.previous = nullptr;
    if (lock.holder != nullptr) {
      keep(*lock.current);
      lock.current = nullptr;
      std::exchange(lock.holder, nullptr)->depth = 1;
      lock.open = 1;
    }
  }
  keep_request(participant);
  if (event.act == LockAct::acquired || event.act == LockAct::release_failed) {
    participant.has_acquired = true;
    if (participant.depth++ == 0) ++lock.open;
  } else if (event.act == LockAct::released || event.act == LockAct::releasing) {
    if (participant.depth > 0 && --participant.depth == 0) --lock.open;
  }
  kept_.push_back(std::move(event));
  if (lock.open > 0) return;
  lock.irregular = false;
  lock.pin_next = true;
}

void RegularHoldFilter::keep(Hold& hold) {
  hold.pinned = true;
  std::move(hold.events.begin(), hold.events.end(), std::back_inserter(kept_));
  hold.events.clear();
}

void RegularHoldFilter::keep_request(Participant& participant) {
  if (participant.request) kept_.push_back(std::move(*participant.request));
  participant.request.reset();
}

/// Drops a reference. The hold is omitted if this was the last one and the hold is not pinned.
void RegularHoldFilter::drop(SharedHold& hold) {
  if (hold == nullptr) return;
  if (hold->pinned) {
    keep(*hold);
  } else if (hold.use_count() == 1) {
    left_out_.events += 4;
    left_out_.operations += 2;
    ++left_out_.holds;
  }
  hold = nullptr;
}

std::optional<std::vector<LockEvent>> RegularHoldFilter::finish() {
  const bool has_open_hold =
      std::ranges::any_of(participants_, [](const auto& one) { return one.second.depth > 0; });
  if (has_open_hold) return std::nullopt;
  for (SharedHold* const hold : {&closest_.first, &closest_.second}) {
    if (*hold != nullptr) keep(**hold);
    hold->reset();
  }
  for (auto& [name, participant] : participants_) {
    const bool is_holder = participant.lock->holder == &participant;
    if (is_holder && *participant.last != nullptr) keep(**participant.last);
  }
  for (auto& [name, last] : last_holds_) drop(last);
  for (Lock& lock : locks_) {
    drop(lock.previous);
    if (lock.current != nullptr) keep(*lock.current);
  }
  for (auto& [name, participant] : participants_) keep_request(participant);
  sort_stably(kept_, [](const LockEvent& a, const LockEvent& b) { return a.at.byte < b.at.byte; });
  return std::move(kept_);
}

}  // namespace lockstep
