// Finds the broken assumption from the verdict, for violations without two overlapping holds.
#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "reports/diagnosis/reason_late_write.hpp"
#include "reports/diagnosis/requested_lease.hpp"
#include "reports/diagnosis/story.hpp"
#include "reports/diagnosis/traced.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

/// Explains why no client could acquire the lock anymore.
Reason no_progress_reason(BreachKind kind) {
  switch (kind) {
    case BreachKind::self_wait:
      return {Assumption::knows_its_own,
              {},
              "A client waits for a grant that is its own: it does not know that it was granted, "
              "and nobody else will end it."};
    case BreachKind::no_quorum:
      return {Assumption::majority_remembers,
              {},
              "Too few servers know what the service had agreed on: none of them can lead, and "
              "nothing can be granted until somebody repairs the group by hand."};
    case BreachKind::refused_session:
      return {Assumption::majority_remembers,
              {},
              "The service came back without what its clients had seen. A server that knows less "
              "than its client turns it away, and here all of them do."};
    case BreachKind::lost_wake_up:
      return {Assumption::waiters_are_woken,
              {},
              "The lock is free, and nobody tells those who wait for it."};
    case BreachKind::split_votes:
      return {Assumption::somebody_succeeds,
              {},
              "Nobody has enough servers: what attempts that failed left behind at some of them "
              "keeps everybody out."};
    case BreachKind::livelock:
      return {Assumption::somebody_succeeds,
              {},
              "Attempts went on, and what one had won another's attempt undid."};
    case BreachKind::shut_out:
      return {Assumption::somebody_succeeds,
              {},
              "The lock is free at the service, and yet every attempt fails: something else keeps "
              "the clients out."};
    case BreachKind::leaked_permits:
      return {Assumption::left_behind_ends,
              {},
              "Nobody holds a permit, and the service counts none as free: nothing ends what "
              "attempts or releases left there."};
    default:
      return {Assumption::left_behind_ends,
              {},
              "A lock that nobody uses any more stayed taken until the run ended: what its last "
              "holder left at the service has no end, or one that is far too late."};
  }
}

Reason general_reason(const Verdict& verdict) {
  const std::string& property = verdict.property;
  const BreachKind kind = verdict.breach.kind;
  if (kind == BreachKind::wait_cycle) {
    return {Assumption::one_order,
            {},
            "Locks were taken in different orders: each waits for what the other holds, and "
            "neither gives up what it has."};
  }
  if (property == "no-livelock") {
    return {
        Assumption::one_order,
        {},
        "Locks were taken in different orders, by clients that try again at the same pace: each "
        "has what the other lacks, gives it back, and they meet again."};
  }
  if (property == "deadlock-freedom") return no_progress_reason(kind);
  if (property == "bounded-wait") {
    return {Assumption::first_come_first_served,
            {},
            "The order in which clients asked is not the order in which they are served."};
  }
  if (property == "permits-conserved" || property == "no-overselling") {
    return {Assumption::found_and_taken_at_once,
            {},
            "What was counted and what was taken are not changed in one step: something came "
            "between."};
  }
  if (property == "job-once") {
    return {std::nullopt,
            {},
            "A lock that is free does not say that its job is done: whoever finds the lock "
            "free does the job again."};
  }
  if (property == "token-order") {
    return {Assumption::tokens_rise,
            {},
            "A token was not higher than those before it: no resource can tell old from new."};
  }
  if (kind == BreachKind::late_release) {
    return {Assumption::own_commands_spare_it,
            {},
            "A release that comes late, or twice, ends whatever its sender holds by then."};
  }
  if (kind == BreachKind::foreign_renewal) {
    return {
        Assumption::lease_as_asked,
        {},
        "A renewal that does not check whose grant it makes longer may keep anybody's alive, and "
        "its sender believes that the lock is still its own."};
  }
  if (kind == BreachKind::foreign_takeover) {
    return {Assumption::release_of_its_own,
            {},
            "Who took the lock counted a lease as over that was not."};
  }
  if (property == "release-rights") {
    return {
        Assumption::release_of_its_own,
        {},
        "A release that does not check whose grant it ends, in the same step, may end anybody's."};
  }
  if (property == "effect-exclusion") {
    return {Assumption::delivered_in_time,
            {},
            "An access of a hold that was over reached the resource among those of another."};
  }
  if (property == "no-lost-update") {
    return {std::nullopt,
            {},
            "Another write came between a read and the write that was based on it. Keep both "
            "inside one critical section."};
  }
  if (property == "service-exclusion") {
    return {Assumption::no_more_than_there_is,
            {},
            "The service let one more in while the grants before were still alive."};
  }
  if (kind == BreachKind::cut_section) {
    return {
        std::nullopt, {}, "A section was cut between its writes: no lock makes two writes one."};
  }
  if (property == "loss-detection") {
    return {Assumption::holder_learns_in_time,
            {},
            "A client that lost its grant was not told, and did not look."};
  }
  return {std::nullopt, {}, "What contradicts the property stands in its witness, piece by piece."};
}

