// The plan for real programs: observe, measure the lease if no request shows it, try every point,
// and search behind that. Later passes repeat it with other seeds, but a cluster goes on searching.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "backends/backend.hpp"
#include "checker/usage/holders.hpp"
#include "checker/usage/left_locks.hpp"
#include "checker/usage/peers.hpp"
#include "core/cut.hpp"
#include "core/scenario.hpp"
#include "core/without_ids.hpp"
#include "harness/assess/plan/cluster_trials.hpp"
#include "harness/assess/plan/fault_pairs.hpp"
#include "harness/assess/plan/lease_probe.hpp"
#include "harness/assess/plan/orphan_trials.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/plan/point_trials.hpp"
#include "harness/assess/plan/protocol_trials.hpp"
#include "harness/assess/plan/replica_trials.hpp"
#include "harness/assess/plan/rival_loads.hpp"
#include "harness/assess/plan/role_trials.hpp"
#include "harness/assess/plan/timer_races.hpp"
#include "harness/assess/plan/timing_trials.hpp"
#include "harness/assess/plan/turns.hpp"
#include "harness/assess/status/data_evidence.hpp"
#include "harness/contained.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

constexpr Duration usual_lease = 10s;
constexpr Duration duration_for_plugin = 12s;
constexpr std::int64_t crowd = 6;
constexpr std::int64_t most_clients_of_semaphore = 18;
/// A cluster may fail to start with only some offsets between its servers.
constexpr int most_starts_of_cluster = 3;
constexpr std::uint64_t seeds_per_pass = 100;
/// The adversary has two rounds of aimed faults, each with one run for this many of the plan.
constexpr std::size_t planned_runs_per_aimed_run = 16;
constexpr std::size_t aimed_rounds = 2;
/// A lease is measured by the first rival that gets the lock, so they must come often.
constexpr Duration rival_interval_of_lease_probe = 200ms;

/// A plugin sends no bytes, so the steps of its protocol stand for its points.
std::vector<Point> steps_as_points() {
  std::vector<Point> points;
  for (const char* step : {"granted", "read", "wrote", "releasing"}) {
    points.push_back({.name = step,
                      .kind = PointVisit::Kind::hold,
                      .visits = 1,
                      .follows_effect = true,
                      .is_in_hold = true});
  }
  return points;
}

/// The first trial of each list, then the second of each, and so on.
std::vector<Trial> interleaved(std::vector<std::vector<Trial>> lists) {
  std::vector<Trial> trials;
  for (std::size_t i = 0; !lists.empty(); ++i) {
    std::erase_if(lists, [i](const std::vector<Trial>& list) { return list.size() <= i; });
    for (std::vector<Trial>& list : lists) trials.push_back(std::move(list[i]));
  }
  return trials;
}

class ProgramPlan final : public Plan {
 public:
  ProgramPlan(const DrawOptions& options, FaultSelection selection)
      : options_(options),
        selection_(std::move(selection)),
        backend_(*find_backend(options.base.lock)) {
    Scenario& base = options_.base;
    base.faults.clear();
    if (!is_given("duration")) base.duration = duration_for_plugin;
    base.programs.checks_all_waiters = uses_real_programs(base);
    if (runs_deployment(base)) {
      if (!is_given("ensure_rivals")) base.programs.ensures_rivals = true;
      if (!is_given("traffic")) base.programs.traffic = TrafficPattern::steady;
    }
    LockType& type = profile_.type;
    type.is_program = backend_.guests != nullptr;
    type.may_outlive_holder = selection_.accepts_dead_holders;
    type.lease_is_known = is_given(backend_.lease);
    const bool has_lease = base.lock_settings.contains(backend_.lease);
    type.lease = has_lease ? base.lock_settings.duration(backend_.lease) : usual_lease;
    type.has_simulated_service = type.is_program && harmless_to(base, "redis-error").empty();
    is_cluster_ = !server_groups_of(base).empty();
    given_type_ = type;
  }

