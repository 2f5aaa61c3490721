// Identifies the writer and the lock of a log line: one writer in several files, several writers on
// one host, and fields that only the user can explain.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class CheckWriters : public ScratchFolder {
 protected:
  static std::string advisory_call(const std::string& second, const std::string& session,
                                   const std::string& call) {
    return "2026-12-04 10:15:" + second + ".000 UTC [" + session +
           "] LOG:  statement: SELECT pg_advisory_" + call + "(7)\n";
  }
  static std::string log_line(const std::string& second, const std::string& what) {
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

TEST_F(CheckWriters, AHoldContinuesAcrossARotatedServerLog) {
  const std::string first =
      file("postgresql-2026-12-04_101500.log", advisory_call("01", "11", "lock"));
  const std::string second =
      file("postgresql-2026-12-04_101502.log", advisory_call("02", "12", "lock") +
                                                   advisory_call("05", "11", "unlock") +
                                                   advisory_call("07", "12", "unlock"));
  const Ran ran = lockstep_with({"check", second, first});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
  expect_cli_golden("check/rotated_server_log", ran.out);
}

TEST_F(CheckWriters, TwoServersThatWroteAtOnceEachGrantTheLock) {
  const std::string one = file(
      "pg-20261204_1.log", advisory_call("01", "11", "lock") + advisory_call("05", "11", "unlock"));
  const std::string two = file(
      "pg-20261204_2.log", advisory_call("02", "12", "lock") + advisory_call("07", "12", "unlock"));
  EXPECT_EQ(lockstep_with({"check", one, two}).code, ExitCode::violation);
}

TEST_F(CheckWriters, AHoldEndsInTheFileOfTheNextDay) {
  const Ran ran = lockstep_with(
      {"check", file("api-1-2026-12-04.log", log_line("01", "acquired")),
       file("api-1-2026-12-05.log", log_line("05", "released")),
       file("api-2-2026-12-04.log", log_line("03", "acquired") + log_line("07", "released"))});
  expect_cli_golden("check/hold_across_files", first_evidence_line(ran.out));
}

TEST_F(CheckWriters, AHostThatAcquiresTwiceIsUndecidedUntilAFieldNamesTheOwner) {
  const std::string rows = file("export.csv",
                                "Date,Host,Dyno,Content\n"
                                "2026-12-04T10:15:01.100Z,node-1,w1,Acquired lock orders\n"
                                "2026-12-04T10:15:03.100Z,node-1,w2,Acquired lock orders\n"
                                "2026-12-04T10:15:05.100Z,node-1,w1,Released lock orders\n"
                                "2026-12-04T10:15:07.100Z,node-1,w2,Released lock orders\n");
  const Ran ran = lockstep_with({"check", rows});
  EXPECT_EQ(ran.code, ExitCode::undecided);
  expect_cli_golden("check/host_acquires_twice", ran.out);
  EXPECT_EQ(lockstep_with({"check", "--model", "reentrant-mutex", rows}).code, ExitCode::met);
  EXPECT_THAT(overlaps_in({"--field", "dyno=owner", rows}),
              testing::ElementsAre("node-1 w1|node-1 w2|orders"));
}

TEST_F(CheckWriters, OneOrSeveralFieldsCanNameTheLock) {
  EXPECT_THAT(overlaps_in({"--field", "zone=lock", shelves()}), testing::ElementsAre("a|b|x"));
  const nlohmann::json result =
      run_json({"check", "--field", "zone=lock", "--field", "at.shelf=lock", shelves()});
  EXPECT_EQ(result.at("status"), "pass");
  EXPECT_THAT(field_of_each(result.at("keys"), "key"), testing::ElementsAre("x/7", "x/8"));
}

TEST_F(CheckWriters, ReportsAMissingFieldAndAnUnknownMeaning) {
  const Ran ran =
      lockstep_with({"check", "--field", "shelf=lock", "--field", "vm=host", shelves()});
  EXPECT_EQ(ran.code, ExitCode::undecided);
  expect_cli_golden("check/missing_field", ran.out);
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
