#pragma once
// Selects the failure of a run that the diagnosis explains, and recognizes it in other runs.

#include <optional>
#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep {

/// The name in Outcome::kept_for of a client program that exited with an error.
constexpr std::string_view program_error_property = "program-error";

/// Points into the outcome. Exactly one of `verdict` and `error` is set.
struct Failure {
  std::string property;
  const Verdict* verdict = nullptr;
  const ProgramError* error = nullptr;
  std::optional<Incident> incident{};  // the two holds behind it, if there are such
  /// The period in which it developed. A fault that begins after `to` cannot be its cause.
  WorldTime from{};
  WorldTime to{};
};

/// Returns the first property in Outcome::kept_for that failed, or else the worst data damage, or
/// else the first violation.
std::optional<Failure> failure_to_explain(const Outcome& outcome);

/// Whether `other` violates the same property in the same way. Times and clients may differ.
bool recurs_in(const Failure& failure, const Outcome& other);
/// Whether `other` violates the same property in any way, and not only in a later pair of holds.
bool recurs_as_early_in(const Failure& failure, const Outcome& other);

}  // namespace lockstep
