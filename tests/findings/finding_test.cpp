// Which findings a report keeps.
#include "findings/finding.hpp"

#include <gmock/gmock.h>

#include "core/events.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;

Finding stuck_lock(std::string mechanism, bool needs_fault = true) {
  Finding finding;
  finding.id = "stuck-lock";
  finding.kind = FindingKind::bug;
  finding.diagnosis.mechanism = std::move(mechanism);
  finding.run.record.events = std::make_shared<EventLog>();
  finding.run.record.faults.resize(needs_fault ? 1 : 0);
  return finding;
}

TEST(OrderOfFindings, KeepsOneBugOfProgramsForEachCauseOfASymptom) {
  EXPECT_THAT(
      order_of({stuck_lock("no-expiry"), stuck_lock("own-lock"), stuck_lock("no-expiry")}, false),
      ElementsAre(0, 1));
}

TEST(OrderOfFindings, KeepsOnlyOneIfTheSymptomNeedsNoFault) {
  EXPECT_THAT(order_of({stuck_lock("never-released", false), stuck_lock("own-lock")}, false),
              ElementsAre(0));
}

}  // namespace
}  // namespace lockstep
