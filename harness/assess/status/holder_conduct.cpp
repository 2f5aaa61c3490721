#include "harness/assess/status/holder_conduct.hpp"

#include <algorithm>

#include "checker/usage/holders.hpp"
#include "core/fault_kinds.hpp"
#include "harness/assess/status/grant_evidence.hpp"

namespace lockstep::assess {
namespace {

/// A reply or a notification needs no longer to reach a program that runs.
constexpr Duration time_to_react = 100ms;

/// Examines a hold during which other clients held its lock from `first_rival` to `last_rival`.
class HolderConduct {
 public:
  HolderConduct(const Record& record, const Belief& hold, WorldTime first_rival,
                WorldTime last_rival)
      : record_(record),
        log_(*record_.events),
        holder_(record_.processes.at(static_cast<std::size_t>(hold.process))),
        grant_(grant_of(hold, record_)),
        end_(std::min(hold.to, record_.ended_at)),
        first_rival_(first_rival),
        last_rival_(last_rival) {}

  /// Its own command ended its unexpired grant, and it went on working.
  bool ended_own_grant() const {
    if (grant_ == nullptr || grant_->end != BeliefEnd::released ||
        grant_->hold.loss != GrantLoss::none ||
        grant_->scope == LockOperation::Scope::transaction || !grant_->hold.release)
      return false;
    if (grant_->to > first_rival_ || grant_->expires <= first_rival_) return false;
    const bool used_resource = std::ranges::any_of(record_.resource, [&](const ResourceEvent& one) {
      return record_.processes.at(static_cast<std::size_t>(one.process)) == holder_ &&
             one.at > first_rival_ && one.at < end_;
    });
    return was_released_by_holder() &&
           (used_resource || undisturbed_for(time_to_react, first_rival_) < end_);
  }

  /// It could reach the server before the lease ended, but let its next renewal pass without a try.
  bool stopped_renewing(Duration interval) const {
    if (grant_ == nullptr || grant_->renewals.empty() || grant_->expires > first_rival_ ||
        interval == 0s)
      return false;
    const Event& last = log_.events[grant_->renewals.back()];
    // A refusal means that the lock was lost already.
    if (last.answered != never && last.result.is_ok()) return false;
    const Duration wait = interval * 11 / 10 + time_to_react;
    const WorldTime overdue = undisturbed_for(wait, last.sent);
    return overdue < end_ && overdue - wait < grant_->expires;
  }

  /// Its renewals ended while only its work was slow, although they cover slow work at a later time
  /// of another hold. A deliberate limit would end them at the same time in every hold.
  const Event* renewal_that_it_lacked(Duration interval) const {
    if (grant_ == nullptr || grant_->expires > first_rival_ || interval == 0s) return nullptr;
    const bool was_held_up = std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      return fault.from < grant_->expires && fault.to > grant_->from && !slows_only_work(fault);
    });
    const WorldTime last =
        grant_->renewals.empty() ? grant_->from : log_.events[grant_->renewals.back()].sent;
    if (was_held_up || last >= grant_->expires) return nullptr;
    for (const ObservedGrant& other : log_.grants) {
      for (const std::size_t index : other.renewals) {
        const Event& renewal = log_.events[index];
        const bool is_later = renewal.sent - other.from > last - grant_->from + interval * 3 / 2;
        if (other.lock == grant_->lock && is_later && is_during_slow_work(renewal)) return &renewal;
      }
    }
    return nullptr;
  }

  /// It had a whole lease without a fault to learn that another client has the lock.
  bool never_noticed(Duration lease) const {
    return undisturbed_for(lease + time_to_react, first_rival_) < std::min(end_, last_rival_);
  }

 private:
  /// Of several independent servers, a majority must have executed the release.
  bool was_released_by_holder() const {
    return record_.service.empty() ||
           std::ranges::any_of(record_.service, [&](const ServiceEvent& one) {
             return one.change == GrantChange::released && one.by == one.holder &&
                    one.at >= grant_->to && one.at <= first_rival_;
           });
  }

  /// Slow work holds up a holder that renews between its steps, but not one that does so meanwhile.
  bool renewed_during(WorldTime from, WorldTime to) const {
    return grant_ != nullptr && std::ranges::any_of(grant_->renewals, [&](std::size_t event) {
             return log_.events[event].sent > from && log_.events[event].sent < to;
           });
  }

