// Files with different timestamp formats are put on one timeline, or the output says why not.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class CheckTimes : public ScratchFolder {
 protected:
  /// A log that holds the lock between two times.
  std::string held(const std::string& name, const std::string& from, const std::string& to) {
    return file(name + ".log", from + " acquired lock orders\n" + to + " released lock orders\n");
  }
  std::string iso() { return held("iso", "2026-12-04 10:15:05", "2026-12-04 10:15:25"); }
};

TEST_F(CheckTimes, AYearThatIsMissingIsThatOfTheOtherFiles) {
  const Ran ran =
      lockstep_with({"check", held("sys", "Dec  4 10:15:02", "Dec  4 10:15:20"), iso()});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.out << ran.err;
  expect_cli_golden("check/missing_year", ran.out);
}

TEST_F(CheckTimes, ADayThatIsMissingIsThatOfTheOtherFiles) {
  const Ran ran = lockstep_with({"check", held("short", "10:15:02", "10:15:20"), iso()});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.out << ran.err;
  expect_cli_golden("check/missing_date", ran.out);
}

TEST_F(CheckTimes, AMissingDayIsUndecidedIfOtherFilesSpanSeveralDays) {
  const Ran ran = lockstep_with({"check", held("short", "10:15:02", "10:15:20"),
                                 file("other.log",
                                      "2026-12-01 09:00:00 acquired lock mail\n"
                                      "2026-12-04 12:00:00 released lock mail\n")});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out << ran.err;
  expect_cli_golden("check/missing_date_among_several", ran.out);
}

TEST_F(CheckTimes, TimesOfDayContinuePastMidnight) {
  const std::string one = held("one", "23:59:50", "00:00:10");
  EXPECT_EQ(lockstep_with({"check", one, held("two", "23:59:55", "00:00:20")}).code,
            ExitCode::violation);
  EXPECT_EQ(lockstep_with({"check", one, held("two", "00:00:05", "00:00:20")}).code,
            ExitCode::violation);
  EXPECT_EQ(lockstep_with({"check", one, held("two", "00:00:15", "00:00:20")}).code, ExitCode::met);
}

TEST_F(CheckTimes, ZonesAreKnownByTheirNames) {
  const std::string cet =
      held("cet", "2026-12-04 11:15:02 CET INFO", "2026-12-04 11:15:20 CET INFO");
  const std::string utc =
      held("utc", "2026-12-04 10:15:05 UTC INFO", "2026-12-04 10:15:25 UTC INFO");
  EXPECT_EQ(lockstep_with({"check", cet, utc}).code, ExitCode::violation);
  const std::string ist =
      held("ist", "2026-12-04 15:45:02 IST INFO", "2026-12-04 15:45:20 IST INFO");
  const Ran ran = lockstep_with({"check", ist, utc});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out;
  expect_cli_golden("check/ambiguous_zone", ran.out);
  EXPECT_EQ(lockstep_with({"check", ist}).code, ExitCode::met);
}

TEST_F(CheckTimes, AMissingZoneIsUtcIfOtherFilesHaveOne) {
  const Ran ran =
      lockstep_with({"check", held("z", "2026-12-04T10:15:02Z", "2026-12-04T10:15:04Z"), iso()});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
  expect_cli_golden("check/missing_zone", ran.out);
}

TEST_F(CheckTimes, AFileThatWouldOverlapInAnotherZoneIsUndecided) {
  const Ran ran =
      lockstep_with({"check", held("z", "2026-12-04T09:15:02Z", "2026-12-04T09:15:20Z"), iso()});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out << ran.err;
  expect_cli_golden("check/possibly_other_zone", ran.out);
}

TEST_F(CheckTimes, OtherDatesDecideTheOrderOfDayAndMonth) {
  const Ran near =
      lockstep_with({"check", held("dm", "04/12/2026 10:15:02", "04/12/2026 10:15:20"), iso()});
  EXPECT_EQ(near.code, ExitCode::violation) << near.out << near.err;
  expect_cli_golden("check/day_first", near.out);
  const Ran unambiguous =
      lockstep_with({"check", held("md", "12/04/2026 10:15:02", "12/13/2026 10:15:20"),
                     held("dm", "04/12/2026 10:15:05", "13/12/2026 10:15:06")});
  const Ran alike =
      lockstep_with({"check", held("dm", "04/12/2026 10:15:02", "04/12/2026 10:15:20"),
                     held("md", "12/04/2026 10:15:05", "12/04/2026 10:15:06")});
  // Nothing shows that these two files order day and month differently.
  EXPECT_EQ(alike.code, ExitCode::undecided) << alike.out;
  expect_cli_golden("check/mixed_date_orders", first_evidence_line(unambiguous.out));
}

TEST_F(CheckTimes, TheDatesOptionSetsTheOrderOfDayAndMonth) {
  const std::string slashes = held("slashes", "04/12/2026 10:15:02", "04/12/2026 10:15:20");
  EXPECT_THAT(lockstep_with({"check", slashes}).out, HasSubstr("--dates"));
  const std::string april = held("april", "2026-04-12 10:15:05", "2026-04-12 10:15:25");
  EXPECT_EQ(lockstep_with({"check", slashes, april}).code, ExitCode::violation);
  EXPECT_EQ(lockstep_with({"check", slashes, april, "--dates", "day-first"}).code, ExitCode::met);
  EXPECT_EQ(lockstep_with({"check", slashes, "--dates", "dmy"}).code, ExitCode::usage);
}

