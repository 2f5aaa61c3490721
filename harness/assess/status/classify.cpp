#include "harness/assess/status/classify.hpp"

#include <algorithm>

#include "checker/damage.hpp"
#include "checker/usage/foreign_release.hpp"
#include "checker/usage/self_waits.hpp"
#include "checker/violation.hpp"
#include "core/fault_kinds.hpp"
#include "core/scenario.hpp"
#include "harness/assess/status/data_evidence.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/assess/status/stalls.hpp"
#include "harness/plug_in.hpp"

namespace lockstep::assess {
namespace {

/// The violations that reach the data, worst first.
struct BugRule {
  std::string_view property;
  std::string_view id;
  Allowance excused_by;
  bool needs_service_log = false;
};

/// If a run violates several of these, the first one names the bug.
constexpr BugRule bug_rules[] = {
    {"servers-survive", "server-failure", Allowance::anything},
    {"no-message-storm", "message-storm", Allowance::anything},
    {"single-leader", "split-brain", Allowance::anything},
    {"release-rights", "foreign-release", Allowance::grant_is_lost, true},
    {"belief-exclusion", "two-holders", Allowance::lease_expires},
    {"service-exclusion", "two-holders", Allowance::grant_is_lost, true},
    {"linearizable", "two-holders", Allowance::grant_is_lost, true},
    {"permits-conserved", "wrong-permit-count", Allowance::lease_expires},
    {"token-order", "token-order", Allowance::grant_is_lost},
    {"leader-per-term", "token-order", Allowance::grant_is_lost},
    {"deadlock-freedom", "stuck-lock", Allowance::anything},
    {"no-left-lock", "left-lock", Allowance::anything},
    {"no-starved-writer", "starvation", Allowance::grant_is_lost},
    {"bounded-wait", "starvation", Allowance::lease_expires},
    {"replicas-recover", "no-recovery", Allowance::anything},
    {"no-database-deadlock", "database-deadlock", Allowance::anything}};

std::size_t damage_rank(std::string_view property) {
  return static_cast<std::size_t>(std::ranges::find(damage_properties, property) -
                                  std::begin(damage_properties));
}

Symptom bug_named(std::string_view id, std::string_view property) {
  return {FindingKind::bug, std::string(id), std::string(property)};
}

/// The most lenient condition behind a violation, and what a correct lock may suffer under it.
struct Excuse {
  Allowance allowance = Allowance::nothing;
  FaultId risk = FaultId::contention;
};

class Classifier {
 public:
  Classifier(const Outcome& outcome, const Trial& trial, const LockType& type)
      : outcome_(outcome), record_(outcome.record), trial_(trial), type_(type) {}

  std::optional<Symptom> bug() const {
    if (const Verdict* release = foreign_release()) {
      return bug_named("foreign-release", release->property);
    }
    for (const BugRule& rule : bug_rules) {
      const Verdict* const verdict = violated(rule);
      if (verdict == nullptr || excuse_for(*verdict).allowance >= excused_by(rule, *verdict))
        continue;
      if (is_protected_from_long_work(*verdict)) continue;
      const bool starves = verdict->breach.kind == BreachKind::starvation;
      const bool leaks = record_.permit_leak && rule.property == "permits-conserved";
      return bug_named(starves ? "starvation" : leaks ? "permit-leak" : rule.id, rule.property);
    }
    if (type_.is_program && violated("belief-exclusion") != nullptr &&
        has_avoidable_overlap(record_, type_)) {
      return bug_named("two-holders", "belief-exclusion");
    }
    if (type_.is_program && has_program_failed()) {
      return bug_named("program-error", program_error_property);
    }
    for (const std::string_view property : damage_properties) {
      const Verdict* const verdict = type_.is_program ? damage(property) : violated(property);
      if (verdict != nullptr && is_forbidden_damage(*verdict))
        return bug_named("data-damage", property);
    }
    if (violated("needless-loss") != nullptr) return bug_named("lost-lock", "needless-loss");
    return std::nullopt;
  }

  std::optional<Misconduct> misconduct() const {
    const Verdict* const overlap = type_.is_program ? violated("belief-exclusion") : nullptr;
    if (overlap == nullptr || excuse_for(*overlap).allowance == Allowance::nothing)
      return std::nullopt;
    return find_misconduct(record_, type_);
  }

