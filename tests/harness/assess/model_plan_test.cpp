// The trials of built-in locks, which these tests plan but do not run.
#include <gmock/gmock.h>

#include "backends/backend.hpp"
#include "harness/assess/plan/narrowed_plan.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

NarrowedPlan model_plan_with(const std::string& lock, std::set<FaultId> faults) {
  DrawOptions options;
  options.base.lock = lock;
  fill_defaults(options.base);
  const FaultSelection selection{.is_all = false, .risks = std::move(faults)};
  return {plan_for_model(options, selection), selection, {}};
}

/// Of the trials that report their result, and of the runs that measure the fault's margin.
std::set<std::string> kinds_injected(NarrowedPlan& plan, FaultId fault, int rounds) {
  std::vector<Scenario> runs = plan.margin_runs(fault);
  while (rounds-- > 0) {
    for (const Trial& trial : plan.next_round()) {
      if (!trial.is_silent) runs.push_back(trial.scenario);
    }
  }
  std::set<std::string> kinds;
  for (const Scenario& run : runs) {
    for (const Fault& one : run.faults) kinds.insert(one.kind);
  }
  return kinds;
}

TEST(ModelPlan, ASelectedFaultIsInjectedAndNoOther) {
  for (const char* lock : {"redis-setnx", "redlock", "raft-lock", "k8s-lease"}) {
    for (const auto& [fault, kind] : {std::pair(FaultId::pause, "pause"),
                                      {FaultId::server_clock_jump, "clock-jump"},
                                      {FaultId::clock_drift, "clock-drift"}}) {
      NarrowedPlan plan = model_plan_with(lock, {fault});
      EXPECT_THAT(kinds_injected(plan, fault, 5), testing::ElementsAre(kind)) << lock;
    }
  }
}

TEST(ModelPlan, AFaultThatNeedsASecondOneIsListedUnlessBothAreSelected) {
  const std::string pair = "clock-drift together with partition";
  NarrowedPlan one = model_plan_with("raft-lock", {FaultId::clock_drift});
  kinds_injected(one, FaultId::clock_drift, 2);
  EXPECT_THAT(one.left_out(), testing::Contains(pair));
  NarrowedPlan both = model_plan_with("raft-lock", {FaultId::clock_drift, FaultId::partition});
  kinds_injected(both, FaultId::clock_drift, 2);
  EXPECT_THAT(both.left_out(), testing::Not(testing::Contains(pair)));
}

}  // namespace
}  // namespace lockstep::assess
