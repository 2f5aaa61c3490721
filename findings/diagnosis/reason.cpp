// Finds why two holds overlapped: how the first one's lock ended, and why its client continued.
#include "findings/diagnosis/reason.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "checker/late_copy.hpp"
#include "checker/usage/peers.hpp"
#include "core/fault_kinds.hpp"
#include "findings/diagnosis/incident_facts.hpp"
#include "findings/diagnosis/late_release.hpp"
#include "findings/diagnosis/lease_left.hpp"
#include "findings/diagnosis/reason_clocks.hpp"
#include "findings/diagnosis/reason_missed_renewal.hpp"
#include "findings/diagnosis/remedy.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "findings/diagnosis/traced.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

/// Returns the second word of a command, which is the key in Redis and in the simulated SQL.
std::string key_in(const std::string& command) {
  const std::size_t begin = command.find(' ');
  if (begin == std::string::npos) return "";
  return command.substr(begin + 1, command.find(' ', begin + 1) - begin - 1);
}

class Reasoner {
 public:
  Reasoner(const Outcome& outcome, const Incident& incident, const Blame& blame)
      : outcome_(outcome),
        record_(outcome.record),
        incident_(incident),
        blame_(blame),
        facts_(outcome.record, incident),
        traced_(outcome),
        first_(*incident.first),
        second_(*incident.second),
        ended_(incident.ended),
        granted_(incident.granted),
        holder_(client_name(record_, first_.process)),
        other_(client_name(record_, second_.process)),
        lease_(lease_of(outcome, first_)) {}

  Reason reason() const {
    if (first_.to <= second_.from) {
      if (const auto late = late_effect()) return *late;
    }
    if (ended_ == nullptr || (granted_ != nullptr && granted_->at < ended_->at))
      return two_grants();
    switch (ended_->change) {
      case GrantChange::expired: return expired();
      case GrantChange::released: return released();
      case GrantChange::forgotten: return forgotten();
      case GrantChange::revoked:
        return {.assumption = Assumption::lease_as_asked,
                .decisive = source(*ended_),
                .clause = holder_ + " was not told that its lock had been removed",
                .title = "Lock removed from outside",
                .fix_kind = FixKind::fencing};
      case GrantChange::evicted:
        return {Assumption::never_evicted, source(*ended_),
                fmt::format("{} was out of memory and evicted {}'s lock", ended_->server, holder_)};
      case GrantChange::granted:
      case GrantChange::renewed: break;
    }
    return two_grants();
  }

 private:
  Source source(const ServiceEvent& event) const { return source_of(record_.service, event); }
  Source source(const FaultSpan& fault) const { return source_of(record_.faults, fault); }
  Source source(const Belief& belief) const { return source_of(record_.beliefs, belief); }

  /// "10 s lease", "10 s session", or "lease" if its length is unknown.
  std::string lease_text() const {
    const Duration session = session_of(outcome_);
    if (session > Duration::zero()) return format_rounded(session) + " session";
    if (record_.claims.held_by_connection) return "connection";
    return lease_ > Duration::zero() ? format_rounded(lease_) + " lease" : "lease";
  }

  /// Says how the first holder lost the lock.
  std::string loss_text() const {
    if (ended_ != nullptr && ended_->change == GrantChange::expired) {
      return fmt::format("{}'s {} {}", holder_, lease_text(),
                         record_.claims.held_by_connection ? "was closed" : "expired");
    }
    const bool own = ended_ != nullptr && ended_->change == GrantChange::released &&
                     ended_->by == first_.process;
    return holder_ + (own ? " released the lock" : " lost the lock");
  }

