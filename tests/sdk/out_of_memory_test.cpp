// The handlers belong to the process, so these tests start the real command.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/sanitized.hpp"
#include "tests/sdk/command.hpp"

namespace lockstep {
namespace {

class OutOfMemory : public testing::TestWithParam<std::string> {};

TEST_P(OutOfMemory, EndsWithAMessageAndExitCode65) {
  if (LOCKSTEP_SANITIZED) GTEST_SKIP() << "sanitizers map more memory than any limit";
  const Said said = shell("ulimit -v 200000; " + std::string(LOCKSTEP_PROGRAM) + " " + GetParam());
  EXPECT_EQ(said.code, 65) << said.text;
  EXPECT_THAT(said.text, testing::HasSubstr("error: out of memory"));
}

INSTANTIATE_TEST_SUITE_P(Commands, OutOfMemory,
                         testing::Values("run redis-setpx --duration 8760h",
                                         "sweep redis-setpx -f none --duration 8760h --workers 2",
                                         "sweep redis-setpx --runs 4 --workers 1000",
                                         "run /dev/zero"));

}  // namespace
}  // namespace lockstep
