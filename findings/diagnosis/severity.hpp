#pragma once
// The four severities that all reports use. Only `harm` is shown in red.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep {

enum class Severity : std::uint8_t {
  fine,     // nothing was damaged
  warning,  // a client's view is wrong, which alone loses no data
  stuck,    // no client makes progress
  harm      // data was lost, or work was done twice
};
std::string_view name_of(Severity severity);

/// A short label, such as "two holders", and its severity.
struct Remark {
  Severity severity{};
  std::string text;
};

/// Returns the severity of a run that violates exactly these properties. Rejecting the current
/// holder does not count as data damage.
Severity severity_of(const std::vector<std::string>& violated);
/// True if a violation of `property` means that clients wait forever.
bool blocks_progress(std::string_view property);

/// Returns the violated property that means the worst data damage, or an empty string if none does.
std::string worst_harm(const std::vector<std::string>& violated);
std::vector<std::string> violated_by(const Outcome& outcome);

}  // namespace lockstep
