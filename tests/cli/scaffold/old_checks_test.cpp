// `lockstep init` converts a lockstep.json.
#include <gmock/gmock.h>

#include "cli/command_line.hpp"
#include "cli/scaffold/old_checks.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

class OldChecks : public ScratchFolder {
 protected:
  void SetUp() override {
    add_worker_lock();
    deployment::add_deployment_lock();
    fs::current_path(path(""));
  }
  void TearDown() override { fs::current_path(before_); }

  /// The arguments of each command in the script.
  static std::vector<std::string> commands_in(const fs::path& directory = ".") {
    return substrings_between(content(directory / checks_script_file), "\nlockstep ", " \"$@\"");
  }

  static std::vector<std::string> notes_of_conversion() { return run_json({"init"}).at("notes"); }

  static std::vector<fs::path> released_files() {
    std::vector<fs::path> files;
    for (const char* root :
         {LOCKSTEP_SOURCE_DIR "/tests/released", LOCKSTEP_SHARED_DIR "/released"}) {
      std::error_code absent;
      for (const auto& entry : fs::recursive_directory_iterator(root, absent)) {
        if (entry.path().filename() == old_checks_file) files.push_back(entry.path());
      }
    }
    return files;
  }

 private:
  fs::path before_ = fs::current_path();
};

TEST_F(OldChecks, OfEveryReleaseBecomeOneValidCommandEach) {
  ASSERT_GE(released_files().size(), 5U);
  for (const fs::path& released : released_files()) {
    SCOPED_TRACE(released);
    fs::remove_all("copy");
    fs::create_directory("copy");
    for (const auto& entry : fs::directory_iterator(released.parent_path())) {
      if (entry.is_regular_file()) fs::copy(entry, "copy");
    }
    const Ran ran = lockstep_with({"init", "copy"});
    ASSERT_EQ(ran.code, ExitCode::met) << ran.err;
    EXPECT_TRUE(fs::exists("copy/lockstep.toml"));
    EXPECT_EQ(commands_in("copy").size(),
              nlohmann::json::parse(content(released))["checks"].size());
    for (const std::string& command : commands_in("copy"))
      EXPECT_TRUE(read_command_line(split_at(command, " "))) << command;
  }
}

TEST_F(OldChecks, ThatPassedStillPassAndTheirLockIsTested) {
  fs::copy(LOCKSTEP_SOURCE_DIR "/tests/released/98c6f62/lockstep.json", ".");
  EXPECT_THAT(lockstep_with({"test"}).err, HasSubstr("lockstep init"));
  lockstep_with({"init"});
  ASSERT_THAT(commands_in(),
              ElementsAre("sweep redis-setpx --faults none --runs 50 --expect safe",
                          "sweep redis-setpx --faults pause --runs 100 --expect violation"));
  for (const std::string& command : commands_in())
    EXPECT_EQ(lockstep_with(split_at(command, " ")).code, ExitCode::met) << command;
  EXPECT_EQ(run_json({"test", "--quick", "--faults", "pause"}).at("status"), "risk");
}

TEST_F(OldChecks, KeepTheirSetupTheirBudgetAndTheirAcceptedRisks) {
  file(old_checks_file, R"({"budget": "3m", "checks": [
      {"name": "a", "lock": "redlock", "faults": ["usual"], "expect": "safe",
       "properties": ["no-lost-update"]},
      {"name": "b", "lock": "redis-fence-atomic", "mode": "test", "resource": "RP0", "clients": 2,
       "settings": {"ttl": "3s"}, "faults": ["gc-pause"], "accept": ["pause=1s"]}]})");
  lockstep_with({"init"});
  EXPECT_THAT(commands_in(),
              ElementsAre("sweep redlock --faults default --budget 90s --expect safe --require "
                          "no-lost-update",
                          "test redis-fence-atomic --resource unfenced --clients 2 --set lease=3s "
                          "--faults pause --budget 90s --accept pause=1s"));
  EXPECT_THAT(content("lockstep.toml"), HasSubstr("set.lease = \"3s\""));
  EXPECT_EQ(run_json({"test", "--quick"}).at("status"), "pass");
}

TEST_F(OldChecks, KeepBothSidesOfAFaultThatHadOneName) {
  file(old_checks_file, R"({"checks": [{"name": "a", "lock": "redlock", "faults": ["crash"]}]})");
  lockstep_with({"init"});
  EXPECT_THAT(commands_in(), Contains(HasSubstr("--faults client-crash --faults server-restart")));
}

TEST_F(OldChecks, StillRunTheFailuresInTheirCorpus) {
  file(old_checks_file, R"({"checks": [{"name": "a", "lock": "redis-setpx", "expect": "safe"}]})");
  fs::create_directories("corpus/a");
  fs::copy(LOCKSTEP_SOURCE_DIR "/tests/released/98c6f62/failure.1.toml", "corpus/a");
  lockstep_with({"init"});
  ASSERT_THAT(commands_in(), Contains("run corpus/a/failure.1.toml"));
  EXPECT_EQ(lockstep_with({"run", "corpus/a/failure.1.toml"}).code, ExitCode::violation);
}

TEST_F(OldChecks, LoseNothingWithoutANote) {
  file(old_checks_file, R"({"owner": "x", "checks": [{"name": "a", "lock": "mine", "tries": 2}]})");
  const std::vector<std::string> notes = notes_of_conversion();
  for (const char* lost : {"\"owner\"", "\"tries\"", "\"mine\""})
    EXPECT_THAT(notes, Contains(HasSubstr(lost)));
}

TEST_F(OldChecks, AreRefusedWithoutALockAndNothingIsWritten) {
  for (const char* text : {"{", "{}", R"({"checks": [1]})", R"({"checks": [{"name": "a"}]})"}) {
    file(old_checks_file, text);
    EXPECT_EQ(lockstep_with({"init"}).code, ExitCode::bad_file) << text;
    EXPECT_THAT(names(), ElementsAre(old_checks_file));
  }
}

}  // namespace
}  // namespace lockstep
