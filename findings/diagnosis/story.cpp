// Puts what happened around a violation into the order of time, one sentence each.
#include "findings/diagnosis/story.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/sorting.hpp"
#include "findings/diagnosis/incident_facts.hpp"
#include "findings/diagnosis/reason.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "findings/diagnosis/severity.hpp"
#include "findings/diagnosis/story_of_holds.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_faults = 8;

/// All who believe in a lock when one more begins to.
std::vector<std::string> believers(const Record& record, const Belief& last) {
  std::vector<std::string> names;
  for (const Belief& belief : record.beliefs) {
    const bool there =
        belief.lock == last.lock && belief.from <= last.from && belief.to > last.from;
    if (there) names.push_back(client_name(record, belief.process));
  }
  return names;
}

std::string headline(const Outcome& outcome, WorldTime violated_at, const Incident& incident) {
  const Record& record = outcome.record;
  const std::string first = client_name(record, incident.first->process);
  const std::string second = client_name(record, incident.second->process);
  const WorldTime at = incident.second->from;
  const std::int64_t permits = permits_of(outcome);
  if (incident.first->to > at && violated_at < incident.first->to) {
    if (permits > 1) {
      return fmt::format("at {} s {} thought they held a permit of {}, which has {}", to_text(at),
                         listed(believers(record, *incident.second)), incident.first->lock,
                         permits);
    }
    if (incident.first->process == incident.second->process &&
        uses_real_programs(outcome.scenario)) {
      return fmt::format("at {} s two threads or tasks of {} thought they held {}", to_text(at),
                         first, incident.first->lock);
    }
    return fmt::format("at {} s both {} and {} thought they held {}", to_text(at), first, second,
                       incident.first->lock);
  }
  const ResourceEvent* late = IncidentFacts(record, incident).late_access();
  return fmt::format("at {} s {} by {} arrived after {} had acquired {}",
                     to_text(late != nullptr ? late->at : violated_at),
                     late != nullptr && !late->access.write ? "a read" : "a write", first, second,
                     incident.first->lock);
}

void find_decisive(Story& story, const Source& decisive) {
  const auto step = std::ranges::find(story.steps, decisive, &StoryStep::source);
  if (decisive.of == Source::Of::none || step == story.steps.end()) return;
  story.decisive = static_cast<std::size_t>(step - story.steps.begin());
  step->importance = Importance::essential;
}

/// Describes events of the record in the same words as the story of two holds.
StoryStep witness_step(const Outcome& outcome, const Verdict& verdict, const Evidence& evidence) {
  const Record& record = outcome.record;
  const Source source = source_of(verdict, evidence);
  StoryStep step{.at = evidence.at, .who = evidence.who, .text = evidence.text, .source = source};
  if (source.of == Source::Of::belief) step = belief_step(record, record.beliefs[source.index]);
  if (source.of == Source::Of::service) step = service_step(outcome, record.service[source.index]);
  if (source.of == Source::Of::resource) step = access_step(record, record.resource[source.index]);
  step.kind = StepKind::witness;
  step.importance = step.mark.empty() ? Importance::useful : Importance::important;
  return step;
}

/// Where there are no two holds to tell of: the witness of the verdict, with the faults around it.
void tell_witness(const Outcome& outcome, const Verdict& verdict, const Blame& blame,
                  Story& story) {
  story.headline = verdict.explanation;
  story.from = story.to = story.at;
  for (const Evidence& evidence : verdict.witness) {
    story.from = std::min(story.from, evidence.at);
    story.to = std::max(story.to, evidence.at);
    if (evidence.source.of == Source::Of::fault) continue;  // added below, unless it is cleared
    story.steps.push_back(witness_step(outcome, verdict, evidence));
  }
  std::size_t told = 0;
  for (const FaultSpan& fault : outcome.record.faults) {
    const bool is_near = fault.to >= story.from && fault.from <= story.to;
    if (!is_near || blame.is_cleared(fault) || told == most_faults) continue;
    story.steps.push_back(fault_step(outcome, fault));
    ++told;
  }
}

