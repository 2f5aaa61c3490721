// commands_test.cpp skips some commands, and does not run inline code. This checks that no command
// of the README or of a tutorial goes untested in that way.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "tests/docs/command_runner.hpp"
#include "tests/docs/page.hpp"

namespace lockstep::pages {
namespace {

namespace fs = std::filesystem;

bool is_run(const std::string& command) {
  return !needs_other_machines(command) && !command.starts_with("build/") &&
         !command.starts_with("lockstep libraries");
}

/// The commands in the manual's code blocks, each followed by a space.
std::vector<std::string> commands_that_run() {
  std::vector<std::string> commands;
  std::vector<fs::path> pages{LOCKSTEP_SOURCE_DIR "/README.md"};
  for (const auto& file : fs::recursive_directory_iterator(LOCKSTEP_SOURCE_DIR "/docs")) {
    if (file.path().extension() == ".md") pages.push_back(file.path());
  }
  for (const fs::path& page : pages) {
    for (const Step& step : steps_of(blocks_of(read_file(page)))) {
      if (is_run(step.command)) commands.push_back(step.command + " ");
    }
  }
  return commands;
}

TEST(Tutorials, HaveNoCommandBlockThatTestsSkip) {
  ASSERT_GT(introductory_pages().size(), 4U);
  for (const fs::path& page : introductory_pages()) {
    SCOPED_TRACE(page);
    const std::vector<Block> blocks = blocks_of(read_file(page));
    for (const Block& block : blocks) {
      EXPECT_THAT(block.language, testing::Not(testing::AnyOf("", "sh", "bash", "shell", "text")));
    }
    for (const Step& step : steps_of(blocks)) {
      EXPECT_TRUE(is_run(step.command)) << step.command;
    }
  }
}

TEST(Tutorials, MentionOnlyCommandsThatSomePageRuns) {
  const std::vector<std::string> commands = commands_that_run();
  for (const fs::path& page : introductory_pages()) {
    for (const std::string& mention : mentions_in(read_file(page))) {
      const auto runs_it = [&](const std::string& one) { return one.starts_with(mention + " "); };
      EXPECT_TRUE(std::ranges::any_of(commands, runs_it)) << page << ": " << mention;
    }
  }
}

}  // namespace
}  // namespace lockstep::pages
