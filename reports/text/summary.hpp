#pragma once
// What came of a run, for whoever has ten seconds: how bad it is, in a few words and in a sentence
// that names who did what.

#include <string>

#include "core/outcome.hpp"
#include "reports/diagnosis/severity.hpp"

namespace lockstep::reports {

struct Summary {
  Severity severity{};
  bool undecided = false;  // nothing is known to be wrong, and not all could be judged
  std::string title;       // "An update is lost"
  std::string text;        // "client-1 slept through the end of its lease. Its late write ..."
};

/// Tells the worst that happened, which is not always what happened first.
Summary upshot(const Outcome& outcome);

/// Its title as HTML, in a frame that says how bad it is.
std::string tag_of(const Summary& told);

}  // namespace lockstep::reports
