// The sentences and the fixes for each Cause. A fix is listed only if the cause implies it.
#include <fmt/args.h>
#include <fmt/format.h>

#include <algorithm>

#include "findings/diagnosis/cause/cause.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

struct AnomalyWords {
  Anomaly anomaly;
  std::string_view id;
  std::string_view title;
  std::string_view sentence;  // empty if the mechanism says it all
};

constexpr AnomalyWords anomaly_words[] = {
    {Anomaly::lost_update, "lost-update", "Lost update",
     "{a} read {object}, {b} changed it, and {a} then overwrote that change"},
    {Anomaly::double_insert, "double-insert", "Double insert",
     "{a} and {b} both found no row in {object}, and both inserted one"},
    {Anomaly::stale_cache, "stale-cache-entry", "Stale cache entry",
     "{a} read {object} before {b}'s change took effect, and wrote {target} after {b} had "
     "invalidated or replaced it"},
    {Anomaly::write_skew, "write-skew", "Write skew",
     "{a} and {b} each wrote, and each had a read that missed the other's write to {either}"},
    {Anomaly::check_then_act, "check-then-act", "Check-then-act race",
     "{a} read {object}, {b} changed it, and {a} then wrote {target} without seeing that change"},
    {Anomaly::double_use, "double-use", "Used twice",
     "{a} and {b} both read one row of {object}, and both deleted it. {a}'s DELETE found no row, "
     "but it continued"},
    {Anomaly::file_race, "", "Race",
     "{a} read {object}, {b} changed it, and {a} then wrote it in another transaction"},
    {Anomaly::write_order, "write-order", "Writes in opposite orders",
     "{a} came before {b} at {object}, but overwrote {target} after it"},
    {Anomaly::read_skew, "read-skew", "Read skew",
     "one read of {a} saw {b}'s change of {target}, but another missed its change of {object}"},
    {Anomaly::dependency_cycle, "dependency-cycle", "Dependency cycle", "{cycle}"},
    {Anomaly::interrupted_job, "interrupted-job", "Interrupted job",
     "{a}'s {done} took effect, but its {omitted} never did"},
    {Anomaly::repeated_side_effect, "repeated-side-effect", "Repeated side effect",
     "{a}'s {effect} took effect, and {b} did it again"},
    {Anomaly::unknown_outcome, "unknown-outcome", "Unknown outcome",
     "{a}'s {effect} took effect, but {a} got no confirmation, and continued with {next}"},
    {Anomaly::false_success, "false-success", "False success",
     "{a} answered {reply}, although its {omitted} never took effect"},
    {Anomaly::lost_write, "lost-write", "Lost write",
     "{server} had confirmed a write to {object}, but no longer had it after its restart"},
    {Anomaly::two_holders, "two-holders", "Two holders", ""},
    {Anomaly::deadlock, "deadlock", "Deadlock",
     "{a} and {b} each waited for a lock that the other one held"},
    {Anomaly::starvation, "starvation", "Starvation", ""},
};

struct MechanismWords {
  Mechanism mechanism;
  std::string_view id;
  std::string_view sentence;
  std::string_view fix{};  // If it is empty, the anomaly and the stores decide.
  std::optional<Assumption> assumption{};
};

constexpr std::string_view owner_check_fix =
    "Compare the owner and delete the lock in one atomic step, such as a script or a conditional "
    "statement.";

