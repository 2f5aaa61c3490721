// A program's failure names a syscall that Lockstep has just refused, but not an unrelated one.
#include <gmock/gmock.h>

#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

class RefusedCalls : public PythonNodes {
 protected:
  /// `refused()` calls io_uring_setup, whose number is the same on every CPU.
  static std::string ending_of(const std::string& code) {
    Cluster cluster;
    add_python(cluster, "node", R"(
import ctypes
libc = ctypes.CDLL(None, use_errno=True)
def refused(number=425): libc.syscall(number, 1, None)
def work(): [os.stat('/') for _ in range(100)]
)" + code);
    cluster.world.run_until(WorldTime(100s));
    return cluster.ended["node"].at(0) + cluster.run.undecided();
  }

  const std::string named = " after Lockstep refused io_uring_setup with ENOSYS";
};

TEST_F(RefusedCalls, AFailureRightAfterOneNamesIt) {
  EXPECT_EQ(ending_of("refused(); os._exit(3)"), "exited with code 3" + named);
  EXPECT_EQ(ending_of("refused(); ctypes.string_at(0)"), "was killed by signal 11" + named);
  EXPECT_EQ(ending_of("refused(451); os._exit(1)"),
            "exited with code 1 after Lockstep refused syscall 451 with ENOSYS");
  EXPECT_EQ(ending_of("socket.socket(socket.AF_PACKET, socket.SOCK_RAW)"),
            "exited with code 1 after Lockstep refused socket with EAFNOSUPPORT");
}

TEST_F(RefusedCalls, APrintedErrorNamesItAfterALongShutdown) {
  EXPECT_EQ(ending_of("refused(); print(os.strerror(ctypes.get_errno()).lower())\n"
                      "work(); time.sleep(3); refused(451); os._exit(1)"),
            "exited with code 1" + named);
}

TEST_F(RefusedCalls, OneThatTheProgramGotOverIsNotNamed) {
  EXPECT_EQ(ending_of("refused()"), "exited with code 0");
  for (const std::string code : {"refused(); work()", "refused(); time.sleep(2)",
                                 "refused(); print('ENOSYS'); time.sleep(20)",
                                 "if os.fork() == 0: refused(); os._exit(0)\nos.wait()"}) {
    EXPECT_EQ(ending_of(code + "\nos._exit(1)"), "exited with code 1") << code;
  }
}

TEST_F(RefusedCalls, OneOfAFailedChildIsNamed) {
  EXPECT_EQ(ending_of("if os.fork() == 0: refused(); os._exit(1)\nos.wait(); os._exit(1)"),
            "exited with code 1" + named);
}

TEST_F(RefusedCalls, TakeNoSimulatedTime) {
  const std::string code = R"(
import ctypes
syscall = ctypes.CDLL(None).syscall
before = time.monotonic_ns()
for _ in range(50): syscall(425, 1, None)
print(time.monotonic_ns() - before))";
  EXPECT_THAT(run_python(code), testing::ElementsAre("100"));  // the cost of a clock reading
}

TEST_F(RefusedCalls, SLOW_RepeatingOneForeverIsUnknown) {
  EXPECT_THAT(ending_of("while True: refused()"),
              testing::EndsWith("repeats io_uring_setup, which Lockstep refuses"));
}

}  // namespace
}  // namespace lockstep::programs
