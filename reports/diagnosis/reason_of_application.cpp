// Explains a failure of a deployment from its statements and the holds that were inferred from
// them.
#include <fmt/core.h>

#include <algorithm>

#include "reports/diagnosis/data_race.hpp"
#include "reports/diagnosis/reason.hpp"
#include "reports/diagnosis/remedy.hpp"
#include "reports/wording/plain.hpp"
#include "reports/wording/sentences.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t statement_columns = 54;

constexpr std::string_view conditional_write_fix =
    "Make the write depend on what was read, so that a stale holder changes nothing: use a version "
    "column, SELECT ... FOR UPDATE, or WATCH in Redis.";

class ApplicationFailure {
 public:
  ApplicationFailure(const Outcome& outcome, const Failure& failure)
      : record_(outcome.record),
        log_(record_.application),
        failure_(failure),
        blame_(outcome, failure) {}

  std::optional<Reason> explain() const {
    if (failure_.property == "invariants") return failed_invariant();
    if (failure_.property == "replicas-recover") return broken_replica();
    if (!failure_.incident) return std::nullopt;
    return lost_grant(*failure_.incident->first, *failure_.incident->second);
  }

 private:
  std::string holder(const Belief& hold) const { return client_name(record_, hold.process); }

  const InferredHold* grant_of(const Belief& hold) const {
    return log_.holds.empty() ? nullptr : &log_.holds.at(source_of(record_.beliefs, hold).index);
  }

  static void show(Reason& reason, const WireStatement& statement, std::string mark = {},
                   Importance importance = Importance::essential) {
    const std::string reply =
        statement.kind == WireStatementKind::read ? " -> " + shortened(statement.reply, 12) : "";
    const std::size_t room =
        statement_columns - columns(reply) - std::min<std::size_t>(mark.size(), 6);
    reason.steps.push_back({.at = statement.sent,
                            .kind = StepKind::sent,
                            .who = statement.client,
                            .text = shortened(statement.text, room) + reply,
                            .mark = std::move(mark),
                            .importance = importance});
  }

  static void show(Reason& reason, WorldTime at, std::string who, std::string text,
                   std::string mark = {}) {
    reason.steps.push_back({.at = at,
                            .kind = StepKind::said,
                            .who = std::move(who),
                            .text = std::move(text),
                            .mark = std::move(mark),
                            .importance = Importance::essential});
  }

  /// The client's newest hold that covers the statement, or else its first that begins before
  /// `until`.
  const Belief* hold_around(const WireStatement& statement, WorldTime until = {}) const {
    const Belief* found = nullptr;
    for (const Belief& hold : record_.beliefs) {
      if (holder(hold) != statement.client || hold.to < statement.sent) continue;
      if (hold.from <= statement.sent || (found == nullptr && hold.from <= until)) found = &hold;
    }
    return found;
  }

  const Belief* hold_released_by(std::optional<std::size_t> statement) const {
    const auto found = std::ranges::find(log_.holds, statement, &InferredHold::release);
    if (!statement || found == log_.holds.end()) return nullptr;
    return &record_.beliefs.at(static_cast<std::size_t>(found - log_.holds.begin()));
  }

  /// Why one of two overlapping holders no longer had the lock.
  std::optional<Reason> lost_grant(const Belief& one, const Belief& other) const {
    const InferredHold* grant = grant_of(one);
    if (grant == nullptr) return std::nullopt;
    // A lease may expire in any lock, but a release that then ends the next grant is a mistake.
    const bool ended_next = grant->release && grant_of(other)->deleted_by == grant->release;
    const Belief& loser = grant->loss != GrantLoss::none && !ended_next ? one : other;
    grant = grant_of(loser);
    const std::string& server = log_.statements[grant->acquire].server;
    Reason reason{.decisive = source_of(record_.beliefs, loser)};
    std::string event = fmt::format("loses {}", loser.lock);
    switch (grant->loss) {
      case GrantLoss::none: return std::nullopt;
      case GrantLoss::expired:
        reason = expired_lease(loser, *grant);
        event = fmt::format("expires {}'s lease", holder(loser));
        break;
      case GrantLoss::deleted: {
        // Checking the owner would not help if leases expire during the work without any fault.
        const Belief* const remover = hold_released_by(grant->deleted_by);
        if (record_.faults.empty() && remover != nullptr && remover->from < loser.from &&
            grant_of(*remover)->loss != GrantLoss::none) {
          return lost_grant(*remover, loser);
        }
        const WireStatement& removal = log_.statements[grant->deleted_by.value_or(grant->acquire)];
        reason.assumption = Assumption::release_of_its_own;
        reason.clause = fmt::format("{} deleted {} while {} held it", removal.client, loser.lock,
                                    holder(loser));
        show(reason, removal, "not the owner");
        return reason;
      }
      case GrantLoss::server_restarted:
        reason.assumption = Assumption::survives_restart;
        reason.clause =
            fmt::format("{} no longer knew that {} held {}", server, holder(loser), loser.lock);
        break;
      case GrantLoss::disconnected:
        reason.assumption = Assumption::holder_learns_in_time;
        reason.clause = fmt::format("{}'s lock ended with its connection, but it continued to work",
                                    holder(loser));
        reason.fix =
            "Write the data on the connection that holds the lock, or use a lock that ends with "
            "the transaction.";
        break;
    }
    show(reason, grant->lost_at, server, event);
    return reason;
  }

