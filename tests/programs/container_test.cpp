// Real programs cannot run under Docker's default profile. The error must say how to permit them.
#include <gmock/gmock.h>

#include "tests/programs/container.hpp"
#include "tests/programs/host_support.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::programs {
namespace {

using testing::HasSubstr;

TEST(Container, ErrorNamesTheRefusedCallAndTheFix) {
  LOCKSTEP_NEEDS_PROGRAMS();
  const std::string result = result_in_container([] {
    const auto possible = check_host_support();
    return possible ? std::string("nothing is refused") : possible.error().text;
  });
  expect_golden("programs/container_error", result + "\n");
}

TEST(Container, RefusesNamespaces) {
  LOCKSTEP_NEEDS_A_DISK();
  EXPECT_THAT(result_in_container(missing_host_feature), HasSubstr("namespaces"));
}

}  // namespace
}  // namespace lockstep::programs
