// The building blocks of the terminal output: they fit in 80 columns, and lose nothing silently.
#include "reports/text/diagnosis_text.hpp"

#include <gmock/gmock.h>

#include "checker/property.hpp"
#include "reports/text/answer.hpp"

namespace lockstep::reports {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(DiagnosisText, AParagraphIsWrappedBesideItsLabel) {
  const std::string word(40, 'w');
  EXPECT_EQ(labelled("Fix", word + " " + word, 7), "Fix    " + word + "\n       " + word + "\n");
  EXPECT_EQ(labelled("\x1b[1mFix\x1b[0m", "a\x1b", 7), "\x1b[1mFix\x1b[0m    a\\x1b\n");
  EXPECT_EQ(labelled("Fix", "", 7), "");
}

TEST(DiagnosisText, ANumberStaysOnTheLineOfItsUnit) {
  const std::string word(76, 'w');
  EXPECT_EQ(labelled("", word + " 10 s.", 0), word + "\n10 s.\n");
}

TEST(DiagnosisText, ACommandIsWrappedOnlyBeforeAnOptionOutsideQuotes) {
  const std::string quoted = "lockstep run '" + std::string(60, 'w') + " -x -y'";
  EXPECT_EQ(labelled_command("", quoted + " --seed 1", 0), quoted + " \\\n  --seed 1\n");
}

TEST(DiagnosisText, AShortTableKeepsTheMarkedEventsAndCountsTheOthers) {
  std::vector<StoryStep> steps(6, {.kind = StepKind::said, .who = "client-1", .text = "prints"});
  steps.front().mark = "two holders";
  EXPECT_EQ(count_lines(evidence_text(steps, false, 6)), 6U);
  const std::string table = evidence_text(steps, false, 3);
  EXPECT_EQ(count_lines(table), 3U);
  EXPECT_THAT(table, HasSubstr("<- two holders"));
  EXPECT_THAT(table, HasSubstr("4 more events"));
  EXPECT_EQ(evidence_text(steps, false, 0), "");
}

TEST(DiagnosisText, EveryPropertyHasAShortLabel) {
  for (const Property& property : all_properties()) {
    EXPECT_THAT(violation_label(property.name), Not(HasSubstr(" violated"))) << property.name;
  }
}

}  // namespace
}  // namespace lockstep::reports
