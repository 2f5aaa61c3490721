// "Did two hold it at once?", asked of logs after an incident.
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class CheckIncident : public ScratchFolder {
 protected:
  std::string log_of(const std::string& host, const std::string& from, const std::string& to) {
    return file(host + ".log", "2026-12-04 10:15:" + from + " INFO locks - acquired lock orders\n" +
                                   "2026-12-04 10:15:" + to +
                                   " INFO locks - released lock orders\n");
  }
  static Ran check(std::vector<std::string> words) {
    words.insert(words.begin(), "check");
    return lockstep_with(words);
  }
};

TEST_F(CheckIncident, TwoHostsThatHeldAtOnceAreToldWithTheirTimesAndLines) {
  const std::string one = log_of("api-1", "02.118", "03.000");
  const std::string two = log_of("api-2", "02.300", "03.400");
  const Ran ran = check({one, two});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_THAT(ran.out, StartsWith("api-1 and api-2 both held orders from 10:15:02.300 to "
                                  "10:15:03.000 (0.7 s)\n"));
  EXPECT_THAT(ran.out, HasSubstr("api-1 let it go, " + one + ":2:1\n"));
  EXPECT_THAT(ran.out, HasSubstr("2026-12-04 10:15:02.300 INFO locks - acquired lock orders"));
}

