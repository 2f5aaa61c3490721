#include "harness/assess/status/varied_runs.hpp"

#include "core/datagram_log.hpp"
#include "core/events.hpp"
#include "core/point.hpp"
#include "harness/assess/status/grant_evidence.hpp"

namespace lockstep::assess {

RunBehavior behavior_of(const Outcome& outcome) {
  const Record& record = outcome.record;
  if (!record.events || !reports_holds(record) || !record.application.requests.empty()) return {};
  RunBehavior run{outcome.scenario, {"holds"}};
  for (const PointVisit& visit : record.events->visits) run.traits.insert(visit.point);
  for (const FaultSpan& fault : record.faults)
    run.traits.insert(fault.kind + " " + group_of_node(fault.targets.front()));
  for (const ProgramError& error : outcome.program_errors) run.traits.insert(error.ending);
  for (const Belief& hold : record.beliefs) run.traits.emplace(name_of(hold.end));
  if (record.datagrams) {
    for (const SentDatagram& one : record.datagrams->sent) run.traits.insert(one.kind);
    for (const SentDatagram& one : record.datagrams->streamed) run.traits.insert(one.kind);
  }
  return run;
}

void VariedRuns::add(const RunBehavior& run, bool is_storm) {
  constexpr std::size_t most_planned = 20;
  constexpr std::size_t usual_storms = 4;
  if (run.traits.empty()) return;
  const std::size_t known = traits_.size();
  traits_.insert(run.traits.begin(), run.traits.end());
  const bool is_new = traits_.size() > known;
  if (is_storm ? storms_.size() < (is_new ? 2 : 1) * usual_storms
               : is_new && planned_.size() < most_planned)
    (is_storm ? storms_ : planned_).push_back(run.scenario);
}

std::vector<Scenario> VariedRuns::scenarios() const {
  std::vector<Scenario> all = planned_;
  all.insert(all.begin() + (all.empty() ? 0 : 1), storms_.begin(), storms_.end());
  return all;
}

}  // namespace lockstep::assess
