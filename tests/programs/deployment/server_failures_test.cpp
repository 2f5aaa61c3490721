// Servers that abort, cannot restart, repeat a token, or never stop talking to each other.
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

const std::string idle_client = R"(
[app]
replicas = 1
command = """while :; do echo '{"holds": "job"}'; echo '{"releases": "job"}'; sleep 1; done"""
)";

class ServerFailures : public Deployments {
 protected:
  /// Two servers run the code, and the first one crashes once.
  std::string after_crash(const std::string& code) const {
    file("app/server.py",
         "import os, socket, sys, time\nname = os.environ['LOCKSTEP_NODE']\n"
         "mark = os.environ['LOCKSTEP_DATA'] + '/ran'\n"
         "restarted = os.path.exists(mark)\nopen(mark, 'w').close()\n" +
             code + "\ntime.sleep(999)\n");
    const std::string app = file("app/lockstep.toml",
                                 "duration = \"3s\"\n[services.db]\nreplicas = 2\ncommand = "
                                 "\"/usr/bin/python3 -S server.py\"\n" +
                                     idle_client);
    lockstep_with({"run", app, "-o", path("calm")});
    return said_by({"run", file("app/crash.toml",
                                content(path("calm/scenario.toml")) +
                                    "\n[[faults]]\nkind = \"crash\"\ntargets = [\"db-1\"]\nstep = "
                                    "\"ready\"\nafter = \"1s\"\nlasts = \"1s\"\n")});
  }
};

TEST_F(ServerFailures, AnAbortAfterARestartFailsAlthoughTheNextStartSucceeds) {
  EXPECT_THAT(after_crash("if restarted: os.remove(mark); os.abort()"),
              AllOf(testing::ContainsRegex("^(BUG|RISK) "), HasSubstr("db-1 aborted")));
}

TEST_F(ServerFailures, SLOW_OneExitWithAnErrorIsNoFailure) {
  EXPECT_THAT(after_crash("if restarted: os.remove(mark); sys.exit('no peer yet')"),
              StartsWith("PASS"));
}

TEST_F(ServerFailures, SLOW_AServerThatNeverStartsAgainFails) {
  EXPECT_THAT(after_crash("if restarted: sys.exit('the journal is empty')"),
              AllOf(testing::ContainsRegex("^(BUG|RISK) "), HasSubstr("could not start again"),
                    HasSubstr("the journal is empty")));
}

TEST_F(ServerFailures, SLOW_AnEndlessExchangeOfMessagesEndsTheRun) {
  EXPECT_THAT(after_crash(R"(
wire = socket.socket(type=socket.SOCK_DGRAM)
wire.bind(("", 7000))
if restarted: wire.sendto(b"retry", ("db-2", 7000))
while True: wire.sendto(*wire.recvfrom(99)))"),
              AllOf(testing::ContainsRegex("^(BUG|RISK) "), HasSubstr("messages with db-2")));
}

TEST_F(ServerFailures, TheHoldsThatServersReportAreChecked) {
  EXPECT_THAT(after_crash(R"(print('{"holds": "compaction"}', flush=True))"),
              AllOf(testing::ContainsRegex("^(BUG|RISK) "),
                    HasSubstr("two clients thought they held the lock")));
}

TEST_F(ServerFailures, ATokenThatTwoClientsGetFailsWithoutALogOfTheService) {
  const std::string script = file("app/worker.sh", R"(
[ "$LOCKSTEP_NODE" = client-1 ] || sleep 2
echo '{"holds": "job", "token": 1}'; sleep 0.5; echo '{"releases": "job"}'
)");
  EXPECT_THAT(said_by({"run", script, "-c", "2", "--service", "none"}),
              AllOf(testing::ContainsRegex("^(BUG|RISK) "), HasSubstr("token")));
}

}  // namespace
}  // namespace lockstep
