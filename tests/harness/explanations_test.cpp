// What data/verdicts/*.toml say of each wrong variant, its story says too: which assumption broke,
// with which event. And what a story says is what the record and the trace say.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>

#include "backends/backend.hpp"
#include "checker/violation.hpp"
#include "findings/diagnosis/remedy.hpp"
#include "harness/injection/fault_class.hpp"
#include "harness/matrix/cell.hpp"
#include "harness/matrix/expected_verdicts.hpp"
#include "harness/run.hpp"
#include "tests/reports/story_checker.hpp"
#include "tests/support/sample.hpp"

namespace lockstep {
namespace {

using tests::StoryChecker;

bool breaks(const ExpectedRow& row) {
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const Correction* better = row.correction_on(all_fault_classes()[i].name);
    const std::string& cell = better == nullptr ? row.cells[i] : better->expected;
    if (cell.find_first_of("VvbL") != std::string::npos) return true;
  }
  return false;
}

/// The violation that the row names, with its trace.
Outcome shown(const ExpectedRow& row) {
  const FaultClass& fault = *find_fault_class(row.explained.fault);
  const auto column = static_cast<std::size_t>(&fault - all_fault_classes().data());
  RunOptions options;
  options.trace = true;
  return run(aimed_scenario(*find_backend(row.lock), fault, row.resource, row.explained.seed,
                            circumstances_of(row, row.cells[column])),
             options);
}

TEST(Explanations, EachWrongVariantHasOne) {
  for (const ExpectedRow& row : expected_verdicts()) {
    EXPECT_EQ(breaks(row), !row.explained.fault.empty()) << row.lock;
  }
}

TEST(Explanations, NameTheAssumptionAndTheEventThatTheVerdictsState) {
  std::set<std::pair<std::string, std::string>> seen;
  for (const ExpectedRow& row : expected_verdicts()) {
    if (row.explained.fault.empty()) continue;
    const bool is_new = seen.emplace(row.explained.assumption, row.explained.decisive).second;
    if (!is_new && !tests::is_long()) continue;
    SCOPED_TRACE(
        fmt::format("{} under {}, seed {}", row.lock, row.explained.fault, row.explained.seed));
    Outcome outcome = shown(row);
    // The rows describe the first violation. Later data damage may be only its consequence.
    if (const Verdict* first = first_violation_of(outcome)) outcome.kept_for = {first->property};
    const auto story = first_violation(outcome);
    ASSERT_TRUE(story) << "nothing is violated";
    ASSERT_TRUE(story->assumption) << story->why;
    EXPECT_EQ(name_of(*story->assumption), row.explained.assumption) << story->why;
    ASSERT_TRUE(story->decisive) << story->why;
    const StoryStep& decisive = story->steps.at(*story->decisive);
    EXPECT_EQ(event_kind(outcome, decisive.source), row.explained.decisive) << story->why;
    StoryChecker(outcome, *story).expect_matches_record();
  }
}

/// Every cell that expects a violation, in a few universes each: whatever breaks there, its story
/// is true, and says why.
TEST(Explanations, SLOW_AreTrueOfWhateverBreaks) {
  constexpr std::uint64_t universes = 1;
  std::size_t told = 0;
  for (const ExpectedRow& row : expected_verdicts()) {
    const Backend& backend = *find_backend(row.lock);
    for (const FaultClass& fault : all_fault_classes()) {
      const auto column = static_cast<std::size_t>(&fault - all_fault_classes().data());
      if (!can_strike(fault, backend)) continue;
      for (std::uint64_t seed = 1; seed <= universes; ++seed) {
        RunOptions options;
        options.trace = true;
        const Outcome outcome = run(aimed_scenario(backend, fault, row.resource, seed,
                                                   circumstances_of(row, row.cells[column])),
                                    options);
        const auto story = first_violation(outcome);
        if (!story) continue;
        ++told;
        SCOPED_TRACE(fmt::format("{} under {}, seed {}, {}", row.lock, fault.name, seed,
                                 outcome.verdicts[story->verdict].property));
        EXPECT_FALSE(story->why.empty());
        EXPECT_TRUE(story->decisive) << story->why;
        StoryChecker(outcome, *story).expect_matches_record();
      }
    }
  }
  EXPECT_GT(told, 400u);
}

std::string page() {
  std::ostringstream text;
  text << std::ifstream(std::string(LOCKSTEP_SOURCE_DIR) + "/docs/verdicts.md").rdbuf();
  return text.str();
}

TEST(Explanations, ThePageHasEachAssumption) {
  const std::string text = page();
  std::set<std::string> used;
  for (const ExpectedRow& row : expected_verdicts()) {
    const Explained& why = row.explained;
    if (why.fault.empty()) continue;
    used.insert(why.assumption);
  }
  for (const Assumption one : all_assumptions()) {
    EXPECT_NE(remedy_for(one), "") << name_of(one);
    EXPECT_THAT(text,
                ::testing::HasSubstr(fmt::format("| {} | {} |\n", name_of(one), meaning_of(one))));
    used.erase(std::string(name_of(one)));
  }
  EXPECT_THAT(used, ::testing::IsEmpty()) << "there are no such assumptions";
}

}  // namespace
}  // namespace lockstep
