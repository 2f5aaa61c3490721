#pragma once
// Diagnoses a conversation that a test has played, as if a run had ended with it.

#include "core/unit_log.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "tests/programs/events/test_network.hpp"

namespace lockstep::events {

/// Stands in for the runs of an experiment. Each node is one unit. With a fault, app-1 was hit and
/// app-2 is its control. Otherwise they have raced. The window singles out no statement.
inline void add_experiment(Outcome& outcome, EventLog& log) {
  log.units = std::make_shared<UnitLog>();
  Order order{.stop = {"app answers a request"}};
  for (const char* node : {"app-1", "app-2", "app-3"}) {
    UnitRun run{{node, order.units.size() + 1, 1, 1}, node};
    for (const Event& event : log.events) {
      if (event.client == node && !is_preamble(event)) run.events.push_back(event.index);
    }
    order.units.push_back(run.unit);
    log.units->units.push_back(run);
  }
  order.rivals = 2;
  log.visits.resize(2, {.kind = PointVisit::Kind::answer, .client = "app-1"});
  Experiment experiment{.control = outcome, .visits = {0, 1}, .last = 1};
  if (outcome.record.faults.empty()) {
    outcome.scenario = with_order(outcome.scenario, order);
  } else {
    const auto control = std::make_shared<EventLog>(log);
    log.visits[0].event = log.units->units[0].events.at(0);
    control->visits[0].event = log.units->units[1].events.at(0);
    experiment.control.record.events = control;
    experiment.kind = Experiment::Kind::fault;
  }
  outcome.experiment = std::make_shared<Experiment>(experiment);
}

/// `outcome` may have faults, deaths and a verdict's time. It gets the events and the violation.
inline Diagnosis diagnosis_of(TestNetwork& network, const std::string& property,
                              Outcome outcome = {}, bool has_experiment = true) {
  Record& record = outcome.record;
  const locks::InferredLocks locks = network.finish(record);
  const auto log = std::make_shared<EventLog>(network.log());
  log->grants = locks.grants;
  record.events = log;
  record.ended_at = log->events.back().sent + 1min;
  record.application.is_deployment = true;
  outcome.scenario.lock = "deployment";
  outcome.scenario.faults.resize(record.faults.size());
  if (outcome.verdicts.empty()) outcome.verdicts.emplace_back().at = record.ended_at;
  outcome.verdicts.front().property = property;
  outcome.verdicts.front().status = Status::violated;
  if (has_experiment && property == "invariants") add_experiment(outcome, *log);
  return diagnose(outcome).value_or(Diagnosis());
}

}  // namespace lockstep::events
