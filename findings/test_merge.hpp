#pragma once
// Combines the results of the shards of one test.

#include <vector>

#include "core/result.hpp"
#include "findings/test_report.hpp"

namespace lockstep {

struct MergedTest {
  TestReport report;
  std::vector<std::size_t> sources;  // for each finding, the index of the result that it is from
};

/// The order of the results does not matter, and a repeated shard counts once. If a shard is
/// missing, the status is not a pass. It fails if the results are from different tests.
Result<MergedTest> merge_tests(const std::vector<TestReport>& results);

}  // namespace lockstep
