// How libraries, loggers and exports write of locks, and what such logs leave open.
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class CheckKinds : public ScratchFolder {
 protected:
  Ran check(const std::string& text) { return lockstep_with({"check", file("one.log", text)}); }
  static std::string at(int second, const std::string& words) {
    return "2026-12-04 10:15:" + std::to_string(10 + second) + ".100 " + words + "\n";
  }
};

TEST_F(CheckKinds, RubysLoggerNamesTheProcess) {
  EXPECT_THAT(check("I, [2026-12-04T10:15:02.118000 #71]  INFO -- : Lock mail acquired\n"
                    "I, [2026-12-04T10:15:04.118000 #82]  INFO -- : Lock mail acquired\n"
                    "I, [2026-12-04T10:15:09.118000 #71]  INFO -- : Lock mail released\n"
                    "I, [2026-12-04T10:15:12.118000 #82]  INFO -- : Lock mail released\n")
                  .out,
              StartsWith("71 and 82 both held mail from 10:15:04.118"));
}

TEST_F(CheckKinds, TheLengthOfALeaseIsNoNameOfALock) {
  EXPECT_THAT(
      check(at(0, "web-1 INFO lock session acquired, lease 30s") +
            at(5, "web-2 INFO lock session acquired, lease 45s") +
            at(8, "web-1 INFO lock session released") + at(9, "web-2 INFO lock session released"))
          .out,
      StartsWith("web-1 and web-2 both held session from"));
}

TEST_F(CheckKinds, NoIsNoInFrenchAndItalian) {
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
  EXPECT_THAT(ran.out, HasSubstr("its lease ended"));
}

TEST_F(CheckKinds, AReleaseThatIsAnnouncedTakesPlaceAtItsTime) {
  const auto log = [&](const std::string& take) {
    return at(0, "[a] INFO Locked 'mail', lock will be held at most until 2026-12-04 10:30:00") +
           at(1, "[a] INFO Task finished, lock 'mail' will be released at 2026-12-04 10:15:20") +
           take + at(40, "[b] INFO Unlocked 'mail'") + at(45, "[a] INFO idle");
  };
  EXPECT_EQ(check(log(at(20, "[b] INFO Locked 'mail'"))).code, ExitCode::met);
  EXPECT_EQ(check(log(at(5, "[b] INFO Locked 'mail'"))).code, ExitCode::violation);
}

TEST_F(CheckKinds, WhoFailedToLetGoMayHaveLostTheLockOrKeptIt) {
  EXPECT_EQ(check(at(0, "srv1 INFO Acquired lock mail") +
                  at(5, "srv1 ERROR Failed to release lock mail: broken pipe") +
                  at(20, "srv2 INFO Acquired lock mail") + at(25, "srv2 INFO Released lock mail") +
                  at(30, "srv1 INFO idle"))
                .code,
            ExitCode::undecided);
}

TEST_F(CheckKinds, EachDatabaseOfRedisHasKeysOfItsOwn) {
  const Ran ran = check(
      "1764843302.000100 [0 10.0.0.1:40] \"SET\" \"mail\" \"w-a\" \"NX\" \"PX\" \"30000\"\n"
      "1764843303.000100 [2 10.0.0.2:41] \"SET\" \"mail\" \"w-b\" \"NX\" \"PX\" \"30000\"\n"
      "1764843304.000100 [0 10.0.0.1:40] \"DEL\" \"mail\"\n"
      "1764843305.000100 [2 10.0.0.2:41] \"DEL\" \"mail\"\n");
  EXPECT_THAT(ran.out, StartsWith("no two held a lock at once: 2 holds of 2 locks"));
  EXPECT_THAT(ran.out, HasSubstr("--word 'mail in database 2=mail'"));
}

TEST_F(CheckKinds, FieldsBelowAnEntryAreItsOwn) {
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
  EXPECT_THAT(check("{\"data\":[" + line(0, "a", "acquired lock mail") + "," +
                    line(2, "b", "acquired lock mail") + "," + line(4, "a", "released lock mail") +
                    "," + line(6, "b", "released lock mail") + "]}")
                  .out,
              StartsWith("a and b both held mail from"));
}

TEST_F(CheckKinds, NlogPutsBarsBetweenItsParts) {
  EXPECT_THAT(check(at(0, "").substr(0, 23) + "|INFO|Jobs.Mail|Acquired lock mail by node-1|\n" +
                    at(5, "").substr(0, 23) + "|INFO|Jobs.Mail|Released lock mail by node-1|\n")
                  .out,
              StartsWith("no two held a lock at once: 1 hold of 1 lock"));
}

TEST_F(CheckKinds, EventsOfWindowsAreReadFromXml) {
  const auto event = [](int second, const std::string& host, const std::string& words) {
    return "<Event><System><TimeCreated SystemTime=\"2026-12-04T10:15:0" + std::to_string(second) +
           ".100Z\"/><Computer>" + host + "</Computer></System><EventData><Data>" + words +
           "</Data></EventData></Event>\n";
  };
  EXPECT_THAT(check("<Events>\n" + event(0, "S1", "Acquired lock mail") +
                    event(2, "S2", "Acquired lock mail") + event(4, "S1", "Released lock mail") +
                    event(6, "S2", "Released lock mail") + "</Events>\n")
                  .out,
              StartsWith("S1 and S2 both held mail from"));
}

TEST_F(CheckKinds, MysqlGrantsALockToOneSessionAtATime) {
  EXPECT_THAT(check("2026-12-04T10:15:00.100Z\t   11 Query\tSELECT GET_LOCK('mail', 60)\n"
                    "2026-12-04T10:15:01.100Z\t   12 Query\tSELECT GET_LOCK('mail', 60)\n"
                    "2026-12-04T10:15:05.100Z\t   11 Query\tSELECT RELEASE_LOCK('mail')\n"
                    "2026-12-04T10:15:09.100Z\t   12 Query\tSELECT RELEASE_LOCK('mail')\n")
                  .out,
              StartsWith("no two held a lock at once: 2 holds of 1 lock"));
}

TEST_F(CheckKinds, ALogThatIsEmptyOrOfAnotherHourSaysNothingOfItsHost) {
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

TEST_F(CheckKinds, AFileThatWasDownloadedTwiceCountsOnce) {
  const std::string text = at(0, "INFO Lock mail acquired") + at(5, "INFO Lock mail released");
  EXPECT_EQ(lockstep_with({"check", file("app.log", text), file("app (1).log", text)}).code,
            ExitCode::met);
}

TEST_F(CheckKinds, AnyLineTellsWhichComesFirstInADate) {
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
