// When a search ends.
#include "harness/assess/search.hpp"

#include <gmock/gmock.h>

#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

/// Every second round is empty, as it is for programs under `--faults none`.
class PlanWithEmptyRounds final : public Plan {
 public:
  explicit PlanWithEmptyRounds(std::uint64_t last_round) : last_round_(last_round) {}

  std::vector<Trial> next_round() override {
    if (++round_ % 2 == 0 || round_ > last_round_) return {};
    Trial trial{.scenario = {}, .conditions = {conditions::contention}};
    trial.scenario.lock = "redis-setpx";
    trial.scenario.seed = round_;
    fill_defaults(trial.scenario);
    return {trial, trial};
  }
  void learn(const Trial&, const Outcome&) override {}
  bool is_complete() const override { return round_ > 1; }
  bool has_used(Duration) const override { return true; }
  LockType type() const override { return {}; }
  std::vector<std::string> left_out() const override { return {}; }

 private:
  std::uint64_t last_round_;
  std::uint64_t round_ = 0;
};

std::uint64_t runs_of_search(const SearchOptions& options, std::uint64_t last_round = 1000) {
  PlanWithEmptyRounds plan(last_round);
  WorkerPool pool(1);
  return search(plan, options, pool).runs;
}

TEST(RequestedRuns, AreMadeAlthoughSomeRoundsAreEmpty) {
  EXPECT_EQ(runs_of_search({}), 2U);
  EXPECT_EQ(runs_of_search({.runs = 1}), 2U);
  EXPECT_EQ(runs_of_search({.runs = 9}), 10U);
}

TEST(RequestedRuns, AreSplitAmongTheShards) {
  EXPECT_EQ(runs_of_search({.runs = 9, .shard = 1, .shards = 2}), 5U);
}

TEST(RequestedRuns, EndIfThePlanHasNoMore) {
  EXPECT_EQ(runs_of_search({.runs = 9}, 3), 4U);
}

}  // namespace
}  // namespace lockstep::assess
