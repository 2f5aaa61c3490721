#include "harness/analysis/counterfactual.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "backends/backend.hpp"
#include "checker/usage/waits.hpp"
#include "core/datagram_log.hpp"
#include "core/fault_kinds.hpp"
#include "core/orphans.hpp"
#include "core/scenario.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "findings/diagnosis/reason.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/text/shell_word.hpp"
#include "harness/contained.hpp"
#include "harness/directed/fresh_runs.hpp"
#include "harness/directed/remembered_runs.hpp"
#include "harness/directed/window_search.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

using FaultSet = std::set<std::size_t>;  // indices into Scenario::faults

constexpr std::size_t most_runs_of_programs = 8;
constexpr std::size_t most_runs_of_models = 48;
constexpr std::string_view fenced_redis_lock = "redis-fence-atomic";

/// Compares `other` with the failing run. The explained property counts as prevented if its failure
/// does not recur, even if `other` violates it in another way. Returns nothing if that is unknown.
std::optional<Counterfactual> compare_runs(const Outcome& outcome, const Failure& failure,
                                           const Outcome& other) {
  if (!other.failure.empty() || !other.diverged.empty()) return std::nullopt;
  const auto is_open = [&](const std::string& property) {
    const auto verdict = std::ranges::find(other.verdicts, property, &Verdict::property);
    // A leader never releases its lock, but the lock is not stuck if it has one.
    const bool has_leader = property == "deadlock-freedom" &&
                            other.scenario.programs.turns == LockTurns::kept &&
                            was_held_after_faults(other.record, true);
    return !other.gave_up.empty() ||
           (verdict != other.verdicts.end() && is_inconclusive(*verdict) && !has_leader);
  };
  const bool recurs = recurs_in(failure, other);
  if (!recurs && is_open(failure.property)) return std::nullopt;
  Counterfactual result{.change = {}, .violated = violated_by(other)};
  if (other.record.events) result.record = std::make_shared<const Record>(other.record);
  if (recurs && failure.error != nullptr) result.violated.push_back(failure.property);
  if (!recurs) result.prevented.push_back(failure.property);
  for (const std::string& property : violated_by(outcome)) {
    const bool remains = std::ranges::count(result.violated, property) > 0 || is_open(property);
    if (property != failure.property && !remains) result.prevented.push_back(property);
  }
  return result;
}

class FaultReduction {
 public:
  FaultReduction(const Outcome& outcome, const Failure& failure, directed::Experiments& runs)
      : outcome_(outcome),
        failure_(failure),
        runs_(runs),
        most_runs_(uses_real_programs(outcome.scenario) ? most_runs_of_programs
                                                        : most_runs_of_models) {
    for (const FaultSpan& span : outcome.record.faults) {
      if (span.from <= failure.to) kept_.insert(span.fault);
      if (span.from <= failure.to && span.to >= failure.from) concurrent_.insert(span.fault);
    }
    // Each message is a fault of its own, and a failure may need several.
    const auto hits_message = [](const FaultSpan& span) { return hits_one_message(span.kind); };
    if (std::ranges::any_of(outcome.record.faults, hits_message)) most_runs_ *= 2;
    const Source decisive = find_reason(outcome, failure).decisive;
    if (decisive.of == Source::Of::fault) suspect_ = {outcome.record.faults[decisive.index].fault};
  }

  std::vector<Counterfactual> reduce() && {
    // Without an idle pause, the programs would work for all that time.
    const bool has_noise = is_noisy(outcome_.scenario.network);
    if ((outcome_.record.faults.empty() && !has_noise) || has_idle_pause(outcome_.scenario))
      return {};
    if (auto calm = has_noise ? result_on_reliable_network() : result_with({})) {
      calm->change = "without any fault";
      calm->calm = true;
      found_.push_back(std::move(*calm));
      if (recurs(found_.back())) return std::move(found_);
    }
    if (const auto noise_alone = has_noise && !kept_.empty() ? result_with({}) : std::nullopt;
        noise_alone && recurs(*noise_alone)) {
      for (const std::size_t fault : kept_) record(fault, *noise_alone);
      return std::move(found_);
    }
    // Most failures need only the fault that the record points to, or those that were active.
    if (!keep_only(suspect_)) keep_only(concurrent_);
    while (remove_one_by_one()) {
    }
    for (const std::size_t fault : kept_) {
      const FaultSet others = all_but(fault);
      if (!suspect_.contains(fault) && !results_.contains(others)) continue;
      const std::optional<Counterfactual> result = result_with(others);
      if (result && (recurs(*result) || !has_substitute(fault))) record(fault, *result);
    }
    return std::move(found_);
  }

 private:
  bool recurs(const Counterfactual& result) const {
    return std::ranges::count(result.prevented, failure_.property) == 0;
  }