TEST_F(CheckIncident, OneAfterTheOtherIsNoOverlap) {
  const Ran ran = check({log_of("api-1", "02.000", "03.000"), log_of("api-2", "03.005", "04.000")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(ran.out, StartsWith("no two held a lock at once: 2 holds of 1 lock\n"));
  EXPECT_THAT(ran.out, HasSubstr("5 ms before api-2 had it"));
}

TEST_F(CheckIncident, WithinTheSkewOfTheClocksNothingIsDecided) {
  const std::string one = log_of("api-1", "02.000", "03.000");
  const std::string near = log_of("api-2", "03.005", "04.000");
  EXPECT_EQ(check({"--clock-skew", "50ms", one, near}).code, ExitCode::undecided);
  EXPECT_EQ(check({"--clock-skew", "1ms", one, near}).code, ExitCode::met);
  const std::string over = log_of("api-3", "02.980", "04.000");
  EXPECT_EQ(check({"--clock-skew", "50ms", one, over}).code, ExitCode::undecided);
  EXPECT_EQ(check({"--clock-skew", "10ms", one, over}).code, ExitCode::violation);
  EXPECT_EQ(check({"--clock-skew", "soon", one, over}).code, ExitCode::usage);
}

TEST_F(CheckIncident, WhatTwoHostsWroteDownInOneSecondHasNoOrder) {
  const auto log = [&](const std::string& host, const std::string& from, const std::string& to) {
    return file(host + ".log", "2026-12-04 10:15:" + from + " acquired lock orders\n" +
                                   "2026-12-04 10:15:" + to + " released lock orders\n");
  };
  const std::string one = log("api-1", "02", "03");
  const Ran at_once = check({one, log("api-2", "03", "04")});
  EXPECT_EQ(at_once.code, ExitCode::undecided) << at_once.out;
  EXPECT_THAT(at_once.out, StartsWith("too close to tell: the files have one time for both"));
  EXPECT_EQ(check({one, log("api-2", "04", "05")}).code, ExitCode::met);
}

TEST_F(CheckIncident, ALogWithItsNewestLineFirstGetsTheVerdictOfTheSameLogInOrder) {
  const auto verdict = [&](const std::vector<std::string>& lines) {
    std::string text;
    for (const std::string& line : lines) text += "2026-12-04 10:00:0" + line + " lock orders\n";
    return check({file("app.log", text)}).code;
  };
  const auto both_ways = [&](std::vector<std::string> lines) {
    const ExitCode in_order = verdict(lines);
    std::reverse(lines.begin(), lines.end());
    EXPECT_EQ(verdict(lines), in_order) << lines[1];
    return in_order;
  };
  EXPECT_EQ(both_ways({"1 [w1] acquired", "2 [w2] acquired", "2 [w1] released", "4 [w2] released"}),
            ExitCode::undecided);
  EXPECT_EQ(both_ways({"1 [w1] acquired", "2 [w1] released", "2 [w2] acquired", "4 [w2] released"}),
            ExitCode::met);
  EXPECT_EQ(both_ways({"1 [w1] acquired", "1 [w1] released", "2 [w2] acquired", "2 [w2] released"}),
            ExitCode::met);
  // Sorted by falling times, with equal ones as they came.
  EXPECT_EQ(verdict({"2 [w2] acquired", "2 [w2] released", "1 [w1] acquired", "1 [w1] released"}),
            ExitCode::met);
}

TEST_F(CheckIncident, AGrantWhoseTokenIsZeroIsToldAsOneThatWasNotCompared) {
  const std::string rows =
      "process,type,f,token\n1,invoke,acquire,\n1,ok,acquire,5\n1,invoke,release,\n"
      "1,ok,release,\n2,invoke,acquire,\n2,ok,acquire,";
  const std::string told = "1 acquire came back without a token, or with 0";
  EXPECT_THAT(check({"-m", "fenced-mutex", file("zero.csv", rows + "0\n")}).out, HasSubstr(told));
  EXPECT_THAT(check({"-m", "fenced-mutex", file("six.csv", rows + "6\n")}).out,
              testing::Not(HasSubstr("without a token")));
}

TEST_F(CheckIncident, MessagesBetweenHostsSayHowFarTheirClocksAreApart) {
  const auto log = [&](const std::string& host, const std::string& from, const std::string& to,
                       const std::string& messages) {
    return file(host + ".log", messages + "2026-12-04 10:15:" + from + " acquired lock orders\n" +
                                   "2026-12-04 10:15:" + to + " released lock orders\n");
  };
  const std::string one = log("api-1", "02.000", "03.000",
                              "2026-12-04 10:15:01.000 sent request 7f3a-01 to api-2\n"
                              "2026-12-04 10:15:01.030 received reply 7f3a-02\n");
  const std::string messages =
      "2026-12-04 10:15:01.015 received request 7f3a-01\n"
      "2026-12-04 10:15:01.035 sent reply 7f3a-02\n";
  const Ran near = check({one, log("api-2", "03.005", "04.000", messages)});
  EXPECT_EQ(near.code, ExitCode::undecided) << near.out;
  EXPECT_THAT(near.out, HasSubstr("the clocks of the hosts differ, and are at most 15 ms apart"));
  EXPECT_EQ(check({one, log("api-2", "03.020", "04.000", messages)}).code, ExitCode::met);
  EXPECT_EQ(check({one, log("api-2", "02.900", "04.000", messages)}).code, ExitCode::violation);
}

TEST_F(CheckIncident, APatternReadsWhatNoWordTells) {
  const std::string log = file("own.txt",
                               "10:15:02 alpha +++ orders\n10:15:03 beta +++ orders\n"
                               "10:15:04 alpha --- orders\n10:15:05 beta --- orders\n");
  EXPECT_THAT(check({log}).err, HasSubstr("--line"));
  const Ran ran = check(
      {log, "--line", "take: {time} {who} +++ {key}", "--line", "release: {time} {who} --- {key}"});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_THAT(ran.out, StartsWith("alpha and beta both held orders from 10:15:03.000"));
  const std::string kept = file("patterns",
                                "# how our scheduler logs\n"
                                "take: {time} {who} +++ {key}\n"
                                "release: {time} {who} --- {key}\n");
  EXPECT_EQ(check({log, "--line", "@" + kept}).out.substr(0, 40), ran.out.substr(0, 40));
  EXPECT_THAT(check({log, "--line", "{when} locked {key}"}).err, HasSubstr("{when} is not known"));
}

TEST_F(CheckIncident, AFolderIsReadAsItsFiles) {
  log_of("api-1", "02.118", "03.000");
  log_of("api-2", "02.300", "03.400");
  file("notes.txt", "nothing of interest in here\n");
  const Ran ran = check({path("")});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("notes.txt was passed over"));
}

TEST_F(CheckIncident, OfARunInSeveralFormsOneCounts) {
  const std::string held =
      "{:process 0 :type :invoke :f :acquire}\n{:process 0 :type :ok :f :acquire}\n";
  std::filesystem::create_directories(path("store/etcd/20261204T101502"));
  file("store/etcd/20261204T101502/history.edn", held);
  file("store/etcd/20261204T101502/history.txt", "0\t:invoke\t:acquire\tnil\n");
  const Ran one = check({path("store")});
  EXPECT_EQ(one.code, ExitCode::met) << one.err;
  EXPECT_THAT(one.out, HasSubstr("2 events in EDN"));
  std::filesystem::create_directories(path("store/etcd/20261205T101502"));
  file("store/etcd/20261205T101502/history.edn", held);
  EXPECT_THAT(check({path("store")}).err, HasSubstr("several runs"));
}

TEST_F(CheckIncident, JsonHoldsTheOverlaps) {
  const Ran ran =
      check({"--json", log_of("api-1", "02.118", "03.000"), log_of("api-2", "02.300", "03.400")});
  EXPECT_THAT(ran.out, HasSubstr("\"later\": \"api-2\""));
  EXPECT_THAT(ran.out, HasSubstr("\"from_ns\": 1796379302300000000"));
}

TEST_F(CheckIncident, WhatIsNoLockNeedsAModel) {
  const std::string reads = file("h.csv", "process,type,f\n0,invoke,read\n0,ok,read\n");
  const Ran ran = check({reads});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("--model register"));
}

}  // namespace
}  // namespace lockstep
