// `check -o` draws a recorded history as a timeline, and its directory can be checked again.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

using CheckPage = ScratchFolder;

constexpr const char* two_held =
    "2026-12-04 10:15:02.118 [api-1] acquired lock orders\n"
    "2026-12-04 10:15:02.300 [api-2] acquired lock orders\n"
    "2026-12-04 10:15:03.000 [api-1] released lock orders\n"
    "2026-12-04 10:15:03.400 [api-2] released lock orders\n";

TEST_F(CheckPage, ShowsTheHoldersAndNoSimulationDetails) {
  const std::string log = file("app.log", two_held);
  const Ran ran = lockstep_with({"check", log, "-o", path("out")});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  const std::string page = content(path("out/timeline.html"));
  EXPECT_THAT(page, HasSubstr("\"beliefs\":[{\"process\":0"));
  expect_cli_golden("check/page", visible_text(page));
}

TEST_F(CheckPage, TheDirectoryCanBeCheckedAgainWithoutOptions) {
  const std::string log = file("app.log", two_held);
  const Ran first = lockstep_with({"check", log, "-o", path("out")});
  const Ran again = lockstep_with({"check", path("out")});
  EXPECT_EQ(again.code, ExitCode::violation) << again.err;
  EXPECT_EQ(first_evidence_line(again.out), first_evidence_line(first.out));
}

TEST_F(CheckPage, WithoutAnyHoldThereIsNothingToDraw) {
  const std::string reads =
      file("reads.csv", "process,type,f,value\n0,invoke,write,1\n0,ok,write,1\n");
  const Ran ran = lockstep_with({"check", "--model", "register", reads, "-o", path("out")});
  EXPECT_EQ(ran.code, ExitCode::usage) << ran.out;
  expect_cli_golden("check/page_without_holds", ran.err);
}

using UnrelatedLogs = ScratchFolder;

TEST_F(UnrelatedLogs, FilesWithoutTimesAreUndecided) {
  const Ran ran = lockstep_with({"check", file("a.log", "acquired lock x\nreleased lock x\n"),
                                 file("b.log", "acquired lock x\nreleased lock x\n")});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out << ran.err;
}

TEST_F(UnrelatedLogs, ReportsHostsWithoutACommonLock) {
  const Ran ran = lockstep_with(
      {"check", file("a.log", "10:00:01.1 acquired lock x\n10:00:05.1 released lock x\n"),
       file("b.log", "10:00:02.1 acquired lock y\n10:00:06.1 released lock y\n")});
  expect_cli_golden("check/no_common_lock", ran.out + ran.err);
}

}  // namespace
}  // namespace lockstep
