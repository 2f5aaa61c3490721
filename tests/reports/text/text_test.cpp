// An outcome told in sentences: the story in its order, and nothing passed over.
#include "reports/text/text.hpp"
#include "reports/assess/test_renderers.hpp"

#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>

#include "findings/diagnosis/story.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "formats/wording/plain.hpp"
#include "reports/report.hpp"
#include "tests/reports/extract.hpp"
#include "tests/reports/run_result.hpp"
#include "tests/reports/story_fixture.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::reports {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

/// Fails unless `parts` stand in `text` in that order.
void expect_in_order(const std::string& text, const std::vector<std::string>& parts) {
  std::size_t at = 0;
  for (const std::string& part : parts) {
    const std::size_t found = text.find(part, at);
    ASSERT_NE(found, std::string::npos) << "\"" << part << "\" is missing after:\n"
                                        << text.substr(0, at);
    at = found + part.size();
  }
}

TEST(Text, TheStoryNamesPauseExpirySecondGrantAndStaleWriteInThatOrder) {
  expect_golden("reports/text/pause", run_details(story_outcome()));
}

TEST(Text, ARefusedWriteIsNoLostUpdate) {
  expect_golden("reports/text/fenced", run_details(fenced_outcome()));
}

TEST(Text, BeliefServiceAndEffectAreToldApart) {
  expect_in_order(
      run_details(story_outcome()),
      {"Clients' view", "FAIL     belief-exclusion", "Lock service", "PASS     service-exclusion",
       "Protected resource", "effect-exclusion", "Progress", "UNKNOWN  deadlock-freedom"});
}

TEST(Text, AFigureIsNoPassEither) {
  Outcome outcome = story_outcome();
  Verdict figure;
  figure.property = "loss-detection";
  figure.status = Status::holds;
  figure.claimed = false;
  figure.explanation = "client-1 believed for 3 s after its lease had expired";
  outcome.verdicts = {figure};
  EXPECT_THAT(run_details(outcome), HasSubstr("INFO  loss-detection  client-1 believed for 3 s"));
}

TEST(Text, UnknownIsNeverAPass) {
  Outcome outcome = story_outcome();
  for (Verdict& verdict : outcome.verdicts) verdict.status = Status::unknown;
  expect_golden("reports/text/all_unknown", run_details(outcome));
}

TEST(Text, AFaultThatMetNoHoldTestedNothing) {
  Outcome outcome = story_outcome();
  const std::size_t warnings_before = warnings(outcome).size();
  outcome.record.faults[0].from = ms(30000);
  outcome.record.faults[0].to = ms(31000);
  EXPECT_EQ(warnings(outcome).size(), warnings_before + 1);
  EXPECT_THAT(run_details(outcome), ContainsRegex("warning: [^\n]*at 30.000 s"));
}

TEST(Text, AFaultThatNeverStruckIsNamed) {
  Outcome outcome = story_outcome();
  outcome.record.faults.clear();
  EXPECT_THAT(run_details(outcome),
              HasSubstr("the fault pause was never injected: no client reached"));
}

TEST(Text, ARunWithoutAHoldSaysNothingAboutExclusion) {
  Outcome outcome;
  EXPECT_THAT(run_details(outcome), HasSubstr("no client ever held a lock"));
}

TEST(Text, ARunThatEndedEarlyIsNeverSilent) {
  Outcome outcome = story_outcome();
  outcome.failure = "assertion in redis-setpx";
  EXPECT_THAT(run_details(outcome), HasSubstr("ended early (assertion in redis-setpx)"));
}

TEST(Text, AViolationWithoutTwoHoldsIsToldByItsWitness) {
  Outcome outcome = story_outcome();
  outcome.record.beliefs.clear();
  outcome.verdicts = {{.property = "deadlock-freedom",
                       .status = Status::violated,
                       .explanation = "nobody acquires any more",
                       .witness = {{.at = ms(9000), .who = "client-2", .text = "waits"},
                                   {.at = ms(11000), .who = "client-2", .text = "still waits"}},
                       .at = ms(11000)}};
  expect_in_order(run_details(outcome),
                  {"9.000 s  client-2", "11.000 s  client-2", "nobody acquires any more"});
}

