// The log formats of libraries, loggers and exports, and the cases that such logs leave ambiguous.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class CheckKinds : public ScratchFolder {
 protected:
  Ran check(const std::string& text) { return lockstep_with({"check", file("one.log", text)}); }
  std::vector<std::string> overlaps(const std::string& text) {
    return overlaps_in({file("one.log", text)});
  }
  /// Expects a pass. Each hold is two operations, an acquire and a release.
  void expect_no_overlap(const std::string& text, int holds, std::size_t locks) {
    const nlohmann::json result = run_json({"check", file("one.log", text)});
    EXPECT_EQ(result.at("status"), "pass");
    EXPECT_EQ(result.at("operations"), 2 * holds);
    EXPECT_EQ(result.at("keys").size(), locks);
  }
  static std::string at(int second, const std::string& words) {
    return "2026-12-04 10:15:" + std::to_string(10 + second) + ".100 " + words + "\n";
  }
};

TEST_F(CheckKinds, RubysLoggerNamesTheProcess) {
  const std::string log =
      file("one.log",
           "I, [2026-12-04T10:15:02.118000 #71]  INFO -- : Lock mail acquired\n"
           "I, [2026-12-04T10:15:04.118000 #82]  INFO -- : Lock mail acquired\n"
           "I, [2026-12-04T10:15:09.118000 #71]  INFO -- : Lock mail released\n"
           "I, [2026-12-04T10:15:12.118000 #82]  INFO -- : Lock mail released\n");
  EXPECT_THAT(overlaps_in({log}), ElementsAre("71|82|mail"));
  EXPECT_EQ(run_json({"check", log}).at("overlaps").at(0).at("from_ns"), 1'796'379'304'118'000'000);
}

TEST_F(CheckKinds, ALeaseLengthIsNotALockName) {
  EXPECT_THAT(overlaps(at(0, "web-1 INFO lock session acquired, lease 30s") +
                       at(5, "web-2 INFO lock session acquired, lease 45s") +
                       at(8, "web-1 INFO lock session released") +
                       at(9, "web-2 INFO lock session released")),
              ElementsAre("web-1|web-2|session"));
}

TEST_F(CheckKinds, RecognizesNegationInFrenchAndItalian) {
  EXPECT_EQ(check(at(0, "srv1 INFO Verrou paie acquis") +
                  at(2, "srv2 INFO Verrou paie non acquis") + at(5, "srv1 INFO Verrou paie libéré"))
                .code,
            ExitCode::met);
}

TEST_F(CheckKinds, ALockMayBeFreeOnceItsLeaseHasEnded) {
  const Ran ran = check(at(0, "srv-a INFO Lock mail acquired, lease 10s") +
                        at(30, "srv-b INFO Lock mail acquired, lease 10s") +
                        at(35, "srv-b INFO Lock mail released") + at(40, "srv-a INFO health ok"));
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out;
  expect_cli_golden("check/expired_lease", ran.out);
}

TEST_F(CheckKinds, AScheduledReleaseTakesEffectAtItsTime) {
  const auto log = [&](const std::string& take) {
    return at(0, "[a] INFO Locked 'mail', lock will be held at most until 2026-12-04 10:30:00") +
           at(1, "[a] INFO Task finished, lock 'mail' will be released at 2026-12-04 10:15:20") +
           take + at(40, "[b] INFO Unlocked 'mail'") + at(45, "[a] INFO idle");
  };
  EXPECT_EQ(check(log(at(20, "[b] INFO Locked 'mail'"))).code, ExitCode::met);
  EXPECT_EQ(check(log(at(5, "[b] INFO Locked 'mail'"))).code, ExitCode::violation);
}

