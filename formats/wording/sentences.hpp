#pragma once
// Builds sentences from clauses.

#include <string>

#include "core/time.hpp"

namespace lockstep {

/// Formats a rounded duration: "12.4 s", "30 ms".
std::string format_rounded(Duration length);
/// Formats a time to wait: "45 s", "12 min", "3.5 h".
std::string format_wait(Duration length);

/// Capitalizes a clause that starts with an ordinary word. Names such as client-1 keep their case.
std::string sentence_case(std::string clause);

}  // namespace lockstep
