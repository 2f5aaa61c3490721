#pragma once
// Summarizes a run in a severity, a short title and one sentence.

#include <string>

#include "core/outcome.hpp"
#include "findings/diagnosis/severity.hpp"

namespace lockstep::reports {

struct Summary {
  Severity severity{};
  bool undecided = false;  // no violation was found, but some checks were inconclusive
  std::string title;       // "2 updates lost"
  std::string text;        // "client-1 was paused for 12 s, and its 10 s lease expired."
};

/// For a failing run, this is the headline of its diagnosis.
Summary summarize(const Outcome& outcome);

/// Returns the title as an HTML badge that shows the severity.
std::string summary_badge(const Summary& summary);

}  // namespace lockstep::reports
