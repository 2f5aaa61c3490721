// Findings that `lockstep test` saves, and what later tests in this or another checkout make of
// them.
#include <cstdlib>

#include "engine/saved/finding_files.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// With two commands, a crash between them leaves a lock that never expires.
std::string worker_that_acquires_by(const std::string& acquire) {
  return R"(#!/usr/bin/python3 -S
import socket, time
redis = socket.create_connection(("redis", 6379)).makefile("rwb", buffering=0)
def call(command):
    redis.write(command.encode() + b"\r\n")
    return redis.readline().strip() in (b"+OK", b":1")
for _ in range(4):
    print('{"wants": "job"}', flush=True)
    while not ()" +
         acquire + R"(): time.sleep(1)
    print('{"holds": "job"}', flush=True)
    time.sleep(0.2)
    print('{"releases": "job"}', flush=True)
    call("DEL job")
    time.sleep(0.3)
)";
}

const std::string in_two_steps = R"(call("SETNX job 1") and call("PEXPIRE job 4000"))";

class SavedFindings : public ScratchFolder {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    deployment::add_deployment_lock();
    fs::create_directory(path("first"));
    fs::current_path(path("first"));
    file("first/worker.py", worker_that_acquires_by(in_two_steps));
    // A version manager's python3 is a script that takes far longer to start than the worker.
    ::setenv("PATH", ("/usr/bin:" + search_path_).c_str(), 1);
  }
  void TearDown() override {
    fs::current_path(before_);
    ::setenv("PATH", search_path_.c_str(), 1);
  }

  static nlohmann::json test_crashes(const std::string& target = "./worker.py") {
    return run_json({"test", target, "--quick", "--faults", "client-crash"});
  }

  /// Moves away from the first checkout, which keeps its bug.
  void copy_checkout() const {
    fs::copy(path("first"), path("second"), fs::copy_options::recursive);
    fs::current_path(path(""));
  }

 private:
  fs::path before_ = fs::current_path();
  std::string search_path_ = std::getenv("PATH");
};

TEST_F(SavedFindings, AreSavedOnceWithoutAPathOfThisMachineAndAreTriedByTheNextTest) {
  const nlohmann::json first = test_crashes();
  ASSERT_EQ(first.at("status"), "bug") << first.dump(2);
  EXPECT_EQ(first.at("findings")[0].at("reproduce"), "lockstep test lockstep-findings/stuck-lock");
  EXPECT_THAT(names("first/lockstep-findings/stuck-lock"),
              ElementsAre("finding.json", "scenario.toml"));
  const std::string saved = content("lockstep-findings/stuck-lock/scenario.toml");
  EXPECT_THAT(saved, Not(HasSubstr(path(""))));
  const auto notes = nlohmann::json::parse(content("lockstep-findings/stuck-lock/finding.json"));
  EXPECT_TRUE(notes.at("versions").contains("python3")) << notes.dump(2);

  const nlohmann::json second = run_json({"test", "./worker.py", "--faults", "client-crash"});
  EXPECT_THAT(field_of_each(second.at("saved_findings"), "result"), ElementsAre("fails"));
  EXPECT_THAT(names("first/lockstep-findings"), ElementsAre("stuck-lock"));
  EXPECT_EQ(content("lockstep-findings/stuck-lock/scenario.toml"), saved);
}

TEST_F(SavedFindings, SLOW_RunTheCheckoutThatContainsThemAndPassOnceItIsFixed) {
  ASSERT_EQ(test_crashes().at("status"), "bug");
  copy_checkout();
  const std::string finding = "second/lockstep-findings/stuck-lock";
  file("second/worker.py", worker_that_acquires_by("time.sleep(0.013) or " + in_two_steps));
  const Ran edited = lockstep_with({"test", finding});
  EXPECT_EQ(edited.code, ExitCode::violation) << edited.out;
  EXPECT_THAT(edited.err, HasSubstr("the programs run in " + path("second")));

  file("second/worker.py",
       worker_that_acquires_by(R"(call("SET job 1 NX PX 4000") and call("PEXPIRE job 4000"))"));
  const nlohmann::json fixed = run_json({"test", finding});
  EXPECT_NE(fixed.at("status"), "bug") << fixed.dump(2);
  EXPECT_EQ(lockstep_with({"test", "first/lockstep-findings"}).code, ExitCode::violation);
}

TEST_F(SavedFindings, SLOW_SayThatTheirFaultIsNoLongerReachedAndWhichVersionChanged) {
  ASSERT_EQ(test_crashes().at("status"), "bug");
  file("first/worker.py", worker_that_acquires_by(R"(call("SET job 1 NX PX 4000"))"));
  auto notes = nlohmann::json::parse(content("lockstep-findings/stuck-lock/finding.json"));
  notes["versions"]["lockstep"] = "0.0.1";
  file("first/lockstep-findings/stuck-lock/finding.json", notes.dump());

  const nlohmann::json alone = run_json({"test", "lockstep-findings/stuck-lock"});
  EXPECT_EQ(alone.at("status"), "pass");
  EXPECT_GT(alone.at("coverage").at("made_trials"), 0);
  EXPECT_THAT(alone.at("saved_findings").at(0).at("text").get<std::string>(),
              testing::AllOf(HasSubstr("no longer reach its fault"), HasSubstr("was 0.0.1")));
}