constexpr MechanismWords mechanism_words[] = {
    {Mechanism::no_lock, "no-lock", "neither held a lock"},
    {Mechanism::one_lock, "one-lock", "{holder} held {lock}, but {rival} took no lock"},
    {Mechanism::refused, "refused", "{holder} did not get {lock}, but it continued anyway",
     "Check the result of the acquire call. Do not enter the critical section if it failed or "
     "timed out.",
     Assumption::granted_first},
    {Mechanism::no_majority, "no-majority",
     "{holder} acted as the holder with {votes} of {servers} servers, which is no majority",
     "Enter the critical section only if more than half of the servers have granted the lock.",
     Assumption::granted_first},
    {Mechanism::statement_lock, "statement-lock",
     "{holder} locked {lock} outside a transaction, so the lock ended with that statement",
     "Begin a transaction before the statement that locks, and commit it after the write."},
    {Mechanism::shared_mode, "shared-mode", "both held {lock} in shared mode",
     "Take the lock in exclusive mode."},
    {Mechanism::different_locks, "different-locks",
     "{holder} locked {lock} and {rival} locked {other_lock}, and different locks do not exclude "
     "each other",
     "Make all clients use the same lock for the same data.", Assumption::no_more_than_there_is},
    {Mechanism::read_before_lock, "read-before-lock", "{holder} read it before it acquired {lock}",
     "Read the data after acquiring the lock."},
    {Mechanism::snapshot_before_lock, "snapshot-before-lock",
     "{holder}'s transaction had taken its snapshot before it acquired {lock}",
     "Use READ COMMITTED for this transaction, or acquire the lock before it begins."},
    {Mechanism::released_before_write, "released-before-write",
     "{holder} released {lock} before its write",
     "Release the lock only after the write is committed."},
    {Mechanism::released_before_commit, "released-before-commit",
     "{holder} released {lock} before it committed its write",
     "Release the lock only after the transaction is committed."},
    {Mechanism::shared_grant, "shared-grant",
     "both acquired {lock} on the same connection, for which it is reentrant",
     "Use one connection from the acquire call until the release, and let nothing else use it in "
     "that time.",
     Assumption::holders_told_apart},
    {Mechanism::not_atomic, "not-atomic", "both took the lock",
     "Make the write conditional on what was read, or check and acquire in one atomic command.",
     Assumption::found_and_taken_at_once},
    {Mechanism::skipped_queue, "skipped-queue",
     "{holder} took the lock as soon as the entry before its own was gone, but {rival} was still "
     "ahead in the queue {lock}",
     "List the queue again after waking, and take the lock only if your entry is the first.",
     Assumption::granted_first},
    {Mechanism::write_failed, "write-failed", "{holder} acted as the holder anyway",
     "Check the result of each call that creates or writes the lock file. If one fails, remove "
     "what was written, and stay out of the critical section.",
     Assumption::granted_first},
    {Mechanism::duplicate_key, "duplicate-key",
     "a constraint rejected {holder}'s row, so the stored data is right",
     "No lock is needed. Treat the duplicate key as a row that exists already, and answer as for a "
     "repeated request."},
    {Mechanism::expired, "expired", "{holder}'s {lease} on {lock} expired during its work", "",
     Assumption::work_fits_the_lease},
    {Mechanism::expired_before_work, "expired", "the lease expired before {holder} began its work",
     "", Assumption::awake_holder},
    {Mechanism::taken_over, "taken-over",
     "{rival} took {lock} over while {holder} was still working", "", Assumption::lease_as_asked},
    {Mechanism::renewal_failed, "renewal-failed",
     "{holder} continued to work after its lease had expired",
     "Retry a failed renewal, and stop the work before the lease expires.",
     Assumption::holder_learns_in_time},
    {Mechanism::renewal_stopped, "renewal-stopped",
     "{holder} stopped renewing its lease while it continued to work",
     "Keep renewing the lease until the work has ended, also during shutdown and after errors.",
     Assumption::holder_learns_in_time},
    {Mechanism::own_release, "own-release", "{holder} still acted as the holder",
     "Send no release while the lock is in use, or stop the work first.",
     Assumption::holder_learns_in_time},
    {Mechanism::foreign_release, "foreign-release",
     "{remover} deleted {lock} while {holder} held it", owner_check_fix,
     Assumption::release_of_its_own},
    {Mechanism::release_after_expiry, "release-after-expiry",
     "{holder}'s {lease} on {lock} expired, and its release then deleted {rival}'s lock",
     owner_check_fix, Assumption::release_of_its_own},
    {Mechanism::file_deleted, "file-deleted",
     "{remover} deleted {lock} while {holder} had it open, so {rival} created and locked a new "
     "file with the same name",
     "Do not delete the lock file. Unlock and close it, and leave it in place.",
     Assumption::release_of_its_own},
    {Mechanism::disconnected, "disconnected",
     "{holder}'s lock ended with its connection, but it continued to work", "",
     Assumption::holder_learns_in_time},
    {Mechanism::forgotten, "forgotten", "{server} no longer knew that {holder} held {lock}", "",
     Assumption::survives_restart},
    {Mechanism::reconnected, "reconnected",
     "{a} lost a transaction with its connection, and continued on a new connection",
     "After a lost connection, repeat the whole transaction, and not only its last statement."},
    {Mechanism::outside_transaction, "outside-transaction",
     "{a} wrote on a second connection, outside the transaction that was rolled back",
     "Send all of these writes on the connection that has the transaction."},
    {Mechanism::unrecorded, "unrecorded", "{a}'s {omitted} never took effect"},
    {Mechanism::failed_call, "failed-call",
     "{a} got no confirmation, although its call had arrived"},
    {Mechanism::never_released, "never-released", "{holder} acquired {lock} and never released it",
     "Release the lock on every path, also after an error or a canceled acquire.",
     Assumption::left_behind_ends},
    {Mechanism::holder_died, "holder-died", "{holder} left {lock} behind without an expiry", "",
     Assumption::left_behind_ends},
    {Mechanism::died_in_turn, "holder-died", "nothing removed what {holder} had left behind",
     "Give the lock an expiry, in the same request that takes it. If the store does not delete an "
     "expired lock, let waiters take it over.",
     Assumption::left_behind_ends},
    {Mechanism::unanswered_create, "unanswered-create",
     "{holder} never used or deleted what it had written, which blocks the lock",
     "Choose a unique owner value before the request. After a lost reply, look for that value, and "
     "use or delete your own lock or queue entry.",
     Assumption::left_behind_ends},
    {Mechanism::kept_renewing, "kept-renewing",
     "{holder} kept renewing {lock}, although it no longer used it",
     "Stop the renewal whenever the work ends, even if the release fails.",
     Assumption::left_behind_ends},
    {Mechanism::release_failed, "release-failed", "the lock stayed taken", "",
     Assumption::left_behind_ends},
    {Mechanism::release_in_failed_transaction, "release-in-failed-transaction",
     "its transaction had failed before, so {holder} kept the lock",
     "Roll the transaction back before the release, or use a lock that ends with the transaction.",
     Assumption::left_behind_ends},
    {Mechanism::release_on_other_connection, "release-on-other-connection",
     "the first session kept the lock",
     "Use one session from the acquire call until the release, without a pooler in transaction "
     "mode. Or use a lock that ends with its transaction.",
     Assumption::left_behind_ends},
    {Mechanism::same_error, "same-error",
     "{server} answered every later {request} of {a} with \"{error}\"", "",
     Assumption::somebody_succeeds},
    {Mechanism::stopped_asking, "stopped-asking",
     "{a} kept waiting for the lock, but it had stopped sending requests, so it waited within its "
     "own process{connections}",
     "", Assumption::somebody_succeeds},
    {Mechanism::lost_request, "lost-request",
     "{a} kept waiting for the reply to its {request}, although {server} had gone down without "
     "closing the connection",
     "Give each request a timeout, and try again on a new connection when it expires.",
     Assumption::somebody_succeeds},
};

