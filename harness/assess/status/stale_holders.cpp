#include "harness/assess/status/stale_holders.hpp"

#include <algorithm>

namespace lockstep::assess {

bool was_displaced(const Record& record, const Belief& hold) {
  return std::ranges::any_of(record.beliefs, [&](const Belief& other) {
    return other.process != hold.process && other.lock == hold.lock && hold.from < other.from &&
           other.from < hold.to;
  });
}

bool wrote_during(const Record& record, const Belief& hold) {
  return std::ranges::any_of(record.resource, [&](const ResourceEvent& event) {
    return event.process == hold.process && event.access.write && event.access.accepted &&
           event.at > hold.from && event.at < hold.to;
  });
}

bool has_timely_loss_notice(const Record& record) {
  return std::ranges::any_of(record.beliefs, [&](const Belief& hold) {
    return hold.end == BeliefEnd::told && was_displaced(record, hold) &&
           !wrote_during(record, hold);
  });
}

}  // namespace lockstep::assess