TEST_F(SavedFindings, SLOW_OfAProjectUseItsFileFromAnyDirectory) {
  file("first/lockstep.toml", "[test]\ntarget = './worker.py'\n");
  fs::current_path(path(""));
  ASSERT_EQ(test_crashes("first").at("status"), "bug");
  EXPECT_THAT(names("first/lockstep-findings"), ElementsAre("stuck-lock"));
  file("first/other.py", worker_that_acquires_by(R"(call("SET job 1 NX PX 4000"))"));
  file("first/lockstep.toml", "[test]\ntarget = './other.py'\n");
  EXPECT_NE(run_json({"test", "first/lockstep-findings/stuck-lock"}).at("status"), "bug");
}

TEST_F(SavedFindings, SLOW_ThatAreUnreadableAreNamedAndKept) {
  fs::create_directories("lockstep-findings/stuck-lock");
  file("first/lockstep-findings/stuck-lock/finding.json", "<<<<<<< HEAD");
  const nlohmann::json result = test_crashes();
  EXPECT_THAT(result.at("gaps").dump(), HasSubstr("lockstep-findings/stuck-lock was not tested"));
  EXPECT_THAT(names("first/lockstep-findings"), ElementsAre("stuck-lock", "stuck-lock-2"));
  EXPECT_EQ(lockstep_with({"test", "lockstep-findings/stuck-lock"}).code, ExitCode::bad_file);
}

TEST_F(SavedFindings, SLOW_ThatAreDamagedForbidAPass) {
  file("first/worker.py", worker_that_acquires_by(R"(call("SET job 1 NX PX 4000"))"));
  const auto status = [] { return run_json({"test", "./worker.py", "-f", "none"}).at("status"); };
  ASSERT_EQ(status(), "pass");
  fs::create_directories("lockstep-findings/stuck-lock");
  file("first/lockstep-findings/stuck-lock/scenario.toml", "<<<<<<< HEAD");
  EXPECT_EQ(status(), "unknown");
  file("first/lockstep-findings/stuck-lock/finding.json",
       finding_json({.id = "stuck-lock", .is_bug = true, .target = "python3 worker.py"}));
  EXPECT_EQ(status(), "unknown");
}

TEST_F(SavedFindings, SLOW_RunWithAnySpellingFromAnyDirectoryAndWithAnyFaults) {
  ASSERT_EQ(test_crashes().at("status"), "bug");
  EXPECT_EQ(run_json({"test", "python3 -S worker.py", "-f", "none"}).at("status"), "bug");
  fs::current_path(path(""));
  EXPECT_EQ(run_json({"test", "first/worker.py", "-f", "none"}).at("status"), "bug");
  EXPECT_THAT(names(""), ElementsAre("first"));
}

TEST_F(SavedFindings, SLOW_ThatPassInAnUnchangedProjectAreSearchedForAndGiveUnknown) {
  file("first/worker.py", worker_that_acquires_by("call(open('../outside').read()) and "
                                                  "call('PEXPIRE job 4000')"));
  file("outside", "SETNX job 1");
  ASSERT_EQ(test_crashes().at("status"), "bug");
  file("outside", "SET job 1 NX PX 4000");
  const nlohmann::json lapsed = run_json({"test", "./worker.py", "-f", "none"});
  EXPECT_EQ(lapsed.at("status"), "unknown");
  EXPECT_GT(lapsed.at("runs"), 8);
  EXPECT_EQ(run_json({"test", "lockstep-findings"}).at("status"), "unknown");
  file("first/worker.py", content("worker.py") + "# The fix is outside.\n");
  EXPECT_EQ(run_json({"test", "./worker.py", "-f", "none"}).at("status"), "pass");
}

TEST_F(SavedFindings, SLOW_OfShardsAreSavedOnceByTheMerge) {
  for (const std::string shard : {"1", "2"}) {
    lockstep_with({"test", "./worker.py", "--quick", "--faults", "client-crash", "--shard",
                   shard + "/2", "-o", "../shard-" + shard});
  }
  EXPECT_THAT(names("first"), ElementsAre("worker.py"));
  for (int merges = 0; merges < 2; ++merges) {
    const nlohmann::json merged = run_json({"merge", "../all", "../shard-1", "../shard-2"});
    EXPECT_EQ(merged.at("findings").at(0).at("saved"), "lockstep-findings/stuck-lock");
    EXPECT_THAT(names("first/lockstep-findings"), ElementsAre("stuck-lock"));
  }
  EXPECT_EQ(lockstep_with({"test", "lockstep-findings"}).code, ExitCode::violation);
}

TEST_F(SavedFindings, SLOW_AreNotSavedForABuiltInLockOrIfTheUserDeclines) {
  run_json({"test", "redis-setpx-del", "--quick"});
  run_json({"test", "./worker.py", "--quick", "--faults", "client-crash", "--findings", "none"});
  EXPECT_THAT(names("first"), ElementsAre("worker.py"));
}

}  // namespace
}  // namespace lockstep
