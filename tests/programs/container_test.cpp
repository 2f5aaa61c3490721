// In a container with Docker's own rules programs can't run, and whoever asks is told what permits
// them.
#include <gmock/gmock.h>

#include "tests/programs/container.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep::programs {
namespace {

using testing::HasSubstr;

TEST(Container, SaysWhatIsRefusedAndHowItIsPermitted) {
  LOCKSTEP_NEEDS_PROGRAMS();
  const std::string told = told_in_a_container([] {
    const auto possible = check_host_support();
    return possible ? std::string("nothing is refused") : possible.error().text;
  });
  EXPECT_THAT(told, HasSubstr("pidfd_getfd is refused"));
  EXPECT_THAT(told, HasSubstr("--security-opt seccomp=unconfined"));
}

TEST(Container, HasNoDiskAndNoNumbersForEachNode) {
  LOCKSTEP_NEEDS_A_DISK();
  EXPECT_THAT(told_in_a_container(missing_here), HasSubstr("namespaces"));
}

}  // namespace
}  // namespace lockstep::programs
