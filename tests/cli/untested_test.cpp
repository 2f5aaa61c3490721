// Every command reports what was cut short, skipped or only measured, and never counts it as a
// pass.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using Untested = ScratchFolder;

TEST_F(Untested, ARunThatWasCutShortDoesNotSayThatNothingIsLost) {
  lockstep_with({"run", "redis-setpx", "--faults", "pause", "--seed", "2", "--swarm",
                 "--max-events", "600", "-o", path("cut")});
  const std::string page = content(path("cut/timeline.html"));
  expect_cli_golden("pages/cut_short",
                    visible_text(substrings_between(page, "<header>", "</header>").at(0)));
}

TEST_F(Untested, ASweepReportsRunsThatGaveUpInsteadOfARate) {
  const Ran some = lockstep_with(
      {"sweep", "etcd-mutex", "--faults", "pause", "--runs", "30", "--max-events", "1200"});
  EXPECT_THAT(some.out, testing::ContainsRegex("of 30 runs \\([0-9]+ inconclusive"));
  const Ran all = lockstep_with(
      {"sweep", "redis-setpx", "--faults", "pause", "--runs", "10", "--max-events", "20", "-v"});
  EXPECT_THAT(all.out, HasSubstr("runs gave up"));
  EXPECT_THAT(all.out, HasSubstr("passed in 0 of 10 runs"));
}

TEST_F(Untested, TheSweepPageListsItsGapsAndShowsNoMetricAsAPass) {
  lockstep_with({"sweep", "redis-setnx", "--faults", "pause", "--runs", "5", "--no-shrink", "-o",
                 path("sweep")});
  const std::string page = content(path("sweep/index.html"));
  const std::string text = visible_text(page);
  expect_cli_golden("sweep/page", mask_numbers(text.substr(0, text.find("Digest"))));
}

TEST_F(Untested, AnEnvelopeIsUndecidedForAMetricOrAPauseLongerThanTheRun) {
  const auto drawn = [](const std::string& flag) {
    return lockstep_with({"envelope", "redis-setpx", "--x", "pause=0..20s", "--y", "lease=1s..30s",
                          "--columns", "2", "--runs", "2", flag});
  };
  for (const auto& [flag, why] : {std::pair("--property=loss-detection", "is only a metric"),
                                  std::pair("--property=bounded-wait", "is only a metric"),
                                  std::pair("--duration=2s", "is longer than the 2 s run")}) {
    const Ran ran = drawn(flag);
    EXPECT_EQ(ran.code, ExitCode::undecided) << flag;
    EXPECT_THAT(ran.out, HasSubstr(why));
  }
}

TEST_F(Untested, AMatrixWithoutCellsIsUndecided) {
  EXPECT_EQ(
      lockstep_with({"matrix", "--locks", "redis-setpx", "--faults", "pause", "--quiet-only"}).code,
      ExitCode::undecided);
}

}  // namespace
}  // namespace lockstep
