// A runaway program harms neither the host nor the search. Lockstep ends it and reports why.
#include <gmock/gmock.h>

#include "tests/programs/cluster.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::programs {
namespace {

using testing::HasSubstr;

struct Runaway {
  std::string name;
  std::vector<std::string> words;
  std::string undecided;  // the limit that the reason names; empty if the run is conclusive
};

class RunawayProgram : public testing::TestWithParam<Runaway> {};

TEST_P(RunawayProgram, IsContainedAndNamed) {
  LOCKSTEP_NEEDS_PROGRAMS();
  if (GetParam().name == "FillsItsDisk") {
    LOCKSTEP_NEEDS_A_DISK();
  }
  Cluster cluster;
  cluster.run.limits.processes = 20;
  cluster.run.limits.output = 1 << 20;
  cluster.run.limits.disk = 16 << 20;
  cluster.run.limits.calls = 10'000;
  cluster.run.limits.spinning_seconds = 1;
  cluster.add("worker", GetParam().words);
  cluster.world.run_until(WorldTime(60s));
  EXPECT_THAT(cluster.run.undecided(), HasSubstr(GetParam().undecided));
  EXPECT_EQ(cluster.run.undecided().empty(), GetParam().undecided.empty());
}

TEST(ExceededLimit, IsReportedWithTheNodeAndTheProcess) {
  LOCKSTEP_NEEDS_A_DISK();
  Cluster cluster;
  cluster.run.limits.output = 1 << 20;
  cluster.add("worker", {"yes"});
  cluster.world.run_until(WorldTime(60s));
  expect_golden("programs/output_limit", cluster.run.undecided() + "\n");
}

std::vector<std::string> shell(const std::string& script) {
  return {"/bin/sh", "-c", script};
}

INSTANTIATE_TEST_SUITE_P(
    Each, RunawayProgram,
    testing::Values(Runaway{"Forks", shell("f() { f & f; }; f"), "20 processes"},
                    Runaway{"Prints", {"yes"}, "1 MiB"},
                    Runaway{"Spins", shell("while :; do :; done"), " 1 s "},
                    Runaway{"Hurries", shell("while :; do sleep 0; done"), "10000 syscalls"},
                    Runaway{"IgnoresSignals", shell("trap '' TERM INT HUP; sleep 1000"), ""},
                    Runaway{"ClosesItsDescriptors", shell("exec <&- >&- 2>&-; sleep 1"), ""},
                    Runaway{"FillsItsDisk", shell("cat /dev/zero > /tmp/zeros; echo full; exit 0"),
                            ""},
                    Runaway{"LeavesOthersBehind", shell("(setsid sleep 1000 &) ; exit 0"), ""}),
    [](const auto& each) { return each.param.name; });

}  // namespace
}  // namespace lockstep::programs