  /// A failure that is no bug.
  std::optional<Symptom> limit_of_design() const {
    const Verdict* const overlap = violated("belief-exclusion");
    for (const std::string_view property : damage_properties) {
      if (const Verdict* const verdict = damage(property)) {
        return Symptom{FindingKind::risk, risk_of(overlap ? *overlap : *verdict),
                       verdict->property};
      }
    }
    for (const BugRule& rule : bug_rules) {
      const Verdict* const verdict = type_.is_program ? violated(rule) : nullptr;
      if (verdict == nullptr || (rule.excused_by != Allowance::anything &&
                                 verdict->breach.kind != BreachKind::leaked_permits))
        continue;
      return Symptom{FindingKind::risk, risk_of(*verdict), verdict->property};
    }
    if (overlap == nullptr) return std::nullopt;
    // Without a check at the resource, only luck kept the two holders from damaging data.
    const bool is_checked =
        has_guarded_resource() || protection_of(record_, overlap->breach).checks_a_write;
    return Symptom{is_checked ? FindingKind::note : FindingKind::risk, risk_of(*overlap),
                   overlap->property};
  }

  /// Only a guarantee that no rule knows can still be a bug, because bug() has excused the others.
  Symptom required(const Verdict& violation) const {
    const bool has_rule = std::ranges::count(bug_rules, violation.property, &BugRule::property) > 0;
    if (violation.claimed && !has_rule && record_.faults.empty() &&
        excuse_for(violation).allowance == Allowance::nothing)
      return bug_named(violation.property, violation.property);
    return {FindingKind::risk, risk_of(violation), violation.property};
  }

 private:
  const Verdict* violated(std::string_view property) const {
    return violation_of(outcome_, std::string(property));
  }

  /// A program declares no guarantees, but whoever prints a fencing token means it to increase.
  const Verdict* violated(const BugRule& rule) const {
    const Verdict* const verdict = violated(rule.property);
    if (verdict == nullptr || may_be_finished_work(outcome_, *verdict)) return nullptr;
    if (rule.needs_service_log && type_.is_program && record_.cluster.groups.empty())
      return nullptr;
    if (verdict->breach.kind == BreachKind::foreign_renewal &&
        was_renewed_by_waiter(record_, *verdict))
      return nullptr;
    if (rule.property == "deadlock-freedom") {
      // The time limit of a built-in lock allows for only a few faults, such as one dead waiter.
      if (!type_.is_program && trial_.is_storm() && !needs_plug_in(outcome_.scenario))
        return nullptr;
      const bool needs_expiry =
          verdict->breach.kind != BreachKind::starvation && !is_self_wait(record_, *verdict);
      return needs_expiry && awaits_expiry(record_) ? nullptr : verdict;
    }
    return verdict->claimed || (type_.is_program && rule.property == "token-order") ? verdict
                                                                                    : nullptr;
  }

  const Verdict* damage(std::string_view property) const {
    // The resource stands in for a program's data, so a worker need not check its replies.
    const bool had_failed_work =
        std::ranges::count(record_.faults, name_of(FaultKindId::work_error), &FaultSpan::kind) > 0;
    if (had_failed_work && property != "invariants" && violated("belief-exclusion") == nullptr)
      return nullptr;
    return is_damage(property, outcome_.scenario.resource) ? violated(property) : nullptr;
  }

  bool has_guarded_resource() const {
    return outcome_.scenario.resource != ResourcePolicy::none && !record_.resource.empty();
  }

  /// Whether a lease that the requests do not show can have run out during this fault.
  bool may_have_outlasted_lease(const FaultSpan& fault, const Verdict& violation) const {
    if (overlaps_within_first_lease(record_, violation, type_)) return false;
    if (record_.cluster.group_of(fault.targets.front()) != nullptr) return true;
    if (delay_of(outcome_, fault) <= type_.tolerated_delay) return false;
    // A failed call holds nobody up, so only time that has visibly passed can have ended a lease.
    if (fails_a_call(fault.kind) && overlaps_within_lease(record_, violation, type_)) return false;
    if (type_.hides_grants || !record_.events || violation.property == program_error_property)
      return true;
    const bool has_no_lease = type_.lifetime == GrantLifetime::transaction &&
                              !type_.lease_is_known && fault.kind == FaultKindId::pause &&
                              !may_have_hidden_lease(*record_.events);
    return !has_no_lease && !kept_grant_during(fault, record_);
  }