  std::vector<Trial> next_round() override {
    const bool stays_with_adversary = is_cluster_ || (storms_ && storms_->has_protocol());
    if (has_search_left(false) || (stays_with_adversary && !adversary_.is_empty())) {
      stage_ = Stage::adversary;
      return adversary_.next_round();
    }
    if (stage_ >= Stage::faults || (stage_ == Stage::observation && !observed_)) {
      const int most_starts = is_cluster_ ? most_starts_of_cluster : has_spun_ ? 2 : 1;
      // A seed without a usable run must not end the runs that the user has asked for.
      const bool may_start_again = is_complete_ || starts_ < most_starts;
      if (stage_ == Stage::observation && !may_start_again) return {};
      stage_ = Stage::observation;
      return observations();
    }
    if (stage_ == Stage::observation) {
      const bool has_more_clients = adds_clients();
      if (adds_rivals() || has_more_clients) return observations();
    }
    if (stage_ == Stage::observation && !is_cluster_ && !is_given("active_loads") &&
        !is_given("only_loads") && needs_rival_loads(*observed_, selection_)) {
      stage_ = Stage::serial_run;
      return {serial_probe(*observed_)};
    }
    if (stage_ == Stage::serial_run && !rivals_.empty()) {
      stage_ = Stage::rival_loads;
      std::vector<Trial> probes;
      for (const RivalLoads& set : rivals_) probes.push_back(probe_of(set, *observed_));
      return probes;
    }
    const bool needs_lease = profile_.type.hides_grants && !profile_.type.lease_is_known;
    if (needs_lease && !std::exchange(has_measured_lease_, true)) {
      stage_ = Stage::lease;
      return {lease_probe()};
    }
    stage_ = Stage::faults;
    is_complete_ = true;
    return faults();
  }

  void learn(const Trial& trial, const Outcome& outcome) override {
    if (stage_ == Stage::adversary) return adversary_.learn(trial, outcome);
    if (stage_ == Stage::lease) return learn_lease(outcome);
    if (stage_ == Stage::faults) return;
    if (stage_ == Stage::rival_loads) return observe_rival_loads(outcome, *observed_, rivals_);
    if (stage_ == Stage::serial_run) {
      rivals_ = rival_loads_of(outcome);
      return;
    }
    has_spun_ |= outcome.gave_up_because == GiveUpReason::spinning_thread;
    if (!outcome.gave_up.empty() || !outcome.failure.empty() || !did_work(outcome)) return;
    if (!observed_) observed_ = std::make_shared<Outcome>(outcome);
    if (!first_observed_) first_observed_ = observed_;
    if (observations_.size() == 1) crowded_ = std::make_shared<Outcome>(outcome);
    if (outcome.record.events) learn_from_events(*outcome.record.events);
    if (profile_.type.tolerated_delay == 0s) {
      profile_ = profile_of(outcome, profile_.type);
      profile_.type.tolerated_delay = tolerated_delay_of(profile_);
      // A crash may come before the first request that sets the lease.
      if (profile_.shortest_lease > 0s) profile_.type.may_outlive_holder = false;
      inferred_ = outcome.record.application.inferred;
    }
    Observation& seen = observations_.emplace_back(
        Observation{outcome.scenario,
                    profile_.type.is_program ? points_of(outcome.record) : steps_as_points()});
    std::erase_if(seen.points,
                  [this](const Point& point) { return !known_.insert(point.name).second; });
    for (const Point& point : seen.points) {
      if (point.recurs) recurring_.insert(point.name);
    }
  }

  std::vector<Trial> follow_up(const Trial& trial, const TrialRun& run,
                               bool is_conclusive) const override {
    std::vector<Trial> trials = retries_of(trial, run, is_conclusive);
    if (!is_conclusive) return trials;
    std::ranges::move(further_timer_races(trial, run), std::back_inserter(trials));
    std::ranges::move(longer_orphan_trials(trial, run.outcome, profile_),
                      std::back_inserter(trials));
    if (!trial.seeks_new_points) return trials;
    std::ranges::move(
        trials_at_new_points(trial, run, recurring_.empty() ? known_ : recurring_, profile_),
        std::back_inserter(trials));
    return trials;
  }

  std::vector<Trial> trials_for_locks(
      const std::map<std::string, LockEvidence>& locks) const override {
    if (locks.empty() || is_cluster_ || !observed_) return {};
    // Earlier observations may lack the clients and rivals that the plan has added since then.
    const SeenLocks observed = locks_in(*observed_);
    std::map<std::string, LockEvidence> reachable = locks;
    for (auto& [name, lock] : reachable) {
      const auto own = observed.by_family.find(name);
      const bool is_observed = own != observed.by_family.end() && own->second.sighting;
      LockSighting sighting = *(is_observed ? own->second : lock).sighting;
      if (sighting.scenario.faults.empty()) add_learned_settings(sighting.scenario);
      lock.sighting = std::make_shared<LockSighting>(std::move(sighting));
    }
    return lock_trials(reachable, observations_.front(), profile_, selection_);
  }

  bool has_used(Duration budget) const override {
    return profile_.type.is_program ||
           planned_ >= static_cast<std::uint64_t>(budget / 1s) * model_runs_per_second;
  }

