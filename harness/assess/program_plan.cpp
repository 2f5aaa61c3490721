#include <algorithm>
#include <utility>

#include "backends/backend.hpp"
#include "harness/assess/plan.hpp"
#include "harness/assess/profile.hpp"
#include "harness/assess/program_trials.hpp"
#include "harness/injection/aim.hpp"

namespace lockstep::assess {
namespace {

constexpr Duration usual_lease = 10s;
constexpr Duration probe_duration = 12s;
/// Simulated time costs nothing while the only client is dead.
constexpr Duration longest_lease = 25h;
constexpr std::int64_t crowd = 6;

class ProgramPlan final : public Plan {
 public:
  explicit ProgramPlan(const DrawOptions& options)
      : options_(options), backend_(*find_backend(options.base.lock)) {
    Scenario& base = options_.base;
    base.faults.clear();
    if (!is_given("duration")) base.duration = probe_duration;
    type_.is_program = backend_.guests != nullptr;
    type_.lease_is_known = is_given(backend_.lease);
    const bool has_lease = base.lock_settings.contains(backend_.lease);
    type_.lease = has_lease ? base.lock_settings.duration(backend_.lease) : usual_lease;
  }

  std::vector<Trial> next_round() override {
    switch (stage_) {
      case Stage::first_runs: stage_ = Stage::lease; return runs_without_faults();
      case Stage::lease: stage_ = Stage::faults; return lease_probes();
      case Stage::faults: stage_ = Stage::other_seed; break;
      case Stage::other_seed: {
        stage_ = Stage::faults;
        ++repetition_;
        std::vector<Trial> trials = paused_takeovers(profile_, type_, std::exchange(takeover_, {}));
        std::ranges::move(runs_without_faults(), std::back_inserter(trials));
        return trials;
      }
    }
    std::vector<Trial> trials = single_faults(profile_, type_, repetition_);
    if (repetition_ == 0) {
      for (const Trial& trial : trials) conditions_.push_back(trial.conditions.front());
      if (type_.lease_is_known) trials.push_back(takeover_probe(profile_, type_));
    } else {
      std::ranges::move(pairs_of_faults(profile_, type_, repetition_), std::back_inserter(trials));
    }
    return trials;
  }

  void learn(const Trial& probe, const Outcome& outcome) override {
    if (probe.scenario.faults.empty()) {
      Profile profile = profile_of(outcome);
      if (!profile.holds.empty()) profile_ = std::move(profile);
    } else if (stage_ == Stage::other_seed) {
      takeover_ = takeover_commands(outcome);
    } else if (const auto lease = measured_lease(outcome, profile_.retry_interval);
               lease && !type_.lease_is_known) {
      type_.lease = *lease;
      type_.lease_is_known = true;
    }
    // The setting scales the time that the checker waits before it reports a deadlock.
    for (Scenario* scenario : {&options_.base, &profile_.scenario}) {
      aim::put_if_there(scenario->lock_settings, backend_.lease, type_.lease);
    }
  }

  LockType type() const override { return type_; }

  std::vector<Condition> conditions() const override { return conditions_; }

  std::vector<std::string> left_out() const override {
    std::vector<std::string> names{"failover", "clock drift", "code that these runs did not reach"};
    if (!profile_.uses_resource) names.emplace_back("the data (the program uses no resource)");
    return names;
  }

 private:
  enum class Stage : std::uint8_t { first_runs, lease, faults, other_seed };

  bool is_given(std::string_view name) const {
    return std::ranges::count(options_.given, name) > 0;
  }

  std::vector<Trial> runs_without_faults() const {
    Trial usual{.scenario = options_.base, .conditions = {contention}, .is_probe = true};
    usual.scenario.seed += 2 * repetition_;
    Trial crowded{.scenario = usual.scenario, .conditions = {simultaneous_starts}};
    ++crowded.scenario.seed;
    if (!is_given("clients")) crowded.scenario.clients = crowd;
    crowded.prolongs_waits = crowded.scenario.clients > usual.scenario.clients;
    return {usual, crowded};
  }

  /// Both probes kill the first holder. With one client, the simulated Redis shows when the key
  /// expires, however long that takes. With any other service, the next holder shows it.
  std::vector<Trial> lease_probes() const {
    if (profile_.holds.empty()) return {};
    Fault crash = aim::fault_of("crash", {"self"});
    crash.when.step = "granted";
    Trial waiting{.scenario = profile_.scenario, .conditions = {client_crash}, .is_probe = true};
    waiting.prolongs_waits = true;
    waiting.scenario.faults = {crash};
    waiting.scenario.duration = (profile_.holds.front().from - WorldTime{}) + 1s;
    if (!profile_.has_simulated_redis) return {waiting};
    Trial alone = waiting;
    alone.scenario.clients = 1;
    alone.scenario.duration = longest_lease;
    return {alone};
  }

  DrawOptions options_;
  const Backend& backend_;
  LockType type_;
  Profile profile_;
  std::vector<Moment> takeover_;
  std::vector<Condition> conditions_{contention, simultaneous_starts, client_crash};
  Stage stage_ = Stage::first_runs;
  std::uint64_t repetition_ = 0;
};

}  // namespace

std::unique_ptr<Plan> plan_for_program(const DrawOptions& options) {
  return std::make_unique<ProgramPlan>(options);
}

}  // namespace lockstep::assess