  /// The holds did not overlap, but an effect of the first came after the second's grant.
  std::optional<Reason> late_effect() const {
    if (auto copied = stale_write_reason(outcome_)) return copied;
    if (const ServiceEvent* again = facts_.granted_again()) {
      return Reason{Assumption::renewed_or_lost, source(*again),
                    holder_ + "'s renewal re-created a lock that it had lost"};
    }
    const ResourceEvent* write = facts_.late_access();
    if (write == nullptr) return std::nullopt;
    const Op* sent = facts_.sending_of(*write);
    const bool knew = first_.end == BeliefEnd::told || first_.end == BeliefEnd::deadline;
    if (sent != nullptr && knew && first_.to < sent->time && never_asks()) {
      return Reason{Assumption::stops_when_told, source(first_),
                    fmt::format("{} could have known at {} s that it had lost the lock, but it "
                                "sent a {} without checking",
                                holder_, to_text(first_.to), sent->f)};
    }
    if (auto late = sent_in_time()) return late;
    const FaultSpan* pause = blame_.suspect(facts_.pause_between(first_.from, write->at));
    return pause == nullptr ? std::nullopt : std::optional(asleep(*pause));
  }

  /// What came too late had left the holder while its grant lived.
  std::optional<Reason> sent_in_time() const {
    const ResourceEvent* late = facts_.late_access();
    const Op* sent = late != nullptr ? facts_.sending_of(*late) : nullptr;
    if (sent == nullptr || ended_ == nullptr || sent->time >= ended_->at) return std::nullopt;
    return Reason{Assumption::delivered_in_time, source_of(record_.resource, *late),
                  fmt::format("{}'s {} took {} to arrive, and {} in the meantime", holder_, sent->f,
                              format_rounded(late->at - sent->time), loss_text())};
  }

  bool never_asks() const {
    const Settings& work = outcome_.scenario.workload_settings;
    return work.contains("check") && !work.flag("check");
  }

  Reason asleep(const FaultSpan& pause) const {
    Reason reason{Assumption::awake_holder, source(pause), loss_text()};
    const ServiceEvent* again = facts_.granted_again();
    if (again != nullptr && again->at < first_.to) {
      reason.clause += ", and its renewal then re-created the lock";
      reason.title = title_for(Assumption::renewed_or_lost);
      reason.fix = remedy_for(Assumption::renewed_or_lost);
    } else if (!blame_.is_needed(pause)) {
      reason.clause += " before it finished its work";
      reason.title = "Lease expired while the lock was in use";
    }
    return reason;
  }

  /// The first's grant lived when the second began to believe.
  Reason two_grants() const {
    if (const ServiceEvent* gone = facts_.end_before(second_))
      return ended_before_told(second_, *gone);
    const ServiceEvent* own = facts_.grant_of(first_);
    const bool one_grant = granted_ == nullptr || own == nullptr;
    if (one_grant && first_.owner == second_.owner && facts_.owner_was_granted()) {
      return {Assumption::holders_told_apart, source(second_),
              fmt::format("the service treated {} and {} as the same owner", holder_, other_)};
    }
    // The lock of a user's program may stand on a real server, of which nothing is recorded.
    if (record_.service.empty() &&
        (uses_real_programs(outcome_.scenario) || !record_.claims.service_told))
      return unseen();
    if (granted_ == nullptr) return not_granted(second_, other_);
    if (own == nullptr) return not_granted(first_, holder_);
    if (record_.quorum <= 1 && own->server != granted_->server) {
      const bool side_by_side = record_.claims.independent_masters;
      return {side_by_side ? Assumption::one_for_all_servers : Assumption::survives_failover,
              source(*granted_),
              fmt::format("{} granted the lock to {} without knowing that {} had granted it to {}",
                          granted_->server, other_, own->server, holder_)};
    }
    return granted_twice(*own);
  }

  Reason granted_twice(const ServiceEvent& own) const {
    const std::string first_key = key_in(traced_.command_of(own));
    const std::string second_key = key_in(traced_.command_of(*granted_));
    if (!first_key.empty() && !second_key.empty() && first_key != second_key) {
      return different_keys(source(*granted_), {holder_, first_key}, {other_, second_key});
    }
    const LeadSpan* before = traced_.leader_at(own.at);
    const LeadSpan* leader = traced_.leader_at(granted_->at);
    std::string server = record_.quorum > 1 ? "a quorum of servers" : traced_.doer(*granted_);
    if (before != nullptr && leader != nullptr && before->node != leader->node) {
      server = "the new leader " + traced_.name_of(*leader);
    }
    return {
        Assumption::no_more_than_there_is, source(*granted_),
        fmt::format("{} granted the lock to {} while {} still held it", server, other_, holder_)};
  }

