// What a run shows about each of its locks, on records that are written by hand.
#include "harness/assess/status/lock_evidence.hpp"

#include <gmock/gmock.h>

#include "core/events.hpp"

namespace lockstep::assess {
namespace {

class ReportedLocks : public testing::Test {
 protected:
  ReportedLocks() {
    outcome.record.processes = {"app-1", "app-2"};
    outcome.record.events = log;
    outcome.record.healed_at = outcome.record.ended_at = WorldTime(1h);
  }

  /// Each hold begins a second after the one before.
  void holds(std::int64_t client, const std::string& lock) {
    Record& record = outcome.record;
    const WorldTime at(1s * (std::ssize(record.beliefs) + 1));
    Op& asks = record.history.emplace_back();
    asks.process = client;
    asks.f = "acquire";
    asks.key = lock;
    record.beliefs.push_back({.process = client,
                              .lock = lock,
                              .owner = {},
                              .from = at,
                              .to = at + 500ms,
                              .end = BeliefEnd::released});
    log->visits.push_back({"point: hold", PointVisit::Kind::hold, name_of_client(client), at});
  }

  void polls_queue(std::int64_t client) {
    log->events.push_back({.protocol = Protocol::redis,
                           .takes_job = true,
                           .accesses = {{DataAccess::Kind::take, "queue"}},
                           .index = log->events.size(),
                           .client = name_of_client(client)});
  }

  const std::string& name_of_client(std::int64_t client) const {
    return outcome.record.processes.at(static_cast<std::size_t>(client));
  }

  std::vector<std::string> uncontended() const {
    std::vector<std::string> names;
    for (const auto& [name, lock] : locks_in(outcome).distinct()) {
      if (!lock.is_contended()) names.push_back(name);
    }
    return names;
  }

  std::shared_ptr<EventLog> log = std::make_shared<EventLog>();
  Outcome outcome;
};

TEST_F(ReportedLocks, AreContendedOneByOne) {
  holds(0, "mail");
  holds(1, "mail");
  holds(0, "report");
  EXPECT_THAT(uncontended(), testing::ElementsAre("report"));
}

TEST_F(ReportedLocks, OfOneClientAreContendedOnlyIfItsThreadsTakeTurns) {
  const auto holds_as = [this](const std::string& holder) {
    holds(0, "report");
    outcome.record.beliefs.back().holder = holder;
  };
  holds_as("first");
  holds_as("second");
  EXPECT_THAT(uncontended(), testing::ElementsAre("report"));
  holds_as("first");
  EXPECT_THAT(uncontended(), testing::IsEmpty());
}

TEST_F(ReportedLocks, OfJobsAreContendedInTheirQueueButNotThoseNamedAfterAClient) {
  for (const std::int64_t turn : {0, 1, 2, 3}) {
    holds(turn % 2, "job-" + std::to_string(turn));
    holds(turn % 2, "report:" + name_of_client(turn % 2));
  }
  EXPECT_THAT(uncontended(), testing::ElementsAre("job-?", "report:app-?"));
  polls_queue(0);
  polls_queue(1);
  EXPECT_THAT(uncontended(), testing::ElementsAre("report:app-?"));
}

TEST_F(ReportedLocks, WithManyNamesThatAreTakenOnceAreOneLock) {
  for (const char* name : {"video:a", "video:b", "video:c", "video:d", "leader"}) holds(0, name);
  EXPECT_EQ(locks_in(outcome).distinct().size(), 5U);
  holds(0, "video:e");
  EXPECT_EQ(locks_in(outcome).distinct().size(), 2U);
}

TEST_F(ReportedLocks, AreReachedWithOnlyTheFaultsThatCameBefore) {
  holds(0, "mail");
  holds(0, "repair");
  outcome.scenario.faults.resize(2);
  outcome.record.faults = {{0, "crash", {"app-2"}, "", WorldTime(1500ms)},
                           {1, "crash", {"app-2"}, "", WorldTime(9s)}};
  const SeenLocks seen = locks_in(outcome);
  EXPECT_EQ(seen.by_family.at("mail").sighting->scenario.faults.size(), 0U);
  EXPECT_EQ(seen.by_family.at("repair").sighting->scenario.faults.size(), 1U);
}

TEST(LockFamily, IsTheSameForARandomIdWithoutDigits) {
  EXPECT_EQ(lock_family_of("job:deadbeef-cafe-4abc"), lock_family_of("job:1234abcd-00ff-4abc"));
  EXPECT_NE(lock_family_of("order:1:feed"), lock_family_of("order:1:face"));
}

}  // namespace
}  // namespace lockstep::assess
