#include "formats/logs/regular_holds.hpp"

#include <algorithm>
#include <iterator>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

bool has_digit(std::string_view text) {
  return text.find_first_of("0123456789") != std::string_view::npos;
}

/// What the lock will be called: see settle_topics of formats/logs/heuristics/name_resolution.cpp.
const std::string& lock_in(const LockEvent& event) {
  const bool by_somebody = !event.host.empty() || !event.who.empty();
  const bool is_topic = event.key.empty() && by_somebody && !has_digit(event.topic);
  return is_topic ? event.topic : event.key;
}

}  // namespace

/// A time that leaves nothing open, and a lock of its own.
bool RegularHolds::is_plain(const LockEvent& event) {
  const ClockGaps& open = event.open;
  if (event.time == WorldTime{} || open.day != ClockDay::whole || open.order != DayOrder::settled ||
      !open.zone.empty() || event.shared) {
    return false;
  }
  if (!zoned_) zoned_ = open.zoned;
  return open.zoned == *zoned_;
}

/// Asked once of each owner and lock. Of some names, the lines beside them say what they mean.
bool RegularHolds::is_known_by_itself(const LockEvent& event) {
  const std::string& lock = lock_in(event);
  if (lock.find(' ') != std::string::npos) return false;
  if (named_.value_or(!lock.empty()) != !lock.empty()) return false;
  named_ = !lock.empty();
  if (event.host.empty() || event.who.empty() || event.who == event.thread) return true;
  if (tellers_.try_emplace(event.who, event.host).first->second != event.host) return false;
  return std::none_of(tellers_.begin(), tellers_.end(), [&](const auto& one) {
    return one.second != event.host &&
           (one.second.ends_with(event.who) || event.host.ends_with(one.first));
  });
}

RegularHolds::Party* RegularHolds::party_of(const LockEvent& event) {
  const std::string& lock = lock_in(event);
  name_.assign(event.host).append(1, '\n').append(event.who).append(1, '\n');
  name_.append(event.thread).append(1, '\n').append(lock);
  if (lock.empty()) name_.append(1, '\n').append(event.topic);
  const auto known = parties_.find(name_);
  if (known != parties_.end()) return &known->second;
  if (!is_known_by_itself(event)) return nullptr;
  Lock*& of_party = lock_names_[lock];
  if (of_party == nullptr) of_party = &locks_.emplace_back(Lock{.first_byte = event.at.byte});
  SharedHold& last = last_holds_[event.host + "\n" + event.who];
  return &parties_.emplace(name_, Party{.lock = of_party, .last = &last}).first->second;
}

/// "releasing", and then "released"
bool RegularHolds::is_said_again(const LockEvent& event, const Party& party) {
  const Lock& lock = *party.lock;
  return event.act == LockAct::lets_go && lock.holder == nullptr && lock.before != nullptr &&
         lock.holder_before == &party && lock.before->events.back().act == LockAct::leaving;
}

/// Can the answer do without it, should all go on like this?
bool RegularHolds::is_regular(const LockEvent& event, const Party& party) {
  const Lock& lock = *party.lock;
  if (lock.rough || event.time < lock.latest) return false;
  switch (event.act) {
    case LockAct::asks: return !party.ask && lock.holder != &party;
    case LockAct::refused: return party.ask.has_value() && lock.holder != &party;
    case LockAct::takes: return lock.holder == nullptr;
    case LockAct::leaving:
    case LockAct::lets_go: return lock.holder == &party || is_said_again(event, party);
    default: return false;
  }
}

bool RegularHolds::add(LockEvent event) {
  if (!is_plain(event)) return false;
  Party* const party = party_of(event);
  if (party == nullptr) return false;
  Lock& lock = *party->lock;
  if (event.time < lock.left_out_until) return false;
  // Which release it was that failed must still be known.
  const bool lost = event.act == LockAct::keeps && !lock.rough &&
                    (lock.holder_before != party || lock.before == nullptr);
  if (lost) return false;
  if (event.act == LockAct::takes && (party->depth > 0 || lock.holder == party)) return false;
  const bool regular = is_regular(event, *party);
  lock.latest = std::max(lock.latest, event.time);
  if (!regular) {
    keep_roughly(std::move(event), *party);
  } else if (event.act == LockAct::asks) {
    party->ask = std::move(event);
  } else if (event.act == LockAct::refused) {
    refuse(std::move(event), *party);
  } else if (event.act == LockAct::takes) {
    take(std::move(event), *party);
  } else {
    release(std::move(event), *party);
  }
  return true;
}

void RegularHolds::refuse(LockEvent event, Party& party) {
  if (std::exchange(party.was_refused, true)) {
    left_out_.events += 2;
    ++left_out_.operations;
    party.lock->left_out_until = event.time;
    party.ask.reset();
    return;
  }
  keep_ask(party);
  kept_.push_back(std::move(event));
}

