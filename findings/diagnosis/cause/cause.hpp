#pragma once
// The cause of a failure of real programs, as data. cause_words.cpp turns it into sentences, and
// cause_steps.cpp into evidence. docs/diagnosis.md describes the method.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "checker/work/conflicts.hpp"
#include "checker/work/damaged_objects.hpp"
#include "checker/work/units.hpp"
#include "findings/diagnosis/blame.hpp"

namespace lockstep {

/// Why nothing prevented it.
enum class Mechanism : std::uint8_t {
  none,
  // No lock ordered two units.
  no_lock,
  one_lock,
  refused,
  no_majority,
  statement_lock,
  shared_mode,
  different_locks,
  read_before_lock,
  snapshot_before_lock,
  released_before_write,
  released_before_commit,
  shared_grant,
  not_atomic,
  skipped_queue,
  write_failed,
  duplicate_key,
  // A grant ended early.
  expired,
  expired_before_work,
  taken_over,
  renewal_failed,
  renewal_stopped,
  own_release,
  foreign_release,
  release_after_expiry,
  file_deleted,
  disconnected,
  forgotten,
  // Work was cut short, or done again.
  reconnected,
  outside_transaction,
  unrecorded,
  failed_call,
  // A client cannot get a lock.
  never_released,
  holder_died,
  died_in_turn,
  unanswered_create,
  kept_renewing,
  release_failed,
  release_in_failed_transaction,
  release_on_other_connection,
  same_error,
  stopped_asking,
  lost_request
};

/// Where the accesses went, as far as that decides which fix works.
enum class Stores : std::uint8_t {
  other,
  sql_row,  // one SQL database, and a row that the read found
  sql_key,  // one SQL database, and a key that both units looked for and inserted
  sql,      // one SQL database
  redis,    // one Redis database
  mongodb,
  sqlite,  // one SQLite file, whose tables and rows are unknown
  files,
  http,
  queue,             // the job was removed from a queue
  sql_then_message,  // a commit, and a message to another store
  message_then_sql,
  marker_then_sql  // a key that marks the work as done, and the work in an SQL database
};

struct Cause {
  Anomaly anomaly = Anomaly::unknown;
  Mechanism mechanism = Mechanism::none;
  Stores stores = Stores::other;
  std::vector<const Unit*> units{};  // {a} and {b} of the sentences come first
  /// The unit that {holder} stands for. {rival} is the other one.
  const Unit* holder = nullptr;
  std::map<std::string, std::string> facts{};   // the other placeholders, such as {object}
  std::map<const Event*, std::string> marks{};  // the deciding events; a mark may be empty
  std::vector<const Event*>
      omitted{};                   // what the first unit never did, as it did it in the control
  std::vector<StoryStep> steps{};  // what no event shows, such as an expiry
  bool has_specific_fix = true;
  std::map<const Unit*, std::string> labels{};  // that replace those of label_of
  std::string deviation{};  // the clause for the first deviation, with which the cause starts
  const Event* acquire = nullptr;  // that keeps a lock stuck
};

/// What the search for a cause looks at.
struct FailedRun {
  const Outcome& outcome;
  const Failure& failure;
  std::vector<Unit> units = units_of(outcome.record);
  Blame blame{outcome, failure};
  std::set<std::string> checked = damaged_objects(outcome);

  /// Whether the damage is in this object, or may be so in a way that cannot be seen.
  bool is_checked(const Touch& touch) const {
    return checked.empty() || checked.contains(data_name_of(touch));
  }

  const Record& record() const { return outcome.record; }
  const EventLog& log() const { return *outcome.record.events; }
};

struct LockHistory;

/// The cause has no mechanism yet.
Cause cause_of(const Conflict& conflict);

// Each of these returns Anomaly::unknown if the events do not establish a cause.

/// These two name what Outcome::experiment has established. Without a name, the units remain.
Cause cause_of_race(const FailedRun& run);
Cause cause_of_interruption(const FailedRun& run);
/// Whether a cause may rest on the grants that Lockstep has inferred.
bool are_grants_known(const FailedRun& run);
/// Why two clients held a lock. `recorded` is what the simulated service's own record says.
Cause cause_of_two_holders(const FailedRun& run, const LockHistory& history,
                           const Reason& recorded);
/// One of the two holders left a queue of ZooKeeper or etcd before its turn.
Cause cause_of_skipped_queue(const FailedRun& run, const Belief& first, const Belief& second);
/// Why a client never got a lock, or never served a request again.
Cause cause_of_waiting(const FailedRun& run);
/// The request at which a stuck client fails or waits; null if no client has sent any.
const Event* last_request_of_waiter(const FailedRun& run);
Cause cause_of_database_deadlock(const FailedRun& run);

/// The units that had the first item which an invariant lacks. It has no name, and may be empty.
Cause trail_of_missing_item(const FailedRun& run);

/// Why data was damaged, with the window and the evidence. Only an experiment gives a cause.
Reason damage_reason(const FailedRun& run);

/// The name of a unit in sentences: its node, with a letter if the cause has several units there.
std::string label_of(const Cause& cause, const Unit* unit);
/// Sets the clause, title, fix, anomaly and assumption.
void put_into_words(const Cause& cause, Reason& reason);
std::vector<StoryStep> steps_of(const Cause& cause, const Outcome& outcome);
/// The text of a step fits on one line of the terminal with this many columns.
constexpr std::size_t step_columns = 54;
StoryStep step_of(const Event& event, const std::string& lane, const Outcome& outcome,
                  std::size_t line_columns = step_columns);
/// "UPDATE on orders", "POST /charges" or "release of the lock job".
std::string statement_name(const Event& event, const EventLog& log);

}  // namespace lockstep