  bool is_complete() const override { return is_complete_; }
  bool has_search_left(bool is_quick) const override { return adversary_.has_share_left(is_quick); }
  SearchNovelty storms() const override { return adversary_.novelty_of_storms(); }
  const StormSource* storm_source() const override {
    return storms_ ? storms_->source().get() : nullptr;
  }
  const Outcome* fault_free_run() const override { return first_observed_.get(); }
  LockType type() const override { return profile_.type; }
  std::string digest() const override {
    return observed_ ? fmt::format("{:016x}", observed_->digest) : "";
  }
  std::vector<std::string> inferred() const override { return inferred_; }

  std::vector<std::string> left_out() const override {
    std::vector<std::string> names{unreached_code};
    if (!is_complete_ && selection_.is_all) names.insert(names.begin(), "all faults");
    const bool holder_leads =
        profile_.reports_holds && !cluster_facts_of(options_.base).has_separate_clients();
    if (is_cluster_ && observed_ && observed_->record.leaders.empty() && !holder_leads) {
      names.emplace_back("faults that target the leader (no server reported that it leads)");
    }
    if (observed_ && !profile_.has_invariants && !profile_.uses_resource) {
      names.emplace_back(runs_deployment(options_.base)
                             ? "the data (no invariant is stated)"
                             : "the data (the program uses no resource)");
    }
    if (observed_ && !is_cluster_ && observed_->scenario.clients == 1)
      names.emplace_back("several replicas");
    if (observed_ && declared_permits(observed_->record) > 0 && profile_.has_invariants)
      names.emplace_back("leaked permits (counting them would break the invariants)");
    if (observed_ && observed_->scenario.programs.turns == LockTurns::once)
      names.emplace_back("a stuck lock, and a second run of the job (turns=once)");
    if (observed_ && has_peers(observed_->record) && profile_.lock_stores.empty())
      names.emplace_back("a peer that starves because all its attempts are refused");
    if (stage_ >= Stage::faults && profile_.has_holds && profile_.type.is_program &&
        (!profile_.lock_stores.empty() || (profile_.reports_holds && !profile_.stores.empty())) &&
        observed_->scenario.programs.released_locks.empty())
      names.emplace_back("a lease that a live client leaves behind");
    if (storms_ && !storms_->left_out().empty()) names.push_back(storms_->left_out());
    if (!rivals_.empty()) names.emplace_back("faults while loads with unrelated data are busy too");
    constexpr int most_named_keys = 3;
    for (int count = 0; const auto& [key, is_lock] : is_lock_) {
      if (!is_lock && !profile_.reports_holds && ++count <= most_named_keys)
        names.push_back(
            fmt::format("{} as a lock (it is used like a cache or a marker)", cut(key, 60)));
    }
    if (profile_.type.lease > longest_tested_lease) {
      names.push_back(fmt::format("other faults than pauses that outlast the lease of {}",
                                  to_text(profile_.type.lease)));
    }
    return names;
  }

 private:
  enum class Stage : std::uint8_t {
    observation,
    serial_run,
    rival_loads,
    lease,
    faults,
    adversary
  };

  bool is_given(std::string_view name) const {
    return std::ranges::count(options_.given, name) > 0;
  }

  /// Requests that collide take branches that others do not, so the second run is watched too.
  std::vector<Trial> observations() {
    observed_.reset();
    crowded_.reset();
    observations_.clear();
    rivals_.clear();
    known_.clear();
    Trial usual{.scenario = options_.base,
                .conditions = {conditions::contention},
                .is_probe = true,
                .ends_when_seen = !is_given("duration"),
                .awaits_turns = lacks_turns_};
    usual.scenario.seed += seeds_per_pass * static_cast<std::uint64_t>(starts_++);
    if (is_cluster_) return {usual};
    Trial crowded = usual;
    crowded.conditions = {conditions::simultaneous_starts};
    ++crowded.scenario.seed;
    if (runs_deployment(crowded.scenario))
      crowded.scenario.programs.traffic = TrafficPattern::bursts;
    if (!is_given("clients")) crowded.scenario.clients = std::max(crowd, usual.scenario.clients);
    crowded.added_clients = crowded.scenario.clients - usual.scenario.clients;
    return {usual, crowded};
  }

  /// While one holder of a semaphore is paused, the others must want more permits than it has.
  bool adds_clients() {
    const std::int64_t needed = declared_permits(observed_->record) + 2;
    if (is_given("clients") || needed <= std::max<std::int64_t>(options_.base.clients, 2) ||
        needed > most_clients_of_semaphore || has_peers(observed_->record))
      return false;
    options_.base.clients = needed;
    recurring_.clear();
    first_observed_.reset();
    return true;
  }