  Reason unseen() const {
    const FaultSpan* pause = blame_.suspect(facts_.pause_between(first_.from, second_.from));
    // Peers may have no lease that a pause could end.
    const bool may_have_expired =
        !has_peers(record_) || first_.has_deadline ||
        (lease_ > Duration::zero() && second_.from - first_.from >= lease_);
    if (pause != nullptr && may_have_expired) return asleep(*pause);
    // Renewals are not visible either, so a long hold is no reason if a clock may have ended it.
    const FaultSpan* jump = blame_.suspect_between(first_.from, second_.from, "clock-jump");
    if (jump == nullptr && lease_ > Duration::zero() && second_.from - first_.from >= lease_) {
      return {Assumption::work_fits_the_lease, source(second_),
              fmt::format("{} worked for longer than its {}", holder_, lease_text())};
    }
    if (second_.permits > 1) {
      return {std::nullopt, source(second_), other_ + " acquired a permit although all were held"};
    }
    return {std::nullopt, jump != nullptr ? source(*jump) : source(second_),
            fmt::format("{} acquired the lock while {} still held it", other_, holder_)};
  }

  Reason not_granted(const Belief& belief, const std::string& client) const {
    return {Assumption::granted_first, source(belief),
            client +
                " entered the critical section although the service had not granted it the "
                "lock"};
  }

  Reason ended_before_told(const Belief& belief, const ServiceEvent& gone) const {
    const std::string client = client_name(record_, belief.process);
    if (gone.by == belief.process && gone.change != GrantChange::expired) {
      if (late_release(outcome_, gone) != nullptr) return late_release_reason(source(gone), client);
      return {Assumption::own_commands_spare_it, source(gone),
              client + "'s acquire call deleted the lock and still reported success"};
    }
    if (gone.by >= 0 && gone.by != belief.process && is_displaced_by_rank(outcome_, gone)) {
      return {Assumption::found_and_taken_at_once, source(gone),
              fmt::format("{} joined the queue with an old rank and displaced {}",
                          client_name(record_, gone.by), client)};
    }
    return {Assumption::told_while_it_lives, source(gone),
            fmt::format("{} accepted a success reply that arrived {} after its {} had ended",
                        client, format_rounded(belief.from - gone.at), lease_text())};
  }

  Reason expired() const {
    const ServiceEvent* since = facts_.last_extension();
    if (since != nullptr && since->change == GrantChange::renewed && since->by >= 0 &&
        since->by != first_.process) {
      // A waiter may give a key the expiry that its holder would have given it.
      const Duration usual = lease_ > Duration::zero() ? lease_ : record_.grant_timeout;
      const FaultSpan* const pause = suspected_pause_at(ended_->at);
      if (pause != nullptr && ended_->at - since->at >= usual - usual / 20) return asleep(*pause);
      return {Assumption::lease_as_asked, source(*since),
              fmt::format("{} changed the expiry of {}'s lease, which ended {} later",
                          client_name(record_, since->by), holder_,
                          format_rounded(ended_->at - since->at)),
              "Lease changed by a non-owner"};
    }
    const auto promise = traced_.last_promise(holder_, first_.from, ended_->at);
    if (promise) {
      const Duration kept = ended_->at - promise->at;
      if (kept < promise->lasts - promise->lasts / 20) return early(promise->lasts, kept, promise);
    }
    const WorldTime began = since != nullptr ? since->at : first_.from;
    const Duration kept = ended_->at - began;
    if (lease_ > Duration::zero() && kept < lease_ - lease_ / 20) return early(lease_, kept);
    if (ended_->at <= first_.from) return ended_before_told(first_, *ended_);
    if (ended_->by >= 0 && ended_->by != first_.process && !facts_.taken_over())
      return foreign_end();
    return expired_on_time(began);
  }

