// The output of run, sweep and demo: the result comes first, and agrees with the exit code.
#include "engine/named_scenarios.hpp"
#include "formats/wording/plain.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;
using Words = std::vector<std::string>;

Words operator+(Words words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

const Words redlock_sweep = {"sweep", "redlock", "--faults", "pause", "--runs", "10"};
const Words fenced_sweep = {
    "sweep", "redis-fence-atomic", "--resource", "fence-all", "--faults", "pause", "--runs", "10"};
const Words require_no_loss = {"--require", "no-lost-update"};

class AnswerFirst : public ScratchFolder {
 protected:
  /// The output with "DIR" for the scratch directory, which may have a long name.
  static Words lines_of(const Ran& ran) {
    Words lines = split_at(joined_by(split_at(ran.out, scratch_folder().string()), "DIR"), "\n");
    lines.pop_back();
    return lines;
  }

  static void expect_one_screen(const Ran& ran) {
    const Words lines = lines_of(ran);
    ASSERT_FALSE(lines.empty()) << ran.err;
    EXPECT_LE(lines.size(), 25U) << ran.out;
    for (const std::string& line : lines) EXPECT_LE(columns(line), 80U) << line;
    const std::string status = split_at(lines.front(), "  ").front();
    EXPECT_THAT(status, testing::AnyOf("BUG", "RISK", "PASS", "UNKNOWN"));
    EXPECT_THAT(lines.back(), StartsWith(status + " "));
    EXPECT_THAT(lines.back(), HasSubstr("(exit " + std::to_string(static_cast<int>(ran.code))));
  }

  static void expect_answer(const Words& args, const std::string& status, ExitCode code) {
    const Ran ran = lockstep_with(args);
    EXPECT_EQ(ran.code, code) << ran.out << ran.err;
    EXPECT_THAT(ran.out, StartsWith(status + "  "));
    expect_one_screen(ran);
  }

  static std::string cause_in(const Ran& ran) {
    const Words causes = substrings_between(ran.out + "\n", "\nCause  ", "\n\n");
    EXPECT_EQ(causes.size(), 1U) << ran.out;
    return causes.empty() ? "" : split_at(causes.front(), "\nFix ").front();
  }
};

TEST_F(AnswerFirst, AFailingRun) {
  const Ran ran = lockstep_with({"run", "write-after-pause"});
  expect_one_screen(ran);
  expect_cli_golden("answer/failing_run", ran.out);
}

TEST_F(AnswerFirst, APassingRun) {
  const Ran ran = lockstep_with({"run", "redis-setpx"});
  expect_one_screen(ran);
  expect_cli_golden("answer/passing_run", ran.out);
}

TEST_F(AnswerFirst, APassingSweep) {
  const Ran ran =
      lockstep_with({"sweep", "redis-setpx-lease", "--resource", "same-store", "--runs", "200"});
  expect_one_screen(ran);
  EXPECT_THAT(ran.err, Not(HasSubstr("seed")));  // a slow sweep may print its progress
  expect_cli_golden("answer/passing_sweep", ran.out);
}

TEST_F(AnswerFirst, SLOW_AFailingSweep) {
  const Ran ran = lockstep_with(
      {"sweep", "redis-setpx", "--faults", "pause", "--runs", "200", "-o", path("out")});
  expect_one_screen(ran);
  EXPECT_THAT(ran.err, Not(HasSubstr("seed")));  // a slow sweep may print its progress
  expect_cli_golden("answer/failing_sweep", ran.out);
}

TEST_F(AnswerFirst, ADefectIsABugInARunItsReplayASweepAndACampaign) {
  const auto expect_bug = [](const Words& args) {
    const nlohmann::json result = run_json(args);
    EXPECT_EQ(result.at("status"), "bug") << args.front();
    EXPECT_EQ(result.at("findings").at(0).at("id"), "foreign-release") << args.front();
  };
  expect_bug({"sweep", "redis-setpx-del", "--faults", "pause", "--runs", "10", "--no-shrink", "-o",
              path("sweep"), "--campaign", path("all.sqlite")});
  expect_bug({"campaign", path("all.sqlite")});
  expect_bug({"run", path("sweep/scenario.toml")});
  expect_bug({"replay", path("sweep")});
}

TEST_F(AnswerFirst, TheDemo) {
  const Ran ran = lockstep_with({"demo", "-o", path("demo")});
  expect_one_screen(ran);
  expect_cli_golden("answer/demo", ran.out);
}

TEST_F(AnswerFirst, SLOW_EverySavedScenarioFitsOnOneScreenAndHasAFindingOnlyIfItExitsWith1) {
  for (const NamedScenario& saved : named_scenarios()) {
    SCOPED_TRACE(saved.name);
    const Ran ran = lockstep_with({"run", saved.name});
    expect_one_screen(ran);
    EXPECT_EQ(ran.out.starts_with("BUG") || ran.out.starts_with("RISK"),
              ran.code == ExitCode::violation)
        << ran.out;
  }
}

TEST_F(AnswerFirst, SLOW_QuietPrintsTheFirstLineAndVerbosePrintsTheDigest) {
  for (const Words& args : {Words{"run", "write-after-pause"}, redlock_sweep, fenced_sweep,
                            Words{"demo", "-o", path("demo")}}) {
    const Ran brief = lockstep_with(args);
    const Ran quiet = lockstep_with(args + Words{"-q"});
    const Ran verbose = lockstep_with(args + Words{"-v"});
    // Only the quiet output never wraps the headline.
    EXPECT_EQ(quiet.out + quiet.err,
              first_line(joined_by(split_at(brief.out, "\n      "), " ")) + "\n");
    EXPECT_EQ(first_line(verbose.out), first_line(brief.out));
    EXPECT_THAT(verbose.out, HasSubstr("\nDigest "));
    EXPECT_THAT(brief.out, Not(HasSubstr("service-exclusion")));
    EXPECT_THAT(verbose.out, HasSubstr("service-exclusion"));
    EXPECT_EQ(quiet.code, brief.code);
    EXPECT_EQ(verbose.code, brief.code);
  }
}

TEST_F(AnswerFirst, SLOW_LostUpdatesFailAlthoughNoGuaranteeIsViolated) {
  expect_answer(redlock_sweep, "RISK", ExitCode::violation);
  expect_answer(redlock_sweep + Words{"--require", "belief-exclusion"}, "PASS", ExitCode::met);
  expect_cli_golden("answer/damaging_sweep", lockstep_with(redlock_sweep).out);
}

TEST_F(AnswerFirst, TwoHoldersBehindAFencePassAsInATestUnlessExclusionIsRequired) {
  const Words require_exclusion = {"--require", "belief-exclusion"};
  for (const Words& args : {fenced_sweep, Words{"run", "write-after-pause-fixed"}}) {
    expect_answer(args, "PASS", ExitCode::met);
    expect_answer(args + require_exclusion, "RISK", ExitCode::violation);
  }
  expect_cli_golden("answer/fenced_sweep", lockstep_with(fenced_sweep).out);
  EXPECT_EQ(run_json(fenced_sweep + Words{"--fail-fast"}).at("runs"), 10);
  lockstep_with(fenced_sweep + Words{"--campaign", path("fenced.sqlite")});
  EXPECT_EQ(lockstep_with({"campaign", path("fenced.sqlite")}).code, ExitCode::met);
}

TEST_F(AnswerFirst, ARunWithoutAnyOfItsFaultsIsUnknown) {
  const std::string start = "schema_version = 2\nlock = 'redis-setpx'\nduration = '5s'\n";
  const std::string pause = "[[faults]]\nkind = 'pause'\ntargets = ['self']\nlasts = '1ms'\n";
  const std::string injected = pause + "step = 'granted'\n";
  const std::string missed = injected + "occurrence = 1000\n";
  const Ran ran = lockstep_with({"run", file("missed.toml", start + missed)});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("the fault pause was never injected"));
  EXPECT_EQ(lockstep_with({"run", file("one.toml", start + missed + injected)}).code,
            ExitCode::met);
}