  /// Returns true if the programs must be observed again, because they had too few turns.
  bool adds_rivals() {
    if (std::exchange(has_decided_on_rivals_, true) || !may_supply_rivals(*observed_)) return false;
    lacks_turns_ = lacks_turns(*observed_);
    // The clients of a cluster may need long to recover, which only its own checks allow for.
    supplies_rivals_ =
        (lacks_turns_ || !is_cluster_) && options_.base.programs.rival_interval == 0s;
    add_rivals(options_.base);
    if (!lacks_turns_) return false;
    profile_ = {.type = given_type_};
    recurring_.clear();
    first_observed_.reset();
    return true;
  }

  void add_rivals(Scenario& scenario) const {
    if (supplies_rivals_) scenario.programs.rival_interval = rival_interval_for(profile_.type);
  }

  void prepare_adversary(const ClusterTrials& of_cluster, std::size_t planned_runs) {
    adversary_ = Adversary(observed_->scenario.seed);
    adversary_.observe(*observed_);
    const Adversary::Share of_storms = storms_->share();
    const std::size_t rounds = selection_.is_all ? aimed_rounds : 0;
    const Adversary::Share aimed{
        std::max<std::size_t>(planned_runs / planned_runs_per_aimed_run, 2), rounds, rounds};
    if (!storms_->lacks_leader() || of_storms.rounds == 0) {
      if (!of_cluster.recipes().empty()) {
        adversary_.add(std::make_shared<ClusterTrials>(of_cluster), aimed);
      } else if (auto pairs = std::make_shared<FaultPairs>(observations_.front(), profile_);
                 profile_.type.is_program && !is_cluster_ && !pairs->is_empty()) {
        adversary_.add(std::move(pairs), aimed);
      }
    }
    if (of_storms.rounds > 0 && (selection_.is_all || storms_->has_protocol()))
      adversary_.add(storms_->source(), of_storms);
  }

  /// One list for each rule. The points of a set whose run was unusable stay with all loads.
  std::vector<std::vector<Trial>> trials_at_points(std::uint64_t& skipped) {
    std::erase_if(rivals_, [](const RivalLoads& set) { return set.seen.points.empty(); });
    for (RivalLoads& set : rivals_) {
      add_learned_settings(set.seen.scenario);
      for (const Point& point : set.seen.points) {
        if (point.recurs) recurring_.insert(point.name);
      }
    }
    distribute_points(observations_.front(), rivals_);
    const auto trials_of = [&](const Observation& seen) {
      return point_trials(seen, profile_, !recurring_.empty(), selection_, skipped);
    };
    std::vector<std::vector<Trial>> lists = trials_of(observations_.front());
    for (const RivalLoads& set : std::views::reverse(rivals_)) {
      const std::vector<std::vector<Trial>> own = trials_of(set.seen);
      for (std::size_t rule = 0; rule < lists.size(); ++rule)
        lists[rule].insert(lists[rule].begin(), own[rule].begin(), own[rule].end());
    }
    return lists;
  }

  void learn_from_events(const EventLog& log) {
    has_pooled_sessions_ |= has_pooled_sessions(log);
    for (const ObservedGrant& grant : log.grants)
      is_lock_[without_ids(grant.key)] |= grant.origin != HoldOrigin::guessed_key;
  }

  /// A fault can make a marker look like a lock whose holder never got to its release.
  void name_plain_keys(Scenario& scenario) const {
    if (is_given("plain_keys") || !runs_deployment(scenario)) return;
    std::vector<std::string>& keys = scenario.programs.plain_keys;
    keys.clear();
    for (const auto& [key, is_lock] : is_lock_) {
      const bool is_printable =
          std::ranges::all_of(key, [](char c) { return c >= ' ' && c <= '~'; });
      if (!is_lock && is_printable) keys.push_back(key);
    }
  }

  Trial lease_probe() const {
    Trial probe = crash_of_first_holder(*observed_);
    if (keeps_holder_down_) probe.scenario.duration += 3 * usual_lease;
    add_rivals(probe.scenario);
    add_learned_turns(probe.scenario, *observed_);
    if (!supplies_rivals_ || !lacks_turns_) return probe;
    // With so many starts, a failure would be slow to shrink. The crash trials find it too.
    probe.scenario.programs.rival_interval = rival_interval_of_lease_probe;
    probe.is_silent = true;
    return probe;
  }

  void learn_lease(const Outcome& outcome) {
    if (returned_to_crashed_holder(outcome) && !std::exchange(keeps_holder_down_, true)) {
      has_measured_lease_ = false;
      return;
    }
    if (add_measured_lease(outcome, profile_))
      profile_.type.tolerated_delay = tolerated_delay_of(profile_);
  }

