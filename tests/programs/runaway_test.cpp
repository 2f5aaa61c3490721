// A program that runs wild harms neither the machine nor the search: it is ended and named.
#include <gmock/gmock.h>

#include "tests/programs/stage.hpp"

namespace lockstep::programs {
namespace {

using testing::HasSubstr;

struct Wild {
  std::string name;
  std::vector<std::string> words;
  std::string undecided;  // empty: it hurts nobody
};

class WildProgram : public testing::TestWithParam<Wild> {};

TEST_P(WildProgram, IsContainedAndNamed) {
  LOCKSTEP_NEEDS_PROGRAMS();
  if (GetParam().name == "FillsItsDisk") {
    LOCKSTEP_NEEDS_A_DISK();
  }
  Stage stage;
  stage.run.limits.processes = 20;
  stage.run.limits.output = 1 << 20;
  stage.run.limits.disk = 16 << 20;
  stage.run.limits.calls = 10'000;
  stage.run.limits.spinning_seconds = 1;
  stage.add("worker", GetParam().words);
  stage.world.run_until(WorldTime(60s));
  EXPECT_THAT(stage.run.undecided(), HasSubstr(GetParam().undecided));
  EXPECT_EQ(stage.run.undecided().empty(), GetParam().undecided.empty());
}

std::vector<std::string> shell(const std::string& script) {
  return {"/bin/sh", "-c", script};
}

INSTANTIATE_TEST_SUITE_P(
    Each, WildProgram,
    testing::Values(
        Wild{"Forks", shell("f() { f & f; }; f"), "more than 20 processes"},
        Wild{"Prints", {"yes"}, "worker: yes (process 2) has printed more than 1 MiB"},
        Wild{"Spins", shell("while :; do :; done"), "computes for 1 s without a syscall"},
        Wild{"Hurries", shell("while :; do sleep 0; done"), "more than 10000 syscalls"},
        Wild{"IgnoresSignals", shell("trap '' TERM INT HUP; sleep 1000"), ""},
        Wild{"ClosesItsDescriptors", shell("exec <&- >&- 2>&-; sleep 1"), ""},
        Wild{"FillsItsDisk", shell("cat /dev/zero > /tmp/zeros; echo full; exit 0"), ""},
        Wild{"LeavesOthersBehind", shell("(setsid sleep 1000 &) ; exit 0"), ""}),
    [](const auto& each) { return each.param.name; });

}  // namespace
}  // namespace lockstep::programs
