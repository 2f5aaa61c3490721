#pragma once
// Many runs summed up on a terminal.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/check_result.hpp"
#include "core/time.hpp"
#include "core/verdict.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "reports/text/answer.hpp"

namespace lockstep::reports {

/// What became of one property over all runs of a sweep.
struct SweepProperty {
  std::string property;
  bool claimed = true;  // The lock guarantees it, or it is about the data.
  std::uint64_t holds = 0;
  std::uint64_t unknown = 0;
  std::uint64_t violated = 0;
  std::optional<std::uint64_t> first_seed{};  // the smallest seed that violated it
  std::string odds{};            // how often, and how sure: "1.2% (0.98 to 1.5%)"; empty: not known
  std::uint64_t not_tested = 0;  // of `unknown`
  std::string why_not_tested{};  // the explanation of one such run; may be empty
  std::uint64_t open = 0;        // inconclusive runs in which it was claimed

  std::uint64_t inconclusive() const { return unknown - not_tested; }
};

struct SweepSummary {
  std::string what;  // "redis-setpx, counter workload, 3 clients, unfenced resource"
  std::uint64_t first_seed = 0;
  std::uint64_t last_seed = 0;
  std::uint64_t runs = 0;              // completed
  std::uint64_t earlier = 0;           // of these, runs that a campaign's file held already
  std::uint64_t failures = 0;          // ended early by a bug
  std::uint64_t given_up = 0;          // used up what they may use
  std::uint64_t diverged = 0;          // were another run the second time
  std::uint64_t overlapping_runs = 0;  // runs in which a fault met a hold
  bool with_faults = false;
  std::string tried{};              // the faults that were injected
  std::vector<std::string> gaps{};  // what was not tested, a phrase each
  std::string untested{};  // why the runs say nothing of what they did not violate; empty: they do
  bool interrupted = false;
  Duration simulated{};  // all runs together
  Duration wall{};
  std::vector<SweepProperty> properties;
  std::string first_failure{};  // "seed 7: what happened"; and so the others
  std::string first_given_up{};
  std::string first_divergence{};
  std::uint64_t program_errors = 0;  // runs in which a real program failed and was restarted
  std::string first_program_error{};
  bool uncontended = false;             // in no run did two clients or threads use the same lock
  std::string subject{};                // the name of the lock, or the command of a program
  std::vector<std::string> required{};  // --require; `properties` has each of them
  std::string untried{};                // the faults that the user left out
  std::string failure_bound{};          // "1.6%": the failure rate is lower, if no run failed
};

/// What the command knows about a sweep besides its counts.
struct SweepNotes {
  std::optional<Diagnosis> diagnosis{};  // of one failing run
  std::string explained_run{};           // full sentences that say which run that is
  std::string appendix{};                // complete lines about that run, for the full output
  std::vector<std::string> next{};       // how to test more after a pass
  std::string digest{};
};

/// The overall result. A required property that did not pass or fail makes it `unknown`.
Answer answer_of(const SweepSummary& sweep);

/// What all runs together say of a property.
CheckResult result_of(const SweepProperty& property, const SweepSummary& sweep);

/// "not tested: no fencing token was issued", of a property that no run tested.
std::string not_tested_text(const SweepProperty& property);

/// The seven columns that begin a property's row on a terminal.
std::string row_label(CheckResult result, bool colour);

/// Runs in a second of wall time, those of earlier left out; 0 when no time has passed.
std::uint64_t runs_per_second(const SweepSummary& sweep);

/// "seeds 1-200".
std::string seeds_told(const SweepSummary& sweep);

/// Why the counts say less than they seem to; a sentence each.
std::vector<std::string> doubts(const SweepSummary& sweep);

/// The result, the failed checks, the cause and the fix. A pass says what was not tested.
std::string tell(const SweepSummary& sweep, const TextOptions& options,
                 const SweepNotes& notes = {});

}  // namespace lockstep::reports
