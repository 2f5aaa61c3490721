#include "findings/diagnosis/failure.hpp"

#include <algorithm>
#include <tuple>

#include "checker/violation.hpp"
#include "core/experiment.hpp"
#include "findings/diagnosis/incident_facts.hpp"
#include "findings/diagnosis/severity.hpp"
#include "findings/diagnosis/timeline_lanes.hpp"

namespace lockstep {
namespace {

/// Whether the verdict is about a sum or a contradiction, which is noticed later than it arises.
bool is_noticed_later(const Record& record, const Verdict& verdict) {
  const std::string& property = verdict.property;
  if (property == "linearizable") return true;
  if (verdict.breach.kind != BreachKind::unsorted) return false;
  if (property == "no-lost-update") return std::ranges::none_of(record.resource, loses_update);
  return property == "money-conserved" || property == "permits-conserved";
}

std::optional<Incident> incident_behind(const Outcome& outcome, const Verdict& verdict) {
  // These are checked at the end of a run, so the holds at that time say nothing about them.
  if (verdict.property == "invariants" || verdict.property == "replicas-recover" ||
      verdict.property == serializable_property)
    return std::nullopt;
  // These are not about holds.
  if (verdict.property == "single-leader" || verdict.property == "servers-survive" ||
      verdict.property == "no-message-storm" || verdict.property == "no-database-deadlock" ||
      verdict.property == "no-left-lock") {
    return std::nullopt;
  }
  if (outcome.faulty_hold && verdict.property == "belief-exclusion")
    return incident_of_hold(outcome.record, outcome.record.beliefs.at(*outcome.faulty_hold));
  auto incident = find_incident(outcome.record, verdict);
  // That two holds overlapped does not explain why a program gave them one token.
  if (incident && verdict.property == "token-order" && outcome.record.events &&
      outcome.record.cluster.groups.empty() && outcome.record.service.empty())
    return std::nullopt;
  if (incident || !is_noticed_later(outcome.record, verdict)) return incident;
  for (const Verdict& other : outcome.verdicts) {
    const bool may_be_cause = other.at <= verdict.at || verdict.property == "linearizable";
    if (other.status != Status::violated || !may_be_cause) continue;
    incident = find_incident(outcome.record, other);
    if (incident) break;
  }
  return incident;
}

Failure failure_of(const Outcome& outcome, const Verdict& verdict) {
  const Record& record = outcome.record;
  Failure failure{.property = verdict.property,
                  .verdict = &verdict,
                  .incident = incident_behind(outcome, verdict),
                  .to = verdict.at.value_or(record.ended_at)};
  if (failure.incident) {
    const IncidentFacts facts(record, *failure.incident);
    failure.from = std::min(facts.asked_at(*failure.incident->first),
                            facts.asked_at(*failure.incident->second));
    failure.to = std::max(failure.to, failure.incident->second->from);
  }
  // These verdicts are dated at the last progress, which may precede the fault that stopped it.
  if (blocks_progress(verdict.property) || verdict.breach.kind == BreachKind::cut_section) {
    failure.to = record.ended_at;
  }
  return failure;
}

std::optional<Failure> failure_named(const Outcome& outcome, const std::string& property) {
  if (const Verdict* verdict = violation_of(outcome, property)) {
    return failure_of(outcome, *verdict);
  }
  const auto error = std::ranges::find(outcome.program_errors, false, &ProgramError::server);
  if (property != program_error_property || error == outcome.program_errors.end()) {
    return std::nullopt;
  }
  return Failure{.property = property, .error = &*error, .to = error->at};
}

/// The way in which a property was violated, and how the first holder lost the lock.
auto mechanism_of(const Failure& failure) {
  const ServiceEvent* end = failure.incident ? failure.incident->ended : nullptr;
  return std::tuple(failure.verdict->breach.kind, failure.incident.has_value(),
                    end == nullptr ? GrantChange::granted : end->change);
}

}  // namespace

std::optional<Failure> failure_to_explain(const Outcome& outcome) {
  for (const std::string& property : outcome.kept_for) {
    if (auto failure = failure_named(outcome, property)) return failure;
  }
  if (auto damage = failure_named(outcome, worst_harm(violated_by(outcome)))) return damage;
  const Verdict* first = first_violation_of(outcome);
  return first == nullptr ? std::nullopt : std::optional(failure_of(outcome, *first));
}

bool recurs_in(const Failure& failure, const Outcome& other) {
  if (failure.error != nullptr) {
    constexpr std::size_t compared = 20;  // the rest of a message may have times and tokens
    return std::ranges::any_of(other.program_errors, [&](const ProgramError& error) {
      return !error.server && error.ending == failure.error->ending &&
             error.text.substr(0, compared) == failure.error->text.substr(0, compared);
    });
  }
  const std::optional<Failure> again = failure_named(other, failure.property);
  return again && mechanism_of(*again) == mechanism_of(failure);
}

bool recurs_as_early_in(const Failure& failure, const Outcome& other) {
  if (failure.error != nullptr) return recurs_in(failure, other);
  const std::optional<Failure> again = failure_named(other, failure.property);
  if (!again || !failure.incident || !again->incident) return again.has_value();
  return again->incident->first->from <= failure.incident->second->from;
}

}  // namespace lockstep
