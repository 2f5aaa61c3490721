#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>

#include "backends/backend.hpp"
#include "core/fault_kinds.hpp"
#include "harness/assess/plan/model_injections.hpp"
#include "harness/assess/plan/model_storms.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/catalog/defects.hpp"
#include "harness/injection/aim.hpp"
#include "harness/matrix/expected_verdicts.hpp"
#include "harness/plug_in.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"

namespace lockstep::assess {
namespace {

constexpr std::uint64_t seeds_without_faults = 48;
constexpr std::uint64_t seeds_per_fault = 8;  // in each round
/// Of the seeds that are searched for runs without a second fault.
constexpr std::uint64_t most_tries = 16 * seeds_per_fault;
/// The rounds up to this one use the lock's own lease and one fault, so that they read easily.
constexpr std::uint64_t last_plain_round = 3;

/// A plan needs these to try every condition once.
constexpr std::uint64_t required_rounds = 2;

using conditions::acquire_timeouts;
using conditions::contention;
using conditions::simultaneous_starts;

/// Clients often give up, and sometimes just when they are granted the lock.
void impatient_clients(Scenario& scenario, const Backend&, Random& random) {
  const Duration patience = random.scale_between(Duration(1ms), aim::lease_of(scenario) / 10);
  aim::put_if_there(scenario.workload_settings, "patience", patience);
}

/// The seeds take turns at the steps of a hold.
void pause_holder_once(Scenario& scenario, const Backend&, Random&) {
  constexpr std::array steps{"checked", "granted", "checked", "read"};
  Fault pause = aim::fault_of("pause", {"self"}, aim::lease_of(scenario) * 5 / 2);
  pause.when.step = steps.at(scenario.seed % steps.size());
  pause.when.occurrence = static_cast<std::uint32_t>(1 + scenario.seed % 3);
  scenario.faults.push_back(std::move(pause));
}

bool renews(const Backend& backend) {
  return !aim::renewing_step(backend).empty() || backend.claims.held_by_session ||
         backend.claims.held_by_connection || !backend.claims.expires;
}

/// A holder has least of its lease left just before it renews it.
void add_runs_at_renewals(std::vector<Scenario>& runs, const Backend& backend) {
  const std::string step(aim::renewing_step(backend));
  if (step.empty()) return;
  for (std::size_t i = 0, count = std::min<std::size_t>(runs.size(), seeds_per_fault); i < count;
       ++i) {
    Scenario run = runs[i];
    for (Fault& fault : run.faults)
      fault.when = {.step = step, .occurrence = fault.when.occurrence};
    runs.push_back(std::move(run));
  }
}

/// Some injections bring a partition or a client's crash with them.
Condition condition_of_fault(const Fault& fault, const Condition& planned) {
  const bool may_partition = planned.id == FaultId::partition || planned.id == FaultId::failover ||
                             planned.id == FaultId::server_partition;
  if (fault.kind == FaultKindId::partition && !may_partition) return conditions::partition;
  const bool crashes_client = fault.kind == FaultKindId::crash && fault.targets.front() == "self";
  return crashes_client ? conditions::client_crash : planned;
}

/// Returns null if the trial has only faults of its main condition.
const Condition* other_fault_in(const Trial& trial) {
  const auto other = std::ranges::find_if(trial.fault_conditions, [&](const Condition& one) {
    return one.id != trial.conditions.front().id;
  });
  return other == trial.fault_conditions.end() ? nullptr : &*other;
}

class ModelPlan final : public Plan {
 public:
  ModelPlan(const DrawOptions& options, const FaultSelection& selection)
      : options_(options),
        backend_(*find_backend(options.base.lock)),
        injections_(injections_for(backend_)),
        long_work_(conditions::long_work.with(renews(backend_) ? Stress::none : Stress::delay)),
        seed_(options.base.seed),
        selection_(selection) {
    if (node_names(options.base).resources.empty())
      std::erase_if(injections_, [](const Injection& one) {
        return one.condition.id == FaultId::delayed_write;
      });
    const Defect* const defect = defect_of(backend_.name);
    type_.has_corrected_lock = defect != nullptr && !defect->corrected.empty();
    const Claims& correct =
        type_.has_corrected_lock ? find_backend(defect->corrected)->claims : backend_.claims;
    is_unaware_of_session_ = correct.held_by_session && !correct.checks_lease;
    type_.lease = options.base.lock_settings.duration(backend_.lease);
    type_.lease_is_known = true;
    const Claims& claims = backend_.claims;
    type_.lifetime = claims.held_by_connection ? GrantLifetime::connection
                     : claims.held_by_session  ? GrantLifetime::session
                                               : GrantLifetime::lease;
    // The Redlock algorithm includes a validity time, after which the holder must have stopped.
    type_.has_deadline = backend_.quorum > 1 && !backend_.replicated;
    // Some locks of the catalog are meant for data in their own store, or for several locks.
    const auto row = std::ranges::find(expected_verdicts(), backend_.name, &ExpectedRow::lock);
    if (row != expected_verdicts().end()) usual_ = {row->workload, row->resource};
    if (is_given("resource")) usual_.resource = options.base.resource;
  }