TEST(Text, AServerThatForgotTheGrantIsNamed) {
  Outcome outcome = story_outcome();
  Record& record = outcome.record;
  record.service.erase(record.service.begin() + 1);  // no expiry
  record.nodes.push_back({"redis-1", "without power", ms(15000)});
  record.nodes.push_back({"redis-1", "up", ms(16000)});
  outcome.verdicts[0] = {.property = "service-exclusion",
                         .status = Status::violated,
                         .explanation = "two live grants",
                         .witness = {},
                         .at = ms(19395)};
  outcome.kept_for = {"service-exclusion"};
  expect_in_order(run_details(outcome),
                  {"Cause  redis-1 granted the lock to client-2", "19.395 s  redis-1"});
}

TEST(Text, TheWriteThatOverwritesTheStaleOneBelongsToTheStory) {
  Outcome outcome = story_outcome();
  // client-1's stale write falls between the read and the write of client-2.
  std::vector<ResourceEvent>& resource = outcome.record.resource;
  std::swap(resource[2], resource[3]);
  resource[2].access.version = 42;
  resource[3].access.version = 43;
  resource[3].at = ms(23000);
  expect_in_order(run_details(outcome),
                  {"22.503 s  client-1  writes counter = 42", "stale write\n",
                   "23.000 s  client-2  writes counter = 42", "1 update lost"});
}

TEST(Text, GrantsThatHaveNothingToDoWithTheConflictAreOneLine) {
  Outcome outcome = story_outcome();
  for (const std::int64_t at : {20100, 20200, 20300}) {
    outcome.record.service.push_back({.at = ms(at),
                                      .server = "redis-1",
                                      .lock = "lock-1",
                                      .change = GrantChange::granted,
                                      .owner = "c3",
                                      .holder = 2,
                                      .by = 2});
  }
  EXPECT_THAT(first_violation(outcome).value().steps,
              testing::Contains(
                  testing::Field(&StoryStep::text, "grants lock-1 3 more times, until 20.300 s")));
}

TEST(Text, NothingInARunCanSteerTheTerminal) {
  const std::string text =
      run_details(hostile_outcome()) + test_text(result_for(hostile_outcome()), {});
  EXPECT_EQ(count_of(text, "\x1b"), 0u);
  EXPECT_THAT(text, HasSubstr("\\x1b[2J"));
  EXPECT_THAT(text, HasSubstr("\xEF\xBF\xBD"));
}

TEST(Text, ColourAddsNothingButColour) {
  std::string coloured = test_text(result_for(story_outcome()), {.colour = true});
  EXPECT_THAT(coloured, HasSubstr("\x1b[1;31mFAIL"));
  for (std::size_t at; (at = coloured.find('\x1b')) != std::string::npos;) {
    coloured.erase(at, coloured.find('m', at) + 1 - at);
  }
  EXPECT_EQ(coloured, test_text(result_for(story_outcome()), {}));
}

TEST(Report, TheSameOutcomeGivesTheSameBytes) {
  for (const Report& report : all_reports()) {
    const auto bytes = [&] {
      return written(report, story_outcome(), result_for(story_outcome()));
    };
    EXPECT_EQ(bytes(), bytes()) << report.name;
    EXPECT_EQ(find_report(report.name), &report);
  }
}

RC_GTEST_PROP(Plain, PrintableHasNoControlCharacters, (const std::string& any)) {
  for (const char c : printable(any)) {
    RC_ASSERT(static_cast<unsigned char>(c) >= 0x20u);
    RC_ASSERT(c != '\x7f');
  }
}

RC_GTEST_PROP(Plain, WrappingLosesNoWord, (const std::vector<std::uint8_t>& lengths)) {
  std::string text;
  for (const std::uint8_t length : lengths) {
    text += (text.empty() ? "" : " ") + std::string(length % 20 + 1u, 'w');
  }
  std::string back = wrapped(text, 4, 30);
  for (std::size_t at; (at = back.find("\n    ")) != std::string::npos;) back.replace(at, 5, " ");
  RC_ASSERT(back == text);
}

}  // namespace
}  // namespace lockstep::reports
