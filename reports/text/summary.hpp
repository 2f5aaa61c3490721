#pragma once
// Summarizes a run in a severity, a short title and one sentence.

#include <string>

#include "core/outcome.hpp"
#include "reports/diagnosis/severity.hpp"

namespace lockstep::reports {

struct Summary {
  Severity severity{};
  bool undecided = false;  // no violation was found, but some checks were inconclusive
  std::string title;       // "An update is lost"
  std::string text;        // "client-1 was paused for 12 s and its lease of 10 s ran out, so ..."
};

/// Describes the worst violation, which is not always the first one.
Summary summarize(const Outcome& outcome);

/// Returns the title as an HTML badge that shows the severity.
std::string summary_badge(const Summary& summary);

}  // namespace lockstep::reports