TEST_F(CheckKinds, AFailedReleaseMakesTheResultUndecided) {
  EXPECT_EQ(check(at(0, "srv1 INFO Acquired lock mail") +
                  at(5, "srv1 ERROR Failed to release lock mail: broken pipe") +
                  at(20, "srv2 INFO Acquired lock mail") + at(25, "srv2 INFO Released lock mail") +
                  at(30, "srv1 INFO idle"))
                .code,
            ExitCode::undecided);
}

TEST_F(CheckKinds, EachDatabaseOfRedisHasKeysOfItsOwn) {
  const std::string log =
      "1764843302.000100 [0 10.0.0.1:40] \"SET\" \"mail\" \"w-a\" \"NX\" \"PX\" \"30000\"\n"
      "1764843303.000100 [2 10.0.0.2:41] \"SET\" \"mail\" \"w-b\" \"NX\" \"PX\" \"30000\"\n"
      "1764843304.000100 [0 10.0.0.1:40] \"DEL\" \"mail\"\n"
      "1764843305.000100 [2 10.0.0.2:41] \"DEL\" \"mail\"\n";
  expect_no_overlap(log, 2, 2);
  EXPECT_THAT(check(log).out, HasSubstr("--word 'mail in database 2=mail'"));
}

TEST_F(CheckKinds, IndentedFieldsBelongToTheEntryAbove) {
  const auto entry = [](int second, const std::string& who, const std::string& act,
                        const std::string& lock) {
    return "[10:15:0" + std::to_string(second) + ".100] INFO (" + who + "): lock " + act +
           "\n    lock: \"" + lock + "\"\n";
  };
  EXPECT_EQ(check(entry(0, "71", "acquired", "mail") + entry(1, "82", "acquired", "stock") +
                  entry(2, "71", "released", "mail") + entry(3, "82", "released", "stock"))
                .code,
            ExitCode::met);
}

TEST_F(CheckKinds, ExportsAsOneLineOfJsonAreReadAsWhenTheyAreIndented) {
  const auto line = [](int second, const std::string& host, const std::string& message) {
    return R"({"attributes":{"host":")" + host +
           R"(","status":"warn","timestamp":"2026-12-04T10:15:0)" + std::to_string(second) +
           R"(.100Z","message":")" + message + R"("}})";
  };
  EXPECT_THAT(
      overlaps("{\"data\":[" + line(0, "a", "acquired lock mail") + "," +
               line(2, "b", "acquired lock mail") + "," + line(4, "a", "released lock mail") + "," +
               line(6, "b", "released lock mail") + "]}"),
      ElementsAre("a|b|mail"));
}

TEST_F(CheckKinds, NlogPutsBarsBetweenItsParts) {
  expect_no_overlap(at(0, "").substr(0, 23) + "|INFO|Jobs.Mail|Acquired lock mail by node-1|\n" +
                        at(5, "").substr(0, 23) + "|INFO|Jobs.Mail|Released lock mail by node-1|\n",
                    1, 1);
}

TEST_F(CheckKinds, EventsOfWindowsAreReadFromXml) {
  const auto event = [](int second, const std::string& host, const std::string& words) {
    return "<Event><System><TimeCreated SystemTime=\"2026-12-04T10:15:0" + std::to_string(second) +
           ".100Z\"/><Computer>" + host + "</Computer></System><EventData><Data>" + words +
           "</Data></EventData></Event>\n";
  };
  EXPECT_THAT(overlaps("<Events>\n" + event(0, "S1", "Acquired lock mail") +
                       event(2, "S2", "Acquired lock mail") + event(4, "S1", "Released lock mail") +
                       event(6, "S2", "Released lock mail") + "</Events>\n"),
              ElementsAre("S1|S2|mail"));
}

TEST_F(CheckKinds, MysqlGrantsALockToOneSessionAtATime) {
  expect_no_overlap(
      "2026-12-04T10:15:00.100Z\t   11 Query\tSELECT GET_LOCK('mail', 60)\n"
      "2026-12-04T10:15:01.100Z\t   12 Query\tSELECT GET_LOCK('mail', 60)\n"
      "2026-12-04T10:15:05.100Z\t   11 Query\tSELECT RELEASE_LOCK('mail')\n"
      "2026-12-04T10:15:09.100Z\t   12 Query\tSELECT RELEASE_LOCK('mail')\n",
      2, 1);
}