  /// The service kept the lease for its full length, counted from `began`.
  Reason expired_on_time(WorldTime began) const {
    const std::string unnoticed = holder_ + " did not notice that its " + lease_text() + " ended";
    if (const FaultSpan* death = blame_.suspect(dead_renewer(outcome_, incident_))) {
      return {Assumption::holder_learns_in_time, source(*death), unnoticed, "Renewal stopped",
              "Stop the work when the renewal thread fails or exits."};
    }
    const FaultSpan* pause = suspected_pause_at(ended_->at);
    const auto clock = wrong_clock(began);
    // A belief that its own deadline ended would have lasted as long in a client that was awake.
    const bool by_clock = first_.end == BeliefEnd::deadline && clock.has_value();
    if (pause != nullptr && !by_clock) return asleep(*pause);
    if (clock) return *clock;
    const FaultSpan* fault = blame_.suspect(pause_for_most_of_the_session());
    if (fault == nullptr && needs_network(outcome_)) {
      fault = blame_.suspect(communication_fault(record_, incident_, began));
    }
    if (fault != nullptr) {
      Reason reason{Assumption::holder_learns_in_time, source(*fault), unnoticed};
      if (record_.claims.held_by_connection) {
        reason.fix =
            "Stop the work when the connection ends, and do not let the driver reconnect silently. "
            "Write the data on the connection that holds the lock.";
      }
      return reason;
    }
    if (first_.end == BeliefEnd::told) {
      return {Assumption::holder_learns_in_time, source(*ended_),
              fmt::format("{} noticed only after {} that its {} had ended", holder_,
                          format_rounded(first_.to - ended_->at), lease_text())};
    }
    if (session_of(outcome_) > Duration::zero()) {
      return {Assumption::lease_as_asked, source(*ended_),
              fmt::format("the service ended {}'s session although {} was running and connected",
                          holder_, holder_)};
    }
    if (const auto late = sent_in_time()) return *late;  // it only waited for the answer
    const std::string awaited = lock_awaited_at_expiry(record_, incident_);
    const Duration waited = first_.from - began;
    if (awaited.empty() && waited > lease_ / 4 && first_.to - first_.from < lease_) {
      return {
          Assumption::work_fits_the_lease, source(*ended_),
          fmt::format("{}'s acquire call used up {} of its {}, which then expired during the work",
                      holder_, format_rounded(waited), lease_text()),
          "Slow acquire left too little of the lease",
          "Subtract the duration of the acquire call from the lease, and stop the work when the "
          "rest is over."};
    }
    return {Assumption::work_fits_the_lease, source(*ended_),
            awaited.empty() ? fmt::format("{} worked for longer than its {}", holder_, lease_text())
                            : fmt::format("{} waited for {} until its {} on {} expired", holder_,
                                          awaited, lease_text(), first_.lock)};
  }

  /// Pauses may overlap, and the last one may be cleared although an earlier one is needed.
  const FaultSpan* suspected_pause_at(WorldTime at) const {
    if (const FaultSpan* last = blame_.suspect(facts_.pause_at(at))) return last;
    const auto needed = std::ranges::find_if(record_.faults, [&](const FaultSpan& fault) {
      return fault.kind == FaultKindId::pause && fault.from <= at && fault.to >= at &&
             std::ranges::count(fault.targets, holder_) > 0 && blame_.is_needed(fault);
    });
    return needed == record_.faults.end() ? nullptr : &*needed;
  }

  /// A server had told the holder that it has longer.
  Reason against_promise(const TracedPromise& promise) const {
    const auto proposal = traced_.proposal_before(ended_->at);
    const LeadSpan* leader = traced_.leader_at(ended_->at);
    const bool deposed =
        proposal && leader != nullptr && proposal->server != traced_.name_of(*leader);
    return {Assumption::lease_as_asked, source(*ended_),
            fmt::format("{} renewed {}'s lease for {}, but {} ended it {} later", promise.server,
                        holder_, format_rounded(promise.lasts),
                        deposed ? "the former leader " + proposal->server : "the service",
                        format_rounded(ended_->at - promise.at))};
  }

