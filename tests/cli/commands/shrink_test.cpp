#include "cli/output/manifest.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class ShrinkVerb : public ScratchFolder {};

TEST_F(ShrinkVerb, ASavedBugIsToldMinimalWithItsThresholds) {
  const Ran ran = lockstep_with({"shrink", "write-after-pause", "-o", path("small")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  expect_cli_golden("shrink/saved_bug", paragraphs_in(ran.out).front());
  EXPECT_THAT(names("small"),
              testing::IsSupersetOf({"scenario.toml", "found.toml", "shrink.json"}));
  EXPECT_EQ(lockstep_with({"replay", path("small")}).code, ExitCode::violation);
  EXPECT_EQ(lockstep_with({"run", path("small/scenario.toml"), "--expect", "violation"}).code,
            ExitCode::met);
}

TEST_F(ShrinkVerb, ListsTheSettingsThatItChanged) {
  lockstep_with({"run", "write-after-pause", "--set", "lease=9876ms", "-o", path("found")});
  const std::string summary = paragraphs_in(lockstep_with({"shrink", path("found")}).out).front();
  EXPECT_THAT(summary, testing::ContainsRegex("Changed .*lease=10s\\s+\\(was\\s+9.876s\\)"));
  EXPECT_THAT(summary, testing::Not(HasSubstr("persistence")));
}

TEST_F(ShrinkVerb, TheSecondClientOfASemaphoreGoesWithItsPermit) {
  EXPECT_THAT(lockstep_with({"shrink", "semaphore-leak"}).out,
              HasSubstr("Shrunk      1 client, 1 fault"));
}

TEST_F(ShrinkVerb, WhatViolatesNothingCannotBeShrunk) {
  const Ran calm = lockstep_with({"run", "redis-setpx", "-d", "2s", "-o", path("calm")});
  ASSERT_EQ(calm.code, ExitCode::met);
  const Ran ran = lockstep_with({"shrink", path("calm")});
  EXPECT_EQ(ran.code, ExitCode::bad_file) << "no violation was found, and none expected";
  EXPECT_THAT(ran.err, HasSubstr("has no violation"));
  EXPECT_EQ(lockstep_with({"odds", path("calm")}).code, ExitCode::bad_file);
  EXPECT_EQ(lockstep_with({"shrink", "write-after-pause", "-p", "belief"}).code, ExitCode::usage);
}

TEST_F(ShrinkVerb, ASweepHandsBackTheSmallest) {
  const Ran ran =
      lockstep_with({"sweep", "redis-setpx", "--duration", "60s", "--runs", "10", "--faults",
                     "pause", "--expect", "violation", "-o", path("found")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out;
  EXPECT_THAT(content(path("found/shrink.json")), HasSubstr("\"minimal\": true"));
  EXPECT_THAT(content(path("found/scenario.toml")), HasSubstr("clients = 2"));
  EXPECT_THAT(ran.out, HasSubstr("Shrunk to   2 clients"));
}

class OddsVerb : public ScratchFolder {};

TEST_F(OddsVerb, NamesTheEventAfterWhichAViolationWasLikely) {
  const Ran ran =
      lockstep_with({"odds", "write-after-pause", "--futures", "10", "-o", path("odds")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(names("odds"), testing::UnorderedElementsAre(manifest_name, "odds.html", "odds.json",
                                                           "scenario.toml", "timeline.html"));
  EXPECT_THAT(content(path("odds/odds.html")), HasSubstr("client-1 paused for"));
  EXPECT_EQ(lockstep_with({"odds", path("odds/scenario.toml"), "--futures", "10"}).out, ran.out);
  EXPECT_THAT(ran.out, testing::ContainsRegex("^The chance that [a-z-]+ is violated"));
  EXPECT_THAT(ran.out,
              HasSubstr("The violation became likely at 0.193 s: client-1 paused for 12 s\n"));
  EXPECT_THAT(ran.out, HasSubstr("belief-exclusion is violated"));
  EXPECT_EQ(lockstep_with({"odds", "write-after-paus"}).code, ExitCode::bad_file);
}

class EnvelopeVerb : public ScratchFolder {};

TEST_F(EnvelopeVerb, SLOW_KeepsAScenarioOnEachSideOfTheLine) {
  const Ran ran =
      lockstep_with({"envelope", "redis-setpx", "-d", "20s", "--set", "lease=2s", "--set",
                     "work_max=10ms", "--x", "clock-drift=0..10%", "--y", "pause=0..8s",
                     "--columns", "3", "--runs", "4", "-o", path("line")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(names("line"),
              testing::UnorderedElementsAre(manifest_name, "envelope.html", "envelope.json",
                                            "safe.toml", "unsafe.toml"));
  EXPECT_EQ(lockstep_with({"run", path("line/safe.toml")}).code, ExitCode::met);
  EXPECT_EQ(lockstep_with({"run", path("line/unsafe.toml")}).code, ExitCode::violation);
  EXPECT_EQ(
      lockstep_with({"envelope", "redis-setpx", "--x", "paus=0..1s", "--y", "clock-drift=0..1%"})
          .code,
      ExitCode::usage);
}

TEST_F(EnvelopeVerb, SaysWhyAPropertyIsNeverJudged) {
  const Ran ran =
      lockstep_with({"envelope", "redis-setpx", "--x", "pause=0..20s", "--y", "lease=1s..30s",
                     "--columns", "2", "--runs", "2", "-p", "fenced-safety", "-o", path("never")});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.out;
  const nlohmann::json result = nlohmann::json::parse(content(path("never/envelope.json")));
  const std::string why = result.at("notes").at(0).get<std::string>();
  expect_cli_golden("envelope/never_checked", ran.out);
  EXPECT_THAT(content(path("never/envelope.html")), HasSubstr("<p>" + why));
  EXPECT_THAT(content(path("never/envelope.html")), HasSubstr("class=\"undecided\""));
  ASSERT_EQ(result.at("columns").size(), 2U);
  for (const nlohmann::json& column : result.at("columns")) {
    EXPECT_THAT(field_of_each(column.at("stretches"), "state"), testing::ElementsAre("undecided"));
  }
}

TEST_F(EnvelopeVerb, OffersNoFaultsBesideThoseOfItsAxes) {
  const std::vector<std::string> axes = {"envelope",    "redis-setpx", "--x",
                                         "pause=0..2s", "--y",         "lease=1s..3s"};
  for (const char* flag : {"--faults=client-crash", "--fault-every=1s"}) {
    std::vector<std::string> words = axes;
    words.emplace_back(flag);
    EXPECT_EQ(lockstep_with(words).code, ExitCode::usage) << flag;
  }
  expect_cli_golden("envelope/help", lockstep_with({"envelope", "--help"}).out);
  EXPECT_THAT(lockstep_with({"run", "--help"}).out, HasSubstr("--fault-every"));
}

TEST_F(EnvelopeVerb, OneColumnIsAtOneValue) {
  const Ran ran =
      lockstep_with({"envelope", "redis-setpx", "-d", "10s", "--x", "clock-drift=0..10%", "--y",
                     "pause=0..8s", "--columns", "1", "--runs", "1"});
  EXPECT_THAT(ran.out, HasSubstr("clock-drift at 0%\n"));
}

}  // namespace
}  // namespace lockstep
