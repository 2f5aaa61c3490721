// Whoever never says that it let go of a lock may hold it still.
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class CheckOpenEnd : public ScratchFolder {
 protected:
  /// It takes the lock at 10:15:02, and its last line is of something else.
  std::string hung(const std::string& last) {
    return file("hung.log", "2026-12-04 10:15:02 acquired lock orders\n2026-12-04 10:15:" + last +
                                " 90% of the orders are done\n");
  }
  std::string next() {
    return file("next.log",
                "2026-12-04 10:15:40 acquired lock orders\n"
                "2026-12-04 10:16:00 released lock orders\n");
  }
};

TEST_F(CheckOpenEnd, AHoldLastsUntilItsOwnersLastLineOfAnyKind) {
  const Ran ran = lockstep_with({"check", hung("50"), next()});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_THAT(ran.out,
              StartsWith("hung and next both held orders from 10:15:40.000 to 10:15:50.000 "
                         "(10 s at least)\n"));
  EXPECT_THAT(ran.out, HasSubstr("hung is last known to hold it, and never said that it let go"));
}

TEST_F(CheckOpenEnd, AnotherThatTakesTheLockBehindThatIsADoubt) {
  const Ran ran = lockstep_with({"check", hung("30"), next()});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("hung never said that it let go of orders; its last line is at "
                                 "2026-12-04 10:15:30.000"));
  EXPECT_THAT(lockstep_with({"check", "--json", hung("30"), next()}).out,
              HasSubstr("\"hung never said that it let go of orders"));
}

TEST_F(CheckOpenEnd, WhereNobodyElseTakesItThereIsNone) {
  EXPECT_EQ(lockstep_with({"check", hung("30")}).code, ExitCode::met);
}

TEST_F(CheckOpenEnd, AReleaseWhoseAcquireWasRotatedAwayIsADoubt) {
  const Ran ran = lockstep_with({"check", file("rotated.log",
                                               "2026-12-04 10:15:05 b acquired lock orders\n"
                                               "2026-12-04 10:15:30 a released lock orders\n"
                                               "2026-12-04 10:15:40 b released lock orders\n")});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("no line says when a took orders"));
  EXPECT_THAT(ran.out, testing::Not(HasSubstr("process 0")));
}

TEST_F(CheckOpenEnd, WhereNoLineNamesTheLockTheAnswerSaysSo) {
  const Ran ran = lockstep_with({"check", file("nameless.log",
                                               "2026-12-04 10:15:02 host=a lock acquired\n"
                                               "2026-12-04 10:15:05 host=b lock acquired\n"
                                               "2026-12-04 10:15:08 host=a lock released\n"
                                               "2026-12-04 10:15:09 host=b lock released\n")});
  EXPECT_EQ(ran.code, ExitCode::violation);
  EXPECT_THAT(ran.out.substr(0, ran.out.find('\n')), HasSubstr("no line names the lock"));
}

}  // namespace
}  // namespace lockstep