/// One sentence when the resource refused all that came too late; else empty.
std::string harm(const Outcome& outcome, const Incident& incident) {
  bool refused = false;
  bool accepted = false;
  const WorldTime granted =
      incident.granted != nullptr ? incident.granted->at : incident.second->from;
  for (const ResourceEvent& event : outcome.record.resource) {
    if (event.access.section != incident.first->section || event.at < granted) continue;
    (event.access.accepted ? accepted : refused) = true;
  }
  const bool whole = outcome.failure.empty() && outcome.gave_up.empty();
  if (accepted || !refused || !whole || !worst_harm(violated_by(outcome)).empty()) return {};
  return "The resource rejected the stale holder, so no data was damaged.";
}

}  // namespace

std::string_view name_of(StepKind kind) {
  switch (kind) {
    case StepKind::acquired: return "acquired";
    case StepKind::fault: return "fault";
    case StepKind::resumed: return "resumed";
    case StepKind::grant_end: return "grant_end";
    case StepKind::granted: return "granted";
    case StepKind::sent: return "sent";
    case StepKind::accepted: return "accepted";
    case StepKind::refused: return "refused";
    case StepKind::elected: return "elected";
    case StepKind::said: return "said";
    case StepKind::witness: return "witness";
  }
  return "?";
}

std::string_view name_of(Source::Of of) {
  switch (of) {
    case Source::Of::none: return "none";
    case Source::Of::belief: return "belief";
    case Source::Of::service: return "service";
    case Source::Of::resource: return "resource";
    case Source::Of::fault: return "fault";
    case Source::Of::node: return "node";
    case Source::Of::op: return "op";
    case Source::Of::evidence: return "evidence";
    case Source::Of::trace: return "trace";
  }
  return "?";
}

Source source_of(const Verdict& verdict, const Evidence& evidence) {
  if (evidence.source.of != Source::Of::none) return evidence.source;
  return {Source::Of::evidence, static_cast<std::size_t>(&evidence - verdict.witness.data())};
}

std::string event_kind(const Outcome& outcome, const Source& source) {
  const Record& record = outcome.record;
  switch (source.of) {
    case Source::Of::service: return std::string(name_of(record.service[source.index].change));
    case Source::Of::resource: return record.resource[source.index].access.write ? "write" : "read";
    case Source::Of::fault: return record.faults[source.index].kind;
    case Source::Of::node: return record.nodes[source.index].state;
    case Source::Of::op: return record.history[source.index].f;
    case Source::Of::none:
    case Source::Of::belief:
    case Source::Of::evidence:
    case Source::Of::trace: break;
  }
  return std::string(name_of(source.of));
}

std::optional<Story> first_violation(const Outcome& outcome) {
  const std::optional<Failure> failure = failure_to_explain(outcome);
  if (!failure || failure->verdict == nullptr) return std::nullopt;
  const Blame blame(outcome, *failure);
  Story story;
  story.verdict = static_cast<std::size_t>(failure->verdict - outcome.verdicts.data());
  story.at = failure->verdict->at.value_or(outcome.record.ended_at);
  story.reason = find_reason(outcome, *failure);
  story.assumption = story.reason.assumption;
  story.why = blame.cause(story.reason);
  if (story.reason.is_whole_story) {
    story.headline = failure->verdict->explanation;
    story.steps = story.reason.steps;
    story.from = std::ranges::min(story.steps, {}, &StoryStep::at).at;
    story.to = std::ranges::max(story.steps, {}, &StoryStep::at).at;
  } else if (const auto& incident = failure->incident) {
    auto [steps, to] = steps_of(outcome, *incident, story.at, story.reason.decisive, blame);
    story.steps = std::move(steps);
    story.from = story.steps.front().at;
    story.to = to;
    story.headline = headline(outcome, story.at, *incident);
    story.harm = harm(outcome, *incident);
  } else {
    tell_witness(outcome, *failure->verdict, blame, story);
  }
  for (const FaultSpan* fault : blame.faults_to_name(story.reason.decisive)) {
    StoryStep step = fault_step(outcome, *fault);
    step.importance = Importance::essential;
    std::erase_if(story.steps, [&](const StoryStep& other) { return other.source == step.source; });
    story.from = std::min(story.from, step.at);
    story.steps.insert(story.steps.begin(), std::move(step));
  }
  sort_stably_by(story.steps, &StoryStep::at);
  find_decisive(story, story.reason.decisive);
  return story;
}

}  // namespace lockstep
