#pragma once
// The HTML page for an imported log or history: the result, the picture and the chart.

#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::reports {

struct RecordingReport {
  /// The holds, as beliefs. Times are relative to `begins`.
  Outcome outcome{};
  std::string names{};               // the names of the input files
  std::string answer{};              // "api-1 and api-2 both held orders from ..."
  std::vector<std::string> notes{};  // how the input was interpreted
  std::string begins{};   // the timestamp of 0 s as the files write it; empty if they start at 0
  std::string words{};    // the command's complete text output
  std::string command{};  // the command line
};

/// Returns a self-contained HTML file.
std::string recording_page(const RecordingReport& recording);

}  // namespace lockstep::reports
