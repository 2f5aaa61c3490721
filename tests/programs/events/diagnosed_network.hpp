#pragma once
// Diagnoses a conversation that a test has played, as if a run had ended with it.

#include "reports/diagnosis/diagnosis.hpp"
#include "tests/programs/events/test_network.hpp"

namespace lockstep::events {

/// `outcome` may have faults, deaths and a verdict's time. It gets the events and the violation.
inline reports::Diagnosis diagnosis_of(TestNetwork& network, const std::string& property,
                                       Outcome outcome = {}) {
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
  return reports::diagnose(outcome).value_or(reports::Diagnosis());
}

}  // namespace lockstep::events
