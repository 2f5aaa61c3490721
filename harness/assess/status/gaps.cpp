#include "harness/assess/status/gaps.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <span>

#include "core/point.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep::assess {
namespace {

using Missing = std::optional<Gap>;

std::vector<Condition> untested_conditions(const Findings& findings) {
  std::vector<Condition> untested = findings.planned;
  std::erase_if(untested, [&](const Condition& one) { return findings.has_tested(one); });
  return untested;
}

/// What the whole test needs, whichever faults it tries.
Missing missing_precondition(const TestEvidence& evidence) {
  if (!evidence.unreadable_lock_command.empty()) {
    return Gap{GapKind::unknown_lock_command,
               fmt::format("Lockstep does not know what {} does to a lock",
                           evidence.unreadable_lock_command),
               "Let the program report its holds, or add log patterns under [holds]."};
  }
  if (!evidence.has_invariants) return std::nullopt;
  if (!evidence.has_visible_store) {
    return Gap{GapKind::invisible_store,
               "the application keeps its data where Lockstep cannot see it",
               "No fault can come between its writes. Let it use a service, the shared directory, "
               "or a file that it syncs at each commit."};
  }
  if (evidence.has_changed_checked_data) return std::nullopt;
  const std::vector<std::string> data(evidence.checked_data.begin(), evidence.checked_data.end());
  return Gap{GapKind::unchanged_data, "the data that the invariants read never changed",
             fmt::format("No change to {} was committed. Check that the application commits its "
                         "work, and that an invariant reads what it writes.",
                         data.empty() ? "what they read" : listed(data))};
}

/// Each rule names one way in which a search can have observed too little.
class EvidenceRules {
 public:
  EvidenceRules(const Findings& findings, const SearchScope& scope)
      : findings_(findings), scope_(scope), missed_(untested_conditions(findings)) {
    std::erase_if(missed_, [&](const Condition& one) {
      return std::ranges::any_of(findings.waived,
                                 [&](const Condition& waived) { return waived.covers(one); });
    });
    const auto open = std::ranges::find_if(
        findings.points, [](const auto& one) { return one.second.made < one.second.planned; });
    if (open != findings.points.end()) open_point_ = open->first.substr(point_prefix.size());
    is_complete_ =
        findings.has_all_rounds && missed_.empty() && !open_point_ && findings.missing_runs == 0;
  }

  Missing first() const {
    using Rules = EvidenceRules;
    static constexpr Rule of_saved_runs[] = {&Rules::divergence, &Rules::unchecked_saved_run};
    static constexpr Rule of_search[] = {&Rules::divergence, &Rules::no_result, &Rules::early_end};
    static constexpr Rule of_trials[] = {&Rules::requested_fault, &Rules::no_points, &Rules::stall,
                                         &Rules::missing_trial};
    const bool has_no_plan = scope_.has_only_saved_runs && !findings_.was_stopped;
    if (Missing gap = has_no_plan ? first_of(of_saved_runs) : first_of(of_search)) return gap;
    // The ledger names a failed load or a lock without rivals. The later gaps follow from those.
    if (has_failed_load(findings_.evidence)) return std::nullopt;
    if (Missing gap = missing_precondition(findings_.evidence); gap || has_no_plan) return gap;
    if (Missing gap = competition()) return gap;
    const bool lacks_rivals = !findings_.saw_contention || !findings_.reached_limit;
    return lacks_rivals && has_lock() ? std::nullopt : first_of(of_trials);
  }

 private:
  using Rule = Missing (EvidenceRules::*)() const;

  Missing first_of(std::span<const Rule> rules) const {
    for (const Rule rule : rules) {
      if (Missing gap = (this->*rule)()) return gap;
    }
    return std::nullopt;
  }

  Gap unchecked(std::string text) const {
    return {GapKind::unchecked_runs, std::move(text), "Fix this problem: " + findings_.obstacle};
  }

  Missing divergence() const {
    if (findings_.divergence.empty()) return std::nullopt;
    return Gap{GapKind::not_repeatable, "two runs with the same seed differed",
               "Remove the source of nondeterminism. The difference: " + findings_.divergence};
  }

  Missing unchecked_saved_run() const {
    if (findings_.obstacle.empty() || !findings_.list.empty()) return std::nullopt;
    return unchecked("no run could be checked");
  }

