#pragma once
// The page of what others recorded: the answer in words, and the picture and the chart that runs
// have.

#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::reports {

struct RecordingTold {
  /// Who held what and when, as beliefs; its times count from `begins`.
  Outcome outcome{};
  std::string names{};               // of the files
  std::string answer{};              // "api-1 and api-2 both held orders from ..."
  std::vector<std::string> notes{};  // what was taken for what
  std::string begins{};   // what 0 s is, in the files' own words; empty: their times count so
  std::string words{};    // all that the command said
  std::string command{};  // and how it was called
};

/// One self-contained file of HTML.
std::string recording_page(const RecordingTold& recording);

}  // namespace lockstep::reports
