#include "programs/locks/lock_watch.hpp"

#include <algorithm>

#include "core/without_ids.hpp"
#include "sim/world.hpp"

namespace lockstep::locks {
namespace {

/// Fewer refusals are an application that found its job done, not one that waits.
constexpr std::size_t refusals_of_a_waiter = 3;
/// A grant whose reply was lost may keep the waiters out for a whole lease.
constexpr Duration longest_awaited_lease = 60s;
constexpr Duration longest_retry_interval = 10s;
constexpr Duration longest_period = 25h;
constexpr int periods_of_a_waiter = 4;

bool is_attempt(const LockOperation& lock) {
  return lock.kind == LockOperation::Kind::acquire && lock.is_identified && !lock.is_shared;
}

/// A fault makes single gaps longer or shorter, so the period is their median.
void note_period(const Event& event, WatchedLock& lock) {
  constexpr std::size_t gaps_kept = 9;
  const auto [last, is_first] = lock.last_answers.try_emplace(event.client, event.answered);
  const Duration gap = event.sent - std::exchange(last->second, event.answered);
  if (is_first || gap > longest_period) return;
  if (lock.gaps.size() == gaps_kept) lock.gaps.erase(lock.gaps.begin());
  lock.gaps.push_back(gap);
  std::vector<Duration> sorted = lock.gaps;
  std::ranges::sort(sorted);
  const Duration median = sorted[sorted.size() / 2];
  lock.period = sorted.size() > 2 && median > longest_retry_interval / 3 ? median : 0s;
}

}  // namespace

void WatchedLock::on_attempt(sim::Node& client) {
  const WorldTime now = client.world().now();
  Waiter& waiter = waiters.try_emplace(client.id(), Waiter{now}).first->second;
  waiter.last_attempt = now;
  waiter.is_in_attempt = true;
  if (!wanted_since) wanted_since = now;
}

void WatchedLock::on_refusal(const sim::Node& client) {
  if (const auto own = waiters.find(client.id()); own != waiters.end())
    own->second.is_in_attempt = false;
}

void WatchedLock::on_grant(const sim::Node& client) {
  waiters.erase(client.id());
  users.insert(client.id());
  wanted_since.reset();
  is_free = false;
}

void WatchedLock::on_release(sim::Node& client) {
  // A client may release after a failed attempt, to clean up.
  if (waiters.contains(client.id())) return;
  last_holder = client.name();
  last_release = client.world().now();
  is_free = true;
}

/// A lease row always expires, and a refusal may also mean that its job is done.
bool LockWatch::can_be_stuck(const LockOperation& lock) const {
  return is_attempt(lock) && lock.scope != LockOperation::Scope::row &&
         !plain_keys.contains(without_ids(lock.lock));
}

Duration LockWatch::time_for_slow_waiters() const {
  Duration longest{};
  for (const auto& [name, lock] : locks_) longest = std::max(longest, lock.period);
  return periods_of_a_waiter * longest;
}

void LockWatch::on_request(const Event& event, Env& client) {
  for (const LockOperation& lock : event.locks) {
    if (!is_attempt(lock)) continue;
    const Name name{event.database, lock.lock};
    requested_[event.index].push_back(name);
    if (can_be_stuck(lock)) locks_[name].attempts.push_back({&event, lock.lock, lock.lease});
    on_step(client, "acquiring");
  }
  if (event.action == Event::Action::commit && event.protocol != Protocol::redis) {
    on_step(client, "committing");
  }
}

void LockWatch::on_answer(const Event& event, Env& client) {
  // Only the reply shows what a script or a SELECT ... FOR UPDATE was about.
  const auto requested = requested_.extract(event.index);
  for (const Name& name : requested ? requested.mapped() : std::vector<Name>()) {
    std::vector<LockAttempt>& attempts = locks_[name].attempts;
    const auto own = std::find_if(attempts.rbegin(), attempts.rend(),
                                  [&](const LockAttempt& one) { return one.event == &event; });
    if (own != attempts.rend()) attempts.erase(std::next(own).base());
  }
  bool is_about_lock = false;
  for (const LockOperation& lock : event.locks) {
    const Name name{event.database, lock.lock};
    if (is_attempt(lock)) {
      if (!requested) on_step(client, "acquiring");
      std::vector<LockAttempt>& attempts = locks_[name].attempts;
      if (can_be_stuck(lock)) {
        attempts.push_back({&event, lock.lock, lock.lease});
        note_period(event, locks_[name]);
      }
    }
    if (!locks_.contains(name)) continue;
    is_about_lock |= lock.kind != LockOperation::Kind::check;
    if (lock.succeeded) note_success(event, lock, client);
    note_turn(lock, locks_[name], static_cast<sim::Node&>(client));
  }
  if (is_about_lock || !event.result.is_ok()) return;
  if (event.action == Event::Action::read) on_step(client, "read");
  if (event.action == Event::Action::write) on_step(client, "wrote");
}

void LockWatch::note_success(const Event& event, const LockOperation& lock, Env& client) {
  using Kind = LockOperation::Kind;
  WatchedLock& state = locks_[{event.database, lock.lock}];
  if (lock.kind == Kind::acquire || lock.kind == Kind::renew) {
    const auto& holder = static_cast<const sim::Node&>(client);
    state.attempts.clear();
    state.expiry = lock.lease > 0s ? event.sent + lock.lease : WorldTime{};
    state.holder = &holder;
    state.incarnation = holder.incarnation();
    if (lock.kind == Kind::acquire) on_step(client, "granted");
  } else if (lock.scope != LockOperation::Scope::transaction) {
    state.expiry = {};
    state.holder = nullptr;
    on_step(client, "releasing");
  }
}

/// A lease row and a transaction's lock end by themselves, so they starve nobody.
void LockWatch::note_turn(const LockOperation& operation, WatchedLock& lock,
                          sim::Node& client) const {
  using Kind = LockOperation::Kind;
  const bool counts = operation.scope == LockOperation::Scope::key ||
                      operation.scope == LockOperation::Scope::session;
  if (!counts || !operation.is_identified || operation.is_shared ||
      plain_keys.contains(without_ids(operation.lock)))
    return;
  if (operation.kind == Kind::acquire) {
    lock.on_attempt(client);
    operation.succeeded ? lock.on_grant(client) : lock.on_refusal(client);
  } else if (operation.kind == Kind::release || operation.kind == Kind::remove) {
    lock.on_release(client);
    on_release(client);
  }
}

void LockWatch::on_exit(const sim::Node& client) {
  for (auto& [name, lock] : locks_) lock.waiters.erase(client.id());
}

bool LockWatch::is_in_attempt(const sim::Node& client) const {
  return std::ranges::any_of(locks_, [&](const auto& lock) {
    const auto own = lock.second.waiters.find(client.id());
    return own != lock.second.waiters.end() && own->second.is_in_attempt;
  });
}

bool LockWatch::has_unserved_report(WorldTime time) const {
  return std::ranges::any_of(locks_, [time](const auto& lock) {
    return !lock.first.database && lock.second.wanted_since.value_or(never) <= time;
  });
}

bool LockWatch::has_abandoned_lock(WorldTime healed, WorldTime now) const {
  return std::ranges::any_of(locks_, [&](const auto& lock) {
    const WatchedLock& state = lock.second;
    const std::vector<LockAttempt>& attempts = state.attempts;
    const bool is_held =
        state.holder != nullptr && state.holder->incarnation() == state.incarnation;
    if (is_held || state.expiry > now || attempts.empty() ||
        attempts.back().lease > longest_awaited_lease)
      return false;
    if (now - healed < periods_of_a_waiter * state.period) return true;
    return attempts.size() >= refusals_of_a_waiter && attempts.back().event->answered <= healed &&
           now - healed < longest_retry_interval;
  });
}

std::vector<LockAttempt> LockWatch::stuck_attempts(const EventLog& log, WorldTime healed,
                                                   WorldTime now) const {
  std::vector<LockAttempt> stuck;
  for (const auto& [name, state] : locks_) {
    const std::vector<LockAttempt>& attempts = state.attempts;
    if (state.expiry > now || attempts.empty()) continue;
    if (attempts.back().lease > longest_awaited_lease) continue;
    const Event& last = *attempts.back().event;
    const bool is_blocked = finished_at(last, log) == never;
    const bool keeps_trying =
        attempts.size() >= refusals_of_a_waiter &&
        now - finished_at(last, log) < longest_retry_interval + 2 * state.period;
    const bool began_early = attempts.front().event->sent <= healed + 1s + state.period;
    if (!began_early || (!is_blocked && !keeps_trying)) continue;
    std::ranges::copy_if(attempts, std::back_inserter(stuck),
                         [&](const LockAttempt& one) { return one.event->answered > healed; });
  }
  return stuck;
}

}  // namespace lockstep::locks
