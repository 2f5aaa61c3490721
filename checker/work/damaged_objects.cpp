#include "checker/work/damaged_objects.hpp"

#include <algorithm>

#include "checker/work/units.hpp"
#include "core/experiment.hpp"
#include "core/without_ids.hpp"

namespace lockstep {

std::set<std::string> damaged_objects(const Outcome& outcome) {
  const EventLog& log = *outcome.record.events;
  const std::vector<InvariantResult>& results = outcome.record.application.invariants;
  const auto broken = static_cast<std::size_t>(
      std::ranges::find(results, Status::violated, &InvariantResult::status) - results.begin());
  std::set<std::string> objects;
  if (broken < log.invariants.size()) {
    for (const std::string& object : log.invariants[broken].objects)
      objects.insert(without_ids(object));
  } else if (outcome.experiment) {
    for (const DataDifference& one : outcome.experiment->differences)
      objects.insert(without_ids(one.object));
  }
  const EventLog& complete = outcome.experiment && outcome.experiment->control.record.events
                                 ? *outcome.experiment->control.record.events
                                 : log;
  const bool is_used = std::ranges::any_of(complete.events, [&](const Event& event) {
    return complete.is_from_application(event) &&
           std::ranges::any_of(event.accesses, [&](const DataAccess& access) {
             return objects.contains(data_name_of({&event, &access}));
           });
  });
  return is_used ? objects : std::set<std::string>();
}

}  // namespace lockstep
