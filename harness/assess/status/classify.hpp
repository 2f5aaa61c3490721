#pragma once
// Decides whether a failing run shows a bug, or a limit that every lock of this type has.

#include <optional>
#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "findings/finding_kind.hpp"
#include "harness/assess/status/holder_conduct.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// Stands in for a property if a program died, or a plugin crashed.
inline constexpr std::string_view program_error_property = "program-error";

struct Symptom {
  FindingKind kind{};
  /// Stable. A bug is named after what goes wrong ("stuck-lock"), and a risk after its condition.
  std::string id;
  std::string property;  // the violation to explain

  friend bool operator==(const Symptom&, const Symptom&) = default;
};

/// Returns the most serious symptom of a run of this trial, or of a shrunk version of it.
std::optional<Symptom> classify(const Outcome& outcome, const Trial& trial, const LockType& type);

/// The bug or risk of a violation that the user requires not to happen, and for which classify()
/// returns only a note or nothing.
Symptom classify_required(const Outcome& outcome, const Verdict& violation, const Trial& trial,
                          const LockType& type);

/// What makes two holders a bug, if the run's faults would otherwise excuse them.
std::optional<Misconduct> misconduct_behind(const Outcome& outcome, const Trial& trial,
                                            const LockType& type);

/// Whether `a` is a better example of a finding than `b`, because it shows worse damage.
bool shows_more_damage(const Symptom& a, const Symptom& b);

}  // namespace lockstep::assess
