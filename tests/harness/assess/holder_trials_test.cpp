// The trials that aim at a holder of an observed run, on records that are written by hand.
#include <gmock/gmock.h>

#include "core/orphans.hpp"
#include "harness/assess/plan/lease_probe.hpp"
#include "harness/assess/plan/orphan_trials.hpp"
#include "harness/assess/status/preconditions.hpp"

namespace lockstep::assess {
namespace {

using testing::ElementsAre;
using testing::Field;
using testing::IsEmpty;

class ObservedHolders : public testing::Test {
 protected:
  ObservedHolders() {
    record.processes = {"app-1", "app-2", "app-3"};
    record.events = log;
    record.healed_at = record.ended_at = WorldTime(12s);
    profile.type.is_program = profile.reports_holds = true;
    profile.type.lease = 10s;
  }

  Belief& holds(std::int64_t process, Duration from, Duration to) {
    PointVisit& visit = log->visits.emplace_back();
    visit.kind = PointVisit::Kind::hold;
    visit.point = "point: holds";
    Belief& hold = record.beliefs.emplace_back();
    hold.process = process;
    hold.lock = "job";
    hold.from = WorldTime(from);
    hold.to = WorldTime(to);
    return hold;
  }

  std::shared_ptr<EventLog> log = std::make_shared<EventLog>();
  Outcome outcome;
  Record& record = outcome.record;
  Profile profile;
};

TEST_F(ObservedHolders, OfAllPermitsCrashAtTheirReportsToMeasureTheLease) {
  record.application.is_deployment = true;
  holds(0, 1s, 3s).permits = 2;
  holds(1, 2s, 4s).permits = 2;
  const auto at_report = [](std::uint32_t number) {
    return Field(&Fault::when, Trigger{.step = "point: holds", .occurrence = number});
  };
  EXPECT_THAT(crash_of_first_holder(outcome).scenario.faults,
              ElementsAre(at_report(1), at_report(2)));
}

TEST_F(ObservedHolders, GetSigtermWithoutTheirChildrenLateInTheFirstHold) {
  holds(1, 1s, 3s);
  const Fault fault = orphan_trials(outcome, profile).at(0).scenario.faults.at(0);
  EXPECT_TRUE(leaves_orphans(fault));
  EXPECT_THAT(fault.targets, ElementsAre("app-2"));
  EXPECT_EQ(fault.when.at, WorldTime(2800ms));
}

TEST_F(ObservedHolders, LeaveNoOrphansIfTheOthersNeedTheirRestart) {
  holds(0, 1s, 3s);
  profile.awaits_restart = true;
  EXPECT_THAT(orphan_trials(outcome, profile), IsEmpty());
}

TEST_F(ObservedHolders, GetOneRunBeyondTheLeaseOnlyIfTheirProcessesWereLeft) {
  holds(0, 1s, 3s);
  const Trial first = orphan_trials(outcome, profile).at(0);
  record.faults = {{0, "sigterm", {"app-1"}, "", WorldTime(2800ms), WorldTime(3300ms)}};
  EXPECT_THAT(longer_orphan_trials(first, outcome, profile), IsEmpty());
  record.faults.front().to = record.healed_at;
  const Trial longer = longer_orphan_trials(first, outcome, profile).at(0);
  EXPECT_GT(longer.scenario.duration, first.scenario.duration + profile.type.lease);
  EXPECT_THAT(longer_orphan_trials(longer, outcome, profile), IsEmpty());
}

TEST_F(ObservedHolders, HaveTestedAnUpgradeOnlyIfBothVersionsHeldTheLockDuringIt) {
  record.faults = {{0, "upgrade", {"app-1"}, "", WorldTime(), WorldTime(6s)}};
  holds(1, 1s, 2s);
  holds(0, 7s, 8s);
  EXPECT_FALSE(have_both_versions_worked(record));
  holds(0, 3s, 4s);
  EXPECT_TRUE(have_both_versions_worked(record));
}

}  // namespace
}  // namespace lockstep::assess
