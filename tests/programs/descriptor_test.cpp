// Closing a descriptor while another thread starts a supervisor.
#include "programs/descriptor.hpp"

#include <gtest/gtest.h>
#include <poll.h>

#include <atomic>
#include <thread>

#include "programs/sandbox/supervisor.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep::programs {
namespace {

TEST(Descriptor, IsClosedAtOnceAlthoughAnotherThreadStartsSupervisors) {
  LOCKSTEP_NEEDS_PROGRAMS();
  std::atomic<bool> is_done = false;
  const std::jthread starter([&is_done] {
    for (int i = 0; i < 40; ++i) EXPECT_TRUE(Supervisor::boot(1 << 20, "").has_value());
    is_done = true;
  });
  int late_closes = 0;
  while (!is_done) {
    int ends[2];
    ASSERT_EQ(::pipe2(ends, O_CLOEXEC), 0);
    const Descriptor reader(ends[0]);
    Descriptor(ends[1]).close();
    pollfd hung_up{reader.number(), POLLIN, 0};
    if (::poll(&hung_up, 1, 0) == 0) ++late_closes;
  }
  EXPECT_EQ(late_closes, 0);
}

}  // namespace
}  // namespace lockstep::programs