  Missing no_result() const {
    if (!findings_.tested.empty()) return std::nullopt;
    if (!findings_.obstacle.empty()) return unchecked("no run could be checked");
    if (findings_.was_stopped) return std::nullopt;
    if (!findings_.excused_error.empty()) {
      return Gap{GapKind::early_program_error, "the program failed before it held a lock",
                 "Fix this error: " + findings_.excused_error};
    }
    return Gap{GapKind::no_hold, "no client held a lock",
               scope_.is_program
                   ? R"(Print {"holds": "job"} after the program acquires the lock, and )"
                     R"({"releases": "job"} before it releases it. If it starts slowly, )"
                     "add --duration 2m."
                   : "Check that acquire() can succeed with these settings."};
  }

  Missing early_end() const {
    if (!findings_.was_stopped || (is_complete_ && !scope_.has_only_saved_runs))
      return std::nullopt;
    return gap_of_early_end(findings_, scope_);
  }

  /// The ledger says which lock lacks a rival, if the test has seen one.
  Missing competition() const {
    if (findings_.saw_contention) return std::nullopt;
    if (findings_.evidence.has_invariants) {
      return Gap{GapKind::no_competition, "no two requests or jobs competed for the data",
                 "Give a load a `concurrency` of at least 2, or run several replicas."};
    }
    if (has_lock()) return std::nullopt;
    return Gap{GapKind::no_shared_lock, "no two clients used the same lock",
               "Use at least two clients, and give all of them the same lock name."};
  }

  bool has_lock() const { return !scope_.is_program || !findings_.locks.by_family.empty(); }

  Missing requested_fault() const {
    if (!is_complete_ || scope_.selection.is_all || scope_.is_shard) return std::nullopt;
    for (const RequestedFault& fault : scope_.faults) {
      const auto is_selected = [&](const Condition& one) { return fault.selection.has(one); };
      if (std::ranges::any_of(findings_.tested, is_selected)) continue;
      return Gap{GapKind::unplanned_fault,
                 "the plan for this target has no trial for " + fault.word,
                 "Remove it from --faults, or inject it at random: " + fault.sweep_command};
    }
    return std::nullopt;
  }

  Missing no_points() const {
    const bool needs_points =
        scope_.is_program && scope_.selection.is_all && !scope_.is_shard && !scope_.is_cluster;
    if (!is_complete_ || !needs_points || !findings_.points.empty()) return std::nullopt;
    return Gap{GapKind::no_points, "no fault was tried at any point of the programs",
               "Let them send requests to a service, or print `holds` lines, or add --duration."};
  }

  Missing stall() const {
    if (findings_.stall.empty()) return std::nullopt;
    return Gap{GapKind::possible_deadlock, findings_.stall,
               R"(Check that the lock is released. A client that prints {"wants": "job"} and then )"
               "keeps waiting shows a stuck lock. If the job is meant to run only once, add "
               "--set turns=once."};
  }

  Missing missing_trial() const {
    if (is_complete_) return std::nullopt;
    const std::string_view missed = missed_.empty() ? "" : missed_.front().summary;
    if (!findings_.obstacle.empty()) {
      return unchecked(missed_.empty() ? "some runs could not be checked"
                                       : fmt::format("no run could be checked under {}", missed));
    }
    if (open_point_ && !findings_.unmet.empty()) {
      return Gap{GapKind::no_rival, "a trial could not have failed, because no rival came",
                 fmt::format("Add senders with `concurrency`, or let the programs work for longer. "
                             "This concerns {}.",
                             findings_.unmet)};
    }
    if (open_point_) {
      return Gap{GapKind::unmade_trial, "a planned fault was never injected",
                 fmt::format("Make the program reach this point more often, or add --duration: {}.",
                             *open_point_)};
    }
    if (!missed_.empty() && missed_.front().id == FaultId::upgrade) {
      return Gap{GapKind::no_rival, "the two versions never competed during the upgrade",
                 "Check that the command of `previous` starts, and that it uses the same service."};
    }
    // A model's settings may leave a fault no moment.
    if (!missed_.empty() && !scope_.is_program) return std::nullopt;
    return Gap{
        GapKind::unmade_trial,
        missed_.empty() ? "some runs checked no property" : fmt::format("no run tested {}", missed),
        "Let the clients keep working for longer, or add --duration."};
  }

