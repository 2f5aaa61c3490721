#include "programs/locks/lock_watch.hpp"

#include <algorithm>

#include "core/without_ids.hpp"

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

}  // namespace

/// A lease row always expires, and a refusal may also mean that its job is done.
bool LockWatch::can_be_stuck(const LockOperation& lock) const {
  return is_attempt(lock) && lock.scope != LockOperation::Scope::row &&
         !plain_keys.contains(without_ids(lock.lock));
}

/// A fault makes single gaps longer or shorter, so the period is their median.
void LockWatch::note_rhythm(const Event& event, Rhythm& rhythm) {
  constexpr std::size_t gaps_kept = 9;
  const auto [last, is_first] = rhythm.last_attempts.try_emplace(event.client, event.answered);
  const Duration gap = event.sent - std::exchange(last->second, event.answered);
  if (is_first || gap > longest_period) return;
  if (rhythm.gaps.size() == gaps_kept) rhythm.gaps.erase(rhythm.gaps.begin());
  rhythm.gaps.push_back(gap);
  std::vector<Duration> sorted = rhythm.gaps;
  std::ranges::sort(sorted);
  const Duration median = sorted[sorted.size() / 2];
  rhythm.period = sorted.size() > 2 && median > longest_retry_interval / 3 ? median : 0s;
}

Duration LockWatch::period_of(const LockName& lock) const {
  const auto rhythm = rhythms_.find(lock);
  return rhythm == rhythms_.end() ? 0s : rhythm->second.period;
}

Duration LockWatch::time_for_slow_waiters() const {
  Duration longest{};
  for (const auto& [lock, rhythm] : rhythms_) longest = std::max(longest, rhythm.period);
  return periods_of_a_waiter * longest;
}

void LockWatch::on_request(const Event& event, Env& client) {
  for (const LockOperation& lock : event.locks) {
    if (!is_attempt(lock)) continue;
    const LockName name{event.database, lock.lock};
    requested_[event.index].push_back(name);
    if (can_be_stuck(lock)) waiters_[name].attempts.push_back({&event, lock.lock, lock.lease});
    on_step(client, "acquiring");
  }
  if (event.action == Event::Action::commit && event.protocol != Protocol::redis) {
    on_step(client, "committing");
  }
}

void LockWatch::on_answer(const Event& event, Env& client) {
  // Only the reply shows what a script or a SELECT ... FOR UPDATE was about.
  const auto requested = requested_.extract(event.index);
  for (const LockName& name : requested ? requested.mapped() : std::vector<LockName>()) {
    std::vector<LockAttempt>& attempts = waiters_[name].attempts;
    const auto own = std::find_if(attempts.rbegin(), attempts.rend(),
                                  [&](const LockAttempt& one) { return one.event == &event; });
    if (own != attempts.rend()) attempts.erase(std::next(own).base());
  }
  bool is_about_lock = false;
  for (const LockOperation& lock : event.locks) {
    const LockName name{event.database, lock.lock};
    if (is_attempt(lock)) {
      if (!requested) on_step(client, "acquiring");
      std::vector<LockAttempt>& attempts = waiters_[name].attempts;
      if (can_be_stuck(lock)) {
        attempts.push_back({&event, lock.lock, lock.lease});
        note_rhythm(event, rhythms_[name]);
      }
    }
    if (!waiters_.contains(name)) continue;
    is_about_lock |= lock.kind != LockOperation::Kind::check;
    if (lock.succeeded) note_success(event, lock, client);
  }
  if (is_about_lock || !event.result.is_ok()) return;
  if (event.action == Event::Action::read) on_step(client, "read");
  if (event.action == Event::Action::write) on_step(client, "wrote");
}

void LockWatch::note_success(const Event& event, const LockOperation& lock, Env& client) {
  using Kind = LockOperation::Kind;
  Waiters& waiters = waiters_[{event.database, lock.lock}];
  if (lock.kind == Kind::acquire || lock.kind == Kind::renew) {
    const auto& holder = static_cast<const sim::Node&>(client);
    waiters = {
        {}, lock.lease > 0s ? event.sent + lock.lease : WorldTime{}, &holder, holder.incarnation()};
    if (lock.kind == Kind::acquire) on_step(client, "granted");
  } else if (lock.scope != LockOperation::Scope::transaction) {
    waiters.expiry = {};
    waiters.holder = nullptr;
    on_step(client, "releasing");
  }
}

bool LockWatch::has_abandoned_lock(WorldTime healed, WorldTime now) const {
  return std::ranges::any_of(waiters_, [&](const auto& lock) {
    const Waiters& waiters = lock.second;
    const std::vector<LockAttempt>& attempts = waiters.attempts;
    const bool is_held =
        waiters.holder != nullptr && waiters.holder->incarnation() == waiters.incarnation;
    if (is_held || waiters.expiry > now || attempts.empty() ||
        attempts.back().lease > longest_awaited_lease)
      return false;
    if (now - healed < periods_of_a_waiter * period_of(lock.first)) return true;
    return attempts.size() >= refusals_of_a_waiter && attempts.back().event->answered <= healed &&
           now - healed < longest_retry_interval;
  });
}

std::vector<LockAttempt> LockWatch::stuck_attempts(const EventLog& log, WorldTime healed,
                                                   WorldTime now) const {
  std::vector<LockAttempt> stuck;
  for (const auto& [lock, waiters] : waiters_) {
    const std::vector<LockAttempt>& attempts = waiters.attempts;
    if (waiters.expiry > now || attempts.empty()) continue;
    if (attempts.back().lease > longest_awaited_lease) continue;
    const Event& last = *attempts.back().event;
    const bool is_blocked = finished_at(last, log) == never;
    const bool keeps_trying =
        attempts.size() >= refusals_of_a_waiter &&
        now - finished_at(last, log) < longest_retry_interval + 2 * period_of(lock);
    const bool began_early = attempts.front().event->sent <= healed + 1s + period_of(lock);
    if (!began_early || (!is_blocked && !keeps_trying)) continue;
    std::ranges::copy_if(attempts, std::back_inserter(stuck),
                         [&](const LockAttempt& one) { return one.event->answered > healed; });
  }
  return stuck;
}

}  // namespace lockstep::locks
