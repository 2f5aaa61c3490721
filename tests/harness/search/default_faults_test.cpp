// What `lockstep sweep LOCK` tries when it is told of no faults: a wrong lock breaks, and the right
// one beside it does not.
#include "harness/search/default_faults.hpp"

#include <gtest/gtest.h>

#include <string>

#include "backends/backend.hpp"
#include "harness/run.hpp"
#include "harness/sweep.hpp"

namespace lockstep {
namespace {

SweepResult usual_sweep(std::string_view lock, std::uint64_t runs) {
  DrawOptions options;
  options.base.lock = std::string(lock);
  options.faults = {std::string(usual_faults)};
  fill_defaults(options.base);
  SweepOptions sweeping;
  sweeping.runs = runs;
  sweeping.stop_at_first = true;
  return sweep([&](std::uint64_t seed) { return draw(options, seed); }, sweeping);
}

struct Siblings {
  std::string_view wrong;
  std::string_view right;
};

class UsualTrials : public testing::TestWithParam<Siblings> {};

TEST_P(UsualTrials, BreakAWrongLockAndNotTheRightOneBesideIt) {
  EXPECT_EQ(usual_sweep(GetParam().wrong, 600).violations, 1u) << GetParam().wrong;
  EXPECT_EQ(usual_sweep(GetParam().right, 300).violations, 0u) << GetParam().right;
}

/// The promises that the trial of one seed breaks.
std::string accusations(const std::string& lock, std::uint64_t seed) {
  DrawOptions options;
  options.base.lock = lock;
  options.faults = {std::string(usual_faults)};
  fill_defaults(options.base);
  std::string all;
  for (const Verdict& verdict : run(draw(options, seed)).verdicts) {
    if (verdict.claimed && verdict.status == Status::violated) all += verdict.explanation;
  }
  return all;
}

TEST(UsualTrial, InWhichALateCopyOfItsOwnAcquireSweepsOutAHolderAccusesNobody) {
  EXPECT_EQ(accusations("sem-zset-lua", 21692), "");
}

TEST(UsualTrial, InWhichAnAcquireComesRightBehindAnExpiryKeepsTheLockDelay) {
  EXPECT_EQ(accusations("chubby", 7977), "");
  EXPECT_EQ(accusations("chubby", 20682), "");
}

TEST(UsualTrial, InWhichAnEarlierHolderComesLaterThanTheLockDelayAccusesNobody) {
  EXPECT_EQ(accusations("chubby", 25922), "");
}

INSTANTIATE_TEST_SUITE_P(Locks, UsualTrials,
                         testing::Values(Siblings{"dynamodb-hold-on-503", "dynamodb-lock"},
                                         Siblings{"redlock-replicated", "redlock"},
                                         Siblings{"redlock-no-drift", "redlock"},
                                         Siblings{"redlock-extend-late", "redlock-extend"},
                                         Siblings{"pg-read-then-update", "pg-for-update"},
                                         Siblings{"raft-lease-read", "raft-lock"},
                                         Siblings{"chubby-no-lock-delay", "chubby"}),
                         [](const auto& test) {
                           std::string name(test.param.wrong);
                           std::erase(name, '-');
                           return name;
                         });

}  // namespace
}  // namespace lockstep
