#include <cstdlib>

#include <yaml-cpp/yaml.h>

#include "formats/text/shell_word.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;

class InitCommand : public ScratchFolder {
 protected:
  void SetUp() override {
    fs::create_directory(path(".git"));
    fs::current_path(path(""));
  }
  void TearDown() override { fs::current_path(before_); }

 private:
  fs::path before_ = fs::current_path();
};

TEST_F(InitCommand, WritesAFileThatTestsTheTargetAndAWorkflowThatKeepsTheReport) {
  ASSERT_EQ(lockstep_with({"init", "redis-setpx-del"}).code, ExitCode::met);
  EXPECT_EQ(run_json({"test", "--quick"}).at("status"), "bug");
  EXPECT_THAT(content(".github/workflows/lockstep.yml"),
              AllOf(HasSubstr("lockstep merge lockstep-report"), HasSubstr("if: always()")));
}

TEST_F(InitCommand, PutsTheWorkflowAtTheRootAndInstallsWhatTheApplicationNeeds) {
  fs::create_directory(path("my api"));
  file("my api/Procfile", "web: gunicorn app:app\n");
  file("my api/.env", "DATABASE_URL=postgresql://localhost/shop\n");
  file("my api/schema.sql", "CREATE TABLE orders (id int);\n");
  file("my api/requirements.txt", "flask\n");
  ASSERT_EQ(lockstep_with({"init", "my api"}).code, ExitCode::met);
  EXPECT_THAT(content("my api/lockstep.toml"),
              AllOf(HasSubstr("gunicorn app:app"), HasSubstr("init = \"schema.sql\"")));
  EXPECT_THAT(content(".github/workflows/lockstep.yml"),
              AllOf(HasSubstr("working-directory: \"my api\""), HasSubstr("install -y postgresql"),
                    HasSubstr("-r requirements.txt"), HasSubstr("APPLICATION: \"my api\"")));
}

TEST_F(InitCommand, KeepsTheNameOfADirectoryAsTextInBothWorkflows) {
  const std::map<std::string, std::string> patterns{{"[beta] shop", "[[]beta] shop"},
                                                    {"@acme", "@acme"},
                                                    {"a: b #2", "a: b #2"},
                                                    {"$it's", "[$]it's"}};
  for (const auto& [name, pattern] : patterns) {
    fs::create_directory(path(name));
    file(name + "/Procfile", "web: gunicorn app:app\n");
    lockstep_with({"init", name, "--ci", "gitlab"});
    const YAML::Node job = YAML::Load(content(".gitlab-ci.yml"))["lockstep"];
    EXPECT_EQ(job["artifacts"]["paths"][1].as<std::string>(), pattern + "/lockstep-findings");
    EXPECT_EQ(job["before_script"][2].as<std::string>(), "cd " + shell_path(name));
    lockstep_with({"init", name, "--ci", "github"});
    const YAML::Node jobs = YAML::Load(content(".github/workflows/lockstep.yml"))["jobs"];
    EXPECT_EQ(jobs["test"]["defaults"]["run"]["working-directory"].as<std::string>(), name);
    fs::remove(".gitlab-ci.yml");
    fs::remove_all(".github");
  }
}

TEST_F(InitCommand, KeepsExistingFilesAndFollowsTheRepositorysCiSystem) {
  file("lockstep.toml", "[test]\ntarget = 'redlock'\n");
  file(".gitlab-ci.yml", "mine");
  const Ran ran = lockstep_with({"init"});
  EXPECT_THAT(ran.out, AllOf(HasSubstr("Kept the existing lockstep.toml"),
                             HasSubstr("include: .gitlab/lockstep.yml")));
  EXPECT_EQ(content("lockstep.toml"), "[test]\ntarget = 'redlock'\n");
  EXPECT_EQ(content(".gitlab-ci.yml"), "mine");
  EXPECT_THAT(content(".gitlab/lockstep.yml"), HasSubstr("junit: lockstep-shards/*/junit.xml"));
}

TEST_F(InitCommand, StaysInADirectoryThatTheRepositoryIgnores) {
  if (std::system("git init -q .") != 0) GTEST_SKIP() << "needs git";
  file(".gitignore", "/scratch/\n");
  fs::create_directory(path("scratch"));
  ASSERT_EQ(lockstep_with({"init", "scratch"}).code, ExitCode::met);
  EXPECT_TRUE(fs::exists("scratch/.github/workflows/lockstep.yml"));
  EXPECT_FALSE(fs::exists(".github"));
}

TEST_F(InitCommand, WritesNothingForAnUnknownTarget) {
  EXPECT_EQ(lockstep_with({"init", "redlok"}).code, ExitCode::usage);
  EXPECT_THAT(names(), testing::ElementsAre(".git"));
}

}  // namespace
}  // namespace lockstep