  const Findings& findings_;
  const SearchScope& scope_;
  std::vector<Condition> missed_;          // that a pass needs
  std::optional<std::string> open_point_;  // the first with a fault that was not injected
  bool is_complete_ = false;
};

/// A cluster's recipes are faults of its servers.
bool is_planned(const FaultType& fault, const Findings& findings) {
  return std::ranges::any_of(findings.planned, [&](const Condition& one) {
    return one.id == fault.id ||
           (one.recipe != nullptr && fault.uses(one.recipe->kind) &&
            fault.hits_client == (one.recipe->aim == ClusterRecipe::Aim::client));
  });
}

std::vector<std::string> untested_faults(const Plan& plan, const Findings& findings,
                                         const SearchScope& scope) {
  if (scope.relies_on_comparison)
    return {"crashes and all other faults (they need an [[invariant]] or a lock)"};
  std::vector<std::string> names;
  for (const Condition& one : untested_conditions(findings)) names.emplace_back(one.summary);
  if (!scope.selection.is_all) {
    names.emplace_back("the faults that were not selected");
  } else if (plan.is_complete() || !scope.is_program) {
    for (const FaultType& fault : fault_table) {
      // Every run has contention, and a late release is what a pause can lead to.
      if (fault.id == FaultId::contention || fault.id == FaultId::late_release) continue;
      if (could_apply(fault.id, scope.parts) && !is_planned(fault, findings) &&
          !plan.rules_out({fault.id}))
        names.emplace_back(fault.name);
    }
  }
  return names;
}

}  // namespace

bool needs_faults(const SearchScope& scope) {
  // Nothing can show the effect of a fault, so a test that asks for one has no result.
  return !scope.relies_on_comparison || std::ranges::any_of(scope.selection.risks, [](FaultId id) {
    return id != FaultId::contention;
  });
}

bool has_failed_load(const TestEvidence& evidence) {
  return std::ranges::any_of(evidence.loads, [](const LoadEvidence& one) {
    return !one.has_succeeded && one.kind == LoadEvidence::Kind::written;
  });
}

Gap gap_of_early_end(const Findings& findings, const SearchScope& scope) {
  if (scope.was_interrupted) {
    return {GapKind::interrupted, "the test was interrupted before all faults were tested",
            "Let it finish."};
  }
  return {GapKind::out_of_time,
          findings.runs == 0 ? "the time budget ended before any run could be checked"
                             : "the time budget ended before all faults were tested",
          scope.more_time};
}

std::optional<Gap> missing_evidence(const Findings& findings, const SearchScope& scope) {
  if (const std::optional<InvariantResult>& check = scope.doubtful_check) {
    return Gap{GapKind::doubtful_invariant,
               fmt::format("the invariant \"{}\" never passed", check->name),
               fmt::format("Check the invariant itself. It did not pass at the start either, nor "
                           "without concurrency: {}",
                           check->values)};
  }
  if (findings.has_bug()) return std::nullopt;
  // The ledger names a failed load, which matters more than the lack of a check for the faults.
  if (scope.relies_on_comparison && has_failed_load(findings.evidence)) return std::nullopt;
  return needs_faults(scope) ? EvidenceRules(findings, scope).first() : std::nullopt;
}

std::vector<Gap> untested_parts(const Plan& plan, const Findings& findings,
                                const SearchScope& scope) {
  if (scope.has_only_saved_runs) return {{GapKind::not_tested, "anything but the saved run"}};
  std::vector<Gap> gaps;
  const auto add = [&](const auto& names) {
    for (const auto& name : names) gaps.push_back({GapKind::not_tested, name});
  };
  add(untested_faults(plan, findings, scope));
  add(findings.evidence.unreadable);
  add(scope.omissions);
  if (scope.is_quick && !scope.is_program)
    add(std::array{"rare timings and pairs of faults (this was a quick test)"});
  // What the plan leaves out is about its faults, of which the comparison needs none.
  add(scope.relies_on_comparison ? std::vector<std::string>{unreached_code} : plan.left_out());
  return gaps;
}

bool could_show_fix(const Findings& findings, const SearchScope& scope) {
  return !scope.doubtful_check && !has_failed_load(findings.evidence) &&
         !missing_precondition(findings.evidence);
}

}  // namespace lockstep::assess
