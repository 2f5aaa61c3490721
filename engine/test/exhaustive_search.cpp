#include "engine/test/exhaustive_search.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "checker/check_result.hpp"
#include "checker/property.hpp"
#include "formats/wording/plain.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"
#include "harness/search/exhaust.hpp"

namespace lockstep {
namespace {

constexpr const char* exhaustive_label = "Exhaustive";
/// The search may take about a third of the time that the other runs have taken.
constexpr std::uint64_t budget_divisor = 3;

class ExhaustiveStage {
 public:
  ExhaustiveStage(const TestJob& job, const assess::Plan& plan, Scenario small)
      : job_(job),
        type_(plan.type()),
        small_plan_(assess::plan_for_model({.base = small, .faults = {}})),
        options_{.base = std::move(small),
                 .kinds = {},
                 .properties = {},
                 .bounds = job.bounds,
                 .workers = job.workers} {
    type_.lease = aim::lease_of(options_.base);
    for (const ExhaustKind& kind : exhaustive_kinds()) {
      if (job.selection.has(assess::Condition{find_fault_type(kind.name)->id}))
        options_.kinds.emplace_back(kind.name);
    }
    for (const Property& property : all_properties())
      options_.properties.emplace_back(property.name);
  }

  Fact search(assess::Findings& findings, const std::function<bool()>& should_stop) {
    if (options_.kinds.empty()) return {};
    const Outcome calm = watched_run(options_.base, {.trace = true}, job_.bounds);
    leave_out_unchecked_properties(calm);
    const std::uint64_t placements = next_faults(calm, options_.kinds).size();
    if (placements == 0) return {};
    const std::uint64_t most_runs = affordable_runs(calm);
    if (placements > most_runs) {
      return {exhaustive_label,
              fmt::format("left out, because one fault has {}; run lockstep exhaust",
                          counted(placements, "placement"))};
    }
    options_.faults = placements * placements / 2 <= most_runs ? 2 : 1;
    const bool has_risk = std::ranges::any_of(findings.list, [](const assess::FailedTrial& one) {
      return one.symptom.kind == FindingKind::risk;
    });
    options_.is_failure = [&](const Outcome& outcome) {
      return fails(outcome, has_risk ? FindingKind::bug : FindingKind::risk);
    };
    options_.should_stop = should_stop;
    const ExhaustResult result = exhaust(options_);
    if (!result.violation) return {exhaustive_label, bound_of(result, has_risk)};
    const assess::Trial trial = trial_of(watched_run(*result.violation, {}, job_.bounds));
    findings.plan(trial);
    findings.add(trial, assess::result_of(assess::run_trial(trial, job_.bounds), trial, type_));
    return {};
  }

 private:
  /// Some need a record of the service's grants, which a plugin need not keep.
  void leave_out_unchecked_properties(const Outcome& calm) {
    for (const Verdict& verdict : calm.verdicts) {
      if (!is_inconclusive(verdict)) continue;
      std::erase(options_.properties, verdict.property);
      unchecked_.push_back(verdict.property);
    }
  }

  /// It depends on no clock, so every machine reports the same bound.
  std::uint64_t affordable_runs(const Outcome& calm) const {
    constexpr std::uint64_t overhead = 100;  // A run's start takes as long as this many events.
    const auto seconds = static_cast<std::uint64_t>(job_.budget.value_or(usual_model_budget) / 1s);
    return seconds * assess::model_events_per_second / budget_divisor /
           (calm.stats.events + overhead);
  }

  assess::Trial trial_of(const Outcome& outcome) const {
    return {.scenario = outcome.scenario, .conditions = small_plan_->conditions_of(outcome)};
  }

  bool fails(const Outcome& outcome, FindingKind mildest) const {
    const std::optional<assess::Symptom> symptom = classify(outcome, trial_of(outcome), type_);
    return symptom && symptom->kind <= mildest;
  }

  std::string bound_of(const ExhaustResult& result, bool has_risk) const {
    if (result.interrupted) return "the time ended after " + counted(result.runs, "run");
    const Scenario& base = options_.base;
    const auto operations = static_cast<std::uint64_t>(base.workload_settings.number("operations"));
    std::string open =
        result.undecided == 0 ? "" : fmt::format("; {} had no result", grouped(result.undecided));
    if (!unchecked_.empty()) open += fmt::format("; {} could not be checked", listed(unchecked_));
    return fmt::format("no {} with up to {} at any step of {} with {} each ({}{})",
                       has_risk ? "bug" : "bug or risk", counted(options_.faults, "fault"),
                       counted(static_cast<std::uint64_t>(base.clients), "client"),
                       counted(operations, "acquisition"), counted(result.runs, "run"), open);
  }

  const TestJob& job_;
  assess::LockType type_;
  const std::unique_ptr<const assess::Plan> small_plan_;  // It names the conditions of a run.
  ExhaustOptions options_;
  std::vector<std::string> unchecked_;
};

}  // namespace

Fact search_exhaustively(const TestJob& job, const assess::Plan& plan, assess::Findings& findings,
                         const std::function<bool()>& should_stop) {
  if (job.runs || job.has_only_saved_runs || job.shard.index > 0 || findings.was_stopped ||
      findings.has_bug() || !findings.divergence.empty())
    return {};
  // These runs have the workload and the resource that the lock is meant for.
  std::vector<Scenario> usual = plan.margin_runs(FaultId::pause);
  if (usual.empty()) return {};
  Scenario small = job.options.base;
  small.faults.clear();
  small.resource = usual.front().resource;
  small.lock_settings = usual.front().lock_settings;
  if (small.workload != usual.front().workload) {
    small.workload = usual.front().workload;
    small.workload_settings = usual.front().workload_settings;
  }
  make_small(small, job.options.given);
  if (!problems_of(small).empty()) return {};
  return ExhaustiveStage(job, plan, std::move(small)).search(findings, should_stop);
}

}  // namespace lockstep
