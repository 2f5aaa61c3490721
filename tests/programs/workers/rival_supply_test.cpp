#include "programs/workers/rival_supply.hpp"
#include "core/scenario.hpp"

#include <gmock/gmock.h>

namespace lockstep::workers {
namespace {

class EndedProgram : public testing::Test {
 protected:
  EndedProgram() {
    scenario.lock_settings.put("lease", Duration(10s));
    scenario.programs.rival_interval = Duration(5s);
    record.beliefs = {{.lock = "job", .owner = {}, .from = WorldTime(500ms)}};
  }

  /// In milliseconds. The program ends again at once.
  std::vector<std::int64_t> starts_until(Duration end) {
    RivalSupply supply(scenario, record);
    std::vector<std::int64_t> starts;
    for (Duration now = 1s; now <= end; now += RivalSupply::tick) {
      if (supply.may_start(NodeId{1}, WorldTime(now))) starts.push_back(now / 1ms);
    }
    return starts;
  }

  Scenario scenario;
  Record record;
};

TEST_F(EndedProgram, StartsAgainAfterEachHoldAndAtItsInterval) {
  record.beliefs[0].to = WorldTime(2s);
  EXPECT_THAT(starts_until(13s), testing::ElementsAre(2200, 7200, 12200));
}

TEST_F(EndedProgram, StartsWhenALongPauseBeginsAfterTheLeaseAndBeforeTheHolderGoesOn) {
  scenario.faults = {{"pause", {"self"}, {}, 12s}};
  record.faults = {{0, "pause", {"app-1"}, "", WorldTime(1s)}};
  EXPECT_THAT(starts_until(13s), testing::ElementsAre(1020, 11200, 12700));
}

TEST_F(EndedProgram, StartsAfterTheFaultsOnlyIfTheLockMustBeHeldAgain) {
  record.healed_at = WorldTime(20s);
  scenario.programs.turns = LockTurns::repeated;
  EXPECT_FALSE(RivalSupply(scenario, record).is_open());
  record.faults = {{0, "crash", {"app-1"}, "", WorldTime(1s), WorldTime(2s)}};
  EXPECT_TRUE(RivalSupply(scenario, record).is_open());
  scenario.programs.turns = LockTurns::once;
  EXPECT_FALSE(RivalSupply(scenario, record).is_open());
}

TEST_F(EndedProgram, NeverStartsInAScenarioWithoutTheSetting) {
  EXPECT_FALSE(RivalSupply(Scenario(), record).is_open());
}

}  // namespace
}  // namespace lockstep::workers
