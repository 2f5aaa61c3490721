#pragma once
// What the preparation of a test's HAR files and test commands has shown.

#include <string>
#include <vector>

#include "core/ledger.hpp"
#include "reports/assess/endpoint_coverage.hpp"

namespace lockstep {

struct RecordingNotes {
  std::vector<std::string> lines{};  // for the dry run
  std::vector<std::string> warnings{};
  std::vector<Gap> gaps{};
  reports::Endpoints endpoints{};  // None is `raced` yet.
  TestLedger ledger{};
};

}  // namespace lockstep