TEST_F(AnswerFirst, ExactlyTheRequiredPropertiesDecideTheExitCodeOfARun) {
  const Words bug = {"run", "write-after-pause"};
  expect_answer(bug + require_no_loss, "RISK", ExitCode::violation);
  expect_answer(bug + Words{"--require", "linearizable"}, "PASS", ExitCode::met);
  expect_answer(bug + Words{"--require", "linearizable,no-lost-update"}, "RISK",
                ExitCode::violation);
  expect_answer(bug + require_no_loss + Words{"--require", "linearizable"}, "RISK",
                ExitCode::violation);
  expect_answer(bug + require_no_loss + Words{"--expect", "violation"}, "RISK", ExitCode::met);
  expect_answer(Words{"run", "write-after-pause-fixed"} + require_no_loss, "PASS", ExitCode::met);
}

TEST_F(AnswerFirst, ARequiredPropertyThatWasNotTestedIsUnknown) {
  // The lock issues no tokens, the workload has no jobs, and the last one is a metric.
  for (const std::string property : {"token-order", "job-once", "bounded-wait"}) {
    SCOPED_TRACE(property);
    const Words rest = {"redis-setpx", "--faults", "none", "--require", property};
    expect_answer(Words{"run"} + rest, "UNKNOWN", ExitCode::undecided);
    expect_answer(Words{"sweep", "--runs", "3"} + rest, "UNKNOWN", ExitCode::undecided);
  }
}

