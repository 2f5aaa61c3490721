// The commands that lockstep prints for people do what they promise once they are pasted.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/sdk/command.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

/// Everything is typed in a folder of its own, where `lockstep` is found by its name.
class Pasted : public testing::Test {
 public:
  ~Pasted() override { fs::remove_all(folder_); }

 protected:
  Pasted() {
    folder_ = fs::path(testing::TempDir()) /
              (std::string("lockstep-pasted-") +
               testing::UnitTest::GetInstance()->current_test_info()->name());
    fs::remove_all(folder_);
    fs::create_directories(folder_);
  }

  Said type(const std::string& line) const {
    const std::string bin = fs::path(LOCKSTEP_PROGRAM).parent_path().string();
    return shell("cd '" + folder_.string() + "' && PATH='" + bin + "':$PATH; " + line + "\n");
  }

  std::string content(const std::string& name) const {
    std::ostringstream text;
    text << std::ifstream(folder_ / name).rdbuf();
    return text.str();
  }

  bool exists(const std::string& name) const { return fs::exists(folder_ / name); }

  /// What stands behind the words, up to the end of the line and its continuations.
  static std::string after(const std::string& words, const std::string& text) {
    const std::size_t at = text.find(words);
    if (at == std::string::npos) return "exit 99  # there is no " + words;
    const std::size_t from = at + words.size();
    std::size_t end = text.find('\n', from);
    while (end != std::string::npos && text[end - 1] == '\\') end = text.find('\n', end + 1);
    return text.substr(from, end - from);
  }

  /// The command in the failure of one finding.
  static std::string command_in(const std::string& junit, const std::string& finding) {
    const std::size_t at = junit.find("<testcase name=\"" + finding + "\"");
    if (at == std::string::npos) return "exit 99  # there is no such case";
    return after("Reproduce: ", junit.substr(at, junit.find("</failure>", at) - at));
  }

 private:
  fs::path folder_;
};

void expect_two_holders(const Said& seen) {
  EXPECT_EQ(seen.code, 1) << seen.text;
  EXPECT_THAT(seen.text, HasSubstr("two clients thought they held the lock"));
}

class PastedOf : public Pasted, public testing::WithParamInterface<std::string> {};

TEST_P(PastedOf, SeeOneAndJUnitsCommandsShowTheViolation) {
  const std::string sweep =
      "lockstep sweep redis-setpx --faults pause -d 30s --runs 12 --strategy " + GetParam();
  const Said swept = type(sweep + " --junit junit.xml");
  EXPECT_EQ(swept.code, 1) << swept.text;
  expect_two_holders(type(after("Reproduce  ", swept.text)));
  expect_two_holders(type(command_in(content("junit.xml"), "risk/pause")));
}

TEST_P(PastedOf, WhatWasKeptIsShownFromWhereItIs) {
  const Said swept = type(
      "lockstep sweep redis-setpx --faults pause -d 30s --runs 12 -o "
      "'my runs' --junit junit.xml --strategy " +
      GetParam());
  EXPECT_EQ(swept.code, 1) << swept.text;
  for (const std::string& command :
       {after("Reproduce  ", swept.text), command_in(content("junit.xml"), "risk/pause")}) {
    expect_two_holders(type(command));
  }
  EXPECT_FALSE(exists("out"));
}

INSTANTIATE_TEST_SUITE_P(Each, PastedOf, testing::Values("swarm", "targeted", "guided"),
                         [](const auto& strategy) { return strategy.param; });
INSTANTIATE_TEST_SUITE_P(SLOW_Each, PastedOf, testing::Values("random"),
                         [](const auto& strategy) { return strategy.param; });

TEST_F(Pasted, APartOfALearningSweepIsThatPart) {
  const Said swept = type(
      "lockstep sweep redis-setpx --faults pause -d 20s --runs 24 "
      "--strategy targeted --shard 2/2");
  EXPECT_EQ(swept.code, 1) << swept.text;
  expect_two_holders(type(after("Reproduce  ", swept.text)));
}

TEST_F(Pasted, NamesThatAShellReadsAreQuoted) {
  const std::string name = "'q $(touch PWNED).sqlite'";
  type("lockstep sweep redis-setpx --faults pause -d 20s -n 8 -q --campaign " + name);
  const Said told = type("lockstep campaign " + name);
  EXPECT_EQ(told.code, 1) << told.text;
  const Said small = type(after("Shrink      ", told.text));
  EXPECT_EQ(small.code, 1) << small.text;
  expect_two_holders(type(after("Reproduce  ", told.text)));
  EXPECT_FALSE(exists("PWNED"));
  for (const char* label : {"Shrink      ", "Reproduce  "}) {
    EXPECT_THAT(after(label, told.text), testing::StartsWith("lockstep campaign " + name));
  }
}

TEST_F(Pasted, ARunIsReplayedFromAFolderOfTwoWords) {
  const Said run = type("lockstep run redis-setpx --faults pause -o 'my run'");
  expect_two_holders(type(after("Reproduce  ", run.text)));
}

TEST_F(Pasted, WhatIsNotViolatedIsLookedForUnderTheSameCircumstances) {
  type("lockstep run redis-setpx -w inventory -r fence-all -d 10s -o calm");
  for (const std::string verb : {"shrink", "odds"}) {
    const Said refused = type("lockstep " + verb + " calm");
    EXPECT_EQ(refused.code, 65) << refused.text;
    const std::string command = after("search for a failure with faults: ", refused.text);
    EXPECT_THAT(command, HasSubstr("--faults ")) << refused.text;
    const Said found = type(command + " -n 5 -v");
    EXPECT_LE(found.code, 1) << found.text;
    EXPECT_THAT(found.text, HasSubstr("inventory workload, 3 clients, fence-all")) << found.text;
  }
}

TEST_F(Pasted, SLOW_WhatASweepAndItsCampaignSaveFailsAgain) {
  const Said swept = type(
      "lockstep sweep redlock --faults pause,server-clock-jump,partition -n 120 -q -o X --campaign "
      "x.sqlite");
  EXPECT_EQ(swept.code, 1) << swept.text;
  EXPECT_EQ(type("lockstep run X").code, 1);
  EXPECT_EQ(type("lockstep replay X/finding.pause.toml").code, 1);
  EXPECT_EQ(type("lockstep replay X/failure.1.toml").code, 1);
  EXPECT_EQ(type("lockstep shrink X -q").code, 0);
  const Said told = type("lockstep campaign x.sqlite");
  EXPECT_EQ(type(after("Reproduce  ", told.text)).code, 1) << told.text;
}

}  // namespace
}  // namespace lockstep
