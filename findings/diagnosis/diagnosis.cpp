#include "findings/diagnosis/diagnosis.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "checker/usage/turns.hpp"
#include "checker/violation.hpp"
#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"
#include "findings/diagnosis/property_words.hpp"
#include "findings/diagnosis/reason.hpp"
#include "findings/diagnosis/remedy.hpp"
#include "findings/diagnosis/story_of_holds.hpp"
#include "findings/diagnosis/timeline_lanes.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_evidence_lines = 8;
constexpr std::size_t most_lines_of_lock_history = 12;

/// Counts the accepted writes that the final values do not build on.
std::uint64_t count_lost_updates(const Record& record) {
  std::map<std::string, std::uint64_t> needed_version;  // by resource
  std::uint64_t lost = 0;
  for (auto event = record.resource.rbegin(); event != record.resource.rend(); ++event) {
    const ResourceAccess& access = event->access;
    if (!access.write || !access.accepted) continue;
    std::uint64_t& needed =
        needed_version.try_emplace(access.resource, access.version).first->second;
    if (access.version > needed) {
      ++lost;
    } else {
      needed = access.based_on;
    }
  }
  return lost;
}

/// A semaphore allows several holders, so "two clients" would not be a failure.
std::string what_happened(const Outcome& outcome, std::string_view property) {
  const std::int64_t permits = permits_of(outcome);
  if (property != "belief-exclusion" || permits == 1) return violation_text(property, Tense::past);
  return fmt::format("more than {} clients thought they held a permit", permits);
}

/// States both facts that matter: whether data was damaged, and what else was violated.
std::string result_text(const Outcome& outcome, const Failure& failure) {
  if (failure.property == "invariants") return failure.verdict->explanation;
  if (failure.property == "permits-conserved" && outcome.record.permit_leak)
    return "permits leaked";
  const std::string damage = worst_harm(violated_by(outcome));
  if (damage == "permits-conserved" && outcome.record.events && failure.incident)
    return what_happened(outcome, "belief-exclusion");
  if (damage.empty()) {
    const auto updates = std::ranges::find(outcome.verdicts, "no-lost-update", &Verdict::property);
    const bool is_intact = updates != outcome.verdicts.end() && updates->status == Status::holds;
    return what_happened(outcome, failure.property) + (is_intact ? "; no updates lost" : "");
  }
  std::uint64_t lost = damage == "no-lost-update" ? count_lost_updates(outcome.record) : 0;
  // A later write may bring back what a stale one overwrote. The evidence then has a larger number.
  const auto loses_more = [&](const ResourceEvent& write) { return updates_lost_by(write) > lost; };
  if (std::ranges::any_of(outcome.record.resource, loses_more)) lost = 0;
  std::string text =
      lost > 0 ? counted(lost, "update") + " lost" : violation_text(damage, Tense::past);
  if (worst_harm({failure.property}).empty()) {
    text += "; " + what_happened(outcome, failure.property);
  } else if (violation_of(outcome, "belief-exclusion") != nullptr) {
    text += "; " + what_happened(outcome, "belief-exclusion");
  }
  return text;
}

std::string title_of(const Reason& reason, const Failure& failure) {
  if (!reason.title.empty()) return reason.title;
  if (reason.assumption) return std::string(title_for(*reason.assumption));
  return sentence_case(violation_text(failure.property, Tense::past));
}

/// Keeps the most important steps. Among equally important ones, it keeps the earliest.
std::vector<StoryStep> select_evidence(std::vector<StoryStep> steps, std::size_t most) {
  std::erase_if(steps,
                [](const StoryStep& step) { return step.importance == Importance::context; });
  while (steps.size() > most) {
    const auto least =
        std::ranges::min_element(steps.rbegin(), steps.rend(), {}, &StoryStep::importance);
    steps.erase(std::next(least).base());
  }
  return steps;
}

/// A lock's history has its own version of some steps of the record, and shows the requests behind
/// the server's grants and releases.
void add_story_steps(const Story& story, const Record& record, std::vector<StoryStep>& steps) {
  for (const StoryStep& step : story.steps) {
    const auto own = std::ranges::find_if(steps, [&](const StoryStep& one) {
      return (step.source.of != Source::Of::none && one.source == step.source) ||
             (step.detail.message && one.detail.message == step.detail.message) ||
             (one.at == step.at && one.who == step.who && one.text == step.text);
    });
    const bool is_merged = story.reason.has_lock_history && !story.reason.is_whole_story;
    if (is_merged && own != steps.end()) {
      if (own->mark.empty()) own->mark = step.mark;
      own->flag = step.flag;
      if (step.detail.message) own->importance = std::max(own->importance, step.importance);
    } else if (!is_merged || step.source.of != Source::Of::service || !step.mark.empty() ||
               record.service[step.source.index].by < 0) {
      steps.push_back(step);
    }
  }
}

