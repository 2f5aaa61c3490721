// Every command of the README and the manual, typed as printed, in order, in one fresh folder.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/docs/fields.hpp"
#include "tests/docs/page.hpp"
#include "tests/docs/reader.hpp"

namespace lockstep::pages {
namespace {

namespace fs = std::filesystem;

const fs::path root = LOCKSTEP_SOURCE_DIR;
const std::string released = "tests/released/";

/// What is typed in the folder of the sources needs what `./dev` installed there.
const std::string in_sources = "build/release/";

bool has_steps(const std::string& page) {
  return !steps_of(blocks_of(page)).empty();
}

bool has_mentions(const std::string& page) {
  return !mentions_in(page).empty();
}

std::vector<std::string> pages_that(bool (*have)(const std::string& page)) {
  std::vector<std::string> found = {"README.md", "CONTRIBUTING.md"};
  for (const std::string folder : {"docs", "tests/released"}) {
    for (const auto& entry : fs::recursive_directory_iterator(root / folder)) {
      const std::string path = entry.path().lexically_relative(root).string();
      if (path.ends_with(".md")) found.push_back(path);
    }
  }
  std::erase_if(found, [&](const std::string& page) { return !have(content(root / page)); });
  std::ranges::sort(found);
  return found;
}

std::string test_name(const testing::TestParamInfo<std::string>& page) {
  std::string name = page.param.substr(0, page.param.size() - 3);
  std::ranges::replace_if(
      name, [](char c) { return !std::isalnum(static_cast<unsigned char>(c)); }, '_');
  return name;
}

/// Is this what a command may end with, where its page says nothing of an error? A violation that
/// Lockstep was asked to look for is a result; "nothing was tested" is none.
bool is_a_result(const std::string& command, int code) {
  return code == 0 || (code == 1 && command.starts_with("lockstep "));
}

class Commands : public testing::TestWithParam<std::string> {};

TEST_P(Commands, AreTypedFromTopToBottom) {
  // What a release wrote is opened as its page says, beside the page.
  const bool with_files = GetParam().starts_with(released);
  const std::string name = testing::UnitTest::GetInstance()->current_test_info()->name();
  Reader reader(fs::path(testing::TempDir()) / fs::path(name).filename(),
                with_files ? (root / GetParam()).parent_path() : "");
  for (const Step& step : steps_of(blocks_of(content(root / GetParam())))) {
    SCOPED_TRACE(GetParam() + ":" + std::to_string(step.line) + ": " + step.command);
    if (!step.file.empty()) {
      reader.writes(step.file, step.lines);
    } else if (step.command.starts_with("./dev ")) {
      EXPECT_EQ(unknown_to_dev(step.command), "");
    } else if (step.command.starts_with(in_sources)) {
      EXPECT_EQ(unknown_words(step.command.substr(in_sources.size())), "");
    } else if (!is_for_another_machine(step.command)) {
      const Said said = reader.types(smaller(step.command));
      const std::string announced = "exit code " + std::to_string(said.code);
      ASSERT_TRUE(is_a_result(step.command, said.code) ||
                  step.command.find(announced) != std::string::npos)
          << announced << "\n"
          << said.text;
      EXPECT_EQ(step.lines.empty() ? "" : difference(step.lines, said.text), "");
    }
  }
  // Of what it wrote again, programs that were made for the release find every field.
  for (const std::string& file : json_files(reader.began_in() / "again")) {
    const std::string now = content(reader.began_in() / "again" / file);
    EXPECT_THAT(lost_fields(content(reader.began_in() / file), now), testing::IsEmpty()) << file;
  }
}

TEST(Released, AFieldThatIsGoneOrOfAnotherTypeIsLost) {
  EXPECT_THAT(lost_fields(R"({"a": [{"b": 1}, {"c": "x"}]})", R"({"a": [{"c": 1, "b": 2}]})"),
              testing::ElementsAre(".a[].c: string"));
}

INSTANTIATE_TEST_SUITE_P(Of, Commands, testing::ValuesIn(pages_that(has_steps)), test_name);

class Mentions : public testing::TestWithParam<std::string> {};

TEST_P(Mentions, NameNoVerbOrFlagThatIsNotThere) {
  for (const std::string& mention : mentions_in(content(root / GetParam()))) {
    EXPECT_EQ(unknown_words(mention), "") << mention;
  }
}

INSTANTIATE_TEST_SUITE_P(Of, Mentions, testing::ValuesIn(pages_that(has_mentions)), test_name);

}  // namespace
}  // namespace lockstep::pages