  Allowance excused_by(const BugRule& rule, const Verdict& verdict) const {
    const Breach& breach = verdict.breach;
    // The service cannot tell which hold of a reentrant lock a delayed release belongs to.
    const bool confuses_holds =
        breach.kind == BreachKind::late_release || rule.property == "linearizable";
    if (record_.claims.reentrant && confuses_holds && rule.excused_by != Allowance::anything) {
      return Allowance::lease_expires;
    }
    if (breach.kind == BreachKind::leaked_permits && rule.property == "permits-conserved") {
      return Allowance::grant_is_lost;
    }
    // A holder that stops at its own deadline cannot outlast a grant that the service keeps.
    const bool has_deadline =
        type_.has_deadline || (!record_.cluster.groups.empty() && breach.first &&
                               record_.beliefs.at(*breach.first).has_deadline);
    return has_deadline && rule.property == "belief-exclusion" ? Allowance::grant_is_lost
                                                               : rule.excused_by;
  }

  /// A real server's clients may wait for data that is gone, such as a revision, a table or a job.
  bool may_have_lost_needed_data(const FaultSpan& fault, const Condition& condition) const {
    if (type_.has_simulated_service) return false;
    return fault.kind == FaultKindId::state_loss ||
           (condition.stress == Stress::restart && condition.breaks_assumption &&
            waits_for_lost_data(record_, fault));
  }

  /// Whether the fault has ended a client of a lock that has no lease by design. A program may also
  /// exit because of an error that the fault has caused.
  bool is_accepted_death(const FaultSpan& fault) const {
    const std::string& target = fault.targets.front();
    const auto sets_lease = [](const Event& event) {
      return std::ranges::any_of(event.locks, [](const auto& lock) { return lock.lease > 0s; });
    };
    if (!type_.may_outlive_holder || std::ranges::count(record_.processes, target) == 0 ||
        !record_.events || std::ranges::any_of(record_.events->events, sets_lease))
      return false;
    return ends_process(fault.kind) ||
           std::ranges::any_of(record_.beliefs, [&](const Belief& hold) {
             return hold.end == BeliefEnd::crashed && client_of(hold.process) == target &&
                    hold.from <= fault.from && fault.from <= hold.to;
           });
  }

  /// Each way to die is a risk of its own, because a program can clean up after a signal or an
  /// error.
  std::optional<FaultId> accepted_death_before(WorldTime at) const {
    std::optional<FaultId> death;
    for (const FaultSpan& fault : record_.faults) {
      if (fault.from <= at && death != FaultId::client_crash && is_accepted_death(fault))
        death = condition_of(outcome_, fault, type_).id;
    }
    return death;
  }

  /// A model's conditions are known from its trial, and a program's from the faults that remain.
  Excuse excuse_for(const Verdict& violation) const {
    Excuse excuse;
    const auto consider = [&](const Condition& condition, Allowance allowance) {
      if (allowance >= excuse.allowance) excuse = {allowance, condition.id};
    };
    if (!type_.is_program) {
      for (auto one = trial_.conditions.rbegin(); one != trial_.conditions.rend(); ++one) {
        consider(*one, allowance_of(*one, type_.lifetime));
      }
      if (!type_.has_corrected_lock && lost_grant_to_clock_jump(record_, violation))
        consider(conditions::client_clock, Allowance::grant_is_lost);
      return excuse;
    }
    const bool is_about_progress = violation.property == "deadlock-freedom";
    if (const auto death = is_about_progress ? accepted_death_before(never) : std::nullopt)
      return {Allowance::anything, *death};
    const bool has_expired = !record_.faults.empty() && lease_ran_out(record_, violation, type_);
    const bool has_waited = !record_.faults.empty() && waited_out_lease(record_, violation, type_);
    for (const FaultSpan& fault : record_.faults) {
      if (fault.from > violation.at.value_or(never) && !is_about_progress) continue;
      const Condition condition = condition_of(outcome_, fault, type_);
      Allowance allowance = allowance_of(condition, type_.lifetime);
      // Any fault that holds a client up may make its lease run out, but only if it does last.
      if (condition.stress != Stress::none && allowance <= Allowance::lease_expires) {
        allowance = has_expired || may_have_outlasted_lease(fault, violation)
                        ? Allowance::lease_expires
                        : Allowance::nothing;
      }
      if (is_about_progress && may_have_lost_needed_data(fault, condition))
        allowance = Allowance::anything;
      if (has_waited) allowance = std::max(allowance, Allowance::lease_expires);
      consider(condition, allowance);
    }
    return excuse;
  }

  /// A program whose work outlasts its lease is correct if its data rejects the stale holder.
  bool is_protected_from_long_work(const Verdict& verdict) const {
    if (!type_.is_program || verdict.property != "belief-exclusion" ||
        !lease_ran_out(record_, verdict, type_))
      return false;
    const Protection protection = protection_of(record_, verdict.breach);
    return has_guarded_resource() || (protection.checks_a_write && (protection.rejected_a_write ||
                                                                    !protection.misses_an_update));
  }

