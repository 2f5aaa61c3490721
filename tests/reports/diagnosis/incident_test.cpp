// Tests which violations are explained as two overlapping holds, and the cause and fix for them.
#include <gtest/gtest.h>

#include "findings/diagnosis/diagnosis.hpp"
#include "findings/diagnosis/reason.hpp"
#include "tests/reports/story_fixture.hpp"

namespace lockstep::reports {
namespace {

constexpr WorldTime at_ms(std::int64_t ms) {
  return WorldTime(std::chrono::milliseconds(ms));
}

/// client-1 holds from 100 ms on and client-2 from 200 ms on; both write to one resource.
Record two_holds(std::string first_lock, std::string second_lock, std::int64_t first_until) {
  Record record;
  record.processes = {"client-1", "client-2"};
  for (std::int64_t i = 0; i < 2; ++i) {
    Belief belief;
    belief.process = i;
    belief.lock = i == 0 ? first_lock : second_lock;
    belief.owner = i == 0 ? "a" : "b";
    belief.section = static_cast<std::uint64_t>(i + 1);
    belief.from = at_ms(100 + 100 * i);
    belief.to = i == 0 ? at_ms(first_until) : at_ms(400);
    record.beliefs.push_back(belief);
    ResourceEvent event;
    event.at = at_ms(150 + 100 * i);
    event.process = i;
    event.access.resource = "counter";
    event.access.section = belief.section;
    event.access.write = true;
    record.resource.push_back(event);
  }
  return record;
}

Verdict violation(std::string property, BreachKind kind = BreachKind::unsorted) {
  Verdict verdict;
  verdict.property = std::move(property);
  verdict.status = Status::violated;
  verdict.explanation = "something";
  verdict.breach.kind = kind;
  verdict.at = at_ms(250);
  return verdict;
}

TEST(Incident, IsTwoOverlappingHoldsOfOneLock) {
  const Record overlap = two_holds("lock-1", "lock-1", 300);
  const auto incident = find_incident(overlap, violation("no-lost-update"));
  ASSERT_TRUE(incident);
  EXPECT_EQ(incident->first->process, 0);
  EXPECT_EQ(incident->second->process, 1);
}

TEST(Incident, IsNotFoundForSequentialHoldsOrDifferentLocks) {
  EXPECT_FALSE(find_incident(two_holds("lock-1", "lock-1", 180), violation("job-once")));
  EXPECT_FALSE(find_incident(two_holds("lock-1", "lock-2", 300), violation("no-overselling")));
}

TEST(Incident, IsNotFoundForAnInterruptedSectionOrAWaitCycle) {
  const Record overlap = two_holds("lock-1", "lock-1", 300);
  EXPECT_FALSE(find_incident(overlap, violation("money-conserved", BreachKind::cut_section)));
  EXPECT_TRUE(find_incident(overlap, violation("money-conserved")));
  EXPECT_FALSE(find_incident(overlap, violation("no-wait-cycle", BreachKind::wait_cycle)));
}

/// The pause scenario with a run that shows whether the failure needs its pause.
Outcome pause_scenario(bool fails_without_pause) {
  Outcome outcome = StoryFixture().outcome();
  Counterfactual other{.change = {}, .left_out_fault = 0};
  (fails_without_pause ? other.violated : other.prevented) = violated_by(outcome);
  outcome.counterfactuals = {other};
  return outcome;
}

TEST(Diagnosis, NamesAFaultOnlyIfTheFailureGoesAwayWithoutIt) {
  const Diagnosis needed = diagnose(pause_scenario(false)).value();
  EXPECT_EQ(needed.faults, std::vector<std::size_t>{0});
  EXPECT_FALSE(needed.needs_no_fault);

  const Diagnosis cleared = diagnose(pause_scenario(true)).value();
  EXPECT_TRUE(cleared.faults.empty());
  EXPECT_TRUE(cleared.needs_no_fault);
  EXPECT_EQ(std::ranges::count(cleared.evidence, StepKind::fault, &StoryStep::kind), 0);

  const Diagnosis untested = diagnose(StoryFixture().outcome()).value();
  EXPECT_TRUE(untested.faults.empty());
  EXPECT_FALSE(untested.needs_no_fault);
}

TEST(Diagnosis, RecommendsFencingOnlyIfItIsNotInUse) {
  Outcome outcome = pause_scenario(false);
  const Fix fix = diagnose(outcome).value().fix;
  EXPECT_TRUE(fix.is_fencing);
  EXPECT_FALSE(fix.verified);
  outcome.scenario.resource = ResourcePolicy::fence_all;
  EXPECT_EQ(diagnose(outcome).value().fix.text, "");
}

TEST(Diagnosis, DoesNotRecommendFencingWithTokensThatDoNotIncrease) {
  Outcome outcome = pause_scenario(false);
  outcome.kept_for = {"belief-exclusion"};
  outcome.verdicts.insert(outcome.verdicts.begin(), violation("token-order"));
  EXPECT_FALSE(diagnose(outcome).value().fix.is_fencing);
}

Reason reason_of_first_verdict(const Outcome& outcome) {
  const Verdict& verdict = outcome.verdicts.front();
  const Failure failure{.property = verdict.property,
                        .verdict = &verdict,
                        .incident = find_incident(outcome.record, verdict),
                        .to = outcome.record.ended_at};
  return find_reason(outcome, failure);
}

/// The pause scenario, in which client-1 overruns its 10 s lease by 3.2 s. Tests add a clock fault
/// and check which assumption is reported as broken.
class ClockStory {
 public:
  ClockStory() { outcome.scenario.faults.emplace_back(); }

