// A search that takes over the results of an earlier one, on an application in memory.
#include "core/cancellation.hpp"
#include "tests/harness/directed/race_results.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t edited_endpoints = 8;
constexpr std::size_t kinds_of_edit = 5;

/// Two neighboring endpoints share each key.
tests::FakeApplication application_with_edit(std::size_t endpoint, std::size_t edit) {
  tests::FakeApplication app([=](tests::FakeRequest& request) {
    const std::string key((request.load() + 1) / 2, 'k');
    switch (request.load() == endpoint ? edit : kinds_of_edit) {
      case 0: request.add_one(key); break;
      case 1:
        if (request.get(key) < 3) request.increment(key);
        break;
      case 2: request.set("copy", request.increment(key)); break;
      case 3: request.increment(key, 2); break;
      case 4:
        request.increment(key);
        request.increment(key, -1);
        request.answer(request.get(key));
        break;
      default: request.increment(key);
    }
    return 200;
  });
  app.loads = edited_endpoints;
  app.requests = 2 * edited_endpoints;
  app.has_batches = true;
  return app;
}

TEST(SettledRaces, LeaveTheFindingsOfTheWholeSearchAfterEachEdit) {
  tests::FakeApplication original = application_with_edit(0, 0);
  const RaceResult first = compare(original);
  ASSERT_THAT(first, finds_no_difference());
  std::size_t edits_with_race = 0;
  for (std::size_t i = 0; i < edited_endpoints * kinds_of_edit; ++i) {
    tests::FakeApplication app = application_with_edit(i / kinds_of_edit + 1, i % kinds_of_edit);
    const RaceResult whole = compare(app);
    const RaceResult incremental = compare(app, {.settled = first.settled});
    EXPECT_EQ(entries_of(incremental), entries_of(whole)) << i;
    EXPECT_EQ(obstacles_in(incremental), obstacles_in(whole)) << i;
    EXPECT_GT(incremental.earlier_races, whole.planned_races / 2) << i;
    edits_with_race += whole.findings.empty() ? 0 : 1;
  }
  EXPECT_GE(edits_with_race, 3 * edited_endpoints);
}

TEST(SettledRaces, IncludeNeitherAFindingNorWhatACancelledSearchHasLeft) {
  tests::FakeApplication app = application_with_edit(1, 0);
  app.has_batches = false;
  const RaceResult whole = compare(app);
  SettledRaces settled;
  {
    std::uint64_t tested = 0;
    const CancellationScope scope([&] { return tested > whole.planned_races / 2; });
    settled =
        compare(app, {.on_progress = [&](const RaceProgress& now) { tested = now.tested_races; }})
            .settled;
  }
  const RaceResult continued = compare(app, {.settled = settled});
  EXPECT_EQ(entries_of(continued), entries_of(whole));
  EXPECT_EQ(continued.tested_races, whole.planned_races);
  EXPECT_GT(continued.earlier_races, 0U);
  EXPECT_LT(continued.earlier_races, whole.settled.size());
}

}  // namespace
}  // namespace lockstep::directed
