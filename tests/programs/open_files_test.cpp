// The limit of open files. A hard limit cannot be raised again, so each test has its own process.
#include "programs/sandbox/open_files.hpp"

#include <gmock/gmock.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cstdlib>
#include <iostream>

namespace lockstep::programs {
namespace {

[[noreturn]] void check_with_limit(const rlimit& limit, int used) {
  ::setrlimit(RLIMIT_NOFILE, &limit);
  while (used-- > 0) (void)!::dup(STDERR_FILENO);
  const Result<void> room = check_open_files();
  if (!room) std::cerr << room.error().text;
  std::_Exit(room ? 0 : 1);
}

TEST(OpenFilesDeathTest, ALowSoftLimitIsRaised) {
  EXPECT_EXIT(check_with_limit({64, 1024}, 64), testing::ExitedWithCode(0), "");
}

TEST(OpenFilesDeathTest, AHardLimitThatIsLowOrUsedUpIsNamed) {
  EXPECT_EXIT(check_with_limit({128, 128}, 0), testing::ExitedWithCode(1), "128 open files");
  for (const int used : {1000, 1024})
    EXPECT_EXIT(check_with_limit({1024, 1024}, used), testing::ExitedWithCode(1),
                "1024 open files");
}

}  // namespace
}  // namespace lockstep::programs
