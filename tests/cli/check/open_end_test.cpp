// A client that never logs a release may still hold the lock.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class CheckOpenEnd : public ScratchFolder {
 protected:
  /// A log that acquires the lock at 10:15:02, and ends with an unrelated line at the second
  /// `last`.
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

TEST_F(CheckOpenEnd, AnUnrelatedLineExtendsAHoldOnlyIfAPatternSaysSo) {
  const Ran ran = lockstep_with({"check", hung("50"), next()});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.err;
  expect_cli_golden("check/never_released", ran.out);
  EXPECT_EQ(lockstep_with({"check", hung("50"), next(), "--message", "hold: orders are done"}).code,
            ExitCode::violation);
}

TEST_F(CheckOpenEnd, AKnownLeaderLeadsUntilItsLastLineOfAnyKind) {
  const auto log = [&](const std::string& name, const std::string& second) {
    return file(name, "10:15:" + second +
                          " core: acquired lock, enabling active operation\n10:16:00 core: idle\n");
  };
  EXPECT_EQ(lockstep_with({"check", log("a.log", "02"), log("b.log", "40")}).code,
            ExitCode::violation);
}

TEST_F(CheckOpenEnd, AnAcquireAfterTheHoldersLastLineIsUndecided) {
  const Ran ran = lockstep_with({"check", hung("30"), next()});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out << ran.err;
  expect_cli_golden("check/acquired_after_last_line", ran.out);
  const nlohmann::json result = run_json({"check", hung("30"), next()});
  EXPECT_THAT(ran.out, HasSubstr(result.at("notes").at(0).get<std::string>()));
}

TEST_F(CheckOpenEnd, AMissingReleasePassesIfNoOtherClientAcquires) {
  EXPECT_EQ(lockstep_with({"check", hung("30")}).code, ExitCode::met);
}

TEST_F(CheckOpenEnd, AReleaseWhoseAcquireWasRotatedAwayIsUndecided) {
  const Ran ran = lockstep_with({"check", file("rotated.log",
                                               "2026-12-04 10:15:05 b acquired lock orders\n"
                                               "2026-12-04 10:15:30 a released lock orders\n"
                                               "2026-12-04 10:15:40 b released lock orders\n")});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out << ran.err;
  expect_cli_golden("check/acquire_rotated_away", ran.out);
}

TEST_F(CheckOpenEnd, ReportsThatNoLineNamesTheLock) {
  const Ran ran = lockstep_with({"check", file("nameless.log",
                                               "2026-12-04 10:15:02 host=a lock acquired\n"
                                               "2026-12-04 10:15:05 host=b lock acquired\n"
                                               "2026-12-04 10:15:08 host=a lock released\n"
                                               "2026-12-04 10:15:09 host=b lock released\n")});
  EXPECT_EQ(ran.code, ExitCode::violation);
  expect_cli_golden("check/unnamed_lock", first_evidence_line(ran.out));
}

}  // namespace
}  // namespace lockstep
