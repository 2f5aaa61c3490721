// Disk errors, torn writes, membership changes and datagrams, with real servers.
#include "programs/deployment/cluster/log_patterns.hpp"
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class DeeperClusterFaults : public Deployments {
 protected:
  /// Two servers run the code. `keys` continue their table.
  std::string cluster(const std::string& code, const std::string& keys = "") const {
    file("app/server.py",
         "import errno, os, socket, sys, time\nname = os.environ['LOCKSTEP_NODE']\n"
         "path = os.environ['LOCKSTEP_DATA'] + '/log'\nprint('up', flush=True)\n" +
             code + "\ntime.sleep(999)\n");
    return file("app/lockstep.toml", R"(duration = "4s"
[services.db]
replicas = 2
command = "/usr/bin/python3 -S server.py"
ready.says = "up"
failover = "1s"
)" + keys + R"(
[app]
replicas = 1
command = """while :; do echo '{"holds": "job"}'; echo '{"releases": "job"}'; sleep 2; done"""
)");
  }

  /// The fault hits db-1 for a second. `more` continues its table.
  std::string with_fault(const std::string& app, const std::string& kind,
                         const std::string& more = "") const {
    lockstep_with({"run", app, "-o", path("calm")});
    return file("app/fault.toml", content(path("calm/scenario.toml")) + "\n[[faults]]\nkind = \"" +
                                      kind + "\"\ntargets = [\"db-1\"]\nstep = \"ready\"\n" +
                                      "after = \"1s\"\nlasts = \"1s\"\n" + more);
  }

  /// What db-1 printed in a run of the scenario.
  std::string log_of(const std::string& scenario) const {
    lockstep_with({"run", scenario, "-o", path("out")});
    std::string log;
    for (const auto& entry : std::filesystem::directory_iterator(path("out"))) {
      const std::string name = entry.path().filename();
      if (name.ends_with("db-1.log")) log += content(entry.path());
    }
    return log;
  }
};

const std::string appending_server = R"(
fd = os.open(path, os.O_WRONLY | os.O_CREAT)
def attempt(what, call):
    try: call()
    except OSError as error: print(what, errno.errorcode[error.errno], flush=True)
while True:
    attempt("append", lambda: os.write(fd, b"x"))
    attempt("overwrite", lambda: os.pwrite(fd, b"y", 0))
    attempt("sync", lambda: os.fsync(fd))
    time.sleep(0.4))";

TEST_F(DeeperClusterFaults, ADiskErrorFailsOnlySyncs) {
  EXPECT_THAT(log_of(with_fault(cluster(appending_server), "disk-error")),
              AllOf(HasSubstr("sync EIO"), Not(HasSubstr("append")), Not(HasSubstr("overwrite"))));
}

TEST_F(DeeperClusterFaults, SLOW_ATestFindsAnIgnoredErrorThatOneHealthyDiskWouldHide) {
  // A server leads a term once the other has voted for it. Both ignore a failed sync.
  const std::string app = cluster(R"(
import random
term = int(open(path).read()) if os.path.exists(path) else 0
other = ("db-2" if name == "db-1" else "db-1", 7000)
wire = socket.socket(type=socket.SOCK_DGRAM)
wire.bind(("", 7000))
def store(new):
    global term
    term = new
    try:
        with open(path + ".new", "w") as file:
            file.write(str(term)); file.flush(); os.fsync(file.fileno())
        os.rename(path + ".new", path)
        os.fsync(os.open(os.path.dirname(path), os.O_RDONLY))
    except OSError: pass
while True:
    wire.settimeout(random.uniform(0.05, 0.2))
    try: kind, number = wire.recv(99).split()
    except OSError:
        store(term + 1); wire.sendto(b"ask %d" % term, other); continue
    if kind == b"yes": print('{"leads": "main", "term": %d}' % int(number), flush=True)
    elif int(number) > term: store(int(number)); wire.sendto(b"yes " + number, other))");
  EXPECT_THAT(said_by({"test", app, "--faults", "disk-error", "--findings", "none"}),
              AllOf(StartsWith("BUG"), HasSubstr("two servers led")));
}

TEST_F(DeeperClusterFaults, AFullDiskFailsOnlyWritesThatGrowAFile) {
  EXPECT_THAT(
      log_of(with_fault(cluster(appending_server), "disk-error", "detail = \"full\"\n")),
      AllOf(HasSubstr("append ENOSPC"), Not(HasSubstr("sync")), Not(HasSubstr("overwrite"))));
}

TEST_F(DeeperClusterFaults, AServerMayAbortAfterADiskError) {
  const std::string app = cluster(R"(
fd = os.open(path, os.O_WRONLY | os.O_CREAT)
while True:
    try: os.fsync(fd)
    except OSError: os.abort()
    time.sleep(0.4))");
  EXPECT_THAT(said_by({"run", with_fault(app, "disk-error")}), StartsWith("PASS"));
}

TEST_F(DeeperClusterFaults, ATornWriteMixesWholeSectorsAndRepeatsExactly) {
  const std::string app = cluster(R"(
if os.path.exists(path):
    data = open(path, "rb").read()
    sectors = [data[at:at + 512].decode() for at in range(0, 16384, 512)]
    print("kinds", sorted({"".join(set(sector)) for sector in sectors}))
    print("sectors", data[::512].decode(), flush=True)
else:
    fd = os.open(path, os.O_WRONLY | os.O_CREAT)
    os.write(fd, b"o" * 16384); os.fsync(fd); os.pwrite(fd, b"n" * 16384, 0))");
  EXPECT_THAT(log_of(with_fault(app, "power-loss")), HasSubstr("kinds ['o']"));
  const std::string torn = with_fault(app, "power-loss", "detail = \"torn\"\n");
  const std::string log = log_of(torn);
  EXPECT_THAT(log, HasSubstr("kinds ['n', 'o']"));
  EXPECT_EQ(log_of(torn), log);
}