  /// The lease did not last as long as was asked for, or promised.
  Reason early(Duration lease, Duration kept,
               const std::optional<TracedPromise>& promise = std::nullopt) const {
    const std::string measured = fmt::format("{}'s {} lease expired after only {}", holder_,
                                             format_rounded(lease), format_rounded(kept));
    const ClockAnalysis clocks(outcome_, incident_, ended_->at - kept);
    if (const FaultSpan* drift = blame_.suspect(clocks.ran_fast(lease - kept))) {
      return {Assumption::clocks_run_alike, source(*drift), measured};
    }
    if (const FaultSpan* server = blame_.suspect(clocks.set_ahead(lease - kept))) {
      return {Assumption::server_clock_steady, source(*server), measured};
    }
    if (promise) return against_promise(*promise);
    if (const FaultSpan* client = blame_.suspect(clocks.set_apart(lease - kept))) {
      return {Assumption::clients_clocks_agree, source(*client), measured};
    }
    if (ended_->by >= 0 && (is_displaced_by_rank(outcome_, *ended_) || facts_.taken_over())) {
      return {Assumption::found_and_taken_at_once, source(*ended_), takeover_text(lease, kept)};
    }
    if (ended_->by >= 0 && ended_->by != first_.process) return foreign_end();
    // The line `ends` of a user's server does not say whether a lease has expired.
    if (uses_real_programs(outcome_.scenario) && !record_.cluster.groups.empty()) {
      return {.decisive = source(*ended_),
              .clause = fmt::format("the cause is not known: {} ended {}'s {} lease after only {}, "
                                    "although {} had not released it",
                                    ended_->server, holder_, format_rounded(lease),
                                    format_rounded(kept), holder_),
              .title = "Cause not known",
              .fix_kind = FixKind::none};
    }
    return {Assumption::lease_as_asked, source(*ended_), measured};
  }

  std::string takeover_text(Duration lease, Duration kept) const {
    constexpr Duration round_trips = 50ms;
    const std::string taker = client_name(record_, ended_->by);
    if (is_displaced_by_rank(outcome_, *ended_)) {
      return fmt::format("{} joined the queue with an old rank and displaced {}", taker, holder_);
    }
    if (kept < round_trips) {
      return fmt::format("{} and {} both saw a free lock before either acquired it", holder_,
                         taker);
    }
    return fmt::format("{} took the lock although {}'s lease had {} left", taker, holder_,
                       format_rounded(lease - kept));
  }

  Reason foreign_end() const { return foreign_release_reason(record_, *ended_); }

  /// The service kept the lease for as long as it had to, by its own clock.
  std::optional<Reason> wrong_clock(WorldTime since) const {
    const ClockAnalysis clocks(outcome_, incident_, since);
    const Duration overrun = std::min(first_.to, record_.ended_at) - ended_->at;
    const std::string clause =
        fmt::format("{} considered its {} valid after it had expired", holder_, lease_text());
    if (const FaultSpan* drift = blame_.suspect(clocks.ran_apart(overrun))) {
      return Reason{Assumption::clocks_run_alike, source(*drift), clause};
    }
    if (const FaultSpan* jump = blame_.suspect(clocks.set_back(overrun))) {
      return Reason{Assumption::clients_clocks_agree, source(*jump), clause};
    }
    return std::nullopt;
  }

  /// A session can expire just after its client resumes, before the servers have heard from it.
  const FaultSpan* pause_for_most_of_the_session() const {
    const Duration session = session_of(outcome_);
    const FaultSpan* pause = facts_.pause_between(ended_->at - session, ended_->at);
    if (pause == nullptr || pause->to > ended_->at) return nullptr;
    return pause->to - std::max(pause->from, ended_->at - session) < session / 2 ? nullptr : pause;
  }

