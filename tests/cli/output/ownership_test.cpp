// No command deletes or overwrites a file that the user wrote, edited or passed as input.
#include <sys/stat.h>

#include "cli/output/manifest.hpp"
#include "formats/text/checksum.hpp"
#include "reports/report.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;

class UsersFiles : public ScratchFolder {
 protected:
  static Ran run_with(const std::vector<std::string>& flags) {
    std::vector<std::string> args = {"run", "redis-setpx", "-d", "2s"};
    args.insert(args.end(), flags.begin(), flags.end());
    return lockstep_with(args);
  }
  Ran run_into(const std::string& folder) const { return run_with({"-o", path(folder)}); }

  void append(const std::string& name, const std::string& text) const {
    std::ofstream(path(name), std::ios::app) << text;
  }

  void copy_released_run(const std::string& folder) const {
    fs::copy(LOCKSTEP_SOURCE_DIR "/tests/released/98c6f62/run", path(folder));
  }
};

TEST_F(UsersFiles, AreNotMistakenForResultsBecauseOfTheirNames) {
  for (const std::string name : {"report.txt", "index.html", "scenario.toml", "outcome.json"}) {
    fs::create_directory(path(name));
    const std::string own = file((fs::path(name) / name).string(), "{}\n");
    EXPECT_THAT(run_into(name).err, HasSubstr("which lockstep did not write"));
    EXPECT_THAT(names(name), ElementsAre(name));
    EXPECT_EQ(content(own), "{}\n");
  }
}

TEST_F(UsersFiles, IncludeAResultThatWasEditedWithoutChangingItsSize) {
  run_into("out");
  std::string edited = content(path("out/scenario.toml"));
  edited.replace(edited.find("redis-setpx"), 11, "redis-setnx");
  file("out/scenario.toml", edited);
  const Ran ran = run_into("out");
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("\"scenario.toml\", which was changed after lockstep wrote it"));
  EXPECT_EQ(content(path("out/scenario.toml")), edited);
}

TEST_F(UsersFiles, NextToAResultSurviveItsReplacementAsTheSameFiles) {
  run_into("out");
  fs::create_directories(path("out/notes/empty"));
  file("out/notes/todo.txt", "mine");
  fs::create_symlink("nowhere", path("out/link"));
  fs::permissions(path("out"), fs::perms::owner_all);
  struct stat before{};
  ::stat(path("out/notes").c_str(), &before);
  ASSERT_EQ(run_with({"-s", "2", "-o", path("out")}).code, ExitCode::met);
  EXPECT_THAT(content(path("out/scenario.toml")), HasSubstr("seed = 2"));
  struct stat after{};
  ::stat(path("out/notes").c_str(), &after);
  EXPECT_EQ(after.st_ino, before.st_ino);
  EXPECT_THAT(names("out/notes"), ElementsAre("empty", "todo.txt"));
  EXPECT_EQ(fs::hard_link_count(path("out/notes/todo.txt")), 1U);
  EXPECT_EQ(fs::read_symlink(path("out/link")), "nowhere");
  EXPECT_EQ(fs::status(path("out")).permissions(), fs::perms::owner_all);
  EXPECT_THAT(names(), ElementsAre("out"));
}

TEST_F(UsersFiles, KeepTheDirectoryOfAFailureFromBeingDeletedWithItsCampaign) {
  ASSERT_TRUE(write_output(path("out"), {{"failure.1.toml", "old"}}));
  ASSERT_TRUE(write_output(path("out/failure.1.odds"), {{"odds.html", "old"}}));
  append("out/failure.1.odds/odds.html", " and edited");
  ASSERT_TRUE(write_output(path("out"), {{"failure.1.toml", "new"}}));
  EXPECT_EQ(content(path("out/failure.1.odds/odds.html")), "old and edited");
}

TEST_F(UsersFiles, IncludeEverythingInADirectoryWithoutAManifest) {
  copy_released_run("old");
  const std::string report = content(path("old/report.txt"));
  EXPECT_EQ(run_into("old").code, ExitCode::usage);
  EXPECT_EQ(content(path("old/report.txt")), report);
}