  bool slows_only_work(const FaultSpan& fault) const {
    return fault.kind == FaultKindId::message_delay && grant_ != nullptr &&
           fault.targets.front() != log_.events[grant_->hold.acquire].server;
  }

  bool is_during_slow_work(const Event& renewal) const {
    return std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      return slows_only_work(fault) && std::ranges::any_of(log_.events, [&](const Event& call) {
               return call.client == renewal.client && call.server == fault.targets.front() &&
                      call.sent >= fault.from && call.sent <= fault.to &&
                      call.sent < renewal.sent && finished_at(call, log_) > renewal.sent;
             });
    });
  }

  /// When the fault, and each request of the holder that it hit, was over.
  WorldTime end_of(const FaultSpan& fault) const {
    const WorldTime end = std::min(fault.to, record_.healed_at);
    WorldTime last = end;
    for (const Event& event : log_.events) {
      if (event.client == holder_ && event.sent >= fault.from && event.sent <= end)
        last = std::max(last, std::min(finished_at(event, log_), record_.ended_at));
    }
    return slows_only_work(fault) && renewed_during(end, last) ? end : last;
  }

  /// The end of the first period of this length since then that has no fault.
  WorldTime undisturbed_for(Duration length, WorldTime since) const {
    for (const FaultSpan& fault : record_.faults) {
      if (fault.from < since + length) since = std::max(since, end_of(fault));
    }
    return since + length;
  }

  const Record& record_;
  const EventLog& log_;
  const std::string& holder_;
  const ObservedGrant* grant_;
  WorldTime end_;
  WorldTime first_rival_;
  WorldTime last_rival_;
};

/// If a semaphore has one holder too many, only the oldest is known to have lost its permit.
bool has_lost_to(const Belief& hold, const Belief& later, const Record& record) {
  if (!compete(hold, later)) return false;
  const auto is_older = [&](const Belief& one) {
    return one.to > later.from && compete(one, later);
  };
  return later.permits <= 1 || (permits_in_use(later, record) >= later.permits &&
                                std::none_of(record.beliefs.data(), &hold, is_older));
}

}  // namespace

Duration renewal_interval_of(const Record& record) {
  Duration longest{};
  for (const Belief& hold : record.beliefs) {
    const ObservedGrant* const grant = grant_of(hold, record);
    if (grant == nullptr) continue;
    WorldTime previous = grant->from;
    for (const std::size_t renewal : grant->renewals) {
      const WorldTime sent = record.events->events[renewal].sent;
      const Duration gap = sent - std::exchange(previous, sent);
      if (gap > grant->hold.lease / 50 && gap < grant->hold.lease) longest = std::max(longest, gap);
    }
  }
  return longest;
}

std::optional<Misconduct> find_misconduct(const Record& record, const LockType& type) {
  using enum Misconduct::Kind;
  // Only a program can say what it believes. A cluster may be unavailable long after a fault.
  if (!record.events || !reports_holds(record) || !record.cluster.groups.empty()) return {};
  const Duration interval = renewal_interval_of(record);
  const bool renews = type.lease_is_known && (type.renews || interval > 0s);
  for (auto hold = record.beliefs.begin(); hold != record.beliefs.end(); ++hold) {
    WorldTime first_rival = never;
    WorldTime last_rival{};
    for (auto other = hold + 1; other != record.beliefs.end() && other->from < hold->to; ++other) {
      if (!has_lost_to(*hold, *other, record)) continue;
      first_rival = std::min(first_rival, other->from);
      last_rival = std::max(last_rival, other->to);
    }
    if (first_rival == never) continue;
    const HolderConduct conduct(record, *hold, first_rival, last_rival);
    const auto number = static_cast<std::size_t>(hold - record.beliefs.begin());
    if (conduct.ended_own_grant()) return Misconduct{ended_own_grant, number};
    if (conduct.stopped_renewing(interval)) return Misconduct{stopped_renewing, number};
    if (const Event* const renewal = conduct.renewal_that_it_lacked(interval))
      return Misconduct{partly_renewed, number, renewal};
    if (renews && conduct.never_noticed(type.lease)) return Misconduct{never_noticed, number};
  }
  return std::nullopt;
}

}  // namespace lockstep::assess
