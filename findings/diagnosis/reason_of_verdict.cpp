// Finds the reason for a violation without two overlapping holds.
#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "checker/usage/peers.hpp"
#include "checker/usage/self_waits.hpp"
#include "core/fault_kinds.hpp"
#include "findings/diagnosis/cause/datagram_cause.hpp"
#include "findings/diagnosis/reason.hpp"
#include "findings/diagnosis/reason_of_cluster.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "findings/diagnosis/severity.hpp"
#include "findings/diagnosis/timeline_lanes.hpp"

namespace lockstep {
namespace {

/// The reason that a property's name alone implies.
Reason general_reason(const Verdict& verdict) {
  const std::string& property = verdict.property;
  if (property == "bounded-wait") {
    return {Assumption::first_come_first_served,
            {},
            "the service granted the lock to a client that had asked later than another"};
  }
  if (property == "permits-conserved" || property == "no-overselling") {
    return {Assumption::found_and_taken_at_once,
            {},
            "another client changed the count between a check and its update"};
  }
  if (property == "token-order") {
    return {Assumption::tokens_rise,
            {},
            "the service issued a fencing token that was not higher than an earlier one"};
  }
  if (property == "effect-exclusion") {
    return {Assumption::delivered_in_time,
            {},
            "a client accessed the resource during another client's critical section",
            "Access outside the lock"};
  }
  if (property == "no-lost-update") {
    return {std::nullopt,
            {},
            "another write came between a read and the write that used it",
            "Read and write not in one critical section",
            "Hold the lock from before the read until after the write."};
  }
  if (property == "service-exclusion") {
    return {Assumption::no_more_than_there_is,
            {},
            "the service granted the lock while another client still held it"};
  }
  if (property == "loss-detection") {
    return {Assumption::holder_learns_in_time, {}, "a client lost the lock and did not notice it"};
  }
  if (property == "release-rights") {
    return {Assumption::release_of_its_own, {}, "a client released another client's lock"};
  }
  return {.clause = verdict.explanation};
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

/// With faults, a delayed request may be the cause instead.
std::optional<Reason> race_in_one_process(const Outcome& outcome, const Verdict& verdict) {
  if (!is_within_one_process(outcome, verdict)) return std::nullopt;
  const std::string title = "Race within one process";
  if (verdict.property == "belief-exclusion") {
    return Reason{std::nullopt,
                  {},
                  "one process reported a second acquisition before it released the first",
                  title,
                  "Use a lock that excludes the threads or tasks of one process. If the second "
                  "acquisition is reentrant, give both lines the same \"holder\"."};
  }
  const bool at_resource =
      verdict.property == "effect-exclusion" || verdict.property == "no-lost-update";
  if (!at_resource || !outcome.record.faults.empty()) return std::nullopt;
  return Reason{std::nullopt,
                {},
                "two threads or tasks of one process updated the resource at the same time",
                title,
                "Make each thread or task hold the lock from its read to its write."};
}

/// Whether each access in the evidence took place during a hold of its client.
bool stays_within_holds(const Record& record, const Verdict& verdict) {
  return std::ranges::all_of(verdict.witness, [&](const Evidence& evidence) {
    if (evidence.source.of != Source::Of::resource) return true;
    const ResourceEvent& event = record.resource[evidence.source.index];
    return std::ranges::any_of(record.beliefs, [&](const Belief& hold) {
      return hold.process == event.process && hold.from <= event.at && event.at <= hold.to;
    });
  });
}

/// Two clients that used different locks for the same resource.
std::optional<Reason> lock_mismatch(const Record& record) {
  const auto late = std::ranges::find_if(record.resource, loses_update);
  if (late == record.resource.end()) return std::nullopt;
  const auto writer = std::ranges::find(record.beliefs, late->access.section, &Belief::section);
  if (writer == record.beliefs.end()) return std::nullopt;
  for (const ResourceEvent& event : record.resource) {
    const ResourceAccess& access = event.access;
    const bool overwritten =
        access.write && access.accepted && access.resource == late->access.resource &&
        access.version > late->access.based_on && access.version < late->access.version;
    if (!overwritten) continue;
    const auto other = std::ranges::find(record.beliefs, access.section, &Belief::section);
    if (other == record.beliefs.end() || other->lock == writer->lock) continue;
    return different_keys({}, {client_name(record, other->process), other->lock},
                          {client_name(record, writer->process), writer->lock});
  }
  return std::nullopt;
}

Reason job_reason(const Record& record, const Verdict& verdict) {
  std::vector<const ResourceEvent*> writes;
  for (const Evidence& evidence : verdict.witness) {
    if (evidence.source.of != Source::Of::resource) continue;
    const ResourceEvent& event = record.resource[evidence.source.index];
    if (event.access.write && event.access.accepted) writes.push_back(&event);
  }
  if (writes.size() < 2) return {.clause = verdict.explanation};
  return {std::nullopt,
          {},
          fmt::format("{} ran {} again after {} had finished it and released the lock",
                      client_name(record, writes.back()->process), writes.back()->access.resource,
                      client_name(record, writes.front()->process)),
          "Job repeated after the lock was released",
          "Record that the job is done, and check that record while you hold the lock."};
}

/// The reason for a command that changed a grant at `event`.
std::optional<Reason> wrong_change(const Record& record, BreachKind kind,
                                   const ServiceEvent& event) {
  const std::string holder = client_name(record, event.holder);
  const std::string sender = client_name(record, event.by);
  switch (kind) {
    case BreachKind::late_release: return late_release_reason({}, holder);
    case BreachKind::foreign_release: return foreign_release_reason(record, event);
    case BreachKind::foreign_renewal:
      return Reason{Assumption::lease_as_asked,
                    {},
                    fmt::format("{} renewed {}'s lease without checking the owner", sender, holder),
                    "Lease changed by a non-owner"};
    case BreachKind::foreign_takeover:
      return Reason{
          .assumption = Assumption::release_of_its_own,
          .clause = fmt::format("{} took the lock before {}'s lease had expired", sender, holder),
          .title = "Lock taken before its expiry",
          .fix_kind = FixKind::atomic_acquire};
    default: return std::nullopt;
  }
}

/// The service granted a lock again under the owner value of a hold whose lease had expired.
std::optional<Reason> recreated_lock(const Record& record, WorldTime before) {
  for (const Belief& hold : record.beliefs) {
    bool has_expired = false;
    for (const ServiceEvent& event : record.service) {
      if (event.owner != hold.owner || event.at < hold.from || event.at > before) continue;
      has_expired = has_expired || event.change == GrantChange::expired;
      if (!has_expired || event.change != GrantChange::granted) continue;
      return Reason{
          Assumption::renewed_or_lost, source_of(record.service, event),
          client_name(record, hold.process) + "'s renewal re-created a lock that it had lost"};
    }
  }
  return std::nullopt;
}

/// The service issued its first token again, although no server had failed.
std::optional<Reason> restarted_counter(const Record& record, const Verdict& verdict) {
  const auto hit_server = [&](const FaultSpan& fault) {
    return fault.from <= verdict.at && std::ranges::any_of(fault.targets, [&](const auto& node) {
             return std::ranges::count(record.processes, node) == 0;
           });
  };
  // Neither a quorum nor peers have one counter.
  if (record.beliefs.empty() || record.quorum > 1 || has_peers(record) ||
      std::ranges::any_of(record.faults, hit_server))
    return std::nullopt;
  const auto again =
      std::ranges::lower_bound(record.beliefs, verdict.at.value_or(never), {}, &Belief::from);
  if (again == record.beliefs.end() || again == record.beliefs.begin()) return std::nullopt;
  if (again->token != record.beliefs.front().token) return std::nullopt;
  return Reason{Assumption::tokens_rise,
                {},
                fmt::format("the counter of fencing tokens started again at {}", again->token),
                "Fencing token counter was reset",
                "Take fencing tokens from a counter that is not deleted with an idle lock, such as "
                "ZooKeeper's zxid or etcd's revision."};
}

Reason witness_reason(const Outcome& outcome, const Verdict& verdict) {
  const Record& record = outcome.record;
  const std::string& property = verdict.property;
  if (blocks_progress(property)) return stuck_reason(outcome, verdict);
  if (property == "permits-conserved" && !record.permit_leak) {
    const auto leak = std::ranges::find(outcome.verdicts, BreachKind::leaked_permits,
                                        [](const Verdict& other) { return other.breach.kind; });
    if (leak != outcome.verdicts.end()) return stuck_reason(outcome, *leak);
  }
  if (auto race = race_in_one_process(outcome, verdict)) return *race;
  if (verdict.breach.kind == BreachKind::cut_section) {
    return {std::nullopt,
            {},
            "a critical section stopped between two writes that belong together",
            "Update applied only in part",
            "Make both writes in one transaction. Otherwise, record them in a journal that the "
            "next holder completes."};
  }
  if (property == "token-order") {
    if (auto restarted = restarted_counter(record, verdict)) return *restarted;
  }
  if (property == "job-once") return job_reason(record, verdict);
  if (property == "no-lost-update") {
    if (auto copied = stale_write_reason(outcome)) return *copied;
  }
  if (!worst_harm({property}).empty()) {
    if (auto mismatch = lock_mismatch(record)) return *mismatch;
  }
  if (failed_at_release(record, verdict)) {
    if (auto recreated = recreated_lock(record, verdict.at.value_or(never))) return *recreated;
    return {Assumption::holder_learns_in_time,
            {},
            "a release reported success although the client had already lost the lock",
            "Release hides a lost lock",
            "Make the release fail if the client no longer owns the lock."};
  }
  for (const Evidence& evidence : verdict.witness) {
    if (evidence.source.of != Source::Of::service || evidence.at != verdict.at) continue;
    const ServiceEvent& event = record.service[evidence.source.index];
    if (auto wrong = wrong_change(record, verdict.breach.kind, event)) return *wrong;
  }
  Reason reason = general_reason(verdict);
  // A property's name says nothing about how a real program came to violate it.
  if (!uses_real_programs(outcome.scenario)) return reason;
  reason.fix_kind = FixKind::none;
  if (property == "no-lost-update" && stays_within_holds(record, verdict)) {
    reason.title = "Lost update";
    reason.fix.clear();
  }
  return reason;
}

/// For a stuck lock, the decisive evidence is the first server event. Otherwise it is the server
/// event at the time of the violation. The fallback is the last evidence.
Source decisive_evidence(const Record& record, const Verdict& verdict) {
  if (verdict.witness.empty()) return {};
  const bool stuck = verdict.property == "deadlock-freedom";
  const auto decisive = std::ranges::find_if(verdict.witness, [&](const Evidence& evidence) {
    return std::ranges::count(record.processes, evidence.who) == 0 &&
           (stuck || evidence.at == verdict.at);
  });
  return source_of(verdict, decisive == verdict.witness.end() ? verdict.witness.back() : *decisive);
}

/// These checks observe the failure itself, so their verdict says all that is known.
std::optional<Reason> observed_reason(const Verdict& verdict) {
  const std::string& property = verdict.property;
  if (verdict.breach.kind != BreachKind::starvation && property != "no-database-deadlock" &&
      property != "servers-survive" && property != "no-message-storm") {
    return std::nullopt;
  }
  Reason reason{.clause = verdict.explanation, .fix_kind = FixKind::none};
  if (reason.clause.ends_with('.')) reason.clause.pop_back();  // of a quoted error
  if (blocks_progress(property)) reason.clause.insert(0, "the cause is not known: ");
  return reason;
}

Reason recorded_reason(const Outcome& outcome, const Failure& failure) {
  if (failure.verdict == nullptr) return {};
  if (auto observed = observed_reason(*failure.verdict)) return *observed;
  if (auto of_cluster = cluster_reason(outcome, failure)) return *of_cluster;
  if (failure.incident) return overlap_reason(outcome, *failure.incident, Blame(outcome, failure));
  Reason reason = witness_reason(outcome, *failure.verdict);
  if (reason.decisive == Source()) {
    reason.decisive = decisive_evidence(outcome.record, *failure.verdict);
  }
  return reason;
}

/// Every request looks as usual then, and only its timestamp is off, so any other mechanism that
/// the requests suggest is wrong.
void blame_local_time(const Outcome& outcome, const Failure& failure, Reason& reason) {
  const Blame blame(outcome, failure);
  if (std::ranges::none_of(outcome.record.faults, [&](const FaultSpan& fault) {
        return fault.kind == FaultKindId::time_zone && blame.is_needed(fault);
      }))
    return;
  std::erase_if(reason.steps,
                [](const StoryStep& one) { return !one.mark.empty() && !one.detail.event; });
  for (StoryStep& step : reason.steps) step.mark.clear();
  reason = {.clause = "the same run does not fail in UTC, so the program depends on local time",
            .title = "Replicas disagree about local time",
            .fix =
                "Compute timestamps in UTC. One zone for all replicas does not cover daylight "
                "saving time.",
            .steps = std::move(reason.steps),
            .anomaly = reason.anomaly,
            .mechanism = "local-time",
            .is_whole_story = reason.is_whole_story,
            .has_lock_history = reason.has_lock_history};
}

}  // namespace

Reason find_reason(const Outcome& outcome, const Failure& failure) {
  if (failure.property == "no-left-lock") return left_lock_reason(outcome, failure);
  if (failure.verdict != nullptr && is_self_wait(outcome.record, *failure.verdict)) {
    return {.clause = failure.verdict->explanation + ", because the lock is not reentrant",
            .title = "Holder waits for its own lock",
            .fix_kind = FixKind::none,
            .mechanism = "not-reentrant"};
  }
  Reason reason = recorded_reason(outcome, failure);
  const auto refine = uses_real_programs(outcome.scenario) ? program_reason : plugin_reason;
  reason = datagram_reason(outcome, failure, refine(outcome, failure, std::move(reason)));
  quote_server_lines(outcome.record, failure, reason);
  blame_local_time(outcome, failure, reason);
  return reason;
}

}  // namespace lockstep