TEST_F(UsersFiles, IncludeTheInputsOfTheSameCommand) {
  lockstep_with({"run", "write-after-pause", "--export", "edn=" + path("h.edn")});
  const std::vector<std::vector<std::string>> commands = {
      {"check", path("h.edn"), "--export", "graphviz=" + path("h.edn")},
      {"sweep", "redlock", "-n", "1", "--campaign", path("c"), "--junit", path("c")}};
  for (const std::vector<std::string>& command : commands) {
    const Ran ran = lockstep_with(command);
    EXPECT_EQ(ran.code, ExitCode::usage) << command.front();
    EXPECT_THAT(ran.err, HasSubstr("which this command uses")) << command.front();
  }
}

TEST_F(UsersFiles, DoNotIncludeAnUneditedResultThatTheCommandReads) {
  lockstep_with({"run", "write-after-pause", "-o", path("out")});
  EXPECT_EQ(lockstep_with({"shrink", path("out"), "-o", path("out")}).code, ExitCode::met);
  EXPECT_TRUE(fs::exists(path("out/shrink.json")));
}

TEST_F(UsersFiles, AreNotOverwrittenByAnOptionThatNamesOneFile) {
  const std::string own = file("own", "<?xml version=\"1.0\"?>\n<testsuite name=\"pytest\"/>\n");
  const std::vector<std::vector<std::string>> commands = {
      {"run", "redis-setpx", "--export", "junit=" + own},
      {"sweep", "redis-setpx", "-n", "1", "--junit", own},
      {"playground", "-o", own}};
  for (const std::vector<std::string>& command : commands) {
    EXPECT_THAT(lockstep_with(command).err, HasSubstr("lockstep did not write it"));
  }
  EXPECT_THAT(content(own), HasSubstr("pytest"));
  EXPECT_EQ(run_with({"--export", "junit=" + file("empty", "")}).code, ExitCode::met);
}

TEST_F(UsersFiles, DoNotIncludeAnEarlierExportButDoIncludeACopyOfIt) {
  for (const Report& report : all_reports()) {
    const std::string name(report.name);
    const auto export_to = [&](const std::string& target) {
      return run_with({"--export", std::string(name).append("=").append(target)}).code;
    };
    export_to(path(name));
    EXPECT_EQ(export_to(path(name)), ExitCode::met) << name;
    EXPECT_EQ(export_to(file(name + ".copy", content(path(name)))), ExitCode::usage) << name;
  }
}

TEST_F(UsersFiles, DoNotIncludeAnExportWhoseChecksumLiesBesideIt) {
  const std::string name = "summary.md";
  const std::string summary = file(name, "a report\n");
  const std::string beside = "." + name + ".lockstep-checksum";
  file(beside, checksum_of("another report\n"));
  EXPECT_EQ(run_with({"--export", "markdown=" + summary}).code, ExitCode::usage);
  file(beside, checksum_of("a report\n"));
  EXPECT_EQ(run_with({"--export", "markdown=" + summary}).code, ExitCode::met);
}

TEST_F(UsersFiles, IncludeAnEditedExport) {
  run_with({"--export", "markdown=" + path("summary.md")});
  append("summary.md", "my remark\n");
  EXPECT_THAT(run_with({"--export", "markdown=" + path("summary.md")}).err,
              HasSubstr("was changed after lockstep wrote it"));
}

TEST_F(UsersFiles, DoNotIncludeAJUnitFileInsideTheOutputDirectory) {
  for (int i = 0; i < 2; ++i) {
    const Ran ran = lockstep_with({"sweep", "redis-setpx", "-n", "1", "-f", "none", "-o",
                                   path("out"), "--junit", path("out/junit.xml")});
    EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  }
}

TEST_F(UsersFiles, ThatAreEmptyOrDanglingLinksAreNotReplacedByANewProject) {
  fs::create_symlink("nowhere", path("link"));
  for (const std::string& target : {file("empty", ""), path("link")}) {
    EXPECT_EQ(lockstep_with({"new", "lock", "mine", "-o", target}).code, ExitCode::bad_file);
    EXPECT_FALSE(fs::is_directory(target));
  }
}

}  // namespace
}  // namespace lockstep