  std::vector<Trial> next_round() override {
    std::vector<Trial> trials;
    if (round_ == 0) {
      add_trials_without_faults(trials, seeds_without_faults);
      add_deadline_probes(trials);
    } else {
      for (const Injection& injection : injections_) {
        for (std::uint64_t i = 0; i < seeds_per_fault; ++i) trials.push_back(trial_with(injection));
      }
      if (round_ == 1) prepare_storms();
      std::ranges::move(storms_->single_hazards(seed_), std::back_inserter(trials));
      if (round_ == 1) {
        const std::vector<Trial> alone = trials_without_other_faults(trials);
        add_matrix_runs(trials);
        trials.insert(trials.end(), alone.begin(), alone.end());
      }
      if (round_ > last_plain_round) add_trials_without_faults(trials, seeds_per_fault);
    }
    ++round_;
    // The given settings may rule out what a fault needs, such as a replica to fail over to.
    if (!options_.given.empty()) {
      std::erase_if(trials, [this](const Trial& trial) {
        const bool is_possible = problems_of(trial.scenario).empty();
        was_possible_[std::string(trial.conditions.front().summary)] |= is_possible;
        return !is_possible;
      });
    }
    // A quick test of a lock on built-in servers ends before its first storm.
    if (!adversary_.is_empty() && (storms_->has_own_protocol() || round_ > required_rounds))
      std::ranges::move(adversary_.next_round(), std::back_inserter(trials));
    return trials;
  }

  void learn(const Trial& trial, const Outcome& outcome) override {
    if (trial.is_storm()) return adversary_.learn(trial, outcome);
    events_of_probes_ += outcome.stats.events;
    holds_of_probes_ += std::ssize(outcome.record.beliefs);
    length_of_probes_ += outcome.stats.simulated;
    has_datagrams_ |= outcome.record.datagrams != nullptr;
    const auto ends = std::ranges::count(outcome.record.beliefs, BeliefEnd::deadline, &Belief::end);
    // A timer may end a session's hold, but it does not fire while its process is paused.
    const bool overlaps = std::ranges::any_of(outcome.verdicts, [](const Verdict& verdict) {
      return verdict.property == "belief-exclusion" && verdict.status == Status::violated;
    });
    stops_late_ = stops_late_ || (overlaps && backend_.claims.held_by_session);
    const bool has_deadline = type_.has_deadline || (ends > 0 && backend_.claims.checks_lease);
    type_.has_deadline = has_deadline && !stops_late_;
  }

  std::vector<Trial> follow_up(const Trial& trial, const TrialRun& run, bool) const override {
    const auto next =
        trial.matrix_run ? next_matrix_run(*trial.matrix_run, run.outcome) : std::nullopt;
    if (!next) return {};
    return {trial_of(*next, trial.conditions.front())};
  }

  bool has_used(Duration budget) const override {
    const auto seconds = static_cast<std::uint64_t>(budget / 1s);
    const std::uint64_t trials = seed_ - options_.base.seed;
    return trials >= seconds * model_runs_per_second ||
           trials * events_of_probes_ / seeds_per_fault >= seconds * model_events_per_second;
  }

