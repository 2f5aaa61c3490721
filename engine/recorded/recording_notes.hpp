#pragma once
// What the preparation of a test's HAR files and test commands has shown.

#include <set>
#include <string>
#include <vector>

#include "findings/endpoints.hpp"
#include "findings/ledger.hpp"

namespace lockstep {

/// A recorded request that holds when the search has raced its case.
struct AwaitedRequest {
  LedgerKey key{};
  std::string endpoint{};
  bool has_succeeded = false;
  bool has_changed_data = false;  // by its own statements
};

struct RecordingNotes {
  std::vector<std::string> lines{};  // for the dry run
  std::vector<std::string> warnings{};
  std::vector<Gap> gaps{};
  Endpoints endpoints{};  // None is `raced` yet.
  TestLedger ledger{};
  std::vector<AwaitedRequest> awaited{};
  std::set<std::string> unreplayed{};  // the endpoints with a request that was unlike its recording
  std::set<std::size_t> failed_tests{};  // the numbers of those loads
};

}  // namespace lockstep
