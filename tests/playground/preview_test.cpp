#include "playground/preview.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/run.hpp"
#include "playground/page_json.hpp"
#include "playground/scenarios.hpp"
#include "reports/text/summary.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::playground {
namespace {

TEST(Preview, GivesTheSummaryOfALongRunAtATenthOfItsCost) {
  const Outcome full = run(*load_saved_scenario("key-by-build"));
  const Outcome preview = run(full.scenario, {.horizon = preview_horizon(full)});
  EXPECT_EQ(reports::summarize(preview).severity, reports::summarize(full).severity);
  EXPECT_EQ(reports::summarize(preview).text, reports::summarize(full).text);
  EXPECT_LT(preview.stats.events, std::max<std::uint64_t>(full.stats.events / 10, 5000));
}

TEST(Preview, IsNotUsedForShortRunsOrDeadlocks) {
  EXPECT_EQ(preview_horizon(run(*load_saved_scenario("ninety-second-packet"))), std::nullopt);
  EXPECT_EQ(preview_horizon(run(*load_saved_scenario("deadly-embrace"))), std::nullopt);
}

TEST(Preview, NeverReportsAPass) {
  const Outcome preview =
      run(*load_saved_scenario("key-by-build-fixed"), {.horizon = WorldTime(2s)});
  EXPECT_EQ(std::ranges::count(preview.verdicts, Status::holds, &Verdict::status), 0);
  const nlohmann::json json = nlohmann::json::parse(outcome_as_json(preview));
  expect_golden("playground/preview_summary", json.at("summary").get<std::string>() + "\n");
}

TEST(Preview, SLOW_ReportsOnlyViolationsThatTheFullRunAlsoHas) {
  for (const SavedPair& pair : saved_pairs()) {
    for (const std::string& name : {pair.name, pair.name + "-fixed"}) {
      const Outcome full = run(*load_saved_scenario(name));
      for (const int part : {2, 5, 17}) {
        const WorldTime horizon(full.scenario.duration / part);
        RunOptions options{.horizon = horizon};
        if (part == 2) options = {.event_limit = full.stats.events * 9 / 10};
        for (const Verdict& early : run(full.scenario, options).verdicts) {
          if (early.status != Status::violated) continue;
          const auto late = std::ranges::find(full.verdicts, early.property, &Verdict::property);
          EXPECT_TRUE(late != full.verdicts.end() && late->status == Status::violated)
              << name << ": " << early.property << ": " << early.explanation;
        }
      }
    }
  }
}

TEST(Preview, RunsFurtherWhenAHandleIsDraggedLater) {
  DragHandle pause;
  pause.to = WorldTime(5s);
  EXPECT_EQ(extend_horizon(WorldTime(7s), pause, WorldTime(8s)), WorldTime(10s));
  EXPECT_EQ(extend_horizon(WorldTime(7s), pause, WorldTime(2s)), WorldTime(7s));
}

}  // namespace
}  // namespace lockstep::playground
