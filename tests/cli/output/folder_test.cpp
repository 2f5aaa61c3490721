#include "cli/output/folder.hpp"

#include "cli/output/manifest.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class Folders : public ScratchFolder {};

TEST_F(Folders, IsWrittenWholeAndLeavesNothingBesideIt) {
  ASSERT_TRUE(write_output(path("a/b"), {{"outcome.json", "{}"}, {"scenario.toml", "x"}}));
  EXPECT_THAT(names(), ElementsAre("a"));
  EXPECT_THAT(names("a"), ElementsAre("b"));
  EXPECT_THAT(names("a/b"), ElementsAre(manifest_name, "outcome.json", "scenario.toml"));
  EXPECT_EQ(content(path("a/b/outcome.json")), "{}");
}

TEST_F(Folders, AnEarlierRunIsReplacedWithoutATrace) {
  ASSERT_TRUE(write_output(path("run/"), {{"outcome.json", "1"}, {"report.txt", "1"}}));
  ASSERT_TRUE(write_output(path("run"), {{"outcome.json", "2"}}));
  EXPECT_THAT(names(), ElementsAre("run"));
  EXPECT_THAT(names("run"), ElementsAre(manifest_name, "outcome.json"));
  EXPECT_EQ(content(path("run/outcome.json")), "2");
}

TEST_F(Folders, ACommandWarnsIfItDeletesFilesOfAnEarlierResult) {
  ASSERT_TRUE(write_output(path("out"), {{"index.html", "sweep"}, {"outcome.json", "1"}}));
  file("out/notes.txt", "mine");
  const std::vector<std::string> command{"run", "redis-setpx", "-d", "1s", "-o", path("out")};
  EXPECT_THAT(lockstep_with(command).err, HasSubstr("warning: replaced the earlier result in " +
                                                    path("out") + ", and deleted index.html\n"));
  EXPECT_THAT(lockstep_with(command).err, testing::Not(HasSubstr("warning:")));
}

TEST_F(Folders, AnEmptyFolderIsTaken) {
  std::filesystem::create_directory(path("run"));
  EXPECT_TRUE(write_output(path("run"), {{"outcome.json", "1"}}));
}

TEST_F(Folders, FilesThatAreNotOursAreLeftAlone) {
  std::filesystem::create_directory(path("home"));
  file("home/thesis.tex", "ten years of work");
  const Checked<void> written = write_output(path("home"), {{"outcome.json", "1"}});
  ASSERT_FALSE(written);
  EXPECT_EQ(written.error().code, ExitCode::usage);
  EXPECT_EQ(written.error().what,
            "the directory contains \"thesis.tex\", which lockstep did not write");
  EXPECT_THAT(names("home"), ElementsAre("thesis.tex"));
}

TEST_F(Folders, ResultsInAFolderOfTheirOwnStay) {
  ASSERT_TRUE(write_output(path("out/demo/fenced"), {{"outcome.json", "demo"}}));
  ASSERT_TRUE(write_output(path("out"), {{"outcome.json", "1"}, {"report.txt", "1"}}));
  ASSERT_TRUE(check_output(path("out")));
  ASSERT_TRUE(write_output(path("out"), {{"outcome.json", "2"}}));
  EXPECT_THAT(names(), ElementsAre("out"));
  EXPECT_THAT(names("out"), ElementsAre(manifest_name, "demo", "outcome.json"));
  EXPECT_EQ(content(path("out/outcome.json")), "2");
  EXPECT_EQ(content(path("out/demo/fenced/outcome.json")), "demo");
}

TEST_F(Folders, PagesAboutAFailureGoWithTheirCampaign) {
  ASSERT_TRUE(write_output(path("out"), {{"failure.1.toml", "old"}}));
  ASSERT_TRUE(write_output(path("out/failure.1.odds"), {{"odds.html", "old"}}));
  ASSERT_TRUE(write_output(path("out/demo"), {{"outcome.json", "demo"}}));
  ASSERT_TRUE(write_output(path("out"), {{"failure.1.toml", "new"}}));
  EXPECT_THAT(names("out"), ElementsAre(manifest_name, "demo", "failure.1.toml"));
}

TEST_F(Folders, AFileThatIsNotOursIsSeenAtAnyDepth) {
  std::filesystem::create_directories(path("out/demo/notes"));
  file("out/demo/notes/thesis.tex", "ten years of work");
  const Checked<void> written = write_output(path("out"), {{"outcome.json", "1"}});
  ASSERT_FALSE(written);
  EXPECT_EQ(written.error().what,
            "the directory contains \"demo/notes/thesis.tex\", which lockstep did not write");
  EXPECT_THAT(names("out"), ElementsAre("demo"));
}

TEST_F(Folders, AFileOfThatNameIsNoFolder) {
  const Checked<void> written = write_output(file("run", "x"), {{"outcome.json", "1"}});
  ASSERT_FALSE(written);
  EXPECT_EQ(written.error().what, "this is not a directory");
}

TEST_F(Folders, WhereNothingCanBeWrittenNothingIs) {
  const Checked<void> written = write_output("/proc/lockstep/run", {{"outcome.json", "1"}});
  ASSERT_FALSE(written);
  EXPECT_EQ(written.error().code, ExitCode::bad_file);
  EXPECT_THAT(written.error().what, HasSubstr("cannot be written"));
}

