#include "programs/locks/lock_watch.hpp"

#include <algorithm>

namespace lockstep::locks {
namespace {

/// Fewer refusals are an application that found its job done, not one that waits.
constexpr std::size_t refusals_of_a_waiter = 3;
/// A grant whose reply was lost may keep the waiters out for a whole lease.
constexpr Duration longest_awaited_lease = 60s;
constexpr Duration longest_retry_interval = 10s;

bool is_attempt(const LockOperation& lock) {
  return lock.kind == LockOperation::Kind::acquire && lock.is_identified && !lock.is_shared;
}

/// A lease row always expires, and a refusal may also mean that its job is done.
bool can_be_stuck(const LockOperation& lock) {
  return is_attempt(lock) && lock.scope != LockOperation::Scope::row;
}

}  // namespace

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
      if (can_be_stuck(lock)) attempts.push_back({&event, lock.lock, lock.lease});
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
    return !is_held && waiters.expiry <= now && attempts.size() >= refusals_of_a_waiter &&
           attempts.back().lease <= longest_awaited_lease &&
           attempts.back().event->answered <= healed && now - healed < longest_retry_interval;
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
    const bool is_blocked =
        last.answered == never && log.connections[last.connection.value_or(0)].closed == never;
    const bool keeps_trying =
        attempts.size() >= refusals_of_a_waiter && now - last.sent < longest_retry_interval;
    const bool began_early = attempts.front().event->sent <= healed + 1s;
    if (!began_early || (!is_blocked && !keeps_trying)) continue;
    std::ranges::copy_if(attempts, std::back_inserter(stuck),
                         [&](const LockAttempt& one) { return one.event->answered > healed; });
  }
  return stuck;
}

}  // namespace lockstep::locks