  /// Whether the faults that were dropped cause the same incident in place of `fault`.
  bool has_substitute(std::size_t fault) const {
    if (kept_.size() == outcome_.scenario.faults.size()) return false;
    Scenario scenario = outcome_.scenario;
    scenario.faults.erase(scenario.faults.begin() + static_cast<std::ptrdiff_t>(fault));
    return recurs_as_early_in(failure_, runs_.run_one(scenario));
  }

  FaultSet all_but(std::size_t fault) const {
    FaultSet others = kept_;
    others.erase(fault);
    return others;
  }

  std::optional<Counterfactual> result_with(const FaultSet& faults) {
    if (const auto known = results_.find(faults); known != results_.end()) return known->second;
    Scenario scenario = outcome_.scenario;
    scenario.faults.clear();
    for (const std::size_t fault : faults)
      scenario.faults.push_back(outcome_.scenario.faults[fault]);
    return results_[faults] = compare_runs(outcome_, failure_, runs_.run_one(scenario));
  }

  std::optional<Counterfactual> result_on_reliable_network() {
    Scenario scenario = outcome_.scenario;
    scenario.faults.clear();
    scenario.network = without_noise(scenario.network);
    return compare_runs(outcome_, failure_, runs_.run_one(scenario));
  }

  void record(std::size_t fault, Counterfactual result) {
    const auto span = std::ranges::find(outcome_.record.faults, fault, &FaultSpan::fault);
    result.left_out_fault = span->fault;
    result.left_out = fault_label(outcome_, *span);
    result.change = "without \"" + result.left_out + "\"";
    found_.push_back(std::move(result));
  }

  /// Drops all other faults if the failure recurs with these.
  bool keep_only(const FaultSet& faults) {
    if (faults.empty() || faults == kept_ || results_.size() >= most_runs_) return false;
    const std::optional<Counterfactual> result = result_with(faults);
    if (!result || !recurs(*result)) return false;
    for (const std::size_t fault : kept_) {
      if (!faults.contains(fault)) record(fault, *result);
    }
    kept_ = faults;
    return true;
  }

  /// Tries the suspect last, so that it remains if several faults would each suffice.
  bool remove_one_by_one() {
    std::vector<std::size_t> order(kept_.begin(), kept_.end());
    std::ranges::stable_partition(order, [&](std::size_t one) { return !suspect_.contains(one); });
    bool removed = false;
    for (const std::size_t fault : order) removed = keep_only(all_but(fault)) || removed;
    return removed;
  }

  const Outcome& outcome_;
  const Failure& failure_;
  directed::Experiments& runs_;
  std::size_t most_runs_;
  FaultSet kept_;
  FaultSet concurrent_;
  FaultSet suspect_;  // at most one
  std::map<FaultSet, std::optional<Counterfactual>> results_;
  std::vector<Counterfactual> found_;
};

/// The scenario with a Redis lock that issues fencing tokens in place of a Redis lock without them.
std::optional<Scenario> with_token_lock(const Scenario& scenario) {
  const Backend* fenced = find_backend(fenced_redis_lock);
  const bool is_redis = scenario.lock.starts_with("redis-") || scenario.lock.starts_with("redlock");
  if (fenced == nullptr || !is_redis) return std::nullopt;
  Scenario changed = scenario;
  changed.lock = fenced_redis_lock;
  changed.lock_settings = Settings(fenced->parameters);
  for (const Settings::Entry& entry : scenario.lock_settings.entries()) {
    if (changed.lock_settings.contains(entry.name))
      changed.lock_settings.put(entry.name, entry.value);
  }
  return problems_of(changed).empty() ? std::optional(changed) : std::nullopt;
}

/// The --set for a lease that is not the default. The test derives the other timeouts from it.
std::string lease_flag_of(const Scenario& scenario) {
  const Backend* const lock = find_backend(scenario.lock);
  if (lock == nullptr) return "";
  const Settings defaults(lock->parameters);
  const std::vector<Settings::Entry>& entries = scenario.lock_settings.entries();
  const auto lease = std::ranges::find(entries, lock->lease, &Settings::Entry::name);
  if (lease == entries.end() || std::ranges::count(defaults.entries(), *lease) > 0) return "";
  return " --set " + shell_word(lease->name + "=" + to_text(lease->value));
}

/// Tests the fixed setup, with the user's options if they are known.
std::string command_for(const Outcome& outcome, const Diagnosis& diagnosis, const Scenario& fixed,
                        const CommandWithLock& again) {
  const std::string_view resource =
      fixed.resource == ResourcePolicy::fence_all ? "fence-all" : "same-store";
  const Scenario& original = outcome.scenario;
  const std::string typed = again ? again(fixed.lock) : "";
  if (!typed.empty()) return fmt::format("{} --resource {}", typed, resource);
  std::set<std::string> kinds;
  for (const std::size_t fault : diagnosis.faults) kinds.insert(original.faults[fault].kind);
  if (kinds.empty() || original.workload != "counter") return "";
  return fmt::format("lockstep test {} --resource {} --faults {}{}", fixed.lock, resource,
                     fmt::join(kinds, ","), lease_flag_of(fixed));
}