  const Verdict* foreign_release() const {
    if (!type_.is_program || !has_foreign_release(record_)) return nullptr;
    const Verdict* verdict = violated("release-rights");
    if (verdict == nullptr) verdict = violated("belief-exclusion");
    const bool counts =
        verdict != nullptr && excuse_for(*verdict).allowance < Allowance::grant_is_lost;
    return counts ? verdict : nullptr;
  }

  bool is_forbidden_damage(const Verdict& verdict) const {
    const Allowance allowance = excuse_for(verdict).allowance;
    if (type_.is_program) {
      if (allowance == Allowance::lease_expires && has_stopped_working(record_)) return true;
      // What excuses two holders also excuses what they did.
      const Verdict* const overlap = violated("belief-exclusion");
      return allowance == Allowance::nothing &&
             (overlap == nullptr || excuse_for(*overlap).allowance == Allowance::nothing);
    }
    const bool is_in_store = outcome_.scenario.resource == ResourcePolicy::same_store;
    // A release that got here is one that the design allows, and so is the damage that follows it.
    // The store cannot tell a delayed write of a reentrant lock's earlier hold from a current one.
    if (record_.claims.reentrant && (violated("release-rights") != nullptr ||
                                     (allowance != Allowance::nothing && is_in_store))) {
      return false;
    }
    // A delay before the next grant only makes the lease longer.
    if (allowance != Allowance::nothing && outcome_.scenario.resource == ResourcePolicy::none)
      return false;
    // The checkers expect undamaged data in any run without faults, even if the lease is too short.
    const bool only_long_work = record_.faults.empty() && allowance != Allowance::nothing;
    const bool is_fenced =
        outcome_.scenario.resource != ResourcePolicy::none && verdict.property == "fenced-safety";
    return verdict.claimed && allowance < Allowance::grant_is_lost &&
           (!only_long_work || is_in_store || is_fenced);
  }

  const std::string& client_of(std::int64_t process) const {
    return record_.processes.at(static_cast<std::size_t>(process));
  }

  /// Whether the client's last lock operation before `at` was an acquire that had not succeeded.
  bool was_acquiring(const std::string& client, WorldTime at) const {
    bool acquiring = true;
    for (const Op& op : record_.history) {
      if (op.time > at) break;
      if (op.process == nemesis_process || client_of(op.process) != client) continue;
      if (op.f == "acquire") acquiring = op.type != OpType::ok;
    }
    return acquiring;
  }

  /// A process that has reported a failed attempt gives up without dying. If no fault has hit it or
  /// a server, its wait for the lock does not explain its death.
  bool can_survive_waiting(const ProgramError& error) const {
    std::int64_t process = -1;
    bool has_given_up = false;
    for (const Op& op : record_.history) {
      if (op.time > error.at) break;
      if (op.process == nemesis_process || client_of(op.process) != error.node) continue;
      if (std::exchange(process, op.process) != op.process) has_given_up = false;
      has_given_up |= op.f == "acquire" && op.type == OpType::fail && op.time < error.at - 1s;
    }
    const auto is_involved = [&](const std::string& node) {
      return node == error.node ||
             (node != "resource" && std::ranges::count(record_.processes, node) == 0);
    };
    return has_given_up && reports_holds(record_) && was_acquiring(error.node, error.at) &&
           std::ranges::none_of(record_.faults, [&](const FaultSpan& fault) {
             return fault.from <= error.at &&
                    (outcome_.scenario.faults.at(fault.fault).detail == all_idle_detail ||
                     std::ranges::any_of(fault.targets, is_involved));
           });
  }

