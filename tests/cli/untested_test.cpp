// What was cut short, left out or only measured is told so by every verb, and is no pass.
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::Not;
using Untested = ScratchFolder;

TEST_F(Untested, ARunThatWasCutShortDoesNotSayThatNothingIsLost) {
  lockstep_with({"run", "redis-setpx", "--faults", "gc-pause", "--seed", "2", "--swarm",
                 "--max-events", "600", "-o", path("cut")});
  const std::string page = content(path("cut/timeline.html"));
  EXPECT_THAT(page, HasSubstr("harm may have followed"));
  EXPECT_THAT(page, Not(HasSubstr("nothing is lost")));
}

TEST_F(Untested, ASweepGivesNoRateAndNoOtherReasonWhereRunsGaveUp) {
  const Ran some = lockstep_with(
      {"sweep", "etcd-mutex", "--faults", "gc-pause", "--runs", "30", "--max-events", "1200"});
  EXPECT_THAT(some.out, testing::ContainsRegex("first at seed [0-9]+; [0-9]+ undecided"));
  const Ran all = lockstep_with(
      {"sweep", "redis-setpx", "--faults", "gc-pause", "--runs", "10", "--max-events", "20"});
  EXPECT_THAT(all.out, HasSubstr("runs gave up"));
  EXPECT_THAT(all.out, HasSubstr("held in 0 of 10 runs"));
}

TEST_F(Untested, TheSweepsPageNamesItsGapsAndSaysOfNoFigureThatItNeverHappened) {
  lockstep_with({"sweep", "redis-setnx", "--faults", "gc-pause", "--runs", "5", "--no-shrink", "-o",
                 path("sweep")});
  const std::string page = content(path("sweep/index.html"));
  EXPECT_THAT(page, HasSubstr("Not tested: nobody took over"));
  EXPECT_THAT(page, HasSubstr("belief-exclusion"));
  EXPECT_THAT(page, Not(testing::ContainsRegex("loss-detection|bounded-wait")));
}

TEST_F(Untested, VersusTellsAFigureAsAFigure) {
  const Ran ran = lockstep_with({"versus", "redis-fence-atomic", "redis-fence-atomic:resource=RP2",
                                 "--faults", "gc-pause", "-o", path("vs")});
  EXPECT_THAT(ran.out, testing::ContainsRegex("loss-detection +figure +figure"));
  EXPECT_THAT(content(path("vs/versus.html")), HasSubstr("loss-detection</code></th><td>client-"));
}

TEST_F(Untested, VersusWarnsOfAFaultThatNeverStruck) {
  const Ran ran = lockstep_with(
      {"versus", "redis-setpx", "pg-xact", "--faults", "gc-pause", "--duration", "1s"});
  EXPECT_THAT(ran.out, HasSubstr("warning  B  the fault gc-pause never struck"));
}

TEST_F(Untested, AnEnvelopeIsNotSafeByAFigureNorUnderAPauseThatItsRunsCutShort) {
  const auto drawn = [](const std::string& flag) {
    return lockstep_with({"envelope", "redis-setpx", "--x", "pause=0..20s", "--y", "lease=1s..30s",
                          "--columns", "2", "--seeds", "2", flag});
  };
  for (const auto& [flag, why] : {std::pair("--property=loss-detection", "is only a figure"),
                                  std::pair("--property=bounded-wait", "is only a figure"),
                                  std::pair("--duration=2s", "is longer than a run of 2 s")}) {
    const Ran ran = drawn(flag);
    EXPECT_EQ(ran.code, ExitCode::undecided) << flag;
    EXPECT_THAT(ran.out, HasSubstr(why));
  }
}

TEST_F(Untested, AMatrixOfNoCellIsUndecided) {
  EXPECT_EQ(
      lockstep_with({"matrix", "--locks", "redis-setpx", "--faults", "G", "--quiet-only"}).code,
      ExitCode::undecided);
}

}  // namespace
}  // namespace lockstep