/// Whether the lock already does what the general remedy for this assumption recommends.
bool is_remedy_in_use(const Record& record, Assumption assumption) {
  if (assumption == Assumption::work_fits_the_lease) {
    return std::ranges::count(record.service, GrantChange::renewed, &ServiceEvent::change) > 0;
  }
  return assumption == Assumption::holder_learns_in_time &&
         std::ranges::count(record.beliefs, BeliefEnd::deadline, &Belief::end) > 0;
}

/// Recommends the part of fencing that is missing.
Fix missing_fencing(const Outcome& outcome) {
  const ResourcePolicy policy = outcome.scenario.resource;
  const bool is_damaged = severity_of(violated_by(outcome)) == Severity::harm;
  if (policy == ResourcePolicy::same_store || (policy != ResourcePolicy::none && !is_damaged)) {
    return {};
  }
  const bool has_tokens = std::ranges::any_of(
      outcome.record.beliefs, [](const Belief& belief) { return belief.token != 0; });
  if (has_tokens && violation_of(outcome, "token-order") != nullptr) {
    return {.text = std::string(remedy_for(Assumption::tokens_rise))};
  }
  if (policy == ResourcePolicy::fence_all) {
    return {.text = has_tokens ? "" : "Use a lock that issues fencing tokens."};
  }
  // Several tokens are valid at once, so a resource cannot reject all but the newest.
  if (!has_tokens && permits_of(outcome) > 1) {
    return {.text =
                "Let the resource enforce the limit itself, or make the lease longer than any "
                "pause or outage."};
  }
  if (!has_tokens) return {.text = std::string(fencing_fix), .is_fencing = true};
  // Built-in workloads always send their tokens, which says nothing about the user's code.
  const auto has_token = [](const ResourceEvent& event) { return event.access.token != 0; };
  const std::vector<ResourceEvent>& accesses = outcome.record.resource;
  if (policy == ResourcePolicy::none && outcome.scenario.lock == "program" && !accesses.empty() &&
      std::ranges::all_of(accesses, has_token)) {
    return {.text = "Make the resource reject old fencing tokens (--resource fence-all).",
            .is_fencing = true};
  }
  return {.text = policy == ResourcePolicy::fence_writes
                      ? "Make the resource check fencing tokens on reads as well as on writes."
                      : "Send this lock's fencing tokens with every read and write, and make the "
                        "resource reject old tokens.",
          .is_fencing = true};
}

/// Returns a fix that Lockstep ran and that removed the failure or the data damage.
std::optional<Fix> verified_fix(const Outcome& outcome, const Failure& failure) {
  const std::string damage = worst_harm(violated_by(outcome));
  for (const Counterfactual& other : outcome.counterfactuals) {
    const std::string saved = worst_harm(other.prevented);
    const bool is_intact = !saved.empty() && worst_harm(other.violated).empty();
    const bool is_gone = std::ranges::count(other.prevented, failure.property) > 0 &&
                         worst_harm({failure.property}).empty();
    if (other.fix.empty() || (!is_intact && !is_gone)) continue;
    std::string_view result = "no longer has this failure";
    if (is_intact) result = damage == "no-lost-update" ? "loses no updates" : "damages no data";
    if (other.violated.empty()) result = "passes";
    return Fix{.text = other.fix + " With this change, the same run " + std::string(result) + ".",
               .verified = true,
               .command = other.change};
  }
  return std::nullopt;
}

FixKind fix_kind_of(const Record& record, const Reason& reason) {
  if (reason.fix_kind != FixKind::other || !reason.assumption) return reason.fix_kind;
  return is_remedy_in_use(record, *reason.assumption) ? FixKind::fencing
                                                      : fix_kind_for(*reason.assumption);
}

Fix recommended_fix(const Outcome& outcome, const Reason& reason) {
  if (!reason.fix.empty())
    return {.text = reason.fix, .is_fencing = reason.fix_kind == FixKind::fencing};
  switch (fix_kind_of(outcome.record, reason)) {
    case FixKind::fencing: return missing_fencing(outcome);
    case FixKind::atomic_acquire:
      return {.text = std::string(is_semaphore(outcome)
                                      ? "Decide who gets a permit in one atomic script, with the "
                                        "server's own clock and counter."
                                      : remedy_for(Assumption::found_and_taken_at_once))};
    case FixKind::none: return {};
    case FixKind::other: break;
  }
  return {.text = std::string(reason.assumption ? remedy_for(*reason.assumption) : "")};
}