  void add_learned_settings(Scenario& scenario) const {
    // The setting scales the time that the checker waits before it reports a deadlock.
    const Duration lease = profile_.type.lease;
    if (profile_.type.lease_is_known && (lease <= longest_tested_lease || is_given(backend_.lease)))
      aim::put_if_there(scenario.lock_settings, backend_.lease, lease);
    name_plain_keys(scenario);
    add_rivals(scenario);
    add_learned_turns(scenario, *observed_);
    learn_releases(observed_->record, scenario.programs);
  }

  std::vector<Trial> faults() {
    add_learned_settings(observed_->scenario);
    if (crowded_) add_learned_settings(crowded_->scenario);
    for (Observation& seen : observations_) add_learned_settings(seen.scenario);
    std::uint64_t skipped = 0;
    const ClusterTrials of_cluster(*observed_, profile_, selection_);
    std::vector<std::vector<Trial>> lists = trials_at_points(skipped);
    // A quick test ends at its first bug, and a worker's own matters more than a server's.
    const bool has_workers = is_cluster_ && profile_.reports_holds &&
                             cluster_facts_of(options_.base).has_separate_clients();
    constexpr std::ptrdiff_t after_pause_and_crash = 2;
    std::ranges::move(
        of_cluster.of_one_pass(),
        std::inserter(lists, lists.begin() + (has_workers ? after_pause_and_crash : 0)));
    if (!is_cluster_)
      lists.insert(lists.begin() + after_pause_and_crash, slow_runs(*observed_, profile_));
    lists.push_back(role_trials(*observed_, crowded_ ? *crowded_ : *observed_, profile_));
    lists.push_back(replica_trials(*observed_, profile_));
    lists.push_back(protocol_trials(*observed_, storms_.emplace(*observed_, profile_, selection_),
                                    selection_, profile_.type.tolerated_delay));
    std::vector<Trial> trials = is_cluster_
                                    ? std::vector<Trial>()
                                    : other_timings(*observed_, profile_, has_pooled_sessions_);
    std::ranges::move(interleaved(std::move(lists)), std::back_inserter(trials));
    std::ranges::move(orphan_trials(*observed_, profile_), std::back_inserter(trials));
    for (Observation& seen : std::span(observations_).subspan(1)) {
      // Only what collisions reveal is new: other requests, and not the same ones in another order.
      std::erase_if(seen.points, [this](const Point& point) {
        return std::ranges::count(observations_.front().points, point.request, &Point::request) > 0;
      });
      std::ranges::move(interleaved(point_trials(seen, profile_, true, selection_, skipped)),
                        std::back_inserter(trials));
    }
    const auto first = std::ranges::find_if(trials, [this](const Trial& one) {
      return !one.is_probe && !one.is_optional && selection_.has(one.conditions.front());
    });
    if (first != trials.end()) first->skipped_attempts = skipped;
    // The adversary's runs have all loads, so each costs as much as one run of every set.
    prepare_adversary(of_cluster, trials.size() / std::max<std::size_t>(rivals_.size(), 1));
    planned_ += trials.size() + observations_.size();
    return trials;
  }

  DrawOptions options_;
  FaultSelection selection_;
  const Backend& backend_;
  Profile profile_;
  std::shared_ptr<Outcome> observed_;              // the first usable run of this pass
  std::shared_ptr<const Outcome> first_observed_;  // of all passes
  std::shared_ptr<Outcome> crowded_;               // the second one of this pass
  LockType given_type_;
  std::optional<ProgramStorms> storms_;
  Adversary adversary_{0};
  bool has_decided_on_rivals_ = false;
  bool supplies_rivals_ = false;
  bool lacks_turns_ = false;  // without them
  std::vector<Observation> observations_;
  std::vector<RivalLoads> rivals_;
  std::set<std::string> known_;
  std::set<std::string> recurring_;
  std::vector<std::string> inferred_;
  std::map<std::string, bool> is_lock_;  // by key, in any run without faults
  bool has_pooled_sessions_ = false;
  bool has_spun_ = false;
  Stage stage_ = Stage::observation;
  int starts_ = 0;
  std::uint64_t planned_ = 0;  // trials
  bool is_cluster_ = false;
  bool has_measured_lease_ = false;
  bool keeps_holder_down_ = false;  // in the lease probe
  bool is_complete_ = false;
};

}  // namespace

std::unique_ptr<Plan> plan_for_programs(const DrawOptions& options,
                                        const FaultSelection& selection) {
  return std::make_unique<ProgramPlan>(options, selection);
}

}  // namespace lockstep::assess
