// Runs the commands of each documentation page in order, in a fresh directory for each page.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <set>

#include "tests/docs/command_runner.hpp"
#include "tests/docs/page.hpp"
#include "tests/support/sample.hpp"

namespace lockstep::pages {
namespace {

namespace fs = std::filesystem;

const fs::path root = LOCKSTEP_SOURCE_DIR;
const std::string released = "tests/released/";

/// Commands with this prefix need a build in the source tree, so only their flags are checked.
const std::string build_prefix = "build/release/";

template <bool is_slow>
bool has_steps(const std::string& page) {
  const bool is_marked = page.find("\n<!-- slow test -->\n") != std::string::npos;
  return is_marked == is_slow && !steps_of(blocks_of(page)).empty();
}

bool has_mentions(const std::string& page) {
  return !mentions_in(page).empty();
}

std::vector<std::string> pages_where(bool (*predicate)(const std::string& page)) {
  std::vector<std::string> found = {"README.md", "CONTRIBUTING.md"};
  for (const std::string directory : {"docs", "tests/released"}) {
    for (const auto& entry : fs::recursive_directory_iterator(root / directory)) {
      const std::string path = entry.path().lexically_relative(root).string();
      // A page below a release's own README was written by that release, with its commands.
      const bool is_stored = path.starts_with(released) && std::ranges::count(path, '/') > 3;
      if (path.ends_with(".md") && !is_stored) found.push_back(path);
    }
  }
  std::erase_if(found, [&](const std::string& page) { return !predicate(read_file(root / page)); });
  std::ranges::sort(found);
  return found;
}

std::string test_name(const testing::TestParamInfo<std::string>& page) {
  std::string name = page.param.substr(0, page.param.size() - 3);
  std::ranges::replace_if(
      name, [](char c) { return !std::isalnum(static_cast<unsigned char>(c)); }, '_');
  return name;
}

/// Whether the exit code is acceptable if the page names none. Lockstep exits with 1 when it finds
/// a violation, which many examples show. An inconclusive result is not acceptable.
bool is_acceptable_exit(const std::string& command, int code) {
  return code == 0 || (code == 1 && command.starts_with("lockstep "));
}

/// Runs what a tutorial's output suggests, in a copy of the directory so that the page is not
/// affected. A command that the page runs itself is not repeated. Most are whole tests, so without
/// --long only their flags are checked.
void expect_suggestions_work(const std::string& output, const std::string& page,
                             CommandRunner& runner, std::set<std::string>& tried) {
  for (const std::string& command : suggested_commands(output)) {
    const std::string own_line = "$ " + command.substr(command.rfind("lockstep "));
    if (page.find(own_line) != std::string::npos || !tried.insert(command).second) continue;
    if (!tests::is_long()) {
      EXPECT_EQ(check_lockstep_usage(command.substr(command.rfind("lockstep "))), "");
      continue;
    }
    const Said result = runner.run_in_copy(command);
    // A draft's dry run cannot pass yet, but it must run.
    const bool is_draft = command.ends_with("--dry-run") && result.code == 2;
    EXPECT_TRUE(result.code == 0 || result.code == 1 || is_draft) << command << "\n" << result.text;
  }
}

class Commands : public testing::TestWithParam<std::string> {};

TEST_P(Commands, RunAsDocumented) {
  const bool is_slow =
      read_file(root / GetParam()).find("<!-- real servers -->") != std::string::npos;
  if (is_slow && std::getenv("LOCKSTEP_REAL_TESTS") == nullptr) {
    GTEST_SKIP() << "./dev test --real runs this tutorial";
  }
  // A page under tests/released/ works on the files that the release saved next to it.
  const bool with_files = GetParam().starts_with(released);
  const std::string name = testing::UnitTest::GetInstance()->current_test_info()->name();
  CommandRunner runner(fs::path(testing::TempDir()) / fs::path(name).filename(),
                       with_files ? (root / GetParam()).parent_path() : "");
  if (GetParam() == "README.md" && runner.run("command -v py-spy").code != 0)
    GTEST_SKIP() << "the source lines in its output need py-spy";
  const bool is_tutorial = std::ranges::count(introductory_pages(), root / GetParam()) > 0;
  std::set<std::string> suggestions;
  for (const Step& step : steps_of(blocks_of(read_file(root / GetParam())))) {
    SCOPED_TRACE(GetParam() + ":" + std::to_string(step.line) + ": " + step.command);
    if (!step.file.empty()) {
      runner.write_file(step.file, step.lines);
    } else if (step.command.starts_with("./dev ")) {
      EXPECT_EQ(check_dev_usage(step.command), "");
    } else if (step.command.starts_with(build_prefix)) {
      EXPECT_EQ(check_lockstep_usage(step.command.substr(build_prefix.size())), "");
    } else if (step.command.starts_with("lockstep libraries")) {
      // It needs the published libraries, so tests/cli/libraries/ runs it.
      EXPECT_EQ(check_lockstep_usage(step.command), "");
    } else if (!needs_other_machines(step.command)) {
      const Said result = runner.run(limit_runs(step.command));
      const std::string announced = "exit code " + std::to_string(result.code);
      ASSERT_TRUE(is_acceptable_exit(step.command, result.code) ||
                  step.command.find(announced) != std::string::npos)
          << announced << "\n"
          << result.text;
      EXPECT_EQ(step.lines.empty() ? "" : output_mismatch(step.lines, result.text), "");
      if (is_tutorial)
        expect_suggestions_work(result.text, read_file(root / GetParam()), runner, suggestions);
    }
  }
}

TEST(SuggestedCommands, AreFoundWithTheirDirectoryAndContinuationLines) {
  EXPECT_THAT(suggested_commands("Reproduce  lockstep test a \\\n    --quick\n"
                                 "which fails `lockstep test`\n  cd shop\n  lockstep test\n"),
              testing::ElementsAre("lockstep test a --quick", "  cd shop && lockstep test"));
}

INSTANTIATE_TEST_SUITE_P(Pages, Commands, testing::ValuesIn(pages_where(has_steps<false>)),
                         test_name);
INSTANTIATE_TEST_SUITE_P(SLOW_Pages, Commands, testing::ValuesIn(pages_where(has_steps<true>)),
                         test_name);

class Mentions : public testing::TestWithParam<std::string> {};

TEST_P(Mentions, UseOnlyExistingCommandsAndFlags) {
  for (const std::string& mention : mentions_in(read_file(root / GetParam()))) {
    EXPECT_EQ(check_lockstep_usage(mention), "") << mention;
  }
}

INSTANTIATE_TEST_SUITE_P(Pages, Mentions, testing::ValuesIn(pages_where(has_mentions)), test_name);

}  // namespace
}  // namespace lockstep::pages