constexpr std::string_view stale_holder_fix =
    "Make each write depend on what was read, or on a fencing token, so that a stale holder "
    "changes nothing.";

struct FixRow {
  std::vector<Anomaly> anomalies;
  std::vector<Stores> stores;
  std::string_view fix;
  Mechanism only_for = Mechanism::none;
};

/// These make the store enforce the rule, so they need no lock.
const std::vector<FixRow>& data_fixes() {
  using enum Anomaly;
  static const std::vector<FixRow> rows = {
      {{lost_update, check_then_act},
       {Stores::sql_row},
       "Read the row of {object} with SELECT ... FOR UPDATE, in the same transaction as the write.",
       Mechanism::no_lock},
      {{double_use},
       {Stores::sql_row, Stores::sql},
       "Check how many rows were deleted: delete the row of {object} first, in one transaction "
       "with the other writes, and go on only if that removed one.",
       Mechanism::no_lock},
      {{double_insert},
       {Stores::sql_key},
       "Add a unique index on {object} for {key}, and treat a duplicate key as a row that exists "
       "already.",
       Mechanism::no_lock},
      {{interrupted_job}, {Stores::redis}, "Send these writes in one MULTI or one Lua script."},
      {{lost_update},
       {Stores::mongodb},
       "Change the document of {object} with an operator such as $inc. Or put the value that was "
       "read into the update's filter, and retry if nothing matches.",
       Mechanism::no_lock},
      {{interrupted_job},
       {Stores::mongodb},
       "Make all writes of this request or job in one transaction, which needs a replica set."},
      {{repeated_side_effect},
       {Stores::mongodb},
       "Store the job's ID in the same {effect}. In an update, $push it to an array, filter on "
       "that array with $ne, and do not upsert. In an insert, give it a unique index, and treat a "
       "duplicate key as success."},
      {{read_skew}, {Stores::message_then_sql}, "Write to {target} only after the commit."},
      {{read_skew},
       {Stores::sql},
       "Make both reads in one statement, or in one REPEATABLE READ transaction."},
      {{interrupted_job},
       {Stores::sql},
       "Make all writes of this request or job in one transaction, so that an interruption undoes "
       "them."},
      {{interrupted_job},
       {Stores::queue},
       "Move the job to a processing list with BLMOVE, and remove it after the work. Requeue what "
       "a dead worker has left there, and make the work idempotent."},
      {{interrupted_job},
       {Stores::sql_then_message},
       "Use a transactional outbox: store the message in the same transaction, and let a relay "
       "send it and then mark it as sent."},
      {{interrupted_job},
       {Stores::marker_then_sql},
       "Keep the marker in the SQL database, under a unique key, and insert it in the same "
       "transaction as the work."},
      {{repeated_side_effect},
       {Stores::http},
       "Send an idempotency key that is the same in every attempt at one job, so that the receiver "
       "can ignore the repetition. It must support that, as a stub does with "
       "`idempotency_header`."},
      {{repeated_side_effect},
       {Stores::sql},
       "Insert the job's ID under a unique key, in the same transaction as the {effect}. Skip the "
       "work if the ID is there."},
      {{repeated_side_effect},
       {Stores::redis},
       "In one Lua script, add the job's ID to a set, and do the {effect} only if the ID is new."},
  };
  return rows;
}