/// The closest setup in which the resource rejects a stale holder.
std::optional<KnownFix> fencing_for(const Outcome& outcome, const Diagnosis& diagnosis,
                                    const CommandWithLock& again) {
  const Record& record = outcome.record;
  const bool has_tokens =
      std::ranges::any_of(record.beliefs, [](const Belief& belief) { return belief.token != 0; });
  const std::optional<Scenario> sibling =
      has_tokens ? std::optional(outcome.scenario) : with_token_lock(outcome.scenario);
  if (!sibling && !record.claims.guarded_store) return std::nullopt;
  KnownFix fix{sibling.value_or(outcome.scenario), diagnosis.fix.text, {}};
  // Nothing may have supported fencing so far, but this run can.
  if (fix.text.empty()) fix.text = "Make the resource reject old fencing tokens.";
  fix.scenario.resource = sibling ? ResourcePolicy::fence_all : ResourcePolicy::same_store;
  if (!sibling) {
    fix.text =
        "Use fencing tokens, or keep the data in the lock's data store and check the lock in the "
        "same transaction as each write.";
  }
  if (!problems_of(fix.scenario).empty()) return std::nullopt;
  fix.command = command_for(outcome, diagnosis, fix.scenario, again);
  return fix;
}

/// A lock that a connection holds ends with its server, whatever the server writes to disk. Data in
/// the same store is safe from that.
std::optional<KnownFix> same_store_for(const Outcome& outcome, const Diagnosis& diagnosis,
                                       const CommandWithLock& again) {
  const Scenario& original = outcome.scenario;
  const Claims& claims = outcome.record.claims;
  if (!claims.held_by_connection || !claims.guarded_store) return std::nullopt;
  if (diagnosis.assumption != Assumption::survives_restart ||
      diagnosis.severity != Severity::harm || original.resource == ResourcePolicy::same_store) {
    return std::nullopt;
  }
  KnownFix fix{original,
               "Keep the data in the lock's data store, and check the lock in the same transaction "
               "as each write.",
               {}};
  fix.scenario.resource = ResourcePolicy::same_store;
  if (!problems_of(fix.scenario).empty()) return std::nullopt;
  fix.command = command_for(outcome, diagnosis, fix.scenario, again);
  return fix;
}

}  // namespace

void find_needed_faults(Outcome& outcome) {
  directed::FreshRuns fresh([](const Scenario& scenario) {
    // The failing run has shown that real programs are deterministic, so these run only once.
    return uses_real_programs(scenario) ? run(scenario) : watched_run(scenario);
  });
  directed::RememberedRuns runs(fresh);
  find_needed_faults(outcome, runs);
}

void find_needed_faults(Outcome& outcome, directed::Experiments& runs) {
  outcome.counterfactuals.clear();
  const std::optional<Failure> failure = failure_to_explain(outcome);
  if (failure) outcome.counterfactuals = FaultReduction(outcome, *failure, runs).reduce();
  directed::test_cause(outcome, runs);
}

void try_fixes(Outcome& outcome, const std::optional<KnownFix>& known,
               const CommandWithLock& again) {
  const std::optional<Failure> failure = failure_to_explain(outcome);
  const std::optional<Diagnosis> diagnosis = diagnose(outcome);
  if (!failure || !diagnosis) return;
  // If no fix is known for two real holders, a run can still show that fencing saves the data.
  const bool lacks_fix = outcome.record.events && failure->incident &&
                         diagnosis->fix.text.empty() &&
                         outcome.scenario.resource == ResourcePolicy::none;
  const bool needs_fencing =
      (diagnosis->fix.is_fencing || lacks_fix) && diagnosis->severity == Severity::harm;
  std::optional<KnownFix> fix = known;
  if (!fix && std::ranges::any_of(outcome.scenario.faults, leaves_orphans))
    fix = KnownFix{without_orphans(outcome.scenario), std::string(fix_for_orphans), {}};
  if (!fix) fix = same_store_for(outcome, *diagnosis, again);
  const bool must_reject = !fix;
  if (!fix && needs_fencing) fix = fencing_for(outcome, *diagnosis, again);
  if (!fix) return;
  const Outcome other = watched_run(fix->scenario);
  // If the resource rejected nothing, then different timing saved the data, and not fencing.
  const bool rejected = std::ranges::any_of(
      other.record.resource, [](const ResourceEvent& event) { return !event.access.accepted; });
  std::optional<Counterfactual> result = compare_runs(outcome, *failure, other);
  if (!result || (must_reject && !rejected)) return;
  // A fix must remove the violation, and not only change how it happens.
  for (const std::string& property : result->violated) std::erase(result->prevented, property);
  const bool is_fencing = needs_fencing && fix->scenario.resource == ResourcePolicy::fence_all;
  result->fix = is_fencing && !diagnosis->fix.text.empty() ? diagnosis->fix.text : fix->text;
  result->change = fix->command;
  outcome.counterfactuals.push_back(std::move(*result));
}

}  // namespace lockstep