  Reason expired_lease(const Belief& hold, const InferredHold& grant) const {
    const std::string lease = fmt::format("{} lease on {}", format_rounded(grant.lease), hold.lock);
    for (const FaultSpan& fault : record_.faults) {
      const bool delays_holder = std::ranges::count(fault.targets, holder(hold)) > 0 &&
                                 fault.from <= grant.lost_at &&
                                 fault.to >= grant.lost_at - grant.lease;
      if (!delays_holder || blame_.is_cleared(fault)) continue;
      return {Assumption::awake_holder, source_of(record_.faults, fault),
              fmt::format("{}'s {} expired", holder(hold), lease), "Lease expired during a fault",
              std::string(conditional_write_fix)};
    }
    return {Assumption::work_fits_the_lease, source_of(record_.beliefs, hold),
            fmt::format("{} worked for {}, longer than its {}", holder(hold),
                        format_rounded(hold.to - hold.from), lease)};
  }

  /// Why the locks did not keep the two updates apart.
  Reason gap_in_locking(const DataRace& race) const {
    const Belief* const first = hold_around(*race.first_read, race.first_write->sent);
    const Belief* const second = hold_around(*race.second_read, race.second_write->sent);
    const std::string& object = race.first_write->object;
    if (first == nullptr || second == nullptr) {
      const WireStatement& unlocked = *(first == nullptr ? race.first_read : race.second_read);
      return {.clause =
                  fmt::format("{} read and then wrote {} without a lock", unlocked.client, object),
              .title = "Update without a lock",
              .fix =
                  "Hold a lock from before the read until after the write, or update the value in "
                  "one statement."};
    }
    if (first->lock != second->lock) {
      return different_keys({}, {holder(*first), first->lock}, {holder(*second), second->lock});
    }
    if (first->from < second->to && second->from < first->to) {
      if (auto reason = lost_grant(*first, *second)) return *reason;
      return {.assumption = Assumption::holders_told_apart,
              .clause = fmt::format("two tasks of {} shared one acquisition of {}", holder(*first),
                                    first->lock)};
    }
    if (race.second_read->sent < second->from) {
      Reason reason{.clause = fmt::format("{} read {} before it acquired {}", holder(*second),
                                          object, second->lock),
                    .title = "Read before the lock was acquired",
                    .fix = "Read the data after acquiring the lock."};
      show(reason, second->from, holder(*second), "acquires " + second->lock, "too late");
      return reason;
    }
    const bool is_same_replica = holder(*first) == holder(*second);
    return released_too_early(*first, *race.first_write,
                              is_same_replica ? "its next task" : holder(*second));
  }

  Reason released_too_early(const Belief& hold, const WireStatement& write,
                            const std::string& next) const {
    const bool lacks_commit = write.sent < hold.to;
    Reason reason{
        .clause = fmt::format(
            "{} released {} before it {} {}, so {} read the old value", holder(hold), hold.lock,
            lacks_commit ? "committed its write to" : "wrote", write.object, next),
        .title =
            lacks_commit ? "Lock released before the commit" : "Lock released before the write",
        .fix = fmt::format("Release the lock only after the {}.",
                           lacks_commit ? "transaction is committed" : "write is complete")};
    show(reason, hold.to, holder(hold), "releases " + hold.lock, "too early");
    if (lacks_commit) show(reason, write.committed, write.client, "COMMIT");
    return reason;
  }

