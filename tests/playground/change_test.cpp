#include "playground/change.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "backends/backend.hpp"
#include "harness/run.hpp"
#include "nemesis/fault_kind.hpp"
#include "playground/drag_handles.hpp"
#include "playground/page_json.hpp"
#include "playground/scenarios.hpp"
#include "workloads/workload.hpp"

namespace lockstep::playground {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

Scenario paused() {
  return *load_saved_scenario("write-after-pause");
}

TEST(Change, SetsAValueByItsPathInAScenarioFile) {
  Scenario scenario = paused();
  EXPECT_EQ(apply_change(scenario, "lock_settings.lease", "13s"), std::nullopt);
  EXPECT_EQ(apply_change(scenario, "workload_settings.operations", "3"), std::nullopt);
  EXPECT_EQ(apply_change(scenario, "faults[0].lasts", "9500ms"), std::nullopt);
  EXPECT_EQ(apply_change(scenario, "network.latency_max", "2ms"), std::nullopt);
  EXPECT_EQ(apply_change(scenario, "clients", "3"), std::nullopt);
  EXPECT_EQ(scenario.lock_settings.duration("lease"), 13s);
  EXPECT_EQ(scenario.workload_settings.number("operations"), 3);
  EXPECT_EQ(scenario.faults[0].lasts, 9500ms);
  EXPECT_EQ(scenario.network.latency_max, 2ms);
  EXPECT_EQ(scenario.clients, 3);
}

TEST(Change, ThePageOffersAndShowsResourcePoliciesByName) {
  const nlohmann::json choices = nlohmann::json::parse(choices_as_json());
  std::vector<std::string> names;
  for (const nlohmann::json& policy : choices.at("resources")) {
    names.push_back(policy.at("name").get<std::string>());
  }
  EXPECT_THAT(names, ::testing::ElementsAre("unfenced", "fence-writes", "fence-all",
                                            "compare-version", "same-store"));
  Scenario scenario = paused();
  ASSERT_EQ(apply_change(scenario, "resource", "compare-version"), std::nullopt);
  const nlohmann::json shown = nlohmann::json::parse(outcome_as_json(run(scenario)));
  EXPECT_EQ(shown.at("scenario").at("resource"), "compare-version");
}

TEST(Change, AnInvalidChangeLeavesTheScenarioUnchanged) {
  const Scenario before = paused();
  for (const auto& [path, value] :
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
    const auto error = apply_change(scenario, path, value);
    EXPECT_TRUE(error.has_value()) << path;
    EXPECT_EQ(scenario, before) << path;
  }
}

TEST(Change, EverySavedScenarioCanSwitchToAnyLock) {
  for (const SavedPair& pair : saved_pairs()) {
    Scenario scenario = *load_saved_scenario(pair.name);
    for (const Backend& backend : all_backends()) {
      if (find_workload(scenario.workload)->needs_readers && !backend.claims.readers) continue;
      EXPECT_EQ(apply_change(scenario, "lock", std::string(backend.name)), std::nullopt)
          << pair.name << " with " << backend.name;
    }
  }
}

TEST(Change, EveryFaultCanBeAddedAndRemoved) {
  for (const FaultKind& kind : all_fault_kinds()) {
    Scenario scenario = paused();
    if (!harmless_to(scenario, kind.name).empty()) continue;
    ASSERT_EQ(apply_change(scenario, "faults+", std::string(kind.name)), std::nullopt) << kind.name;
    EXPECT_EQ(scenario.faults.size(), 2U);
    EXPECT_THAT(problems_of(scenario), IsEmpty());
    EXPECT_EQ(apply_change(scenario, "faults-", "1"), std::nullopt);
    EXPECT_EQ(scenario, paused());
  }
}

TEST(DragHandles, ThePauseAndTheLeaseHaveHandles) {
  const Scenario scenario = paused();
  const std::vector<DragHandle> handles = drag_handles_of(run(scenario));
  ASSERT_EQ(handles.size(), 2U);
  EXPECT_EQ(handles[0].path, "faults[0].lasts");
  EXPECT_EQ(handles[0].lane, "client-1");
  EXPECT_EQ(handles[0].to - handles[0].from, 12s);
  EXPECT_EQ(handles[1].path, "lock_settings.lease");
  EXPECT_EQ(handles[1].to - handles[1].from, 10s);
  EXPECT_EQ(value_for_drag(handles[0], handles[0].from + 7040ms), "7000ms");
  EXPECT_EQ(value_for_drag(handles[0], handles[0].from - 3s), "100ms") << "100 ms is the minimum";
}

TEST(DragHandles, DraggingAClockHandleSetsItsJumpOrDrift) {
  Scenario scenario = *load_saved_scenario("clock-of-the-fifth-server");
  const auto clock_handle = [&] {
    for (const DragHandle& handle : drag_handles_of(run(scenario))) {
      if (handle.kind != DragHandle::Kind::length) return handle;
    }
    return DragHandle{};
  };
  const DragHandle jump = clock_handle();
  EXPECT_EQ(jump.to - jump.from, 15s);
  EXPECT_EQ(value_for_drag(jump, jump.from - 2s), "-2000000000");
  scenario = *load_saved_scenario("clock-of-the-fifth-server-fixed");
  ASSERT_EQ(apply_change(scenario, "faults[1].amount", "1000000000"), std::nullopt);
  const DragHandle drift = clock_handle();
  EXPECT_EQ(drift.to - drift.from, 5s) << "at double speed, the clock counts 10 s in 5 s";
  EXPECT_EQ(value_for_drag(drift, drift.from + 8s), "250000000");
}

TEST(LoadScenario, ReportsTheLineOfAnErrorAndSuggestsSimilarNames) {
  const auto error = load_scenario("lock = \"redis-setpx\"\nclients = 0\n");
  ASSERT_FALSE(error.has_value());
  EXPECT_EQ(error.error().at.line, 2U);
  EXPECT_THAT(load_scenario("lock = \"redis-setp\"").error().text, HasSubstr("redis-setpx"));
}

}  // namespace
}  // namespace lockstep::playground
