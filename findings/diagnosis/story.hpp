#pragma once
// The events behind the failure that the diagnosis explains, in order of time.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "core/source_of.hpp"
#include "findings/diagnosis/assumption.hpp"

namespace lockstep {

/// What sort of thing a step of a story is.
enum class StepKind : std::uint8_t {
  acquired,   // a client began to believe
  fault,      // something was done to a node or a link
  resumed,    // a node runs again
  grant_end,  // the service ended a grant: expiry, eviction, loss of memory, release
  granted,    // the service granted the lock again
  sent,       // a client sent a write that arrived much later
  accepted,   // the resource accepted an access
  refused,    // the resource refused one
  elected,    // a server began to lead
  said,       // a real program wrote a line
  witness     // taken from the verdict, word by word
};
std::string_view name_of(StepKind kind);

using lockstep::Source;
std::string_view name_of(Source::Of of);

/// What a piece of a verdict's witness tells of the record; else the piece itself.
Source source_of(const Verdict& verdict, const Evidence& evidence);

/// "expired", "pause", "belief", ...: what sort of event that is, in a word of its own kind.
std::string event_kind(const Outcome& outcome, const Source& source);

/// What is wrong with a step, for code that acts on it. `StoryStep::mark` is for display only.
enum class StepFlag : std::uint8_t {
  none,
  stale_write,  // the resource accepted a write from a client that had lost the lock
  // The picture sets the following flags on steps that represent a verdict.
  no_progress,  // no client acquires the lock any more
  data_damage,  // the data was damaged
  overtaking,   // the lock was granted out of turn
  overdue,      // a grant outlives its lease
  silence       // a real program waits for a lock, and sends nothing
};

/// The short evidence of a diagnosis keeps the most important steps.
enum class Importance : std::uint8_t { context, useful, important, essential };

/// What the evidence of real programs knows about a step, beyond its short text.
struct StepDetail {
  std::string lane{};  // the unit of work: "app-1", or "app-1/b" if that node has several
  std::optional<std::size_t> event{};  // index into EventLog::events
  std::string request{};               // in full
  std::string reply{};
  std::string context{};  // "db-1, connection 4, transaction 17"
  std::string lock{};     // whose grant begins or ends here
  std::string holder{};   // the lane of that grant; "*" if it ends anybody's
  bool acquires = false;
  std::string object{};  // the data that it reads or writes
  bool writes = false;
  bool is_uncertain = false;  // that it belongs to this unit
  SourceLine code{};
  std::string meaning{};  // of a request that is hard to read: "releases the lock job"
  std::string server{};   // the node that receives the request or message
  std::optional<std::size_t> message{};  // its sending in Trace::entries, if it is no event
  std::uint64_t times = 1;               // This step stands for so many equal requests.
  /// From the frame that chose the request outwards. That frame may be in a lock library.
  std::vector<SourceLine> stack{};
  /// Orders the steps whose code a report shows, from 1 for the deciding one; 0 for the others.
  int code_rank = 0;
};

struct StoryStep {
  WorldTime at{};
  StepKind kind{};
  std::string who;
  std::string text;
  std::string mark{};  // what is wrong here, in two or three words; empty: nothing
  Source source{};     // what this sentence tells
  StepFlag flag = StepFlag::none;
  Importance importance = Importance::context;
  StepDetail detail{};
};

/// The fixes whose advice depends on the rest of the run.
enum class FixKind : std::uint8_t { other, fencing, atomic_acquire, none };

/// The mechanism of a failure.
struct Reason {
  std::optional<Assumption> assumption{};
  Source decisive{};               // the event that broke the assumption
  std::string clause{};            // names no fault: "client-1's 10 s lease expired"
  std::string title{};             // if empty, the assumption decides
  std::string fix{};               // if empty, `fix_kind` or else the assumption decides
  std::vector<StoryStep> steps{};  // evidence that the record and the verdict do not have
  FixKind fix_kind = FixKind::other;
  // The identifiers of a cause that was derived from the events of real programs.
  std::string anomaly{};
  std::string mechanism{};
  bool is_whole_story = false;      // Only the faults are missing from `steps`.
  std::vector<StoryStep> window{};  // see Diagnosis::window
  bool has_lock_history = false;    // see Diagnosis::has_lock_history
};

struct Story {
  std::size_t verdict = 0;  // index into Outcome::verdicts
  WorldTime at{};           // the instant of the violation
  WorldTime from{};         // the first and the last instant that the story needs
  WorldTime to{};
  std::string headline;  // one sentence
  std::vector<StoryStep> steps;
  std::string why;                         // the same as Diagnosis::cause
  std::optional<Assumption> assumption{};  // that broke; none: the record does not say
  std::optional<std::size_t> decisive{};   // index of the step with which it did
  std::string harm{};                      // what became of it, when it did no harm; else empty
  Reason reason{};
};

/// The story of the violation that failure_to_explain() selects; none when nothing was violated.
/// Strings are as in the outcome: escape them for where they go.
std::optional<Story> first_violation(const Outcome& outcome);

/// Two holds of one lock of which the second began before the first had had its last effect.
struct Incident {
  const Belief* first = nullptr;
  const Belief* second = nullptr;
  const ServiceEvent* ended = nullptr;    // how the first's grant ended at the service
  const ServiceEvent* granted = nullptr;  // the second's grant
};

/// The two holds behind a violation; none when it is of another sort.
std::optional<Incident> find_incident(const Record& record, const Verdict& verdict);

/// The hold, and the first one that began during it although it had no room; none without such.
std::optional<Incident> incident_of_hold(const Record& record, const Belief& hold);

/// "client-1"; "process 7" where the record has no name.
std::string client_name(const Record& record, std::int64_t process);

/// How many may hold at once: 1, but for semaphores.
std::int64_t permits_of(const Outcome& outcome);
/// It gives permits, be it only one.
bool is_semaphore(const Outcome& outcome);

/// Returns the lease, or zero if grants never expire or end with a session or a connection.
Duration lease_of(const Outcome& outcome);

/// The length of the sessions that its grants live by, zero where there are none.
Duration session_of(const Outcome& outcome);

/// Was the node down or paused at that instant? The span it was in, else null.
const NodeSpan* out_of_action(const Record& record, const std::string& node, WorldTime at);

}  // namespace lockstep
