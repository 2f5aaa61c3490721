// Who wrote a line, and of which lock: one writer in several files, several on one host, and fields
// that only a person can explain.
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class CheckWriters : public ScratchFolder {
 protected:
  static std::string asked(const std::string& second, const std::string& session,
                           const std::string& call) {
    return "2026-12-04 10:15:" + second + ".000 UTC [" + session +
           "] LOG:  statement: SELECT pg_advisory_" + call + "(7)\n";
  }
  static std::string said(const std::string& second, const std::string& what) {
    return "2026-12-04 10:15:" + second + ".100 INFO locks - " + what + " lock orders\n";
  }
  std::string shelves() {
    return file("all.jsonl",
                R"({"ts":1796379301.1,"host":"a","at":{"shelf":7},"zone":"x","msg":"lock acquired"}
{"ts":1796379302.1,"host":"b","at":{"shelf":8},"zone":"x","msg":"lock acquired"}
{"ts":1796379303.1,"host":"a","at":{"shelf":7},"zone":"x","msg":"lock released"}
{"ts":1796379304.1,"host":"b","at":{"shelf":8},"zone":"x","msg":"lock released"}
)");
  }
};

TEST_F(CheckWriters, WhoAsksInTheNextFileOfAServerWaitsForWhoHoldsSinceTheLast) {
  const std::string first = file("postgresql-2026-12-04_101500.log", asked("01", "11", "lock"));
  const std::string second =
      file("postgresql-2026-12-04_101502.log",
           asked("02", "12", "lock") + asked("05", "11", "unlock") + asked("07", "12", "unlock"));
  const Ran ran = lockstep_with({"check", second, first});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("2 holds of 1 lock"));
  EXPECT_THAT(ran.out, HasSubstr("taken for one log that was rotated"));
}

TEST_F(CheckWriters, TwoServersThatWroteAtOnceEachGrantTheLock) {
  const std::string one =
      file("pg-20261204_1.log", asked("01", "11", "lock") + asked("05", "11", "unlock"));
  const std::string two =
      file("pg-20261204_2.log", asked("02", "12", "lock") + asked("07", "12", "unlock"));
  EXPECT_EQ(lockstep_with({"check", one, two}).code, ExitCode::violation);
}

TEST_F(CheckWriters, AHoldEndsInTheFileOfTheNextDay) {
  const Ran ran = lockstep_with(
      {"check", file("api-1-2026-12-04.log", said("01", "acquired")),
       file("api-1-2026-12-05.log", said("05", "released")),
       file("api-2-2026-12-04.log", said("03", "acquired") + said("07", "released"))});
  EXPECT_THAT(ran.out, StartsWith("api-1 and api-2")) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("from 10:15:03.100 to 10:15:05.100 (2 s)"));
}

TEST_F(CheckWriters, AHostThatTakesWhatItHoldsIsUndecidedUntilItIsSaidWhoWrote) {
  const std::string rows = file("export.csv",
                                "Date,Host,Dyno,Content\n"
                                "2026-12-04T10:15:01.100Z,node-1,w1,Acquired lock orders\n"
                                "2026-12-04T10:15:03.100Z,node-1,w2,Acquired lock orders\n"
                                "2026-12-04T10:15:05.100Z,node-1,w1,Released lock orders\n"
                                "2026-12-04T10:15:07.100Z,node-1,w2,Released lock orders\n");
  const Ran ran = lockstep_with({"check", rows});
  EXPECT_EQ(ran.code, ExitCode::undecided);
  EXPECT_THAT(ran.out, HasSubstr("node-1 took orders while it held it"));
  EXPECT_EQ(lockstep_with({"check", "--model", "reentrant-mutex", rows}).code, ExitCode::met);
  EXPECT_THAT(lockstep_with({"check", "--field", "dyno=owner", rows}).out,
              StartsWith("node-1 w1 and node-1 w2 both held orders"));
}

TEST_F(CheckWriters, FieldsTellTheLockAloneOrTogether) {
  EXPECT_THAT(lockstep_with({"check", "--field", "zone=lock", shelves()}).out,
              StartsWith("a and b both held x "));
  const Ran ran =
      lockstep_with({"check", "--field", "zone=lock", "--field", "at.shelf=lock", shelves()});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("a takes x/7"));
}

TEST_F(CheckWriters, AFieldThatIsNotThereOrMeansNothingIsNamed) {
  const Ran ran =
      lockstep_with({"check", "--field", "shelf=lock", "--field", "vm=host", shelves()});
  EXPECT_EQ(ran.code, ExitCode::undecided);
  EXPECT_THAT(ran.out, HasSubstr("has no field vm"));
  EXPECT_EQ(lockstep_with({"check", "--field", "shelf=colour", shelves()}).code, ExitCode::usage);
}

TEST_F(CheckWriters, KeysThatMayEndInALeaseAreUndecidedUntilAWordMakesThemOne) {
  const std::string one = file("a.log",
                               "10:15:01.100 acquired lock /db/694d7a1b101e75eb\n10:15:05.100 "
                               "released lock /db/694d7a1b101e75eb\n");
  const std::string two = file("b.log",
                               "10:15:02.100 acquired lock /db/694d7a1b2ee7af97\n10:15:07.100 "
                               "released lock /db/694d7a1b2ee7af97\n");
  const Ran ran = lockstep_with({"check", one, two});
  EXPECT_EQ(ran.code, ExitCode::undecided);
  EXPECT_THAT(ran.out, HasSubstr("--word '/db/*=/db'"));
  EXPECT_EQ(lockstep_with({"check", "--word", "/db/*=/db", one, two}).code, ExitCode::violation);
}

}  // namespace
}  // namespace lockstep
