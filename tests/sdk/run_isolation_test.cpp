// The result of a plugin's run must not depend on the runs before it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "core/sanitized.hpp"
#include "tests/sdk/command.hpp"

namespace lockstep {
namespace {

Said sweep(const std::string& arguments) {
  return with_plugin("stateful", "sweep", arguments + " --faults pause --json -q");
}

/// Returns the text of a field of the JSON result. It throws if there is none.
std::string field(const Said& said, const std::string& name) {
  return json_of(said).at(name).dump();
}

std::string seeds(int first, int runs) {
  return " --seed " + std::to_string(first) + " --runs " + std::to_string(runs);
}

TEST(RunIsolation, StateFromEarlierRunsDoesNotChangeADigest) {
  const Said twin = sweep("redis-twin" + seeds(1, 60) + " -j 2");
  const Said last_twin = sweep("redis-twin" + seeds(60, 1));
  for (const std::string lock : {"changes-later", "lazy-static", "leaks"}) {
    const Said all = sweep(lock + seeds(1, 60) + " -j 1");
    EXPECT_EQ(field(all, "runs"), "60") << all.text;
    EXPECT_EQ(field(all, "diverged"), "0") << all.text;
    EXPECT_EQ(field(all, "digest"), field(twin, "digest")) << lock;
    const Said last = sweep(lock + seeds(60, 1));
    EXPECT_EQ(field(last, "digest"), field(last_twin, "digest")) << lock;
  }
}

TEST(RunIsolation, StateOnTheHeapIsFoundByTheRepeatedSample) {
  if (LOCKSTEP_SANITIZED) GTEST_SKIP() << "each run gets a process of its own";
  const Said said = sweep("changes-later-on-the-heap -j 1" + seeds(1, 600));
  EXPECT_THAT(field(said, "first_divergence"), testing::HasSubstr("keeps state between runs"));
}

TEST(RunIsolation, SLOW_LeaksDoNotAccumulateAcrossRuns) {
  const Said said = sweep("leaks --max-memory 256" + seeds(1, 60));
  EXPECT_EQ(field(said, "failures"), "0") << said.text;
  EXPECT_EQ(field(said, "given_up"), "0") << said.text;
}

/// Checks that the first failing seed is reported, also fails alone, and affects no earlier seed.
void expect_bad_seeds(const std::string& lock, int runs, const std::string& count,
                      const std::string& first) {
  const Said all = sweep(lock + seeds(1, runs));
  const std::string bad = field(all, count);
  ASSERT_GT(std::stoi(bad), 0) << all.text;
  ASSERT_LT(std::stoi(bad), runs / 2) << all.text;
  EXPECT_EQ(field(all, "runs"), std::to_string(runs));
  const int seed = std::stoi(field(all, first));
  ASSERT_GT(seed, 1) << "choose a rarer accident";
  const Said alone = sweep(lock + seeds(seed, 1));
  EXPECT_EQ(field(alone, count), "1") << alone.text;
  const Said before = sweep(lock + seeds(1, seed - 1));
  EXPECT_EQ(field(before, count), "0") << before.text;
  EXPECT_EQ(field(before, "digest"), field(sweep("redis-rare" + seeds(1, seed - 1)), "digest"));
}

TEST(RunIsolation, ACrashAffectsOnlyItsOwnRun) {
  expect_bad_seeds("crashes-rarely", 100, "failures", "first_failure_seed");
}

TEST(RunIsolation, MemoryCorruptionAffectsOnlyItsOwnRun) {
  expect_bad_seeds("overwrites-rarely", 100, "failures", "first_failure_seed");
}

TEST(RunIsolation, SLOW_AnEndlessLoopAffectsOnlyItsOwnRun) {
  expect_bad_seeds("loops-rarely --max-cpu 1 --max-wait 20", 10, "given_up", "first_given_up_seed");
}

/// Whether any process has this word in its command line.
bool is_left(const std::string& word) {
  return shell("pgrep -f '[" + word.substr(0, 1) + "]" + word.substr(1) + "'").code == 0;
}

TEST(RunIsolation, SLOW_AnInterruptedSweepLeavesNoProcessBehind) {
  const auto copy = std::filesystem::path(testing::TempDir()) / "liblockstep-left-behind.so";
  std::filesystem::copy_file(std::string(LOCKSTEP_PLUGINS) + "/libstateful.so", copy,
                             std::filesystem::copy_options::overwrite_existing);
  for (const auto& [signal, code] : {std::pair("INT", 130), std::pair("KILL", 137)}) {
    const Said said = shell(std::string("timeout --foreground --preserve-status -s ") + signal +
                            " 3 " + LOCKSTEP_PROGRAM + " sweep --plugin " + copy.string() +
                            " redis-twin --runs 10000000");
    EXPECT_EQ(said.code, code) << said.text;
    for (int tries = 0; tries < 100 && is_left(copy.filename()); ++tries) shell("sleep 0.1");
    EXPECT_FALSE(is_left(copy.filename())) << signal;
  }
  std::filesystem::remove(copy);
}

}  // namespace
}  // namespace lockstep