TEST_F(Folders, AFileThatFailsTakesTheWholeFolderBack) {
  const Checked<void> written =
      write_output(path("run"), {{"outcome.json", "1"}, {"no/such/outcome.json", "2"}});
  ASSERT_FALSE(written);
  EXPECT_THAT(names(), IsEmpty());
}

class NewProject : public ScratchFolder {};

TEST_F(NewProject, TouchesNothingButItsOwnFolder) {
  std::filesystem::create_directories(path("mine.new"));
  file("mine.new/of-mine", "precious");
  EXPECT_EQ(lockstep_with({"new", "lock", "mine", "-o", path("mine"), "-q"}).code, ExitCode::met);
  EXPECT_EQ(names(), (std::vector<std::string>{"mine", "mine.new"}));
  EXPECT_EQ(content(path("mine.new/of-mine")), "precious");
}

TEST_F(NewProject, MayBeCalledByAWordOfTheLanguageOrItsLibrary) {
  for (const auto& [what, name] : {std::pair("lock", "class"), std::pair("fault", "sleep"),
                                   std::pair("workload", "int"), std::pair("model", "co-await")}) {
    EXPECT_EQ(lockstep_with({"new", what, name, "-o", path(name), "-q"}).code, ExitCode::met);
    std::string snake = name;
    std::replace(snake.begin(), snake.end(), '-', '_');
    const std::string code = content(path(std::string(name) + "/" + snake + ".cpp"));
    EXPECT_THAT(code, HasSubstr("namespace " + snake + "_" + what + " {"));
    EXPECT_THAT(code, HasSubstr(snake + "_" + what + "::entry()"));
    EXPECT_THAT(code, HasSubstr("\"" + std::string(name) + "\""));
  }
  EXPECT_THAT(content(path("class/class.cpp")), HasSubstr("class ClassLock final : public Lock"));
}

TEST_F(NewProject, IsSaidToBeRunAsALockOnlyWhereItIsOne) {
  const auto build_file_of = [&](const std::string& what) {
    EXPECT_EQ(lockstep_with({"new", what, "mine", "-o", path(what), "-q"}).code, ExitCode::met);
    return content(path(what + "/CMakeLists.txt"));
  };
  EXPECT_THAT(build_file_of("lock"), HasSubstr("lockstep test --plugin build/libmine.so mine\n"));
  std::string commands;
  for (const std::string what : {"fault", "workload", "model"}) {
    for (const std::string& line : split_at(build_file_of(what), "\n")) {
      if (line.starts_with('#')) commands += what + ": " + line + "\n";
    }
  }
  expect_cli_golden("new/build_file_comments", commands);
}

TEST_F(NewProject, HasAPipelineThatUsesThisRelease) {
  EXPECT_EQ(lockstep_with({"new", "lock", "mine", "-o", path("mine"), "-q"}).code, ExitCode::met);
  const std::string told = lockstep_with({"--version"}).out;  // lockstep 0.1.0+...
  const std::string version = told.substr(9, told.find('+') - 9);
  const std::string pipeline = content(path("mine/.github/workflows/lockstep.yml"));
  EXPECT_THAT(pipeline, HasSubstr("/lockstep@v" + version));
  EXPECT_THAT(pipeline, HasSubstr("lockstep-" + version + "-linux-x86_64.tar.gz"));
  EXPECT_THAT(pipeline, HasSubstr("run: lockstep test "));
  EXPECT_THAT(content(path("mine/lockstep.toml")), HasSubstr("plugin = \"build/libmine.so\""));
}

TEST_F(NewProject, OfAProgramInstallsItsPackagesBeforeItRunsLockstep) {
  lockstep_with({"new", "program", "mine", "-o", path("mine"), "-q"});
  EXPECT_THAT(content(path("mine/.github/workflows/lockstep.yml")),
              HasSubstr("\n      - run: sudo apt-get update && sudo apt-get install"));
}

TEST_F(NewProject, TakesNoNameThatIsTaken) {
  const auto refused = [&](const std::string& what, const std::string& name) {
    const Ran ran = lockstep_with({"new", what, name, "-o", path("project")});
    EXPECT_EQ(ran.code, ExitCode::usage) << what << " " << name;
    return ran.err;
  };
  EXPECT_THAT(refused("lock", "redis-setpx"),
              HasSubstr("a lock named \"redis-setpx\" already exists"));
  EXPECT_THAT(refused("fault", "pause"), HasSubstr("such as my-pause"));
  EXPECT_THAT(refused("workload", "counter"), HasSubstr("already"));
  EXPECT_THAT(refused("model", "owner-mutex"), HasSubstr("already"));
  EXPECT_THAT(refused("lock", "test"), HasSubstr("CMake reserves the target name \"test\""));
  EXPECT_THAT(names(), IsEmpty());
}

TEST_F(NewProject, LeavesNothingWhereItCantBeWritten) {
  file("mine", "a file, not a folder");
  const Ran ran = lockstep_with({"new", "lock", "mine", "-o", path("mine/deep"), "-q"});
  EXPECT_EQ(ran.code, ExitCode::bad_file);
  EXPECT_THAT(ran.err, testing::HasSubstr("the project cannot be written: Not a directory"));
  EXPECT_THAT(ran.err, testing::HasSubstr("choose another directory with -o"));
  EXPECT_EQ(names(), std::vector<std::string>{"mine"});
}

}  // namespace
}  // namespace lockstep
