// The default fault set of `lockstep sweep LOCK` must break buggy locks, and not their fixed
// versions.
#include "harness/search/default_faults.hpp"

#include <gtest/gtest.h>

#include <string>

#include "backends/backend.hpp"
#include "harness/run.hpp"
#include "harness/sweep.hpp"
#include "tests/support/sample.hpp"

namespace lockstep {
namespace {

SweepResult default_sweep(std::string_view lock, std::uint64_t runs) {
  DrawOptions options;
  options.base.lock = std::string(lock);
  options.faults = {std::string(default_faults_name)};
  fill_defaults(options.base);
  SweepOptions sweeping;
  sweeping.runs = runs;
  sweeping.stop_at_first = true;
  return sweep([&](std::uint64_t seed) { return draw(options, seed); }, sweeping);
}

struct Variants {
  std::string_view buggy;
  std::string_view correct;
};

class DefaultFaultsOnVariants : public testing::TestWithParam<Variants> {};

TEST_P(DefaultFaultsOnVariants, BreakTheBuggyLockButNotTheCorrectOne) {
  EXPECT_EQ(default_sweep(GetParam().buggy, 600).violations, 1u) << GetParam().buggy;
  EXPECT_EQ(default_sweep(GetParam().correct, 300).violations, 0u) << GetParam().correct;
}

/// Returns the explanations of the guarantees that this seed violates.
std::string violated_guarantees(const std::string& lock, std::uint64_t seed) {
  DrawOptions options;
  options.base.lock = lock;
  options.faults = {std::string(default_faults_name)};
  fill_defaults(options.base);
  std::string all;
  for (const Verdict& verdict : run(draw(options, seed)).verdicts) {
    if (verdict.claimed && verdict.status == Status::violated) all += verdict.explanation;
  }
  return all;
}

TEST(DefaultFaults, HitOnlyTheClientsThatTheUserAskedFor) {
  DrawOptions options;
  options.base.clients = 2;
  options.given = {"clients"};
  options.faults = {std::string(default_faults_name)};
  fill_defaults(options.base);
  for (std::uint64_t seed = 1; seed <= 200; ++seed)
    EXPECT_TRUE(problems_of(draw(options, seed)).empty()) << seed;
}

TEST(DefaultFaults, AHolderEvictedByItsOwnDuplicatedAcquireIsNoViolation) {
  EXPECT_EQ(violated_guarantees("sem-zset-lua", 21692), "");
}

TEST(DefaultFaults, AnAcquireRightAfterAnExpiryRespectsTheLockDelay) {
  EXPECT_EQ(violated_guarantees("chubby", 7977), "");
  EXPECT_EQ(violated_guarantees("chubby", 20682), "");
}

TEST(DefaultFaults, AWriteDelayedBeyondTheLockDelayIsNoViolation) {
  EXPECT_EQ(violated_guarantees("chubby", 25922), "");
}

INSTANTIATE_TEST_SUITE_P(
    Locks, DefaultFaultsOnVariants,
    testing::ValuesIn(tests::first_of<Variants>(2, {{"pg-read-then-update", "pg-for-update"},
                                                    {"raft-lease-read", "raft-lock"},
                                                    {"dynamodb-hold-on-503", "dynamodb-lock"},
                                                    {"redlock-replicated", "redlock"},
                                                    {"redlock-no-drift", "redlock"},
                                                    {"redlock-extend-late", "redlock-extend"},
                                                    {"chubby-no-lock-delay", "chubby"}})),
    [](const auto& test) {
      std::string name(test.param.buggy);
      std::erase(name, '-');
      return name;
    });

}  // namespace
}  // namespace lockstep
