#include <algorithm>

#include "harness/assess/plan.hpp"
#include "harness/injection/cluster_faults.hpp"

namespace lockstep::assess {
namespace {

constexpr Duration cluster_probe_duration = 8s;
constexpr std::size_t episodes_per_run = 3;
constexpr std::uint64_t most_probes = 3;

class ClusterPlan final : public Plan {
 public:
  explicit ClusterPlan(const DrawOptions& options)
      : base_(options.base),
        facts_(cluster_facts_of(base_)),
        recipes_(cluster_recipes_for(facts_)),
        has_duration_(std::ranges::count(options.given, "duration") > 0),
        seed_(base_.seed) {
    base_.faults.clear();
    type_ = {.is_program = true,
             .lease = facts_.lease,
             .lease_is_known = std::ranges::count(options.given, "lease") > 0,
             .is_cluster = true};
  }

  std::vector<Trial> next_round() override {
    // A cluster may fail to start with only some offsets between its servers.
    if (!is_testable_) return probes_++ < most_probes ? std::vector{probe()} : std::vector<Trial>();
    const std::uint64_t round = ++round_;
    if (round == 1) return leader_faults(1);
    // A failure that depends on timing needs several seeds, so these come in each round.
    std::vector<Trial> trials = leader_faults(round == 2 ? 2 : episodes_per_run);
    if (round % 2 == 0) std::ranges::move(other_faults(round > 2), std::back_inserter(trials));
    return trials;
  }

  void learn(const Trial&, const Outcome& outcome) override {
    const Record& record = outcome.record;
    is_testable_ = outcome.gave_up.empty();
    if (!is_testable_) return;
    facts_.was_observed = true;
    facts_.has_holds = !record.beliefs.empty();
    for (const LedSpan& span : record.leaders) {
      if (span.to == never) facts_.leaders.push_back(span.server);
    }
    if (facts_.has_holds) {
      slow_start_ =
          std::max<Duration>(record.beliefs.front().from - record.cluster.ready_at - 2s, 0s);
    }
  }

  bool has_tried_each_condition() const override { return round_ >= 2; }

  LockType type() const override { return type_; }

  std::vector<Condition> conditions() const override {
    std::vector<Condition> all{contention};
    for (const ClusterRecipe* recipe : recipes_) all.push_back(condition_of(*recipe));
    return all;
  }

  std::vector<std::string> left_out() const override {
    std::vector<std::string> names{"faults between a client's commands", "membership changes"};
    if (facts_.was_observed && facts_.leaders.empty()) {
      names.emplace_back("faults that target the leader (no server reported that it leads)");
    }
    if (!type_.lease_is_known) {
      names.push_back("client pauses beyond " + to_text(facts_.lease) + " (see --set lease=)");
    }
    return names;
  }

 private:
  /// The run decides which risk it shows (cluster_rules.cpp), so the identifier does not matter.
  static Condition condition_of(const ClusterRecipe& recipe) {
    return {"failover", recipe.summary, Allowance::grant_is_lost, Variation::none, &recipe};
  }

  Trial probe() {
    Trial trial{.scenario = base_, .conditions = {contention}, .is_probe = true};
    if (probes_ > 1) trial.scenario.seed = ++seed_;
    if (!has_duration_) trial.scenario.duration = cluster_probe_duration;
    return trial;
  }

  Trial trial_of(const std::vector<const ClusterRecipe*>& recipes) {
    Trial trial{.scenario = base_};
    trial.scenario.seed = ++seed_;
    Random random(seed_, "cluster test");
    Episodes episodes(trial.scenario, facts_);
    for (const ClusterRecipe* recipe : recipes) {
      episodes.add(*recipe, random);
      trial.conditions.push_back(condition_of(*recipe));
      trial.episode_faults.push_back(trial.scenario.faults.size() - 1);
    }
    const Duration needed = std::chrono::ceil<std::chrono::seconds>(episodes.end() + slow_start_);
    trial.scenario.duration = has_duration_ ? std::max(needed, base_.duration) : needed;
    return trial;
  }

  std::vector<Trial> leader_faults(std::size_t repetitions) {
    std::vector<Trial> trials;
    for (const ClusterRecipe* recipe : recipes_) {
      if (recipe->aim != ClusterRecipe::Aim::leader) continue;
      trials.push_back(trial_of({recipe->must_be_first ? 1 : repetitions, recipe}));
    }
    return trials;
  }

  /// Only the first episode of a run begins exactly at a grant, so later rounds change the order.
  std::vector<Trial> other_faults(bool is_shuffled) {
    std::vector<const ClusterRecipe*> others = recipes_;
    std::erase_if(others, [](const auto* one) { return one->aim == ClusterRecipe::Aim::leader; });
    Random random(seed_, "cluster test order");
    for (std::size_t count = others.size(); is_shuffled && count > 1; --count) {
      std::swap(others[count - 1], others[static_cast<std::size_t>(random.below(count))]);
    }
    std::vector<Trial> trials;
    for (std::size_t i = 0; i < others.size(); i += episodes_per_run) {
      const auto part = std::span(others).subspan(i, std::min(episodes_per_run, others.size() - i));
      trials.push_back(trial_of({part.begin(), part.end()}));
    }
    return trials;
  }

  Scenario base_;
  ClusterFacts facts_;
  const std::vector<const ClusterRecipe*> recipes_;
  const bool has_duration_;
  LockType type_;
  Duration slow_start_{};  // by which the first hold comes later than episodes assume
  std::uint64_t seed_;
  std::uint64_t round_ = 0;
  std::uint64_t probes_ = 0;
  bool is_testable_ = false;
};

}  // namespace

std::unique_ptr<Plan> plan_for_cluster(const DrawOptions& options) {
  return std::make_unique<ClusterPlan>(options);
}

}  // namespace lockstep::assess
