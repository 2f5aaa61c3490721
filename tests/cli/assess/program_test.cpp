// `lockstep test` on real programs. Each buggy worker differs from a correct one in a few lines.
#include "backends/backend.hpp"
#include "programs/workers/worker_lock.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep {
namespace {

using testing::Contains;
using testing::HasSubstr;

/// A minimal Redis client, so that the workers need no package.
constexpr const char* prelude = R"(
import os, socket, time
redis = socket.create_connection(("redis", 6379)).makefile("rwb", buffering=0)
def call(*words):
    redis.write(b"*%d\r\n" % len(words) + b"".join(
        b"$%d\r\n%s\r\n" % (len(word), word.encode()) for word in words))
    line = redis.readline().strip().decode()
    if line[0] == "-": raise RuntimeError(line)
    if line == "$-1": return None
    return redis.readline().strip().decode() if line[0] == "$" else line[1:]
token = os.urandom(8).hex()
def acquire(): return call("SET", "job", token, "NX", "PX", "4000")
def release():
    call("EVAL", 'if redis.call("get", KEYS[1]) == ARGV[1] then '
         'return redis.call("del", KEYS[1]) end return 0', "1", "job", token)
turns = 4
)";

constexpr const char* main_loop = R"(
for _ in range(turns):
    while not acquire(): time.sleep(0.25)
    print('{"holds": "job"}', flush=True)
    time.sleep(0.5)
    print('{"releases": "job"}', flush=True)
    release()
    time.sleep(0.3)
)";

class TestOfProgram : public ScratchFolder {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    if (!std::filesystem::exists("/usr/bin/python3")) GTEST_SKIP() << "needs Debian's python3";
    if (find_backend(worker_lock) == nullptr) add_worker_lock();
  }

  static nlohmann::json test(const std::string& command) {
    return run_json({"test", command, "--budget", "1h", "--runs", "1"});
  }

  nlohmann::json test_worker(const std::string& changes) const {
    return test("/usr/bin/python3 -S " + file("worker.py", prelude + changes + main_loop));
  }

  static void expect_bug(const nlohmann::json& result, const std::string& id) {
    EXPECT_EQ(result.at("status"), "bug") << result.dump(2);
    EXPECT_THAT(field_of_each(result.at("findings"), "id"), Contains(id)) << result.dump(2);
  }
};

TEST_F(TestOfProgram, ACorrectLeaseIsARiskAndItsLengthIsMeasured) {
  const nlohmann::json result = test_worker("");
  EXPECT_EQ(result.at("status"), "risk") << result.dump(2);
  EXPECT_EQ(result.at("findings").at(0).at("id"), "pause");
  EXPECT_EQ(result.at("lease_ms"), 4000);
}

TEST_F(TestOfProgram, ACheckBeforeTheSetIsABugWithoutFaults) {
  const nlohmann::json result = test_worker(R"(
def acquire(): return call("GET", "job") is None and call("SET", "job", token, "PX", "4000")
)");
  expect_bug(result, "two-holders");
  EXPECT_THAT(field_of_each(result.at("findings").at(0).at("evidence"), "text"),
              Contains(HasSubstr("GET job")));
}

TEST_F(TestOfProgram, AProgramThatLocksOnlyOnceIsCrashedBetweenItsCommands) {
  expect_bug(test_worker(R"(
def acquire(): return call("SETNX", "job", token) == "1" and call("PEXPIRE", "job", "4000")
turns = 1
)"),
             "deadlock");
}

TEST_F(TestOfProgram, AReleaseInTwoCommandsIsABug) {
  expect_bug(test_worker(R"(
def release():
    if call("GET", "job") == token: call("DEL", "job")
)"),
             "two-holders");
}

TEST_F(TestOfProgram, AnErrorWithoutFaultsIsABugWithItsText) {
  const nlohmann::json result = test_worker(R"(
def release(): call("INCR", "job")
)");
  expect_bug(result, "program-error");
  EXPECT_THAT(result.at("findings").dump(), HasSubstr("not an integer"));
}

TEST_F(TestOfProgram, AProgramThatReportsNoHoldIsUnknownAndSaysWhatToPrint) {
  const nlohmann::json result = test(file("worker.sh", "sleep 1\n"));
  EXPECT_EQ(result.at("status"), "unknown");
  EXPECT_THAT(result.at("remedy").get<std::string>(), HasSubstr("\"holds\""));
}

}  // namespace
}  // namespace lockstep