  std::optional<Assumption> with(std::string kind, const std::string& node, std::int64_t amount,
                                 std::int64_t from) {
    Record& record = outcome.record;
    outcome.scenario.faults.back().amount = amount;
    record.faults.resize(1);
    record.faults.push_back({.fault = 1,
                             .kind = std::move(kind),
                             .targets = {node},
                             .text = "the clock of " + node + " was wrong",
                             .from = ms(from)});
    return assumption();
  }
  std::optional<Assumption> assumption() const {
    return reason_of_first_verdict(outcome).assumption;
  }

  Outcome outcome = StoryFixture().outcome();
};

/// Returns the kind of event that the explanation names as decisive.
Source::Of decisive_kind(const Outcome& outcome) {
  return reason_of_first_verdict(outcome).decisive.of;
}

constexpr std::int64_t percent = 10'000'000;       // of clock drift
constexpr std::int64_t backward = -1'000'000'000;  // a wall-clock jump of -1 s

TEST(Reason, BlamesTheClockAndNotThePauseIfTheHolderStoppedAtItsDeadline) {
  ClockStory story;
  EXPECT_EQ(story.with("clock-drift", "client-1", -25 * percent, 9300), Assumption::awake_holder);
  story.outcome.record.beliefs.front().end = BeliefEnd::deadline;
  EXPECT_EQ(story.assumption(), Assumption::clocks_run_alike);
  story.outcome.record.faults.pop_back();
  EXPECT_EQ(story.assumption(), Assumption::awake_holder);
}

TEST(Reason, IgnoresAClockErrorSmallerThanTheOverrun) {
  ClockStory story;
  story.outcome.record.beliefs.front().end = BeliefEnd::deadline;
  EXPECT_EQ(story.with("clock-drift", "client-1", -2 * percent, 9300), Assumption::awake_holder);
  EXPECT_EQ(story.with("clock-jump", "client-1", backward, 9400), Assumption::awake_holder);
  EXPECT_EQ(story.with("clock-jump", "client-1", 4 * backward, 9400),
            Assumption::clients_clocks_agree);
}

TEST(Reason, IgnoresAConstantClockOffsetAndAnErrorInTheSafeDirection) {
  ClockStory story;
  story.outcome.record.beliefs.front().end = BeliefEnd::deadline;
  EXPECT_EQ(story.with("clock-jump", "client-1", 4 * backward, 0), Assumption::awake_holder);
  EXPECT_EQ(story.with("clock-jump", "client-1", -4 * backward, 9400), Assumption::awake_holder);
  EXPECT_EQ(story.with("clock-drift", "client-1", 25 * percent, 9300), Assumption::awake_holder);
}

TEST(Reason, IgnoresTheHoldersClockIfHoldersHaveNoDeadline) {
  ClockStory story;
  Record& record = story.outcome.record;
  record.faults.front().to = record.faults.front().from;  // hardly a pause
  EXPECT_EQ(story.with("clock-jump", "client-1", 4 * backward, 9400),
            Assumption::clients_clocks_agree);
  // client-2 also overruns its lease, although its clock is correct.
  record.beliefs.back().to = ms(35'000);
  record.service.push_back({.at = ms(29'395),
                            .server = "redis-1",
                            .lock = "lock-1",
                            .change = GrantChange::expired,
                            .owner = "b2",
                            .holder = 1});
  EXPECT_EQ(story.assumption(), Assumption::work_fits_the_lease);
}

TEST(Reason, IgnoresFaultsOnLinksThatTheLockDoesNotUse) {
  ClockStory story;
  Record& record = story.outcome.record;
  FaultSpan& fault = record.faults.front();
  fault.kind = "packet-loss";
  fault.targets = {"client-1", "redis-1"};
  EXPECT_EQ(story.assumption(), Assumption::work_fits_the_lease)
      << "the lock has no renewals or notifications";
  record.beliefs.front().end = BeliefEnd::told;
  EXPECT_EQ(story.assumption(), Assumption::holder_learns_in_time);
  fault.targets = {"client-1", "resource"};
  EXPECT_EQ(decisive_kind(story.outcome), Source::Of::service);
  fault.targets = {"client-1", "redis-1"};
  EXPECT_EQ(decisive_kind(story.outcome), Source::Of::fault);
}

// client-1 sends a write in time and releases the lock. The write arrives 20 s later, after
// client-1 has held the lock again and sent another write.
TEST(Reason, BlamesTheDelayedWriteAndNotALaterOne) {
  ClockStory story;
  Record& record = story.outcome.record;
  record.faults.clear();
  record.beliefs[0].to = ms(12'000);
  record.service[1].change = GrantChange::released;
  record.service[1].at = ms(12'003);
  record.service[1].by = 0;
  record.history[4].time = ms(9'900);
  record.beliefs.push_back(record.beliefs[0]);
  record.beliefs.back().section = 3;
  record.beliefs.back().from = ms(25'000);
  record.beliefs.back().to = ms(28'000);
  record.history.push_back(record.history[4]);
  record.history.back().time = ms(26'000);
  record.resource.back().at = ms(30'000);
  story.outcome.verdicts.front().at = ms(30'000);
  EXPECT_EQ(story.assumption(), Assumption::delivered_in_time);
}

}  // namespace
}  // namespace lockstep::reports