  Reason repeated_work(const WireStatement& first, const WireStatement& second) const {
    const Belief* const one = hold_around(first);
    const Belief* const other = hold_around(second);
    Reason reason{
        .clause = fmt::format("{} repeated the work that {} had done", second.client, first.client),
        .title = "Job ran twice",
        .fix =
            "Make the job idempotent: record its key under a unique constraint, in the same "
            "transaction as its effect."};
    if (one != nullptr && other != nullptr && one->lock != other->lock) {
      reason = different_keys({}, {holder(*one), one->lock}, {holder(*other), other->lock});
    } else if (one != nullptr && other != nullptr && one != other) {
      if (auto lost = other->from < one->to ? lost_grant(*one, *other) : std::nullopt) {
        reason = *lost;
      } else if (one->end == BeliefEnd::released) {
        reason.clause = fmt::format(
            "{} released {} after its work, so {} acquired it and did the same work again",
            holder(*one), one->lock, holder(*other));
        reason.fix =
            "A lock does not remember that the work was done. Keep the key until it expires, or "
            "check under the lock whether the job has run.";
        show(reason, one->to, holder(*one), "releases " + one->lock);
      }
      show(reason, other->from, holder(*other), "acquires " + other->lock);
    }
    show(reason, first);
    show(reason, second, "again");
    return reason;
  }

  Reason failed_invariant() const {
    const InvariantResult& result =
        *std::ranges::find(log_.invariants, Status::violated, &InvariantResult::status);
    const std::vector<const WireStatement*> writes = writes_behind_invariants(record_);
    std::vector<const WireStatement*> repeated;
    std::ranges::copy_if(writes, std::back_inserter(repeated), [&](const WireStatement* write) {
      return writes_item(event_of(record_, *write), result.duplicate);
    });
    std::optional<DataRace> race = find_data_race(record_, repeated.size() < 2 ? writes : repeated);
    // The value that went wrong may be derived from one in another table.
    if (!race && repeated.size() < 2) race = find_data_race(record_, committed_writes(record_));
    if (race) {
      Reason reason = gap_in_locking(*race);
      show(reason, *race->first_read);
      show(reason, *race->first_write);
      show(reason, *race->second_read, "stale");
      show(reason, *race->second_write, repeated.size() < 2 ? "update lost" : "again");
      return reason;
    }
    if (repeated.size() >= 2) return repeated_work(*repeated[0], *repeated[1]);
    return unexplained(writes);
  }

  /// Shows the writes before the fault that is needed, or else the last ones.
  Reason unexplained(std::vector<const WireStatement*> writes) const {
    constexpr std::size_t shown = 5;
    Reason reason{
        .clause = "the data violated the invariant, but Lockstep found no race between two updates",
        .title = "Invariant failed",
        .fix = "Check the writes that are shown. The timeline has all statements."};
    const auto fault = std::ranges::find_if(
        record_.faults, [&](const FaultSpan& one) { return blame_.is_needed(one); });
    if (fault != record_.faults.end()) {
      std::erase_if(writes, [&](const WireStatement* write) { return write->sent > fault->from; });
      const bool is_replica = std::ranges::count(record_.processes, fault->targets.front()) > 0;
      if (fault->kind == "crash" && is_replica) {
        reason.clause = "its work was left half done";
        reason.fix =
            "Make the writes that belong together in one transaction, and retry work that was "
            "interrupted. If a queue retries it only after a timeout, make settle longer than "
            "that.";
      } else if (fault->kind == "crash") {
        reason.clause = "work that was under way or not yet on disk was lost";
        reason.fix =
            "Make the service sync its data before it replies, and make the writes that belong "
            "together in one transaction.";
      }
    }
    for (std::size_t i = writes.size() - std::min(writes.size(), shown); i < writes.size(); ++i) {
      show(reason, *writes[i], {}, Importance::important);
    }
    return reason;
  }

  Reason broken_replica() const {
    const ReplicaRecovery& recovery = log_.recovery;
    Reason reason{.clause = fmt::format("{} served no request afterwards: {}",
                                        recovery.broken_replica, recovery.symptom),
                  .title = "Replica does not recover",
                  .fix = "Reconnect after an error, and replace broken connections in the pool."};
    const auto error = std::find_if(
        log_.statements.rbegin(), log_.statements.rend(), [&](const WireStatement& one) {
          return one.client == recovery.broken_replica && one.sent > record_.healed_at;
        });
    if (error == log_.statements.rend() || !error->failed) return reason;
    reason.fix = fmt::format("Handle the error \"{}\".", shortened(error->reply, 100));
    show(reason, *error, "fails");
    return reason;
  }

  const Record& record_;
  const ApplicationLog& log_;
  const Failure& failure_;
  Blame blame_;
};

}  // namespace

std::optional<Reason> application_reason(const Outcome& outcome, const Failure& failure) {
  if (!outcome.record.application.is_deployment) return std::nullopt;
  return ApplicationFailure(outcome, failure).explain();
}

}  // namespace lockstep::reports