TEST_F(CheckTimes, TheTimeZoneOptionPlacesAFileWithoutAZone) {
  const std::string utc = held("utc", "2026-07-04T10:15:05Z", "2026-07-04T10:15:25Z");
  const std::string local = held("local", "2026-07-04 12:15:02", "2026-07-04 12:15:20");
  EXPECT_EQ(lockstep_with({"check", utc, local}).code, ExitCode::undecided);
  for (const std::string& zone : {std::string("Europe/Berlin"), local + "=+02:00"}) {
    EXPECT_EQ(lockstep_with({"check", utc, local, "--time-zone", zone}).code, ExitCode::violation)
        << zone;
  }
  EXPECT_EQ(lockstep_with({"check", local, "--time-zone", "Mars/Olympus"}).code, ExitCode::usage);
}

TEST_F(CheckTimes, AHoldLastsThroughTheHourThatOccursTwice) {
  const std::string local = held("local", "2026-10-25 02:50:00", "2026-10-25 02:10:00");
  const std::string utc = held("utc", "2026-10-25T01:05:00Z", "2026-10-25T01:06:00Z");
  EXPECT_EQ(lockstep_with({"check", local, utc, "--time-zone", "Europe/Berlin"}).code,
            ExitCode::violation);
}

TEST_F(CheckTimes, TheTimeFormatOptionReadsAnyOrderOfFields) {
  const std::string odd = held("odd", "10h15m02.5 on 04_12_2026", "10h15m20.5 on 04_12_2026");
  EXPECT_EQ(lockstep_with({"check", odd, iso()}).code, ExitCode::undecided);
  EXPECT_EQ(
      lockstep_with({"check", odd, iso(), "--time-format", odd + "=%Hh%Mm%S.%f on %d_%m_%Y"}).code,
      ExitCode::violation);
  EXPECT_EQ(lockstep_with({"check", odd, "--time-format", "%Q"}).code, ExitCode::usage);
}

TEST_F(CheckTimes, AFileWithTwoFormatsIsUndecidedUntilTheOptionNamesOne) {
  const std::string log = file(
      "all.log",
      "2026-12-04 12:00:00 am acquired lock orders\n2026-12-04 12:00:05 web acquired lock orders\n"
      "2026-12-04 12:00:10 am released lock orders\n2026-12-04 12:00:15 web released lock "
      "orders\n");
  EXPECT_EQ(lockstep_with({"check", log}).code, ExitCode::undecided);
  EXPECT_EQ(lockstep_with({"check", log, "--time-format", "%F %T"}).code, ExitCode::violation);
}

TEST_F(CheckTimes, ADateOfTwoDigitPartsMayStartWithTheYear) {
  const std::string spark = held("spark", "26/12/04 10:15:02", "26/12/04 10:15:20");
  EXPECT_THAT(lockstep_with({"check", spark}).out, HasSubstr("2026-12-04"));
  EXPECT_EQ(lockstep_with({"check", spark, iso()}).code, ExitCode::violation);
  EXPECT_THAT(lockstep_with({"check", held("eu", "31/03/26 10:15:02", "31/03/26 10:15:20")}).out,
              HasSubstr("2026-03-31"));
}

TEST_F(CheckTimes, TheWordOptionDefinesUnknownKeywords) {
  const std::string log = file("own.log",
                               "2026-12-04 10:15:02 [a] zark orders\n"
                               "2026-12-04 10:15:03 [b] zark orders\n"
                               "2026-12-04 10:15:04 [a] unzip orders\n");
  EXPECT_EQ(lockstep_with({"check", log}).code, ExitCode::bad_file);
  const Ran ran =
      lockstep_with({"check", log, "--word", "zark=acquired", "--word", "unzip=released"});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_EQ(lockstep_with({"check", log, "--word", "zark"}).code, ExitCode::usage);
  expect_cli_golden("check/unknown_encoding",
                    lockstep_with({"check", log, "--encoding", "klingon"}).err);
}

TEST_F(CheckTimes, TheWordsForAcquireAndReleaseShowTheEncodingOfAShortLog) {
  for (const auto& [take, release] :
       {std::pair("\xBC\xD3\xCB\xF8", "\xBD\xE2\xCB\xF8"),     // 加锁 and 解锁 in GBK
        std::pair("\xC8\xB9\xB5\xE6", "\xC7\xD8\xC1\xA6"),     // 획득 and 해제 in CP949
        std::pair("\x8E\xE6\x93\xBE", "\x89\xF0\x95\xFA")}) {  // 取得 and 解放 in CP932
    std::string text;
    for (int second = 2; const char* word : {take, take, release, release}) {
      text += "2026-12-04 10:15:0" + std::to_string(second) +
              (second % 2 == 0 ? " [a] " : " [b] ") + word + " lock orders\n";
      ++second;
    }
    EXPECT_EQ(lockstep_with({"check", file("short.log", text)}).code, ExitCode::violation);
  }
}

TEST_F(CheckTimes, ALogThatIsTooShortToShowItsEncodingAsksForIt) {
  const std::string log = file("gbk.log",
                               "2026-12-04 10:15:02 [a] \xBF\xAA\xCA\xBC orders\n"
                               "2026-12-04 10:15:03 [b] \xBF\xAA\xCA\xBC orders\n"
                               "2026-12-04 10:15:04 [a] \xBD\xE1\xCA\xF8 orders\n");
  EXPECT_THAT(lockstep_with({"check", log}).err, testing::HasSubstr("--encoding"));
  const Ran named = lockstep_with(
      {"check", log, "--encoding", "GBK", "--message", "take: 开始", "--message", "release: 结束"});
  EXPECT_EQ(named.code, ExitCode::violation) << named.err;
}

}  // namespace
}  // namespace lockstep