const std::string listening_server = R"(
wire = socket.socket(type=socket.SOCK_DGRAM)
wire.bind(("", 7000))
while True: print("got", wire.recv(99).decode(), flush=True))";

std::string membership_keys(const std::string& add) {
  return "membership.remove = \"bash -c 'printf remove-{name} >/dev/udp/db-1/7000'\"\n"
         "membership.add = \"" +
         add + "\"\n";
}

TEST_F(DeeperClusterFaults, AMembershipChangeRunsBothCommandsInOrder) {
  const std::string app =
      cluster(listening_server, membership_keys("bash -c 'printf add-{name} >/dev/udp/db-1/7000'"));
  const std::string log = log_of(with_fault(app, "membership"));
  EXPECT_THAT(log, HasSubstr("got add-db-1"));
  EXPECT_LT(log.find("got remove-db-1"), log.find("got add-db-1"));
}

TEST_F(DeeperClusterFaults, AMembershipCommandThatNeverSucceedsMakesTheRunUnknown) {
  const std::string app = cluster("", membership_keys("echo no quorum >&2; exit 1"));
  EXPECT_THAT(said_by({"run", with_fault(app, "membership")}),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("membership.add for db-1 exited with code 1"),
                    HasSubstr("no quorum")));
}

TEST_F(DeeperClusterFaults, AMembershipChangeNeedsItsCommands) {
  EXPECT_THAT(said_by({"run", with_fault(cluster(""), "membership")}),
              HasSubstr("a cluster with the key \"membership\""));
}

/// db-1 aborts if it gets one of db-2's numbered datagrams twice.
const std::string counting_server = R"(
wire = socket.socket(type=socket.SOCK_DGRAM)
wire.bind(("", 7000))
last = None
for number in range(9999):
    if name == "db-2":
        wire.sendto(b"%d" % number, ("db-1", 7000)); time.sleep(0.1)
    else:
        before, last = last, wire.recv(99)
        if before == last: os.abort())";

TEST_F(DeeperClusterFaults, SLOW_ATestDuplicatesTheDatagramsOfServersThatSendAny) {
  EXPECT_THAT(said_by({"test", cluster(counting_server), "--faults", "duplicate", "--quick",
                       "--findings", "none"}),
              AllOf(StartsWith("BUG"), HasSubstr("db-1 aborted"), HasSubstr("arrived twice")));
}

TEST_F(DeeperClusterFaults, SLOW_AFloodOfMessagesEndsTheRunWithoutAVerdict) {
  const std::string app = cluster(R"(
wire = socket.socket(type=socket.SOCK_DGRAM)
wire.bind(("", 7000))
time.sleep(1)
while name == "db-2":
    for _ in range(1000): wire.sendto(b"again", ("db-1", 7000))
    time.sleep(0.01))");
  EXPECT_THAT(said_by({"run", app}),
              AllOf(StartsWith("UNKNOWN"), HasSubstr("db-1 and db-2 exchanged 60000 messages")));
}

TEST_F(DeeperClusterFaults, SLOW_ClientsArePartitionedFromAClusterOnRequest) {
  const std::string app = cluster(R"(
listener = socket.create_server(("", 7000))
while True: listener.accept()[0].recv(9))");
  file("app/client.py", R"(import socket, time
while True:
    socket.create_connection(("db-1", 7000)).send(b"acquire")
    print('{"holds": "job"}\n{"releases": "job"}', flush=True)
    time.sleep(1))");
  const std::string text = content(app);
  file("app/lockstep.toml",
       text.substr(0, text.rfind("command")) + "command = '/usr/bin/python3 -S client.py'\n");
  EXPECT_THAT(said_by({"test", app, "--faults", "partition", "--findings", "none", "--json"}),
              HasSubstr("\"partition\""));
}

TEST_F(DeeperClusterFaults, SLOW_ALongerSearchHasTheSameResultWithAnyNumberOfThreads) {
  const std::string app = cluster("");
  const auto result_with = [&](const std::string& threads) {
    const std::string text = lockstep_with({"test", app, "--faults", "client-crash", "--runs", "20",
                                            "-j", threads, "--findings", "none", "-v"})
                                 .out;
    return text.substr(0, text.rfind(" runs"));
  };
  const std::string result = result_with("1");
  EXPECT_THAT(result, HasSubstr("contention, client-crash"));
  EXPECT_EQ(result_with("2"), result);
}

TEST(LogPatterns, IgnoreWordsWithDigits) {
  using deployment::pattern_of_line;
  EXPECT_EQ(pattern_of_line("12:01:07 8e9e05c5 became leader at term 2"),
            pattern_of_line("12:44:19 91bc3c39 became leader at term 17"));
  EXPECT_NE(pattern_of_line("became leader at term 2"),
            pattern_of_line("became follower at term 2"));
}

TEST(LogPatterns, ShowANewOrderOfKnownLines) {
  deployment::LogPatterns patterns;
  for (const char* line : {"follower", "candidate", "leader"}) patterns.add(NodeId{}, line);
  const std::size_t known = patterns.all().size();
  patterns.add(NodeId{}, "follower");
  EXPECT_EQ(patterns.all().size(), known + 1);
}

}  // namespace
}  // namespace lockstep
