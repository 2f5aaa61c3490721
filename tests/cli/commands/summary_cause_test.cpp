// The first sentence of a page names only causes that occurred in the run.
#include <gmock/gmock.h>

#include "backends/backend.hpp"
#include "findings/diagnosis/story.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "harness/injection/fault_class.hpp"
#include "harness/run.hpp"
#include "reports/text/summary.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep::reports {
namespace {

/// One run of the matrix cell for `lock` and `fault`.
Outcome run_under(const char* lock, const char* fault, std::uint64_t seed) {
  Outcome outcome =
      run(aimed_scenario(*find_backend(lock), *find_fault_class(fault), ResourcePolicy::none, seed),
          RunOptions{.trace = true});
  find_needed_faults(outcome);
  return outcome;
}

TEST(SummaryCause, IsNotTheLeaseIfTheHolderReleasedTheLock) {
  expect_cli_golden("summary/released",
                    summarize(run_under("redis-setnx", "delayed-write", 2)).text);
}

TEST(SummaryCause, IsNotAPartitionIfMessagesAreOnlySlow) {
  expect_cli_golden("summary/slow_messages",
                    summarize(run_under("redis-setnx", "message-delay", 1)).text);
}

TEST(SummaryCause, IsNotLongWorkIfTheHolderWaitsForADelayedWrite) {
  const Outcome outcome = run_under("redis-setpx", "delayed-write", 1);
  expect_cli_golden("summary/late_write", summarize(outcome).text);
  EXPECT_EQ(first_violation(outcome).value_or(Story()).assumption, Assumption::delivered_in_time);
}

TEST(SummaryCause, NamesNoReachableServerIfTheHolderIsFullyPartitioned) {
  expect_cli_golden("summary/fully_partitioned",
                    summarize(run_under("zk-seq", "one-way-partition", 17)).text);
}

}  // namespace
}  // namespace lockstep::reports
