#pragma once
// Decides from Outcome::counterfactuals which faults may be named as a cause. No other code puts a
// fault into the sentence of a cause.

#include <string>
#include <string_view>
#include <vector>

#include "findings/diagnosis/failure.hpp"

namespace lockstep {

class Blame {
 public:
  /// Both arguments must outlive this object.
  Blame(const Outcome& outcome, const Failure& failure) : outcome_(outcome), failure_(failure) {}

  /// A run without this fault did not have the failure.
  bool is_needed(const FaultSpan& fault) const;
  /// The failure is known to happen without this fault.
  bool is_cleared(const FaultSpan& fault) const;
  /// Returns `fault`, or null if it is null or cleared.
  const FaultSpan* suspect(const FaultSpan* fault) const;
  /// The first fault that began in that time and is not cleared, or null. Without `kind`, any fits.
  const FaultSpan* suspect_between(WorldTime from, WorldTime to, std::string_view kind = {}) const;
  bool needs_no_fault() const;
  /// Of a repeated run of programs that has fewer faults and lacks the failure; else null.
  const Record* passing_record() const;

  /// The needed faults that matter most, in order of time. `decisive` has priority.
  std::vector<const FaultSpan*> faults_to_name(const Source& decisive) const;
  /// Returns full sentences: the faults to name, and then the reason.
  std::string cause(const Reason& reason) const;

 private:
  const Counterfactual* run_without(const FaultSpan& fault) const;
  const Counterfactual* run_without_faults() const;
  bool prevents_failure(const Counterfactual& other) const;

  const Outcome& outcome_;
  const Failure& failure_;
};

/// Identifies a fault in Counterfactual::left_out: "client-1 was paused for 12 s (fault 2)".
std::string fault_label(const Outcome& outcome, const FaultSpan& fault);

/// Returns a clause in the past tense: "client-1 was paused for 12 s".
std::string describe_fault(const Outcome& outcome, const FaultSpan& fault);

/// Returns ", and again until 17.666 s" if overlapping pauses prolong this pause, or "".
std::string describe_prolonged_pause(const Record& record, const FaultSpan& fault);

}  // namespace lockstep
