// Checks whether two hosts held a lock at once, from their logs after an incident.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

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

TEST_F(CheckIncident, ReportsAnOverlapWithItsTimesAndSourceLines) {
  const std::string one = log_of("api-1", "02.118", "03.000");
  const std::string two = log_of("api-2", "02.300", "03.400");
  const Ran ran = check({one, two});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  expect_cli_golden("check/overlap", ran.out);
}

TEST_F(CheckIncident, ConsecutiveHoldsDoNotOverlap) {
  const Ran ran = check({log_of("api-1", "02.000", "03.000"), log_of("api-2", "03.005", "04.000")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  expect_cli_golden("check/no_overlap", ran.out);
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

TEST_F(CheckIncident, EventsOfTwoHostsInTheSameSecondAreUnordered) {
  const auto log = [&](const std::string& host, const std::string& from, const std::string& to) {
    return file(host + ".log", "2026-12-04 10:15:" + from + " acquired lock orders\n" +
                                   "2026-12-04 10:15:" + to + " released lock orders\n");
  };
  const std::string one = log("api-1", "02", "03");
  const Ran at_once = check({one, log("api-2", "03", "04")});
  EXPECT_EQ(at_once.code, ExitCode::undecided) << at_once.out;
  expect_cli_golden("check/same_second", at_once.out);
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
  // Sorted by descending time. Lines with equal times keep their original order.
  EXPECT_EQ(verdict({"2 [w2] acquired", "2 [w2] released", "1 [w1] acquired", "1 [w1] released"}),
            ExitCode::met);
}

TEST_F(CheckIncident, NotesThatATokenOfZeroIsNotCompared) {
  const std::string rows =
      "process,type,f,token\n1,invoke,acquire,\n1,ok,acquire,5\n1,invoke,release,\n"
      "1,ok,release,\n2,invoke,acquire,\n2,ok,acquire,";
  const auto notes = [&](const std::string& token) {
    return run_json({"check", "-m", "fenced-mutex", file("h.csv", rows + token + "\n")})
        .at("notes");
  };
  EXPECT_EQ(notes("0").size(), notes("6").size() + 1);
  expect_cli_golden("check/token_zero",
                    check({"-m", "fenced-mutex", file("zero.csv", rows + "0\n")}).out);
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
  expect_cli_golden("check/skew_from_messages", near.out);
  EXPECT_EQ(check({one, log("api-2", "03.020", "04.000", messages)}).code, ExitCode::met);
  EXPECT_EQ(check({one, log("api-2", "02.900", "04.000", messages)}).code, ExitCode::violation);
}

TEST_F(CheckIncident, APatternReadsALogWithoutKeywords) {
  const std::string log = file("own.txt",
                               "10:15:02 alpha +++ orders\n10:15:03 beta +++ orders\n"
                               "10:15:04 alpha --- orders\n10:15:05 beta --- orders\n");
  EXPECT_THAT(check({log}).err, HasSubstr("--line"));
  const Ran ran = check(
      {log, "--line", "take: {time} {who} +++ {key}", "--line", "release: {time} {who} --- {key}"});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  expect_cli_golden("check/line_patterns", ran.out);
  const std::string kept = file("patterns",
                                "# how our scheduler logs\n"
                                "take: {time} {who} +++ {key}\n"
                                "release: {time} {who} --- {key}\n");
  EXPECT_EQ(check({log, "--line", "@" + kept}).out.substr(0, 40), ran.out.substr(0, 40));
  expect_cli_golden("check/unknown_placeholder", check({log, "--line", "{when} locked {key}"}).err);
}

TEST_F(CheckIncident, AFolderIsReadAsItsFiles) {
  log_of("api-1", "02.118", "03.000");
  log_of("api-2", "02.300", "03.400");
  file("notes.txt", "nothing of interest in here\n");
  const Ran ran = check({path("")});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("notes.txt"));
}

TEST_F(CheckIncident, ARunSavedInSeveralFormatsIsReadOnce) {
  const std::string held =
      "{:process 0 :type :invoke :f :acquire}\n{:process 0 :type :ok :f :acquire}\n";
  std::filesystem::create_directories(path("store/etcd/20261204T101502"));
  file("store/etcd/20261204T101502/history.edn", held);
  file("store/etcd/20261204T101502/history.txt", "0\t:invoke\t:acquire\tnil\n");
  const Ran one = check({path("store")});
  EXPECT_EQ(one.code, ExitCode::met) << one.err;
  const nlohmann::json result = run_json({"check", path("store")});
  EXPECT_EQ(result.at("events"), 2);
  EXPECT_EQ(result.at("format"), "EDN");
  std::filesystem::create_directories(path("store/etcd/20261205T101502"));
  file("store/etcd/20261205T101502/history.edn", held);
  expect_cli_golden("check/several_runs", check({path("store")}).err);
}

TEST_F(CheckIncident, JsonContainsTheOverlaps) {
  const Ran ran =
      check({"--json", log_of("api-1", "02.118", "03.000"), log_of("api-2", "02.300", "03.400")});
  EXPECT_THAT(ran.out, HasSubstr("\"later\": \"api-2\""));
  EXPECT_THAT(ran.out, HasSubstr("\"from_ns\": 1796379302300000000"));
}

TEST_F(CheckIncident, AHistoryWithoutLocksNeedsAModel) {
  const std::string reads = file("h.csv", "process,type,f\n0,invoke,read\n0,ok,read\n");
  const Ran ran = check({reads});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("--model register"));
}

}  // namespace
}  // namespace lockstep