/// A fix keeps the program from what went wrong, so some run, hold or transaction in which that did
/// not happen must have been free of the failure. Fencing helps only if a fault took the lock away.
bool is_supported(const Fix& fix, const Outcome& outcome, const Failure& failure) {
  const Record& record = outcome.record;
  const Blame blame(outcome, failure);
  const bool has_control = outcome.experiment || blame.passing_record() != nullptr;
  if (fix.is_fencing) {
    const auto was_tried = [](const Counterfactual& other) { return !other.fix.empty(); };
    const auto is_upgrade = [](const FaultSpan& one) { return one.kind == FaultKindId::upgrade; };
    return has_control && std::ranges::none_of(outcome.counterfactuals, was_tried) &&
           std::ranges::none_of(record.faults, is_upgrade);
  }
  const auto is_healthy = [&](const Belief& hold) { return is_healthy_hold(hold, record); };
  const auto commits_earlier = [&](const Event& event) {
    return event.action == Event::Action::commit && event.replied < failure.to;
  };
  return has_control || std::ranges::any_of(record.beliefs, is_healthy) ||
         (failure.property == "no-database-deadlock" && record.events &&
          std::ranges::any_of(record.events->events, commits_earlier));
}

Fix printed_fix(const Outcome& outcome, const Failure& failure, const Reason& reason) {
  if (std::optional<Fix> verified = verified_fix(outcome, failure)) return std::move(*verified);
  Fix fix = recommended_fix(outcome, reason);
  if (uses_real_programs(outcome.scenario) && !is_supported(fix, outcome, failure)) fix.text = "";
  return fix;
}

}  // namespace

std::vector<std::string> unit_lanes(const std::vector<StoryStep>& steps) {
  std::vector<std::string> lanes;
  for (const StoryStep& step : steps) {
    const std::string& lane = step.detail.lane;
    if (!lane.empty() && std::ranges::count(lanes, lane) == 0) lanes.push_back(lane);
  }
  return lanes;
}

std::string uncertainty_of(const std::vector<StoryStep>& steps) {
  const auto is_uncertain = [](const StoryStep& step) { return step.detail.is_uncertain; };
  const auto step = std::ranges::find_if(steps, is_uncertain);
  if (step == steps.end()) return "";
  return step->who +
         " interleaves several tasks, so a step may belong to another one than the one shown.";
}

std::optional<Diagnosis> diagnose(const Outcome& outcome) {
  const std::optional<Failure> failure = failure_to_explain(outcome);
  if (!failure) return std::nullopt;
  const Blame blame(outcome, *failure);
  std::optional<Story> story = first_violation(outcome);
  const Reason reason = story ? story->reason : find_reason(outcome, *failure);
  Diagnosis diagnosis{.verdict = story ? story->verdict : 0,
                      .severity = std::max(severity_of(violated_by(outcome)), Severity::warning),
                      .assumption = reason.assumption,
                      .title = title_of(reason, *failure),
                      .result = result_text(outcome, *failure),
                      .cause = blame.cause(reason),
                      .fix = printed_fix(outcome, *failure, reason),
                      .property = failure->property,
                      .protection = story ? story->harm : "",
                      .needs_no_fault = blame.needs_no_fault(),
                      .anomaly = reason.anomaly,
                      .mechanism = reason.mechanism,
                      .window = reason.window,
                      .has_lock_history = reason.has_lock_history};
  if (outcome.experiment) diagnosis.differences = outcome.experiment->differences;
  std::vector<StoryStep> steps =
      story && reason.is_whole_story ? std::vector<StoryStep>() : reason.steps;
  for (const FaultSpan* fault : blame.faults_to_name(reason.decisive)) {
    diagnosis.faults.push_back(fault->fault);
    if (story) continue;
    steps.push_back(fault_step(outcome, *fault));
    steps.back().importance = Importance::essential;
  }
  if (story) add_story_steps(*story, outcome.record, steps);
  for (StoryStep& step : steps) {
    if (step.who == "nemesis") step.who = "network";
  }
  sort_stably_by(steps, &StoryStep::at);
  diagnosis.evidence = select_evidence(
      steps, reason.has_lock_history ? most_lines_of_lock_history : most_evidence_lines);
  const auto has_lane = [](const StoryStep& step) { return !step.detail.lane.empty(); };
  std::erase_if(steps, [&](const StoryStep& step) {
    return !has_lane(step) && step.importance == Importance::context;
  });
  diagnosis.steps = std::ranges::any_of(steps, has_lane) ? std::move(steps) : diagnosis.evidence;
  // A finding's headline must not name damage that its evidence does not show.
  const bool shows_damage = !worst_harm({failure->property}).empty() || failure->incident;
  if (!outcome.kept_for.empty() && !shows_damage) {
    diagnosis.result = what_happened(outcome, failure->property);
  }
  for (const auto& [event, stack] : outcome.stacks) {
    if (!stack.help.empty()) diagnosis.source_help = "To see the source lines, " + stack.help + ".";
  }
  return diagnosis;
}

}  // namespace lockstep
