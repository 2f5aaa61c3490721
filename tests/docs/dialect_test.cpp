// Checks that the manual, the help and ordinary output use none of the terms in dialect.txt,
// for which engineers have a standard one.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "tests/docs/command_runner.hpp"

namespace lockstep::pages {
namespace {

namespace fs = std::filesystem;

constexpr const char* patterns = LOCKSTEP_SOURCE_DIR "/tests/docs/dialect.txt";

class PlainEnglish : public testing::Test {
 protected:
  /// Returns the matching lines of the files, and any error of grep.
  std::string matches_in(const std::string& files) {
    return runner_.run(std::string("LC_ALL=C grep -nE -f '") + patterns + "' " + files).text;
  }

  std::string matches_in_output(const std::string& command, int highest_exit_code = 1) {
    const Said result = runner_.run(command);
    EXPECT_LE(result.code, highest_exit_code) << command << "\n" << result.text;
    EXPECT_NE(result.text, "") << command;
    runner_.write_file("output.txt", {result.text});
    return matches_in("output.txt");
  }

 private:
  CommandRunner runner_{
      fs::path(testing::TempDir()) / testing::UnitTest::GetInstance()->current_test_info()->name(),
      ""};
};

TEST_F(PlainEnglish, AReplacedTermIsReported) {
  EXPECT_EQ(matches_in_output("echo The lock was mended."), "1:The lock was mended.\n");
}

TEST_F(PlainEnglish, TheManualUsesStandardTerms) {
  // A JSON field and a JSON value have these names, which must stay for compatibility.
  const char* without_json_names = R"( | grep -vE '[`".](judged|stands still)[`"]')";
  for (const std::string path : {"README.md", "CHANGELOG.md", "CONTRIBUTING.md", "docs", "bench",
                                 "tools/packaging", "sdk/templates"}) {
    const std::string files = "'" LOCKSTEP_SOURCE_DIR "/" + path + "'" + without_json_names;
    EXPECT_EQ(matches_in("-r --include='*.md' --include='*.schema.json' " + files), "");
  }
}

TEST_F(PlainEnglish, AllHelpUsesStandardTerms) {
  const char* const dev_help = "'" LOCKSTEP_SOURCE_DIR "/dev' help";
  for (const char* command : {"lockstep --help", "lockstep man", "lockstep help exit-codes",
                              "lockstep help environment", dev_help}) {
    EXPECT_EQ(matches_in_output(command), "") << command;
  }
  int commands = 0;
  for (const auto& page : fs::directory_iterator(LOCKSTEP_SOURCE_DIR "/docs/reference/commands")) {
    const std::string name = page.path().stem().string();
    if (name == "README") continue;
    EXPECT_EQ(matches_in_output("lockstep " + name + " --help"), "") << name;
    ++commands;
  }
  EXPECT_GT(commands, 20);
}

TEST_F(PlainEnglish, EveryListUsesStandardTerms) {
  for (const std::string topic :
       {"", "locks", "workloads", "faults", "resources", "properties", "models", "strategies",
        "reports", "scenarios", "logs", "columns", "risks"}) {
    EXPECT_EQ(matches_in_output("lockstep list -v " + topic), "") << topic;
  }
}

TEST_F(PlainEnglish, SLOW_EverySavedScenarioUsesStandardTerms) {
  for (const auto& file : fs::directory_iterator(LOCKSTEP_SOURCE_DIR "/data/scenarios")) {
    const std::string name = file.path().stem().string();
    EXPECT_EQ(matches_in_output("lockstep run -v " + name, 2), "") << name;
  }
}

TEST_F(PlainEnglish, OrdinaryOutputUsesStandardTerms) {
  for (const std::string arguments : {
           "demo",
           "test redis-setpx --runs 50 -v",
           "run write-after-pause -o run",
           "run write-after-pause-fixed -v",
           "replay run",
           "check run",
           "shrink run -o small",
           "odds small --futures 5",
           "sweep redis-setpx-lease --resource same-store --runs 20 -v",
           "sweep redis-setpx --faults pause --runs 20 --campaign a.sqlite -v",
           "merge b.sqlite a.sqlite",
           "campaign b.sqlite",
           "envelope redis-setpx --x pause=0..20s --y lease=1s..30s --columns 2 --runs 2",
           "exhaust redis-setpx --max-faults 1",
           "matrix --locks redis-setpx --runs 3",
           "lesson",
           "lesson the-pause-and-the-late-write",
           "new lock mine --on redis",
           "doctor",
       }) {
    EXPECT_EQ(matches_in_output("lockstep " + arguments, 2), "") << arguments;
  }
}

}  // namespace
}  // namespace lockstep::pages
