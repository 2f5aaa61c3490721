// `lockstep test` on real programs. Each buggy worker differs from a correct one in a few lines.
#include "programs/deployment/worker_lock.hpp"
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
    print('{"wants": "job"}', flush=True)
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
    add_worker_lock();
  }

  /// Every single fault is tried once, however few `runs` are asked for.
  static nlohmann::json test(const std::string& command, const std::string& runs = "1") {
    return run_json({"test", command, "--budget", "1h", "--runs", runs});
  }

  nlohmann::json test_worker(const std::string& changes, const std::string& runs = "1") const {
    return test("/usr/bin/python3 -S " + file("worker.py", prelude + changes + main_loop), runs);
  }

  static std::vector<std::string> causes_of(const nlohmann::json& result) {
    return field_of_each(result.at("findings"), "cause");
  }

  static void expect_bug(const nlohmann::json& result, const std::string& id) {
    EXPECT_EQ(result.at("status"), "bug") << result.dump(2);
    EXPECT_THAT(field_of_each(result.at("findings"), "id"), Contains(id)) << result.dump(2);
  }
};

TEST_F(TestOfProgram, SLOW_LostStateIsARiskAlthoughWaitersExitWhileRedisIsDown) {
  if (!std::filesystem::exists("/usr/lib/python3/dist-packages/redis"))
    GTEST_SKIP() << "needs Debian's python3-redis";
  const std::string worker = "/usr/bin/python3 " LOCKSTEP_SOURCE_DIR "/examples/workers/worker.py";
  const nlohmann::json result =
      run_json({"test", worker, "--faults", "state-loss", "--findings", "none"});
  EXPECT_THAT(field_of_each(result.at("findings"), "id"), Contains("state-loss")) << result.dump(2);
}

TEST_F(TestOfProgram, SLOW_AWholeTestHasStormsAndListsTheLinesThatNeverRan) {
  const std::string unused = "def unused():\n    return 1\n";
  const std::string worker = file("worker.py", unused + prelude + main_loop);
  const Ran ran = lockstep_with({"test", "/usr/bin/python3 " + worker, "--findings", "none"});
  EXPECT_THAT(ran.out, testing::ContainsRegex("Storms +[1-8] runs"));
  EXPECT_THAT(ran.out, testing::ContainsRegex("Never ran[^:]*worker.py:2[ \n]+\\(measured"));
}

TEST_F(TestOfProgram, SLOW_TheLinesOfANodeProgramThatNeverRanAreListed) {
  if (!std::filesystem::exists("/usr/bin/node")) GTEST_SKIP() << "needs Debian's nodejs";
  const std::string worker = file("worker.js", R"(function unused() {
  return 1;
}
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const call = (command) => new Promise((resolve) => {
  const link = require("net").connect(6379, "redis", () => link.write(command + "\r\n"));
  link.on("data", (reply) => link.end(() => resolve(String(reply)))).on("error", resolve);
});
(async () => {
  for (;; await sleep(500)) {
    if (await call("SET job taken NX PX 2000") !== "+OK\r\n") continue;
    console.log('{"holds": "job"}');
    await sleep(100);
    console.log('{"releases": "job"}');
  }
})();
)");
  const Ran ran = lockstep_with({"test", "/usr/bin/node " + worker, "--findings", "none"});
  EXPECT_THAT(ran.out, testing::ContainsRegex("Never ran[^:]*worker.js:1-2[ \n]+\\(measured"));
}

TEST_F(TestOfProgram, SLOW_EachKindOfMessageBetweenPeersOnTcpIsDelayedAndReset) {
  const std::string peer = "/usr/bin/python3 " LOCKSTEP_SOURCE_DIR
                           "/tests/accuracy/more-algorithms/carvalho-roucairol/peer.py right";
  const Ran ran = lockstep_with({"test", peer, "--service", "none", "--quick", "--findings", "none",
                                 "--faults", "connection-reset,message-delay"});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.out;
  EXPECT_THAT(
      ran.out,
      testing::ContainsRegex(
          "\"type request\"[ \n]+were[ \n]+lost[ \n]+in[ \n]+a[ \n]+reset[ \n]+and[ \n]+delayed"));
}

