// What later requests get after a race, on an application in memory.
#include "tests/harness/directed/race_results.hpp"

namespace lockstep::directed {
namespace {

Finding examined_race_of(tests::FakeHandler handler, bool has_threads = false) {
  tests::FakeApplication app(std::move(handler));
  app.has_threads = has_threads;
  RaceResult result = compare(app);
  examine_race(result.findings.at(0), *result.recorded, app);
  return result.findings[0];
}

int fails_on_duplicate(tests::FakeRequest& request) {
  const std::int64_t rows = request.get("rows");
  if (rows == 0) request.increment("rows");
  return rows > 1 ? 409 : 200;
}

TEST(RaceConsequences, NameTheStatusThatTheNextRequestGets) {
  const RaceConsequences found = examined_race_of(fails_on_duplicate).race->consequences;
  EXPECT_EQ(found.effect, LaterEffect::other_status);
  EXPECT_EQ(found.later, "the next POST /1 gets 409 instead of 200");
  EXPECT_THAT(found.notes, testing::ElementsAre(testing::HasSubstr("does not repair"),
                                                testing::HasSubstr("needs two replicas")));
}

TEST(RaceConsequences, SayIfOneReplicaIsEnough) {
  EXPECT_THAT(examined_race_of(fails_on_duplicate, true).race->consequences.notes,
              testing::Contains("One replica is enough for it."));
}

TEST(RaceConsequences, AreNoneIfNoResponseShowsTheData) {
  const Finding race = examined_race_of([](tests::FakeRequest& request) {
    request.add_one("views");
    return 200;
  });
  EXPECT_EQ(race.race->consequences.effect, LaterEffect::none);
  EXPECT_TRUE(race.run.experiment->fixes->is_window_enough);
}

}  // namespace
}  // namespace lockstep::directed