  std::vector<Scenario> margin_runs(FaultId fault) const override {
    const auto injection = std::ranges::find_if(injections_, [&](const Injection& one) {
      return one.condition.id == fault &&
             (fault != FaultId::clock_drift || one.condition.breaks_assumption);
    });
    RunShape shape = usual_;
    shape.lease = type_.lease;
    shape.aims = {fault == FaultId::pause          ? pause_holder_once
                  : injection == injections_.end() ? aim::overlong_work
                                                   : injection->aim};
    std::vector<Scenario> runs;
    // A message gets a random part of its delay, so it takes more seeds to come near the whole.
    const bool is_delay = fault == FaultId::late_reply || fault == FaultId::delayed_write;
    const bool meets_heartbeats = fault == FaultId::pause && renews(backend_);
    std::uint64_t missing = seeds_per_fault * (is_delay ? 5 : meets_heartbeats ? 3 : 1);
    const auto is_selected = [&](const Fault& one) {
      const Condition condition = condition_of_fault(one, {fault, ""});
      return condition.id == fault || selection_.has(condition);
    };
    for (std::uint64_t i = 0; missing > 0 && i < most_tries; ++i) {
      Scenario run = scenario_with_shape(options_, shape, options_.base.seed + i);
      if (!std::ranges::all_of(run.faults, is_selected)) continue;
      --missing;
      if (problems_of(run).empty()) runs.push_back(std::move(run));
    }
    if (fault == FaultId::pause || fault == FaultId::partition)
      add_runs_at_renewals(runs, backend_);
    return runs;
  }

  std::vector<Condition> conditions_of(const Outcome& run) const override {
    return with_assumptions(conditions_in(run, type_));
  }

  LockType type() const override { return type_; }
  SearchNovelty storms() const override { return adversary_.novelty_of_storms(); }
  const StormSource* storm_source() const override { return storms_ ? storms_->source() : nullptr; }

  bool is_complete() const override { return round_ >= required_rounds; }

  std::vector<std::string> left_out() const override {
    std::vector<std::string> names{"the real library and server (this is a model of them)"};
    if (is_given("work_max")) names.emplace_back("work longer than the given work_max");
    for (const auto& [name, was_possible] : was_possible_) {
      if (!was_possible) names.push_back(name + " (the settings rule it out)");
    }
    names.insert(names.end(), unselected_pairs_.begin(), unselected_pairs_.end());
    if (storms().runs > 0 && !needs_plug_in(options_.base))
      names.emplace_back(
          "a stuck lock after a storm (lockstep sweep --strategy adversary has that)");
    names.emplace_back("an operator who deletes the lock");
    return names;
  }

  bool rules_out(const Condition& fault) const override {
    const auto known = was_possible_.find(std::string(fault.summary));
    return known != was_possible_.end() && !known->second;
  }

 private:
  bool is_given(std::string_view name) const {
    return std::ranges::count(options_.given, name) > 0;
  }

  void add_trials_without_faults(std::vector<Trial>& trials, std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i) {
      trials.push_back(make({{contention, aim::calm}}, usual_));
      RunShape together = usual_;
      together.begin_together = true;
      trials.push_back(make({{simultaneous_starts, aim::calm}}, together));
      if (!is_given("work_max")) trials.push_back(make({{long_work_, aim::overlong_work}}, usual_));
      if (i % 4 == 0 && !is_given("patience")) {
        trials.push_back(make({{acquire_timeouts, impatient_clients}}, usual_));
      }
    }
  }

  /// Marks the conditions that this lock is not meant to tolerate.
  std::vector<Condition> with_assumptions(std::vector<Condition> all) const {
    for (Condition& condition : all) {
      // A partition between the servers of this lock may be one that makes it fail over.
      const bool may_fail_over =
          condition.id == FaultId::server_partition || condition.id == FaultId::partition;
      for (const Injection& injection : injections_) {
        const Condition& planned = injection.condition;
        const bool is_alike =
            planned.id == condition.id || (may_fail_over && planned.id == FaultId::failover);
        condition.breaks_assumption |= is_alike && planned.breaks_assumption;
      }
    }
    return all;
  }

  void prepare_storms() {
    const Duration time_per_hold = length_of_probes_ / std::max<std::int64_t>(holds_of_probes_, 1);
    storms_.emplace(options_.base, ModelPace{type_.lease, time_per_hold, has_datagrams_},
                    selection_, std::bind_front(&ModelPlan::storm_with, this));
    storms_->join(adversary_);
  }

  Trial storm_with(std::uint64_t seed, const std::function<void(Trial&)>& add_faults) const {
    RunShape shape = usual_;
    shape.lease = type_.lease;
    Trial trial = make({{conditions::storm, aim::calm}}, shape, seed);
    Scenario& scenario = trial.scenario;
    if (!is_given("operations"))
      aim::put_if_there(scenario.workload_settings, "operations", std::int64_t{0});
    scenario.clients = options_.base.clients;
    trial.conditions.clear();
    add_faults(trial);
    if (is_given("duration")) scenario.duration = options_.base.duration;
    trial.conditions = with_assumptions(std::move(trial.conditions));
    trial.conditions.push_back(conditions::storm);
    return with_implied_conditions(std::move(trial));
  }