TEST_F(TestOfProgram, SLOW_PeersThatNeedEachOthersVotesAreNotStoppedToLookForStarvation) {
  const std::string peer = file("peer.py", R"(
import os, select, socket, time
peers = os.environ["LOCKSTEP_PEERS"].split(",")
link = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
link.bind(("", 7000))
def serve(seconds, answer):
    end, replies = time.monotonic() + seconds, set()
    while select.select([link], [], [], max(end - time.monotonic(), 0))[0]:
        data, sender = link.recvfrom(99)
        if data == b"ask": link.sendto(answer, sender)
        elif data == b"grant": replies.add(sender)
    return replies
while True:
    serve(0.1 + os.urandom(1)[0] / 500, b"grant")
    print('{"wants": "job"}', flush=True)
    for one in peers: link.sendto(b"ask", (one, 7000))
    if len(serve(0.05, b"busy")) < len(peers):
        print('{"failed": "job"}', flush=True)
        continue
    print('{"holds": "job"}', flush=True)
    serve(1, b"busy")
    print('{"releases": "job"}', flush=True)
)");
  const nlohmann::json result =
      run_json({"test", "/usr/bin/python3 -S " + peer, "--service", "none", "--faults", "none",
                "--runs", "1", "--findings", "none"});
  EXPECT_EQ(result.at("status"), "pass") << result.dump(2);
}

TEST_F(TestOfProgram, SLOW_ACorrectLeaseIsARiskAndItsLengthIsMeasured) {
  const nlohmann::json result = test_worker("");
  EXPECT_EQ(result.at("status"), "risk") << result.dump(2);
  EXPECT_EQ(result.at("findings").at(0).at("id"), "pause");
  EXPECT_EQ(result.at("lease_ms"), 4000);
  EXPECT_NEAR(result.at("findings").at(0).at("margin").at("safe").get<double>(), 3.5e9, 0.35e9);
  EXPECT_THAT(result.at("tested").get<std::vector<std::string>>(), Contains("clock-drift"));
}

TEST_F(TestOfProgram, ACheckBeforeTheSetIsABugWithoutFaults) {
  const nlohmann::json result = test_worker(R"(
def acquire(): return call("GET", "job") is None and call("SET", "job", token, "PX", "4000")
)");
  expect_bug(result, "two-holders");
  EXPECT_THAT(field_of_each(result.at("findings").at(0).at("evidence"), "text"),
              Contains(HasSubstr("GET job")));
}

TEST_F(TestOfProgram, SLOW_AProgramThatLocksOnlyOnceIsCrashedBetweenItsCommands) {
  expect_bug(test_worker(R"(
def acquire(): return call("SETNX", "job", token) == "1" and call("PEXPIRE", "job", "4000")
turns = 1
)"),
             "stuck-lock");
}

TEST_F(TestOfProgram, SLOW_AReleaseInTwoCommandsIsABug) {
  expect_bug(test_worker(R"(
def release():
    if call("GET", "job") == token: call("DEL", "job")
)"),
             "foreign-release");
}