  /// Whether a client never ran again, or died although none of its calls had been made to fail.
  bool has_program_failed() const {
    constexpr std::uint64_t failures_without_holds = 5;
    return std::ranges::any_of(outcome_.program_errors, [&](const ProgramError& error) {
      if (error.server) return false;
      if (error.fatal) {
        return !record_.beliefs.empty() ||
               (!record_.faults.empty() && error.count >= failures_without_holds);
      }
      // A bare exit code is how a script says that the lock was busy.
      if (error.text.empty() && error.signal == 0) return false;
      if (record_.events && record_.events->refused_exits.contains(error.at)) return false;
      if (accepted_death_before(error.at)) return false;
      if (can_survive_waiting(error)) return true;
      // A real server refuses connections while it starts.
      const bool has_begun = !record_.beliefs.empty() && error.at >= record_.beliefs.front().from;
      const bool had_to_wait = !record_.faults.empty() ||
                               trial_.conditions.front().covers(conditions::simultaneous_starts);
      if ((!has_begun && record_.service.empty()) ||
          (had_to_wait && was_acquiring(error.node, error.at))) {
        return false;
      }
      const bool had_failed_call = std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
        const Stress stress = condition_of(outcome_, fault, type_).stress;
        return fault.from <= error.at && stress != Stress::none && stress != Stress::delay;
      });
      const Verdict exit{.property = std::string(program_error_property),
                         .explanation = {},
                         .witness = {},
                         .at = error.at};
      return !had_failed_call && excuse_for(exit).allowance == Allowance::nothing;
    });
  }

  /// Whether the run has faults, and none of them targeted a server or one of the two holders.
  bool were_holders_unaffected(const Breach& breach) const {
    if (!breach.first || !breach.second || record_.faults.empty()) return false;
    return std::ranges::none_of(record_.faults, [&](const FaultSpan& fault) {
      const std::string& target = fault.targets.front();
      return std::ranges::count(record_.processes, target) == 0 || fault.targets.size() > 1 ||
             target == client_of(record_.beliefs.at(*breach.first).process) ||
             target == client_of(record_.beliefs.at(*breach.second).process) ||
             fault.kind == FaultKindId::clock_jump;
    });
  }

  /// Whether a fault of a server was followed by another server's election before `at`.
  bool has_failed_over(WorldTime at) const {
    const auto last = std::find_if(record_.faults.rbegin(), record_.faults.rend(),
                                   [at](const FaultSpan& fault) { return fault.from <= at; });
    if (last == record_.faults.rend() ||
        record_.cluster.group_of(last->targets.front()) == nullptr) {
      return false;
    }
    return std::ranges::adjacent_find(
               record_.leaders, [&](const LedSpan& old, const LedSpan& next) {
                 return next.server != old.server && next.from >= last->from && next.from <= at;
               }) != record_.leaders.end();
  }

  FaultId fault_behind(const Verdict& violation) const {
    if (!type_.is_program) return excuse_for(violation).risk;
    if (record_.faults.empty()) return FaultId::long_work;
    if (were_holders_unaffected(violation.breach)) return FaultId::late_release;
    if (has_failed_over(violation.at.value_or(never))) return FaultId::failover;
    return excuse_for(violation).risk;
  }

  std::string risk_of(const Verdict& violation) const {
    return std::string(name_of(fault_behind(violation)));
  }

  const Outcome& outcome_;
  const Record& record_;
  const Trial& trial_;
  const LockType& type_;
};

}  // namespace

std::optional<Symptom> classify(const Outcome& outcome, const Trial& trial, const LockType& type) {
  if (!outcome.failure.empty()) {
    // Without a plugin, the code that threw is Lockstep's own.
    if (!needs_plug_in(outcome.scenario)) return std::nullopt;
    return bug_named("program-error", program_error_property);
  }
  const Classifier classifier(outcome, trial, type);
  if (std::optional<Symptom> bug = classifier.bug()) return bug;
  std::optional<Symptom> limit = classifier.limit_of_design();
  // Without its symptom, a lock that an accepted death leaves stuck would count as a stalled run.
  const bool is_accepted_death =
      type.may_outlive_holder && limit && limit->property == "deadlock-freedom";
  if (!trial.reports_risks && !is_accepted_death) return std::nullopt;
  // No SQL server has a statement timeout by default.
  const std::shared_ptr<const EventLog>& log = outcome.record.events;
  if (limit && limit->id == name_of(FaultId::sql_timeout) && log &&
      std::ranges::none_of(log->events, &Event::has_timeout)) {
    limit->kind = FindingKind::note;
  }
  return limit;
}

Symptom classify_required(const Outcome& outcome, const Verdict& violation, const Trial& trial,
                          const LockType& type) {
  return Classifier(outcome, trial, type).required(violation);
}

std::optional<Misconduct> misconduct_behind(const Outcome& outcome, const Trial& trial,
                                            const LockType& type) {
  return Classifier(outcome, trial, type).misconduct();
}

bool shows_more_damage(const Symptom& a, const Symptom& b) {
  if (a.kind != b.kind) return a.kind < b.kind;
  return a.kind == FindingKind::risk && damage_rank(a.property) < damage_rank(b.property);
}

}  // namespace lockstep::assess
