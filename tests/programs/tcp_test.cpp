// TCP between nodes, in the cases that the conformance test cannot set up on the real kernel.
#include <gmock/gmock.h>

#include "tests/programs/python.hpp"

namespace lockstep::programs {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr const char* quick_keepalive = R"(
for name, value in (socket.TCP_KEEPIDLE, 5), (socket.TCP_KEEPINTVL, 2), (socket.TCP_KEEPCNT, 3):
    s.setsockopt(socket.IPPROTO_TCP, name, value)
s.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
)";

/// A client connects at 1 s, runs `code` on its socket `s`, and prints how and when its next read
/// ends. The server prints the same for its end.
struct Connected : Cluster {
  explicit Connected(const std::string& code)
      : server(add_python(*this, "server", std::string(R"(
s = socket.create_server(("", 7000)).accept()[0]
time.sleep(3000))") + report_end)),
        client(add_python(*this, "client", R"(
time.sleep(1)
s = socket.create_connection(("server", 7000))
)" + code + report_end + "time.sleep(9999)")) {}

  void partition(Duration from, Duration to) {
    for (const auto& [one, other] : {std::pair(&server, &client), std::pair(&client, &server)}) {
      world.call_at(WorldTime(from), [this, a = one->id(), b = other->id()] { world.cut(a, b); });
      world.call_at(WorldTime(to), [this, a = one->id(), b = other->id()] { world.mend(a, b); });
    }
  }
  std::vector<std::string> client_output() {
    world.run_until(WorldTime(4000s));
    return output["client"];
  }

  static constexpr const char* report_end = R"(
try:
    while s.recv(9): pass
    print("closed", now())
except OSError as error: print(error.strerror, now())
)";
  sim::Node& server;
  sim::Node& client;
};

using Tcp = PythonNodes;

TEST_F(Tcp, KeepaliveEndsAConnectionAfterTheIdleTimeAndAllProbes) {
  Connected nodes(quick_keepalive);
  nodes.partition(2s, 100s);
  EXPECT_THAT(nodes.client_output(), ElementsAre("Connection timed out 12"));
  EXPECT_THAT(nodes.output["server"], IsEmpty()) << "the reset is lost in the partition";
}

TEST_F(Tcp, KeepaliveSurvivesAPartitionThatEndsBeforeTheLastProbe) {
  Connected nodes(quick_keepalive);
  nodes.partition(2s, 9s);
  EXPECT_THAT(nodes.client_output(), IsEmpty());
}

TEST_F(Tcp, KeepaliveIsAnsweredForAPausedProcess) {
  Connected nodes(quick_keepalive);
  nodes.world.call_at(WorldTime(2s), [&nodes] { nodes.server.pause(); });
  EXPECT_THAT(nodes.client_output(), IsEmpty());
}

TEST_F(Tcp, KeepaliveGetsAResetFromAPeerThatHasRebooted) {
  Connected nodes(quick_keepalive);
  nodes.world.call_at(WorldTime(2s), [&nodes] { nodes.server.power_off(); });
  nodes.world.call_at(WorldTime(7s), [&nodes] { nodes.server.start(); });
  EXPECT_THAT(nodes.client_output(), ElementsAre("Connection reset by peer 8"));
}

TEST_F(Tcp, TheUserTimeoutLimitsHowLongDataStaysUnacknowledged) {
  Connected nodes(
      "s.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 3000); time.sleep(2); "
      "s.send(b'?')");
  nodes.partition(2s, 100s);
  EXPECT_THAT(nodes.client_output(), ElementsAre("Connection timed out 6"));
}

TEST_F(Tcp, UnacknowledgedDataEndsAConnectionAfterFifteenMinutes) {
  Connected nodes("time.sleep(2); s.send(b'?')");
  nodes.world.call_at(WorldTime(2s), [&nodes] { nodes.server.power_off(); });
  EXPECT_THAT(nodes.client_output(), ElementsAre("Connection timed out 927"));
}

TEST_F(Tcp, DataThatIsAcknowledgedAfterAPartitionEndsNothing) {
  Connected nodes("time.sleep(2); s.send(b'?')");
  nodes.partition(2s, 600s);
  EXPECT_THAT(nodes.client_output(), IsEmpty());
}

TEST_F(Tcp, AnotherNodeReachesOnlyListenersOnAnExternalAddress) {
  Cluster cluster;
  add_python(cluster, "server", R"(
listen = socket.create_server
listeners = [listen((host, 7000 + i)) for i, host in enumerate(["127.0.0.1", "server", ""])]
listeners += [listen(("::", 7003 + i), family=socket.AF_INET6, dualstack_ipv6=i) for i in (0, 1)]
time.sleep(9))");
  add_python(cluster, "client", R"(
time.sleep(1)
print([socket.socket().connect_ex(("server", port)) == 0 for port in range(7000, 7005)]))");
  cluster.world.run_until(WorldTime(5s));
  EXPECT_THAT(cluster.output["client"], ElementsAre("[False, True, True, False, True]"));
}

TEST_F(Tcp, AConnectionThatFoundTheBacklogFullSucceedsWhenItIsRepeated) {
  EXPECT_THAT(run_python(R"(
server = socket.create_server(("", 7000), backlog=0)
first = socket.create_connection(("127.0.0.1", 7000))
threading.Timer(2, server.accept).start()
socket.create_connection(("127.0.0.1", 7000))
print(now()))"),
              ElementsAre("3"));
}

}  // namespace
}  // namespace lockstep::programs