TEST_F(CheckKinds, AnEmptyLogOrOneFromAnotherHourIsUndecided) {
  const std::string one =
      file("app-1.log", at(0, "INFO Lock mail acquired") + at(5, "INFO Lock mail released"));
  const auto beside = [&](const std::string& text) {
    return lockstep_with({"check", one, file("app-2.log", text)}).code;
  };
  EXPECT_EQ(beside(""), ExitCode::undecided);
  EXPECT_EQ(beside("2026-12-04 16:15:00.100 INFO Lock mail acquired\n"
                   "2026-12-04 16:15:09.100 INFO Lock mail released\n"),
            ExitCode::undecided);
  EXPECT_EQ(beside(at(10, "INFO Lock mail acquired") + at(20, "INFO Lock mail released")),
            ExitCode::met);
}

TEST_F(CheckKinds, ATableOfHoldsIsReadAsASpreadsheetSavesIt) {
  EXPECT_THAT(overlaps("sep=;\n# exported by hand\nLocks of December;;;\n;;;\nLock;Owner;Acquired "
                       "at (UTC);Released at\n"
                       "orders;alpha;46360,4271064815;46360,4277199074\n# the odd one\n"
                       "orders;beta;46360,4275462963;46360,4280092593\nTotal;2;;\n"),
              ElementsAre("alpha|beta|orders"));
  EXPECT_EQ(check("lock,owner,acquired_at,released_at\nx,a,2026-12-04 10:00:00,2026-12-04 "
                  "10:01:00\nx,b,soon,later\n")
                .code,
            ExitCode::undecided);
}

TEST_F(CheckKinds, RowsThatBeginInOneMinuteAreUndecidedUnlessTheyAreShared) {
  const auto rows = [](const std::string& mode) {
    const std::string times = ",12/4/2026 10:15,12/4/2026 10:15," + mode + "\n";
    return "lock,owner,acquired_at,released_at,mode\nx,a" + times + "x,b" + times;
  };
  EXPECT_EQ(check(rows("exclusive")).code, ExitCode::undecided);
  EXPECT_EQ(check(rows("shared")).code, ExitCode::met);
}

TEST_F(CheckKinds, ALogThatCannotBeReadToItsEndIsUndecided) {
  EXPECT_EQ(check("time,host,message\n2026-12-04 10:00:00,a,acquired lock x\n2026-12-04 "
                  "10:00:01,b,\"acquired\" lock x\n")
                .code,
            ExitCode::undecided);
}

TEST_F(CheckKinds, AFileThatWasDownloadedTwiceCountsOnce) {
  const std::string text = at(0, "INFO Lock mail acquired") + at(5, "INFO Lock mail released");
  EXPECT_EQ(lockstep_with({"check", file("app.log", text), file("app (1).log", text)}).code,
            ExitCode::met);
}

TEST_F(CheckKinds, AnyLineCanDecideTheOrderOfDayAndMonth) {
  const std::string dates = file("dates.log",
                                 "05/03/2026 10:15:00 INFO acquired lock mail\n"
                                 "05/03/2026 10:15:20 INFO released lock mail\n"
                                 "31/03/2026 10:15:00 INFO idle\n");
  const auto beside = [&](const std::string& day) {
    return lockstep_with({"check", dates,
                          file("iso.log", day + " 10:15:10 INFO acquired lock mail\n" + day +
                                              " 10:15:30 INFO released lock mail\n")})
        .code;
  };
  EXPECT_EQ(beside("2026-05-03"), ExitCode::met);
  EXPECT_EQ(beside("2026-03-05"), ExitCode::violation);
}

}  // namespace
}  // namespace lockstep
