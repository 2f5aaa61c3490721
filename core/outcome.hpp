#pragma once
// What run() gives back: plain data, from which every report is made.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/inspection.hpp"
#include "core/record.hpp"
#include "core/scenario.hpp"
#include "core/trace.hpp"
#include "core/verdict.hpp"

namespace lockstep {

struct Stats {
  std::uint64_t events = 0;    // steps of the simulator
  std::uint64_t messages = 0;  // frames and datagrams sent
  Duration simulated{};
  std::uint64_t holds = 0;           // times that a client believed it held a lock
  std::uint64_t faults_in_hold = 0;  // faults that were in force while some client held or waited
  std::uint64_t long_holds = 0;      // those of `holds` that outlasted a lease: it was renewed
  std::uint64_t takeovers = 0;       // grants of a lock that its last holder was not done with
  std::uint64_t shared_holds = 0;    // those of `holds` that were for reading
  bool uncontended = false;          // locks were held, but no two clients or threads used the same
};

/// A real program or server that ended with an error, although no fault had killed it. Repetitions
/// of the same error share one entry.
struct ProgramError {
  std::string node;         // the first node on which it happened
  bool server = false;      // the program is the lock service, not a client
  std::string ending;       // "exited with code 1"
  std::string text;         // its error message; empty if it printed none
  WorldTime at{};           // the first time
  std::uint64_t count = 1;  // on all nodes together
  bool fatal = false;       // it makes the run inconclusive, and Outcome::gave_up quotes it
  int signal = 0;           // the signal that killed the program; 0 if it exited
};

/// The likely reason why two runs of real programs differ.
struct Nondeterminism {
  std::string cause{};         // empty if none was found
  bool is_in_program = false;  // The program uses something that cannot be simulated.
};

/// The digest after every `interval` events, so that two runs can find their first difference.
struct Checkpoint {
  std::uint64_t events = 0;
  std::uint64_t digest = 0;
};

/// What became of the same run with one thing changed: what would have prevented a violation.
struct Counterfactual {
  std::string change;  // "without \"client-1 paused for 12 s\"", "with fence-all"
  std::vector<std::string> prevented{};  // properties violated in the run itself, and not in this
  std::vector<std::string> violated{};   // those that this one violates
  std::string sentence{};                // the event that made the difference; empty: none
  std::string left_out{};                // the one fault that it lacks; empty: none
  std::string fix{};                     // what its sibling does better; empty: it is none
  bool calm = false;                     // it lacks all of several faults
  std::optional<std::size_t> left_out_fault{};  // the index of `left_out` in Scenario::faults
  std::shared_ptr<const Record> record{};       // of that run, if it had real programs
};

/// The causes of Outcome::gave_up on which a decision depends.
enum class GiveUpReason : std::uint8_t {
  other,
  nothing_to_check,  // Only a comparison of several runs can check this application.
  spinning_thread,   // It may wait for another thread, which may come first with another seed.
  not_repeatable     // A program uses something that cannot be simulated.
};

struct Experiment;

struct Outcome {
  Scenario scenario;
  Record record;
  std::vector<Verdict> verdicts;
  std::uint64_t digest = 0;
  std::vector<Checkpoint> checkpoints;
  Stats stats;
  std::string failure;     // a bug of a lock or of ours ended the run early; empty: none
  std::string gave_up{};   // what ran out before the run was over; empty: nothing
  std::string diverged{};  // how a second run of the same Scenario differed; empty: nobody saw that
  Trace trace;             // empty unless asked for
  std::vector<Counterfactual> counterfactuals{};  // empty unless asked for
  /// Of a saved scenario, the properties that it is kept for: its story is about the first of them
  /// that broke.
  std::vector<std::string> kept_for{};
  std::vector<ProgramError> program_errors{};
  std::vector<std::string> program_warnings{};  // other problems with real programs, one each
  Nondeterminism nondeterminism{};              // only with RunOptions::find_nondeterminism
  std::vector<NodeLog> logs{};                  // of real programs; only with a trace
  std::map<std::size_t, CallStack> stacks{};    // by Event::index; empty unless asked for
  std::shared_ptr<const Experiment> experiment{};  // null unless asked for
  GiveUpReason gave_up_because = GiveUpReason::other;
  std::vector<CallStack> waiting_stacks{};  // of a client that has gone silent; with `stacks`
  /// The hold that makes the run a bug, as an index into Record::beliefs. It is explained instead
  /// of an earlier overlap that a fault excuses.
  std::optional<std::size_t> faulty_hold{};
};

}  // namespace lockstep