  Reason released() const {
    if (ended_->by == first_.process) return ended_by_itself();
    if (ended_->by >= 0) return foreign_end();
    const FaultSpan* fault = blame_.suspect(communication_fault(record_, incident_, first_.from));
    return {Assumption::holder_learns_in_time, fault != nullptr ? source(*fault) : source(*ended_),
            fmt::format("{} did not notice that {} had released its lock", holder_,
                        traced_.doer(*ended_))};
  }

  Reason ended_by_itself() const {
    if (ended_->at <= first_.from) return ended_before_told(first_, *ended_);
    if (late_release(outcome_, *ended_) != nullptr) {
      return late_release_reason(source(*ended_), holder_);
    }
    return {Assumption::own_commands_spare_it, source(*ended_),
            holder_ + "'s own command released the lock while it was still working"};
  }

  Reason forgotten() const {
    if (granted_ != nullptr && facts_.another_took_over()) {
      return {Assumption::survives_failover, source(*ended_),
              fmt::format("{} took over from {} without knowing that {} held the lock",
                          granted_->server, ended_->server, holder_)};
    }
    Reason reason{Assumption::survives_restart, source(*ended_),
                  fmt::format("{} no longer knew that {} held the lock", ended_->server, holder_)};
    if (facts_.lost_its_disk(*ended_)) {
      reason.fix = "Keep a restarted server out of service until all leases have expired.";
    }
    return reason;
  }

  const Outcome& outcome_;
  const Record& record_;
  const Incident& incident_;
  const Blame& blame_;
  IncidentFacts facts_;
  Traced traced_;
  const Belief& first_;
  const Belief& second_;
  const ServiceEvent* ended_;
  const ServiceEvent* granted_;
  std::string holder_;
  std::string other_;
  Duration lease_;
};

}  // namespace

Reason overlap_reason(const Outcome& outcome, const Incident& incident, const Blame& blame) {
  return Reasoner(outcome, incident, blame).reason();
}

Reason late_release_reason(const Source& end, const std::string& client) {
  return {Assumption::own_commands_spare_it, end,
          client + "'s old release arrived late and ended its next acquisition"};
}

Reason foreign_release_reason(const Record& record, const ServiceEvent& end) {
  const ServiceEvent* own = nullptr;
  for (const ServiceEvent& event : record.service) {
    if (&event == &end) break;
    if (event.lock == end.lock && event.holder == end.by) own = &event;
  }
  if (const std::string client = client_name(record, end.by);
      end.by > end.holder && client == client_name(record, end.holder)) {
    return {Assumption::release_of_its_own, source_of(record.service, end),
            fmt::format("{} released the {} that it had acquired before its restart", client,
                        record.claims.semaphore ? "permit" : "lock")};
  }
  const bool lost = own != nullptr && own->change == GrantChange::expired;
  return {Assumption::release_of_its_own, source_of(record.service, end),
          fmt::format("{} released {}'s {}{}", client_name(record, end.by),
                      client_name(record, end.holder), record.claims.semaphore ? "permit" : "lock",
                      lost ? " after its own lease had expired" : "")};
}

Reason different_keys(const Source& decisive, const LockedKey& one, const LockedKey& other) {
  return {Assumption::no_more_than_there_is, decisive,
          fmt::format("{} locked {} and {} locked {}, and different keys do not exclude each other",
                      one.client, one.key, other.client, other.key),
          "Different locks for the same data",
          "Make all clients use the same lock key for the same data."};
}

std::optional<Reason> stale_write_reason(const Outcome& outcome) {
  if (outcome.scenario.resource != ResourcePolicy::same_store) return std::nullopt;
  const Record& record = outcome.record;
  const auto copy = first_late_copy(outcome.scenario, record);
  if (!copy) return std::nullopt;
  return Reason{Assumption::delivered_in_time,
                copy->released == nullptr ? source_of(record.service, *copy->grant)
                                          : source_of(record.resource, *copy->write),
                fmt::format("the store accepted {}'s old write because the same owner had acquired "
                            "the lock again",
                            client_name(record, copy->write->process)),
                "Old write accepted under a reused owner value",
                "Use a new random owner value for each acquisition."};
}

}  // namespace lockstep