  /// A holder that is paused beyond its lease shows whether it has a deadline of its own.
  void add_deadline_probes(std::vector<Trial>& trials) {
    for (std::uint64_t i = 0; i < seeds_per_fault; ++i) {
      trials.push_back(make({injections_.front()}, usual_));
      trials.back().is_probe = true;
    }
  }

  /// Replaces each trial of the round that has other faults too, so that --faults leaves as many.
  /// The replacements have seeds of their own, and so do not change the later rounds.
  std::vector<Trial> trials_without_other_faults(const std::vector<Trial>& round) {
    constexpr std::uint64_t seed_offset = 1'000'000;
    std::vector<Trial> trials;
    for (std::size_t i = 0; i < injections_.size(); ++i) {
      const auto own = std::span(round).subspan(i * seeds_per_fault, seeds_per_fault);
      auto missing = std::ranges::count_if(own, other_fault_in);
      for (std::uint64_t tries = 0; missing > 0 && tries < most_tries; ++tries) {
        Trial trial = make({injections_[i]}, usual_, options_.base.seed + seed_offset + tries);
        if (other_fault_in(trial) != nullptr) continue;
        trials.push_back(std::move(trial));
        --missing;
      }
      if (missing < std::ssize(own) || !selection_.has(injections_[i].condition)) continue;
      if (const Condition& other = *other_fault_in(own.front()); !selection_.has(other)) {
        unselected_pairs_.insert(std::string(injections_[i].condition.summary) + " together with " +
                                 std::string(other.summary));
      }
    }
    return trials;
  }

  void add_matrix_runs(std::vector<Trial>& trials) const {
    std::vector<Injection> columns{{contention, nullptr, "contention"},
                                   {long_work_, nullptr, "long-work"}};
    columns.insert(columns.end(), injections_.begin(), injections_.end());
    for (const Injection& one : columns) {
      const std::optional<MatrixRun> run = first_matrix_run(options_, one.column);
      if (!run) continue;
      Trial trial = trial_of(*run, one.condition);
      // Clients with different leases are a condition that no word of --faults selects.
      if (selection_.is_all || trial.scenario.workload_settings.duration("odd_lease") == 0s)
        trials.push_back(std::move(trial));
    }
  }

  Trial trial_of(const MatrixRun& run, const Condition& condition) const {
    Trial trial{
        .scenario = scenario_of(run, options_), .conditions = {condition}, .matrix_run = run};
    const auto sets_clocks_apart = [](const Fault& one) {
      return one.kind == FaultKindId::clock_jump && one.when.step.empty();
    };
    for (const Fault& fault : trial.scenario.faults) {
      trial.fault_conditions.push_back(sets_clocks_apart(fault)
                                           ? conditions::client_clock
                                           : condition_of_fault(fault, condition));
    }
    if (std::ranges::any_of(trial.scenario.faults, sets_clocks_apart))
      trial.conditions.push_back(conditions::client_clock);
    trial = with_implied_conditions(std::move(trial));
    trial.needs_long_work =
        trial.conditions.size() > 1 && trial.conditions.back().id == FaultId::long_work;
    return trial;
  }

  Trial trial_with(const Injection& injection) {
    if (round_ <= last_plain_round) return make({injection}, usual_);
    Random random(seed_, "test variation");
    if (random.below(3) == 0) return make({injection}, usual_);
    RunShape shape = usual_;
    if (shape.workload.empty() && backend_.claims.readers && random.below(2) == 0) {
      shape.workload = "document";
    } else if (!is_given("resource")) {
      const std::vector<ResourcePolicy> policies = supported_resources(backend_);
      shape.resource = random.pick(policies);
    }
    shape.begin_together = random.below(4) == 0;
    shape.long_work = random.below(3) == 0;
    std::vector<Injection> chosen{injection};
    const Injection& second = random.pick(injections_);
    if (random.below(2) == 0 && can_combine(injection, second)) chosen.push_back(second);
    Trial trial = make(chosen, shape);
    trial.reports_risks = chosen.size() == 1 && shape.resource == usual_.resource &&
                          shape.workload == usual_.workload;
    return trial;
  }

