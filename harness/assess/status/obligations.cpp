#include "harness/assess/status/obligations.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/wording/plain.hpp"

namespace lockstep::assess {
namespace {

/// The ledger would otherwise repeat a gap's claim that no risk may be reported.
Gap as_obstacle(Gap gap) {
  gap.effect = GapEffect::forbids_pass;
  return gap;
}

Gap failure_of_load(const LoadEvidence& load, const SearchScope& scope) {
  return {GapKind::failed_load, "it never succeeded",
          load.first_reply.empty()
              ? "It finished no request. Shorten its `interval`, or raise `duration`."
              : fmt::format("Its first request got \"{}\". If that reply is expected, as it may be "
                            "after another load's request, list its status in `accept`. Otherwise "
                            "correct the request.",
                            load.first_reply),
          // A difference in the other loads is still a risk.
          scope.relies_on_comparison ? GapEffect::forbids_pass : GapEffect::forbids_risk};
}

/// Each request of a recording has an entry of its own, for the races. This one is for the faults.
std::optional<Gap> failure_of_recording(const std::vector<LoadEvidence>& loads,
                                        const SearchScope& scope) {
  const auto is_recorded = [](const LoadEvidence& one) {
    return one.kind == LoadEvidence::Kind::recorded;
  };
  const auto works = [&](const LoadEvidence& one) { return is_recorded(one) && one.has_succeeded; };
  if (scope.relies_on_comparison || std::ranges::none_of(loads, is_recorded) ||
      std::ranges::any_of(loads, works))
    return std::nullopt;
  return Gap{GapKind::failed_load, "none of its requests succeeded among several senders",
             "Record from the prepared data, or write a load for these requests.",
             GapEffect::forbids_pass};
}

class LockRules {
 public:
  LockRules(const Findings& findings, const SearchScope& scope)
      : findings_(findings),
        scope_(scope),
        of_search_(missing_evidence(findings, scope)),
        locks_(findings.locks.distinct()) {
    // The runs of a built-in lock or a plugin show no requests, and all its locks are alike.
    if (!scope.is_program) locks_[scope.lock] = {.reached_limit = true};
  }

  std::vector<Obligation> obligations() const {
    std::vector<Obligation> all;
    all.reserve(locks_.size());
    for (const auto& [name, lock] : locks_) all.push_back({name, obstacle_of(lock), lock.had_bug});
    return all;
  }

 private:
  std::optional<Gap> obstacle_of(const LockEvidence& lock) const {
    if (of_search_) return as_obstacle(*of_search_);
    if (findings_.has_bug())
      return Gap{GapKind::untested_lock, "the test ended at a bug", "Fix it."};
    if (!needs_faults(scope_)) return std::nullopt;
    if (has_failed_load(findings_.evidence)) {
      return Gap{GapKind::untested_lock, "a load that may use it never succeeded",
                 "Correct that load."};
    }
    if (std::optional<Gap> gap = missing_rival(lock)) return gap;
    if (std::optional<Gap> gap = abandoned_key_of(lock)) return gap;
    const auto is_reported = [](const auto& one) { return one.second.is_reported; };
    if (!lock.is_reported || lock.has_trials || scope_.is_cluster || findings_.points.empty() ||
        std::ranges::count_if(locks_, is_reported) < 2)
      return std::nullopt;
    if (findings_.was_stopped) return gap_of_early_end(findings_, scope_);
    return Gap{GapKind::untested_lock, "no fault was injected while it was held",
               "Make the program acquire this lock more often, or add --duration."};
  }

  std::optional<Gap> missing_rival(const LockEvidence& lock) const {
    if (!findings_.saw_contention || (locks_.size() > 1 && !lock.is_contended())) {
      return Gap{GapKind::no_shared_lock, "no two clients used it",
                 "Use at least two clients or replicas, and give all of them the same lock name."};
    }
    if (findings_.reached_limit && (lock.reached_limit || locks_.size() == 1)) return std::nullopt;
    return Gap{GapKind::limit_not_reached, "it never had to keep a client out",
               "Check the declared permits. A semaphore needs more busy clients than permits "
               "(--clients), and a read-write lock needs a writer.",
               findings_.reached_limit ? GapEffect::forbids_pass : GapEffect::forbids_risk};
  }

  std::optional<Gap> abandoned_key_of(const LockEvidence& lock) const {
    const std::set<std::string>& keys = findings_.locks.abandoned_keys;
    const auto key = std::ranges::find_if(
        keys, [&](const std::string& one) { return lock.keys.contains(lock_family_of(one)); });
    if (key == keys.end()) return std::nullopt;
    return Gap{GapKind::possible_deadlock,
               fmt::format("a crash left the key {} without an expiry, and clients kept asking for "
                           "it in vain",
                           *key),
               R"(Set the lock and its expiry in one command. A client that prints {"wants": )"
               R"("job"} and then keeps waiting shows whether the lock is stuck.)"};
  }

  const Findings& findings_;
  const SearchScope& scope_;
  const std::optional<Gap> of_search_;
  std::map<std::string, LockEvidence> locks_;
};

}  // namespace

std::vector<Obligation> load_obligations(const Findings& findings, const SearchScope& scope) {
  const std::vector<LoadEvidence>& loads = findings.evidence.loads;
  const std::optional<Gap> of_search = missing_evidence(findings, scope);
  std::vector<Obligation> all;
  for (std::size_t i = 0; i < loads.size(); ++i) {
    const LoadEvidence& load = loads[i];
    const bool is_recording = load.kind == LoadEvidence::Kind::recording;
    if (load.kind != LoadEvidence::Kind::written && !is_recording) continue;
    const bool has_twin = std::ranges::count(loads, load.name, &LoadEvidence::name) > 1;
    Obligation& one = all.emplace_back();
    one.name = has_twin ? fmt::format("{} (load {})", load.name, i + 1) : load.name;
    if (is_recording && !scope.has_only_saved_runs)
      one.obstacle = failure_of_recording(loads, scope);
    if (!is_recording && !load.has_succeeded) one.obstacle = failure_of_load(load, scope);
    // A search that has hardly begun says nothing about the load.
    if (one.obstacle && of_search) one.obstacle = as_obstacle(*of_search);
  }
  return all;
}

std::vector<Obligation> lock_obligations(const Findings& findings, const SearchScope& scope) {
  if (scope.has_only_saved_runs) return {};
  return LockRules(findings, scope).obligations();
}

std::optional<Obligation> run_obligation(const Findings& findings, const SearchScope& scope) {
  if (scope.requested_runs <= 1 || scope.has_only_saved_runs) return std::nullopt;
  Obligation runs{.name = fmt::format("count of --runs {}", scope.requested_runs),
                  .is_violated = findings.has_bug()};
  // A shard knows only that it has made its share of each round.
  const std::uint64_t made =
      std::max(findings.runs, scope.is_shard ? findings.finished_trials : 0) + scope.experiments;
  const std::uint64_t checked = made - std::min(made, findings.unchecked_runs);
  if (checked >= scope.requested_runs) return runs;
  const std::string shortfall =
      fmt::format("the test ended after {} with a result", counted(checked, "run"));
  const std::string remedy = findings.was_stopped ? gap_of_early_end(findings, scope).remedy
                             : scope.relies_on_comparison
                                 ? "Further runs need an [[invariant]] or a lock. Or lower --runs."
                             : findings.obstacle.empty()
                                 ? "The plan has no further run. Lower --runs."
                                 : "Fix this problem: " + findings.obstacle;
  runs.obstacle = Gap{GapKind::missing_runs, shortfall, remedy};
  return runs;
}

}  // namespace lockstep::assess
