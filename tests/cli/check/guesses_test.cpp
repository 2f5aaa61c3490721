// Lines that are easy to misread give the right result or an undecided one.
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

struct Misleading {
  std::string name;
  std::string a;  // lines of the form "SECOND MESSAGE"
  std::string b;
  ExitCode code = ExitCode::undecided;
};

class CheckGuesses : public ScratchFolder, public testing::WithParamInterface<Misleading> {
 protected:
  std::string log_of(const std::string& host, const std::string& lines) {
    return file(host + ".log", "2026-12-04 10:15:" +
                                   joined_by(split_at(lines, "\n"), "\n2026-12-04 10:15:") + "\n");
  }
};

TEST_P(CheckGuesses, NeverPassForFacts) {
  const Ran ran =
      lockstep_with({"check", log_of("web-1", GetParam().a), log_of("web-2", GetParam().b)});
  EXPECT_EQ(ran.code, GetParam().code) << ran.out << ran.err;
}

INSTANTIATE_TEST_SUITE_P(
    Of, CheckGuesses,
    testing::Values(
        Misleading{"FailureInARemark", "02 acquired lock x\n20 released lock x",
                   "10 acquired lock x (holder timed out)\n40 released lock x"},
        Misleading{"ReleaseAfterARefusal", "02 acquired lock x\n20 released lock x",
                   "10 lock x was busy but acquired\n40 released lock x"},
        Misleading{"ResultAfterTheVerb", "02 Lock x acquired: 1\n20 Lock x released",
                   "10 Lock x acquired: 0", ExitCode::met},
        Misleading{"HostAsTheName", "02 acquired lock on web-1\n20 released lock on web-1",
                   "10 acquired lock on web-2\n40 released lock on web-2"},
        Misleading{
            "LongerName",
            "02 acquired lock import for customer 17\n20 released lock import for customer 17",
            "10 acquired lock import for customer 18\n40 released lock import for customer 18"},
        Misleading{"CrashAndRestart", "02 acquired lock x\n03 panic\n30 Listening on :8080",
                   "10 acquired lock x\n20 released lock x"},
        Misleading{"CleanUpAfterARestart",
                   "02 acquired lock x\n30 Starting App v2\n32 released lock x",
                   "10 acquired lock x\n20 released lock x"},
        Misleading{"OneProcessInTwoFiles", "02.118 acquired lock x\n20.301 released lock x",
                   "02.118 acquired lock x\n20.301 released lock x"},
        Misleading{"FollowersLine", "02 n1 elected leader n1\n20 n1 lost leadership",
                   "03 n2 elected leader n1\n21 n2 lost leadership"},
        Misleading{"ServiceAndNotLock", "02 started lock service\n20 stopped lock service",
                   "10 started lock service\n40 stopped lock service"},
        Misleading{"AccountLockout",
                   "02 acquired lock x\n03 released lock x\n04 user al locked after 5 attempts",
                   "10 user bo locked after 5 attempts\n11 waiting for lock x", ExitCode::met}),
    [](const auto& one) { return one.param.name; });

using CheckPatterns = ScratchFolder;

TEST_F(CheckPatterns, AnAcquisitionPatternThatMatchesNothingMakesTheResultUndecided) {
  const std::string log = file("a.log", "10:00:01 acquired lock x\n10:00:02 released lock x\n");
  EXPECT_EQ(lockstep_with({"check", log, "--message", "take: runing {key}"}).code,
            ExitCode::undecided);
}

TEST_F(CheckPatterns, SeveralKeysAreOneNameAndTheHeadersOfTailNameHosts) {
  const std::string hold = "10:00:01 began import 17\n10:00:05 ended import 17\n";
  const std::string log = file("all.txt", "==> a.log <==\n" + hold + "\n==> b.log <==\n" + hold);
  EXPECT_THAT(overlaps_in({log, "--message", "take: began {key} {key}", "--message",
                           "release: ended {key} {key}"}),
              testing::ElementsAre("a|b|import 17"));
}

}  // namespace
}  // namespace lockstep