  bool can_combine(const Injection& a, const Injection& b) const {
    const auto count = [&](FaultId id) {
      return std::ranges::count(std::array{a.condition, b.condition}, id, &Condition::id);
    };
    // Two drifts add up to more than a lock allows for. Some real clients allow for none, so any
    // fault that makes their lease expire would leave an overlap of a few milliseconds.
    const bool allows_drift = claims_of(backend_, options_.base.lock_settings).allows_for_drift;
    if (count(FaultId::clock_drift) > (allows_drift ? 1 : 0)) return false;
    // A late reply needs a client without timeouts, which would wait forever for a dead server.
    if (count(FaultId::late_reply) > 0 &&
        count(FaultId::server_restart) + count(FaultId::failover) > 0)
      return false;
    // Two faults that destroy state may exceed what a replicated service promises to survive.
    return count(FaultId::state_loss) == 0 &&
           std::max(allowance_of(a.condition, type_.lifetime),
                    allowance_of(b.condition, type_.lifetime)) < Allowance::grant_is_lost;
  }

  Trial make(const std::vector<Injection>& injections, RunShape shape) {
    return make(injections, std::move(shape), seed_++);
  }

  Trial make(const std::vector<Injection>& injections, RunShape shape, std::uint64_t seed) const {
    if (round_ <= last_plain_round) shape.lease = type_.lease;
    Trial trial;
    for (const Injection& injection : injections) {
      shape.aims.push_back(injection.aim);
      trial.conditions.push_back(injection.condition);
      // Each injection appends its faults to those of the one before.
      trial.scenario = scenario_with_shape(options_, shape, seed);
      const std::span faults(trial.scenario.faults);
      for (const Fault& fault : faults.subspan(trial.fault_conditions.size()))
        trial.fault_conditions.push_back(condition_of_fault(fault, injection.condition));
    }
    // A fault that asks for long work must not exceed the given length.
    Settings& work = trial.scenario.workload_settings;
    if (is_given("work_max"))
      work.put("work_min", std::min(work.duration("work_min"), work.duration("work_max")));
    return with_implied_conditions(std::move(trial));
  }

  Trial with_implied_conditions(Trial trial) const {
    const Claims claims = claims_of(backend_, trial.scenario.lock_settings);
    const auto has = [&](const Condition& one) {
      return std::ranges::count(trial.conditions, one.id, &Condition::id) > 0;
    };
    Condition& main = trial.conditions.front();
    // Each fault may use up a part of the lease, and two together all of it. An election may
    // outlast a session, too.
    const bool may_expire =
        trial.conditions.size() > 1 || (has(conditions::leader_change) &&
                                        (is_unaware_of_session_ || !claims.hears_of_lost_session));
    if (may_expire && allowance_of(main, type_.lifetime) == Allowance::nothing)
      main.stress = Stress::delay;
    main.breaks_assumption |= has(conditions::server_restart) && !claims.survives_restart;
    const Duration work = trial.scenario.workload_settings.duration("work_max");
    if (work > aim::lease_of(trial.scenario) / 2 && trial.conditions.front().id != long_work_.id) {
      trial.needs_long_work = is_given("work_max") || renews(backend_) ||
                              main.covers(conditions::partition) ||
                              (main.id == FaultId::clock_drift && main.breaks_assumption);
      trial.conditions.push_back(long_work_);
    }
    return trial;
  }

  const DrawOptions options_;
  const Backend& backend_;
  std::vector<Injection> injections_;
  const Condition long_work_;
  RunShape usual_;
  LockType type_;
  std::uint64_t seed_;
  const FaultSelection selection_;
  std::uint64_t round_ = 0;
  std::uint64_t events_of_probes_ = 0;
  std::int64_t holds_of_probes_ = 0;
  Duration length_of_probes_{};
  std::optional<ModelStorms> storms_;
  Adversary adversary_{seed_};
  std::map<std::string, bool> was_possible_;  // by the summary of a condition
  std::set<std::string> unselected_pairs_;    // of faults that are never tried alone
  bool has_datagrams_ = false;
  bool stops_late_ = false;
  bool is_unaware_of_session_ = false;  // by design, and not by a defect
};

}  // namespace

std::unique_ptr<Plan> plan_for_model(const DrawOptions& options, const FaultSelection& selection) {
  return std::make_unique<ModelPlan>(options, selection);
}

}  // namespace lockstep::assess
