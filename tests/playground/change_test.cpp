#include "playground/change.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backends/backend.hpp"
#include "harness/run.hpp"
#include "nemesis/fault_kind.hpp"
#include "playground/grips.hpp"
#include "playground/saved.hpp"
#include "workloads/workload.hpp"

namespace lockstep::playground {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

Scenario paused() {
  return *saved("write-after-pause");
}

TEST(Change, PutsAValueWhereAScenarioFileHasIt) {
  Scenario scenario = paused();
  EXPECT_EQ(change(scenario, "lock_settings.lease", "13s"), std::nullopt);
  EXPECT_EQ(change(scenario, "workload_settings.operations", "3"), std::nullopt);
  EXPECT_EQ(change(scenario, "faults[0].lasts", "9500ms"), std::nullopt);
  EXPECT_EQ(change(scenario, "network.latency_max", "2ms"), std::nullopt);
  EXPECT_EQ(change(scenario, "clients", "3"), std::nullopt);
  EXPECT_EQ(scenario.lock_settings.duration("lease"), 13s);
  EXPECT_EQ(scenario.workload_settings.number("operations"), 3);
  EXPECT_EQ(scenario.faults[0].lasts, 9500ms);
  EXPECT_EQ(scenario.network.latency_max, 2ms);
  EXPECT_EQ(scenario.clients, 3);
}

TEST(Change, LeavesTheScenarioAloneWhenSomethingIsWrong) {
  const Scenario before = paused();
  for (const auto& [place, value] :
       std::vector<std::pair<std::string, std::string>>{{"lock", "redis-setpxx"},
                                                        {"lock_settings.lease", "long"},
                                                        {"lock_settings.nothing", "1"},
                                                        {"faults[7].lasts", "1s"},
                                                        {"faults[0].lasts", "-1s"},
                                                        {"faults[0].targets", "client-9"},
                                                        {"faults-", "3"},
                                                        {"faults+", "earthquake"},
                                                        {"clients", "0"},
                                                        {"", ""}}) {
    Scenario scenario = before;
    const auto wrong = change(scenario, place, value);
    EXPECT_TRUE(wrong.has_value()) << place;
    EXPECT_EQ(scenario, before) << place;
  }
}

TEST(Change, EveryLockCanTakeThePlaceOfAnyOther) {
  for (const SavedPair& pair : saved_pairs()) {
    Scenario scenario = *saved(pair.name);
    for (const Backend& backend : all_backends()) {
      if (find_workload(scenario.workload)->needs_readers && !backend.claims.readers) continue;
      EXPECT_EQ(change(scenario, "lock", std::string(backend.name)), std::nullopt)
          << pair.name << " with " << backend.name;
    }
  }
}

TEST(Change, EveryFaultCanBeAddedAndLeftOutAgain) {
  for (const FaultKind& kind : all_fault_kinds()) {
    Scenario scenario = paused();
    ASSERT_EQ(change(scenario, "faults+", std::string(kind.name)), std::nullopt) << kind.name;
    EXPECT_EQ(scenario.faults.size(), 2U);
    EXPECT_THAT(problems_of(scenario), IsEmpty());
    EXPECT_EQ(change(scenario, "faults-", "1"), std::nullopt);
    EXPECT_EQ(scenario, paused());
  }
}

TEST(Grips, ThePauseAndTheLeaseCanBePulled) {
  const Scenario scenario = paused();
  const std::vector<DragHandle> grips = drag_handles_of(run(scenario));
  ASSERT_EQ(grips.size(), 2U);
  EXPECT_EQ(grips[0].place, "faults[0].lasts");
  EXPECT_EQ(grips[0].lane, "client-1");
  EXPECT_EQ(grips[0].to - grips[0].from, 12s);
  EXPECT_EQ(grips[1].place, "lock_settings.lease");
  EXPECT_EQ(grips[1].to - grips[1].from, 10s);
  EXPECT_EQ(pulled_to(grips[0], grips[0].from + 7040ms), "7000ms");
  EXPECT_EQ(pulled_to(grips[0], grips[0].from - 3s), "100ms") << "nothing is shorter than that";
}

TEST(Grips, AClockIsPulledToWhatItShows) {
  Scenario scenario = *saved("clock-of-the-fifth-server");
  const auto of_the_clock = [&] {
    for (const DragHandle& grip : drag_handles_of(run(scenario))) {
      if (grip.kind != DragHandle::Kind::length) return grip;
    }
    return DragHandle{};
  };
  const DragHandle jump = of_the_clock();
  EXPECT_EQ(jump.to - jump.from, 15s);
  EXPECT_EQ(pulled_to(jump, jump.from - 2s), "-2000000000");
  scenario = *saved("clock-of-the-fifth-server-fixed");
  ASSERT_EQ(change(scenario, "faults[1].amount", "1000000000"), std::nullopt);
  const DragHandle drift = of_the_clock();
  EXPECT_EQ(drift.to - drift.from, 5s) << "a clock of twice the speed has counted 10 s";
  EXPECT_EQ(pulled_to(drift, drift.from + 8s), "250000000");
}

TEST(Saved, AFileIsReadAsTheCommandReadsItAndTellsWhereItIsWrong) {
  const auto wrong = read("lock = \"redis-setpx\"\nclients = 0\n");
  ASSERT_FALSE(wrong.has_value());
  EXPECT_EQ(wrong.error().at.line, 2U);
  EXPECT_THAT(read("lock = \"redis-setp\"").error().text, HasSubstr("did you mean"));
}

}  // namespace
}  // namespace lockstep::playground