/// Explains a lock that stays with a process whose holding thread has died.
std::optional<Reason> dead_holder_thread_reason(const Record& record) {
  for (const FaultSpan& fault : record.faults) {
    const auto ended_by_it = [&fault](const Belief& belief) {
      return belief.end == BeliefEnd::crashed && belief.to == fault.from;
    };
    if (fault.kind != "dead-thread" || record.beliefs.empty()) continue;
    if (!ended_by_it(record.beliefs.back())) continue;
    return Reason{Assumption::left_behind_ends, source_of(record.faults, fault),
                  "The thread of " + fault.targets.front() +
                      " that held the lock died, and its process lived on. To the service it is a "
                      "holder like any other: release in a finally block, and bound how long a "
                      "hold may last."};
  }
  return std::nullopt;
}

/// Explains a grant that its holder does not know about and that outlived its lease. The missing
/// expiry is the real cause.
std::optional<Reason> missing_expiry_reason(const Outcome& outcome, const Verdict& verdict) {
  const Record& record = outcome.record;
  const Duration lease = lease_of(outcome);
  const auto evidence = std::ranges::find(verdict.witness, Source::Of::service,
                                          [](const Evidence& one) { return one.source.of; });
  if (evidence == verdict.witness.end() || lease == Duration::zero()) return std::nullopt;
  const ServiceEvent& grant = record.service[evidence->source.index];
  const ServiceEvent* last = &grant;
  for (const ServiceEvent& event : record.service) {
    if (event.lock == grant.lock && event.owner == grant.owner && event.at > last->at)
      last = &event;
  }
  if (record.ended_at - last->at < 2 * lease) return std::nullopt;
  const std::string command = Traced(outcome).command_of(grant);
  return Reason{
      Assumption::left_behind_ends, source_of(verdict, *evidence),
      fmt::format("{} does not know of its grant{}, which nobody renews, and which has not ended "
                  "after its lease of {}: it has no expiry, or one that is far too late.",
                  client_name(record, grant.holder),
                  command.empty() ? "" : " by \"" + command + "\"", brief(lease))};
}

/// Whether the linearizability check failed at a successful release.
bool failed_at_release(const Record& record, const Verdict& verdict) {
  if (verdict.property != "linearizable" || verdict.witness.empty()) return false;
  const Source& last = verdict.witness.back().source;
  return last.of == Source::Of::op && record.history[last.index].f == "release";
}

/// The evidence of the violation involves one process of a real program, and no other.
bool is_within_one_process(const Outcome& outcome, const Verdict& verdict) {
  std::set<std::int64_t> processes;
  for (const Evidence& evidence : verdict.witness) {
    const auto [of, index] = evidence.source;
    if (of == Source::Of::belief) processes.insert(outcome.record.beliefs[index].process);
    if (of == Source::Of::resource) processes.insert(outcome.record.resource[index].process);
  }
  return uses_real_programs(outcome.scenario) && processes.size() == 1;
}

/// Empty for other properties. With faults, a delayed request may be the cause instead.
std::string race_in_one_process(const Outcome& outcome, const Verdict& verdict) {
  if (!is_within_one_process(outcome, verdict)) return {};
  if (verdict.property == "belief-exclusion") {
    return "One process reported a second hold before it ended the first, so the lock does not "
           "exclude its threads or tasks. If the second hold is reentrant, give both lines the "
           "same \"holder\".";
  }
  const bool at_resource =
      verdict.property == "effect-exclusion" || verdict.property == "no-lost-update";
  if (!at_resource || !outcome.record.faults.empty()) return {};
  return "Two threads or tasks of one process updated the resource at the same time. Each needs "
         "to hold the lock from its read to its write.";
}

}  // namespace

Reason reason_of(const Outcome& outcome, const Verdict& verdict) {
  if (verdict.property == "no-lost-update") {
    if (const auto copied = stale_write_reason(outcome)) return *copied;
  }
  if (verdict.breach.kind == BreachKind::self_wait) {
    if (const auto kept = missing_expiry_reason(outcome, verdict)) return *kept;
  }
  Reason reason = general_reason(verdict);
  if (std::string race = race_in_one_process(outcome, verdict); !race.empty()) {
    reason = {std::nullopt, {}, std::move(race)};
  }
  if (failed_at_release(outcome.record, verdict)) {
    reason = {Assumption::holder_learns_in_time,
              {},
              "A release was reported as done when its lock was gone already. So its caller never "
              "learns that it has worked without the lock."};
  }
  if (reason.assumption == Assumption::left_behind_ends) {
    if (const auto kept = dead_holder_thread_reason(outcome.record)) return *kept;
  }
  if (verdict.witness.empty()) return reason;
  const auto is_server_event = [&](const Evidence& evidence) {
    const std::vector<std::string>& clients = outcome.record.processes;
    return std::ranges::find(clients, evidence.who) == clients.end();
  };
  // For a stuck lock, the decisive evidence is the first server event. Otherwise it is the server
  // event at the time of the violation. The fallback is the last evidence.
  const bool stuck = verdict.property == "deadlock-freedom";
  auto decisive = std::ranges::find_if(verdict.witness, [&](const Evidence& evidence) {
    return stuck ? is_server_event(evidence)
                 : evidence.at == verdict.at && is_server_event(evidence);
  });
  if (decisive == verdict.witness.end()) decisive = verdict.witness.end() - 1;
  reason.decisive = source_of(verdict, *decisive);
  return reason;
}

}  // namespace lockstep::reports
