// -o draws a recording on the page that runs have, and the folder can be judged again.
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

using CheckPage = ScratchFolder;

constexpr const char* two_held =
    "2026-12-04 10:15:02.118 [api-1] acquired lock orders\n"
    "2026-12-04 10:15:02.300 [api-2] acquired lock orders\n"
    "2026-12-04 10:15:03.000 [api-1] released lock orders\n"
    "2026-12-04 10:15:03.400 [api-2] released lock orders\n";

TEST_F(CheckPage, ThePageSaysWhoHeldWhatAndNothingOfARun) {
  const std::string log = file("app.log", two_held);
  const Ran ran = lockstep_with({"check", log, "-o", path("out")});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  const std::string page = content(path("out/timeline.html"));
  EXPECT_THAT(page, HasSubstr("api-1 and api-2 both held orders from 10:15:02.300"));
  EXPECT_THAT(page, HasSubstr("0 s below is 2026-12-04 10:15:02.118"));
  EXPECT_THAT(page, HasSubstr("\"beliefs\":[{\"process\":0"));
  EXPECT_THAT(page, HasSubstr("Judged by"));
  EXPECT_THAT(page, Not(HasSubstr("Download scenario")));
  EXPECT_THAT(page, Not(HasSubstr("--resource")));
}

TEST_F(CheckPage, TheFolderIsJudgedAgainWithoutOptions) {
  const std::string log = file("app.log", two_held);
  lockstep_with({"check", log, "-o", path("out")});
  const Ran again = lockstep_with({"check", path("out")});
  EXPECT_EQ(again.code, ExitCode::violation) << again.err;
  EXPECT_THAT(again.out, StartsWith("api-1 and api-2 both held orders from 10:15:02.300 to "
                                    "10:15:03.000 (0.7 s)\n"));
}

TEST_F(CheckPage, WithoutAnyHoldThereIsNothingToDraw) {
  const std::string reads =
      file("reads.csv", "process,type,f,value\n0,invoke,write,1\n0,ok,write,1\n");
  const Ran ran = lockstep_with({"check", "--model", "register", reads, "-o", path("out")});
  EXPECT_EQ(ran.code, ExitCode::usage) << ran.out;
  EXPECT_THAT(ran.err, HasSubstr("a page shows who held a lock"));
}

using HoldsApart = ScratchFolder;

TEST_F(HoldsApart, FilesWithoutTimesAreUndecided) {
  const Ran ran = lockstep_with({"check", file("a.log", "acquired lock x\nreleased lock x\n"),
                                 file("b.log", "acquired lock x\nreleased lock x\n")});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out << ran.err;
}

TEST_F(HoldsApart, HostsWithoutALockInCommonAreToldOf) {
  const Ran ran = lockstep_with(
      {"check", file("a.log", "10:00:01.1 acquired lock x\n10:00:05.1 released lock x\n"),
       file("b.log", "10:00:02.1 acquired lock y\n10:00:06.1 released lock y\n")});
  EXPECT_THAT(ran.out + ran.err, HasSubstr("no lock was taken on two hosts"));
}

}  // namespace
}  // namespace lockstep
