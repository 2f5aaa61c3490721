// How `lockstep test` measures a lease that no request shows.
#include <gmock/gmock.h>

#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using LeaseProbe = Deployments;

// Kubernetes' leader election behaves like this if a pod's name is its identity.
TEST_F(LeaseProbe, SLOW_AHolderThatGetsItsOwnLeaseBackAfterARestartDoesNotShortenIt) {
  file("app/server.py", R"(
import socket, time
server, owner, end = socket.create_server(("", 7000)), None, 0
while True:
    with server.accept()[0] as client:
        name = client.recv(99)
        if name == b"-": owner, end = None, 0
        elif name == owner or time.time() > end: owner, end = name, time.time() + 8
        client.send(b"y" if name == owner else b"n")
)");
  const std::string deployment =
      deploy(R"(leases = { command = "/usr/bin/python3 server.py", ready.port = 7000 })", R"(
import socket, time
def ask(text):
    with socket.create_connection(("leases", 7000)) as server:
        server.send(text.encode())
        return server.recv(1) == b"y"
while True:
    print('{"wants": "job"}')
    while not ask(socket.gethostname()): time.sleep(0.2)
    print('{"holds": "job"}'); time.sleep(0.5); print('{"releases": "job"}')
    ask("-"); time.sleep(0.3)
)",
             "");
  const nlohmann::json result =
      run_json({"test", deployment, "--faults", "client-crash", "--findings", "none"});
  EXPECT_NEAR(result.at("lease_ms").get<double>(), 8000, 300) << result.dump(2);
}

}  // namespace
}  // namespace lockstep
