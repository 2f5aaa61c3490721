// The adversary of `lockstep test` as a strategy of `lockstep sweep`.
#include <memory>
#include <mutex>

#include "harness/assess/experiments/director.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/plan/storm_source.hpp"
#include "harness/search/default_faults.hpp"
#include "harness/search/strategies/strategy.hpp"

namespace lockstep {
namespace {

/// It learns only from the runs without faults, so that a campaign can be resumed and sharded.
class AdversarySeeker final : public Seeker {
 public:
  explicit AdversarySeeker(DrawOptions options) : options_(std::move(options)) {}

  Scenario next(std::uint64_t seed) override {
    if (seed % 2 == 1) return draw(options_, seed);
    std::call_once(has_observed_, [this] { observe(); });
    return storms_ ? storms_->scenario_of(seed) : draw(options_, seed);
  }

 private:
  void observe() {
    if (options_.faults.empty()) return;
    assess::FaultSelection selection{.is_all = uses_default_faults(options_) ||
                                               options_.faults == fallback_faults(options_.base)};
    // For a test, that name stands for the pauses that can lead to a late release.
    for (const std::string& name : options_.faults) {
      if (name != name_of(FaultId::late_release)) selection.add(name);
    }
    DrawOptions options = options_;
    if (options.base_of) options.base = options.base_of(options.base.seed);
    options.base.seed = 1;  // A sweep of one seed must repeat that seed's run of a longer sweep.
    plan_ = (supports_default_faults(options.base) ? assess::plan_for_model
                                                   : assess::plan_for_programs)(options, selection);
    for (std::vector<assess::Trial> round = plan_->next_round();
         !round.empty() && !plan_->is_complete(); round = plan_->next_round()) {
      for (const assess::Trial& trial : round) {
        if (trial.is_probe) plan_->learn(trial, assess::run_trial(trial, {}).outcome);
      }
    }
    storms_ = plan_->storm_source();
  }

  DrawOptions options_;
  std::once_flag has_observed_;
  std::unique_ptr<assess::Plan> plan_;
  const assess::StormSource* storms_ = nullptr;
};

}  // namespace

Strategy strategies::adversary() {
  return {.name = "adversary",
          .summary = "alternates between the storms of `lockstep test` and the runs of swarm",
          .begin = [](const DrawOptions& options) -> std::unique_ptr<Seeker> {
            return std::make_unique<AdversarySeeker>(options);
          }};
}

}  // namespace lockstep