const std::vector<FixRow>& lock_fixes() {
  using enum Anomaly;
  static const std::vector<FixRow> rows = {
      {{deadlock}, {Stores::sql}, "Retry the whole transaction if it fails with a deadlock."},
      {{deadlock},
       {Stores::sql_row},
       "Take the locks in the same order everywhere, for example sorted by key."},
      {{two_holders},
       {Stores::files},
       "Lock the file with flock, which ends with its holder, and never delete it. A file cannot "
       "be checked and deleted in one step.",
       Mechanism::foreign_release},
      {{starvation},
       {Stores::redis},
       "Set the lock and its expiry in one command, so that an abandoned lock expires."},
  };
  return rows;
}

/// The first row that fits; null if there is none.
const FixRow* fix_row_for(const Cause& cause) {
  for (const std::vector<FixRow>* rows : {&data_fixes(), &lock_fixes()}) {
    for (const FixRow& row : *rows) {
      if (std::ranges::count(row.anomalies, cause.anomaly) > 0 &&
          std::ranges::count(row.stores, cause.stores) > 0 &&
          (row.only_for == Mechanism::none || row.only_for == cause.mechanism))
        return &row;
    }
  }
  return nullptr;
}

std::string filled(std::string_view text, const Cause& cause) {
  const Unit* const a = cause.units.empty() ? nullptr : cause.units.front();
  const Unit* const b = cause.units.size() > 1 ? cause.units[1] : a;
  std::map<std::string, std::string> facts = cause.facts;
  facts.insert({{"a", label_of(cause, a)},
                {"b", label_of(cause, b)},
                {"lock", "the lock"},
                {"holder", label_of(cause, cause.holder)},
                {"rival", label_of(cause, cause.holder == a ? b : a)}});
  fmt::dynamic_format_arg_store<fmt::format_context> values;
  for (const auto& [name, value] : facts) values.push_back(fmt::arg(name.c_str(), value));
  return fmt::vformat(text, values);
}

}  // namespace

std::string label_of(const Cause& cause, const Unit* unit) {
  if (unit == nullptr) return "";
  if (const auto label = cause.labels.find(unit); label != cause.labels.end()) return label->second;
  char letter = 'a';
  int on_node = 0;
  for (const Unit* other : cause.units) {
    if (other->node != unit->node) continue;
    ++on_node;
    if (other < unit) ++letter;  // Investigation::units is sorted by time.
  }
  return on_node > 1 ? unit->node + "/" + letter : unit->node;
}

void put_into_words(const Cause& cause, Reason& reason) {
  const AnomalyWords& what =
      *std::ranges::find(anomaly_words, cause.anomaly, &AnomalyWords::anomaly);
  const auto* const found =
      std::ranges::find(mechanism_words, cause.mechanism, &MechanismWords::mechanism);
  const MechanismWords why = found == std::end(mechanism_words) ? MechanismWords{} : *found;
  reason = {.assumption = why.assumption,
            .clause = filled(why.sentence, cause),
            .title = std::string(what.title)};
  if (!what.sentence.empty()) {
    const std::string second = reason.clause.empty() ? "" : ". " + sentence_case(reason.clause);
    reason.clause = fmt::format("{}: {}{}", what.title, filled(what.sentence, cause), second);
  }
  if (!cause.deviation.empty())
    reason.clause = cause.deviation + ". " + sentence_case(reason.clause);
  const FixRow* const row = fix_row_for(cause);
  constexpr Mechanism lost_grants[] = {Mechanism::expired, Mechanism::expired_before_work,
                                       Mechanism::taken_over, Mechanism::disconnected,
                                       Mechanism::forgotten};
  std::string_view fix = why.fix;
  if (row != nullptr &&
      (fix.empty() || row->only_for != Mechanism::none || cause.anomaly == Anomaly::starvation))
    fix = row->fix;
  const bool is_stale = std::ranges::count(lost_grants, cause.mechanism) > 0;
  if (is_stale) fix = stale_holder_fix;
  if (cause.has_specific_fix) reason.fix = filled(fix, cause);
  reason.fix_kind = is_stale && cause.has_specific_fix ? FixKind::fencing : FixKind::none;
  reason.anomaly = what.id;
  reason.mechanism = why.id;
}

}  // namespace lockstep