void RegularHolds::take(LockEvent event, Party& party) {
  Lock& lock = *party.lock;
  lock.now = std::make_shared<Hold>();
  lock.now->stays = !party.took || lock.next_stays;
  party.took = true;
  lock.next_stays = false;
  if (lock.before != nullptr) compare(lock, event);
  if (party.ask) lock.now->events.push_back(std::move(*party.ask));
  party.ask.reset();
  lock.now->events.push_back(std::move(event));
  lock.holder = &party;
  hear(party, lock.now);
}

void RegularHolds::release(LockEvent event, Party& party) {
  Lock& lock = *party.lock;
  if (lock.holder == nullptr) {
    lock.before->events.push_back(std::move(event));
    return;
  }
  if (lock.before != nullptr) lock.left_out_until = lock.before->end;
  leave_out(lock.before);
  lock.now->end = event.time;
  hear(party, lock.now);
  lock.now->events.push_back(std::move(event));
  lock.before = std::move(lock.now);
  lock.holder_before = std::exchange(lock.holder, nullptr);
}

void RegularHolds::hear(Party& party, const SharedHold& hold) {
  if (*party.last == hold) return;
  SharedHold before = std::exchange(*party.last, hold);
  leave_out(before);
}

/// How long after the hold before does this one begin? What one machine does has one clock.
void RegularHolds::compare(Lock& lock, const LockEvent& take) {
  const Duration gap = take.time - lock.before->end;
  if (gap > gap_ || (gap == gap_ && lock.first_byte >= closest_byte_)) return;
  const LockEvent& before = lock.before->events.back();
  const bool one_clock = before.host == take.host && (!take.host.empty() || before.who == take.who);
  if (one_clock) return;
  gap_ = gap;
  closest_byte_ = lock.first_byte;
  auto [first, second] = std::exchange(closest_, {lock.before, lock.now});
  leave_out(first);
  leave_out(second);
}

/// All that is at hand of this lock may matter, and so does what follows, until it is free.
void RegularHolds::keep_roughly(LockEvent event, Party& party) {
  Lock& lock = *party.lock;
  if (!std::exchange(lock.rough, true)) {
    if (lock.before != nullptr) keep(*lock.before);
    lock.before = nullptr;
    if (lock.holder != nullptr) {
      keep(*lock.now);
      lock.now = nullptr;
      std::exchange(lock.holder, nullptr)->depth = 1;
      lock.open = 1;
    }
  }
  keep_ask(party);
  if (event.act == LockAct::takes || event.act == LockAct::keeps) {
    party.took = true;
    if (party.depth++ == 0) ++lock.open;
  } else if (event.act == LockAct::lets_go || event.act == LockAct::leaving) {
    if (party.depth > 0 && --party.depth == 0) --lock.open;
  }
  kept_.push_back(std::move(event));
  if (lock.open > 0) return;
  lock.rough = false;
  lock.next_stays = true;
}

void RegularHolds::keep(Hold& hold) {
  hold.stays = true;
  std::move(hold.events.begin(), hold.events.end(), std::back_inserter(kept_));
  hold.events.clear();
}

void RegularHolds::keep_ask(Party& party) {
  if (party.ask) kept_.push_back(std::move(*party.ask));
  party.ask.reset();
}

/// Unless somebody else has a use for it.
void RegularHolds::leave_out(SharedHold& hold) {
  if (hold == nullptr) return;
  if (hold->stays) {
    keep(*hold);
  } else if (hold.use_count() == 1) {
    left_out_.events += 4;
    left_out_.operations += 2;
    ++left_out_.holds;
  }
  hold = nullptr;
}

std::optional<std::vector<LockEvent>> RegularHolds::kept() {
  const bool unended = std::any_of(parties_.begin(), parties_.end(),
                                   [](const auto& one) { return one.second.depth > 0; });
  if (unended) return std::nullopt;
  for (SharedHold* const hold : {&closest_.first, &closest_.second}) {
    if (*hold != nullptr) keep(**hold);
    hold->reset();
  }
  for (auto& [name, party] : parties_) {
    const bool has_it = party.lock->holder == &party;
    if (has_it && *party.last != nullptr) keep(**party.last);
  }
  for (auto& [name, last] : last_holds_) leave_out(last);
  for (Lock& lock : locks_) {
    leave_out(lock.before);
    if (lock.now != nullptr) keep(*lock.now);
  }
  for (auto& [name, party] : parties_) keep_ask(party);
  sort_stably(kept_, [](const LockEvent& a, const LockEvent& b) { return a.at.byte < b.at.byte; });
  return std::move(kept_);
}

}  // namespace lockstep
