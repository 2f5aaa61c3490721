#include "harness/assess/classify.hpp"

#include <algorithm>

#include "harness/assess/cluster_rules.hpp"
#include "harness/assess/program_rules.hpp"

namespace lockstep::assess {
namespace {

/// The violations that reach the data, worst first.
constexpr std::string_view damage_properties[] = {
    "invariants",   "no-lost-update", "money-conserved", "no-overselling",  "job-once",
    "no-torn-read", "deposed-leader", "fenced-safety",   "effect-exclusion"};

struct BugName {
  std::string_view property;
  std::string_view id;
};

/// If a run violates several of these, the first one names the bug.
constexpr BugName bug_names[] = {{"release-rights", "foreign-release"},
                                 {"belief-exclusion", "two-holders"},
                                 {"service-exclusion", "two-holders"},
                                 {"linearizable", "two-holders"},
                                 {"permits-conserved", "wrong-permit-count"},
                                 {"token-order", "token-order"},
                                 {"leader-per-term", "token-order"},
                                 {"deadlock-freedom", "deadlock"},
                                 {"no-starved-writer", "starvation"},
                                 {"bounded-wait", "starvation"},
                                 {"single-leader", "split-brain"}};

std::size_t damage_rank(std::string_view property) {
  return static_cast<std::size_t>(std::ranges::find(damage_properties, property) -
                                  std::begin(damage_properties));
}

const Verdict* violated(const Outcome& outcome, std::string_view property) {
  const auto found = std::ranges::find(outcome.verdicts, property, &Verdict::property);
  return found != outcome.verdicts.end() && found->status == Status::violated ? &*found : nullptr;
}

const Verdict* worst_damage(const Outcome& outcome) {
  for (const std::string_view property : damage_properties) {
    // A version check lets critical sections interleave, and then rejects the second write.
    const bool is_harmless = property == "effect-exclusion" &&
                             outcome.scenario.resource == ResourcePolicy::compare_version;
    if (const Verdict* verdict = violated(outcome, property); verdict && !is_harmless) {
      return verdict;
    }
  }
  return nullptr;
}

const Condition& most_lenient(const Trial& trial) {
  return *std::ranges::max_element(trial.conditions, {}, &Condition::allowance);
}

/// Whether a correct lock of this type keeps the property under this allowance.
bool is_required(const Verdict& verdict, const Claims& claims, Allowance allowance,
                 const LockType& type) {
  if (verdict.property == "deadlock-freedom") return true;
  if (!verdict.claimed || allowance == Allowance::grant_is_lost) return false;
  const bool confuses_own_holds =
      verdict.breach.kind == BreachKind::late_release || verdict.property == "linearizable";
  if (claims.reentrant && confuses_own_holds) return allowance == Allowance::nothing;
  const bool counts_holders =
      verdict.property == "belief-exclusion" || (verdict.property == "permits-conserved" &&
                                                 verdict.breach.kind != BreachKind::leaked_permits);
  if (verdict.property == "bounded-wait") return allowance == Allowance::nothing;
  return !counts_holders || allowance == Allowance::nothing ||
         (type.has_deadline && verdict.property == "belief-exclusion");
}

std::optional<Symptom> bug_of_model(const Outcome& outcome, const Trial& trial,
                                    const LockType& type) {
  const Allowance allowance = most_lenient(trial).allowance;
  for (const auto& [property, id] : bug_names) {
    const Verdict* verdict = violated(outcome, property);
    if (verdict != nullptr && is_required(*verdict, outcome.record.claims, allowance, type)) {
      return Symptom{FindingKind::bug, std::string(id), verdict->property};
    }
  }
  // A release that got here is one that the design allows, and so is the damage that follows it.
  if (outcome.record.claims.reentrant && violated(outcome, "release-rights") != nullptr) return {};
  // The store cannot tell a delayed write of a reentrant lock's earlier hold from a current one.
  if (outcome.record.claims.reentrant && allowance != Allowance::nothing &&
      outcome.scenario.resource == ResourcePolicy::same_store) {
    return {};
  }
  // The checkers expect undamaged data in any run without faults, even if the lease is too short.
  const bool is_protected = outcome.scenario.resource != ResourcePolicy::none;
  const bool only_long_work = outcome.record.faults.empty() && allowance != Allowance::nothing;
  if (allowance == Allowance::grant_is_lost || (only_long_work && !is_protected)) return {};
  for (const std::string_view property : damage_properties) {
    const Verdict* verdict = violated(outcome, property);
    if (verdict == nullptr || !verdict->claimed) continue;
    if (only_long_work && property != "fenced-safety" &&
        outcome.scenario.resource != ResourcePolicy::same_store) {
      continue;
    }
    return Symptom{FindingKind::bug, "data-damage", verdict->property};
  }
  return {};
}

/// An application's statements show how each grant ended, so nothing has to be guessed from times.
Allowance allowance_of_program(const Outcome& outcome, const Trial& trial) {
  const Allowance planned = most_lenient(trial).allowance;
  for (const GrantLoss loss :
       {GrantLoss::expired, GrantLoss::server_restarted, GrantLoss::disconnected}) {
    if (lost_a_grant(outcome, loss)) return Allowance::grant_is_lost;
  }
  return planned;
}

std::optional<Symptom> bug_of_program(const Outcome& outcome, const Trial& trial,
                                      const LockType& type) {
  const Allowance allowance = allowance_of_program(outcome, trial);
  // The program checks the owner before it releases, so it means to spare other clients' locks.
  if (trial.splits_check_and_act && violated(outcome, "release-rights") != nullptr) {
    return Symptom{FindingKind::bug, "foreign-release", "release-rights"};
  }
  const Verdict* overlap = violated(outcome, "belief-exclusion");
  if (overlap != nullptr && trial.splits_check_and_act &&
      lost_a_grant(outcome, GrantLoss::deleted)) {
    return Symptom{FindingKind::bug, "foreign-release", overlap->property};
  }
  if (overlap != nullptr && !lost_a_grant(outcome, GrantLoss::expired) &&
      !overlap_is_allowed(outcome, *overlap, trial, allowance, type)) {
    return Symptom{FindingKind::bug, "two-holders", overlap->property};
  }
  if (violated(outcome, "deadlock-freedom") != nullptr) {
    return Symptom{FindingKind::bug, "deadlock", "deadlock-freedom"};
  }
  if (violated(outcome, "replicas-recover") != nullptr) {
    return Symptom{FindingKind::bug, "no-recovery", "replicas-recover"};
  }
  if (program_crashed(outcome, trial, allowance, type)) {
    return Symptom{FindingKind::bug, "program-error", std::string(program_error_property)};
  }
  if (overlap != nullptr || allowance != Allowance::nothing) return {};
  if (const Verdict* damage = worst_damage(outcome)) {
    return Symptom{FindingKind::bug, "data-damage", damage->property};
  }
  if (violated(outcome, "token-order") != nullptr) {
    return Symptom{FindingKind::bug, "token-order", "token-order"};
  }
  return {};
}

/// A failure that is no bug.
std::optional<Symptom> limit_of_design(const Outcome& outcome, const Trial& trial) {
  const Verdict* overlap = violated(outcome, "belief-exclusion");
  const Verdict* damage = worst_damage(outcome);
  if (overlap == nullptr && damage == nullptr) return {};
  const bool by_late_release = overlap != nullptr && outcome.record.claims.includes_clients &&
                               holders_were_unaffected(outcome, *overlap);
  std::string id(by_late_release ? "late-release" : most_lenient(trial).id);
  if (most_lenient(trial).allowance == Allowance::nothing &&
      lost_a_grant(outcome, GrantLoss::expired)) {
    id = "long-work";
  }
  if (!outcome.record.cluster.groups.empty()) {
    id = risk_of_cluster(outcome, overlap != nullptr ? *overlap : *damage);
  }
  if (damage != nullptr) return Symptom{FindingKind::risk, id, damage->property};
  // Without a check at the resource, only luck kept the two holders from damaging data.
  const bool is_protected =
      (outcome.scenario.resource != ResourcePolicy::none && !outcome.record.resource.empty()) ||
      (id != "long-work" && !outcome.record.application.invariants.empty());
  return Symptom{is_protected ? FindingKind::note : FindingKind::risk, id, overlap->property};
}

}  // namespace

std::optional<Symptom> classify(const Outcome& outcome, const Trial& trial, const LockType& type) {
  if (!outcome.failure.empty()) {
    return Symptom{FindingKind::bug, "program-error", std::string(program_error_property)};
  }
  std::optional<Symptom> bug = type.is_cluster   ? bug_of_cluster(outcome, worst_damage(outcome))
                               : type.is_program ? bug_of_program(outcome, trial, type)
                                                 : bug_of_model(outcome, trial, type);
  if (bug || !trial.reports_risks) return bug;
  return limit_of_design(outcome, trial);
}

bool shows_more_damage(const Symptom& a, const Symptom& b) {
  if (a.kind != b.kind) return a.kind < b.kind;
  return a.kind == FindingKind::risk && damage_rank(a.property) < damage_rank(b.property);
}

}  // namespace lockstep::assess