TEST_F(TestOfProgram, SLOW_TheSavedRunOfAForeignReleaseFails) {
  const std::string worker = file("worker.py", prelude + std::string(R"(
def release():
    if call("GET", "job") == token: call("DEL", "job")
)") + main_loop);
  lockstep_with({"test", "/usr/bin/python3 -S " + worker, "--runs", "1", "-o", path("out")});
  EXPECT_EQ(lockstep_with({"run", path("out/finding.foreign-release.toml")}).code,
            ExitCode::violation);
}

TEST_F(TestOfProgram, SLOW_AnErrorWithoutFaultsIsABugWithItsText) {
  const nlohmann::json result = test_worker(R"(
def release(): call("INCR", "job")
)");
  expect_bug(result, "program-error");
  EXPECT_THAT(result.at("findings").dump(), HasSubstr("not an integer"));
}

TEST_F(TestOfProgram, SLOW_AScriptThatIsNeverLoadedAgainIsABug) {
  const nlohmann::json result = test_worker(R"(
sha = call("SCRIPT", "LOAD", 'return redis.call("set", "job", ARGV[1], "NX", "PX", 4000)')
def acquire():
    try: return call("EVALSHA", sha, "0", token)
    except RuntimeError: return None
)");
  expect_bug(result, "stuck-lock");
  EXPECT_THAT(causes_of(result), Contains(HasSubstr("NOSCRIPT")));
}

TEST_F(TestOfProgram, ALockFileThatIsDeletedAfterUseIsABug) {
  const nlohmann::json result = test_worker(R"(
import fcntl
def acquire():
    global held
    held = os.open("/dev/shm/shared/job.lock", os.O_CREAT | os.O_RDWR)
    try: return not fcntl.flock(held, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError: os.close(held)
def release():
    os.close(held)
    try: os.unlink("/dev/shm/shared/job.lock")
    except OSError: pass
)");
  expect_bug(result, "two-holders");
  EXPECT_THAT(causes_of(result), Contains(HasSubstr("deleted job.lock")));
}

TEST_F(TestOfProgram, SLOW_TwoWaitersThatRemoveTheSameStaleLockAreABug) {
  const std::string changes = R"(
path = "/dev/shm/shared/job.lock"
def acquire():
    try: return not os.mkdir(path)
    except OSError: pass
    try:
        if time.time() - os.stat(path).st_mtime < 4: return False
        os.rmdir(path)
    except OSError: pass
    return acquire()
def release():
    try: os.rmdir(path)
    except OSError: pass
)";
  expect_bug(test_worker(changes, "40"), "two-holders");
}

TEST_F(TestOfProgram, SLOW_ARowThatTwoClientsInsertIsFoundAlthoughTheyRetryRarely) {
  // A database whose lock is unusable once its table has two rows. It speaks enough of PostgreSQL's
  // protocol to be decoded.
  const std::string database = file("db.py", R"py(#!/usr/bin/python3 -S
import select, socket
listener = socket.create_server(("", 5432))
peers, rows, owner = [], 0, None
def message(kind, body): return kind + (len(body) + 4).to_bytes(4, "big") + body
ready = message(b"Z", b"I")
while True:
    for peer in select.select([listener] + peers, [], [])[0]:
        if peer is listener:
            peers.append(listener.accept()[0])
            continue
        try: request = peer.recv(99)
        except OSError: request = b""
        if request.startswith(b"\0"):
            peer.send(message(b"R", bytes(4)) + ready)
            continue
        verb = request[5:].split(b" ")[0]
        reply = b"UPDATE 0"
        if verb == b"SELECT": reply = b"SELECT %d" % rows
        elif verb == b"INSERT": rows, reply = rows + 1, b"INSERT 0 1"
        elif verb == b"UPDATE" and owner is None and rows == 1: owner, reply = peer, b"UPDATE 1"
        elif verb != b"UPDATE" and owner is peer: owner = None
        if verb: peer.send(message(b"C", reply + b"\0") + ready)
        else: peers.remove(peer)
)py");
  std::filesystem::permissions(database, std::filesystem::perms::owner_all);
  const std::string worker = file("worker.py", R"py(
import os, socket, time
time.sleep(1 if socket.gethostname() == "client-1" else 3)
db = socket.create_connection(("db", 5432))
db.send(b"\0\0\0\x10\0\3\0\0user\0u\0\0")
db.recv(99)
def sql(text):
    db.send(b"Q" + (len(text) + 5).to_bytes(4, "big") + text + b"\0")
    return db.recv(99)[5:].split(b"\0")[0]
while True:
    print('{"wants": "job"}', flush=True)
    if sql(b"SELECT * FROM locks") == b"SELECT 0": sql(b"INSERT INTO locks VALUES (0)")
    if sql(b"UPDATE locks SET taken = 1") == b"UPDATE 1": break
    print('{"failed": "job"} already locked', flush=True)
    time.sleep(2)
print('{"holds": "job"}', flush=True)
time.sleep(5)
print('{"releases": "job"}', flush=True)
sql(b"COMMIT")
)py");
  const nlohmann::json result = run_json({"test", "/usr/bin/python3 -S " + worker, "--service",
                                          database, "--budget", "1h", "--runs", "1"});
  expect_bug(result, "stuck-lock");
  EXPECT_THAT(causes_of(result), Contains(HasSubstr("already locked")));
}

TEST_F(TestOfProgram, AProgramThatReportsNoHoldIsUnknownAndSaysWhatToPrint) {
  const nlohmann::json result = test(file("worker.sh", "sleep 1\n"));
  EXPECT_EQ(result.at("status"), "unknown");
  EXPECT_THAT(result.at("remedy").get<std::string>(), HasSubstr("lines to print"));
}

}  // namespace
}  // namespace lockstep