TEST_F(AnswerFirst, AnUnknownRequiredPropertyGetsASuggestion) {
  for (const std::string command : {"run", "sweep"}) {
    const Ran ran = lockstep_with({command, "redlock", "--require", "no-lost-updates"});
    EXPECT_EQ(ran.code, ExitCode::usage);
    expect_cli_golden("answer/unknown_property", ran.err);
  }
}

TEST_F(AnswerFirst, RequireChangesJUnitAndStopAtFirstButNoGuaranteeInJson) {
  const Words junit = {"--export", "junit=" + path("junit.xml")};
  const Words fixed_run = {"run", "write-after-pause-fixed"};
  for (const Words& args : {fenced_sweep, fixed_run}) {
    lockstep_with(args + require_no_loss + junit);
    EXPECT_THAT(content(path("junit.xml")), HasSubstr("failures=\"0\""));
  }
  lockstep_with(redlock_sweep + require_no_loss + junit);
  EXPECT_THAT(content(path("junit.xml")), HasSubstr("failures=\"1\""));
  EXPECT_EQ(run_json(fixed_run + require_no_loss).at("verdicts"),
            run_json(fixed_run).at("verdicts"));
  EXPECT_EQ(run_json(fenced_sweep + require_no_loss + Words{"--fail-fast"}).at("runs"), 10);
  EXPECT_EQ(run_json(redlock_sweep + require_no_loss + Words{"--fail-fast"}).at("runs"), 2);
}

TEST_F(AnswerFirst, SLOW_EveryCommandShowsTheSameCause) {
  const std::string cause = cause_in(lockstep_with({"run", "write-after-pause"}));
  EXPECT_EQ(cause_in(lockstep_with({"run", "write-after-pause", "-o", path("run")})), cause);
  EXPECT_EQ(cause_in(lockstep_with({"replay", path("run")})), cause);
  const std::string shrunk = cause_in(lockstep_with({"shrink", path("run"), "-o", path("small")}));
  EXPECT_EQ(cause_in(lockstep_with({"replay", path("small")})), shrunk);
  const std::string swept = cause_in(lockstep_with(redlock_sweep + Words{"-o", path("sweep")}));
  EXPECT_THAT(swept, StartsWith(cause_in(lockstep_with({"replay", path("sweep")}))));
}

TEST_F(AnswerFirst, TheMatrixShowsThatAPauseDamagesDataUnderZooKeeper) {
  const nlohmann::json matrix =
      run_json({"matrix", "--locks", "zk-seq", "--faults", "pause", "-o", path("matrix")});
  EXPECT_GT(matrix.at("rows").at(0).at("effect_violations"), 0);
  EXPECT_THAT(content(path("matrix/index.html")),
              HasSubstr("href=\"cell.zk-seq.pause.html\"><i class=\"cell harm\">"));
}

TEST_F(AnswerFirst, OddsSaysThatItMeasuresAViolation) {
  const Ran ran = lockstep_with({"odds", "write-after-pause", "--futures", "2"});
  expect_cli_golden("answer/odds_heading", paragraphs_in(ran.out).front());
}

TEST_F(AnswerFirst, SLOW_TheSweepPageStartsWithTheCauseOfALostUpdate) {
  lockstep_with({"sweep", "redis-setpx", "--faults", "pause,client-crash,partition", "--runs",
                 "100", "--no-shrink", "-o", path("sweep")});
  const std::string page = content(path("sweep/index.html"));
  EXPECT_THAT(substrings_between(page, "class=\"headline\">", "</h2>").at(0), HasSubstr("RISK"));
  const std::string first = substrings_between(page, "<a href=\"finding.", ".html\"").at(0);
  EXPECT_EQ(
      lockstep_with(Words{"run", path("sweep/finding." + first + ".toml")} + require_no_loss).code,
      ExitCode::violation);
}

}  // namespace
}  // namespace lockstep
