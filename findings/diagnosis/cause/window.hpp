#pragma once
// The statements of an experiment's window, in its control run and in the run that is explained.

#include "core/experiment.hpp"
#include "findings/diagnosis/cause/cause.hpp"

namespace lockstep {

/// The event of one of Experiment::visits in the control; null for an answer, or beyond the unit.
inline const Event* control_event(const Experiment& experiment, std::size_t position) {
  if (position >= experiment.visits.size()) return nullptr;
  const EventLog& log = *experiment.control.record.events;
  const std::optional<std::size_t> event = log.visits[experiment.visits[position]].event;
  return event ? &log.events[*event] : nullptr;
}

/// The position of the statement that opens the window. It is beyond the unit if its start does.
inline std::size_t opening_of(const Experiment& experiment) {
  if (experiment.kind == Experiment::Kind::failed_call) return experiment.first;
  return experiment.first == 0 ? experiment.visits.size() : experiment.first - 1;
}

/// The same statement of a unit in the explained run; null if the unit did not send it there.
inline const Event* same_event_in(const Unit& unit, const Experiment& experiment,
                                  std::size_t position) {
  const Event* const original = control_event(experiment, position);
  if (original == nullptr) return nullptr;
  int earlier = 0;
  for (std::size_t i = 0; i < position; ++i) {
    const Event* const other = control_event(experiment, i);
    earlier += other != nullptr && other->shape == original->shape ? 1 : 0;
  }
  for (const Event* event : unit.events) {
    if (event->shape == original->shape && earlier-- == 0) return event;
  }
  return nullptr;
}

}  // namespace lockstep
