// Tests ports: a connection is refused unless the peer listens on its port.
#include <gmock/gmock.h>

#include "tests/sim/plays.hpp"

namespace lockstep::sim {
namespace {

using testing::ElementsAre;

/// A client that connects to each of `ports` in turn, and logs each result.
struct PortProbe {
  World& world;
  Log& log;
  NodeId peer;
  std::vector<std::uint16_t> ports;
  Task<void> operator()(Env& env) const {
    for (const std::uint16_t port : ports) {
      const Ports numbers{port, 40'000};
      const auto connection = co_await env.connect(peer, numbers, env.steady_now() + 1s);
      log.add(world, connection ? "open" : std::string(name_of(connection.error().code)));
    }
  }
};

Task<void> listen_on_80(Env& env) {
  env.listen(80);
  return idle(env);
}

TEST(Ports, AConnectionToAClosedPortIsRefused) {
  World world(exact(1ms));
  Log log;
  const Node& server = world.add("server", listen_on_80);
  world.add("client", PortProbe{world, log, server.id(), {80, 81, 80}});
  world.run_until(at(5s));
  EXPECT_THAT(log.words(), ElementsAre("open", "refused", "open"));
}

TEST(Ports, APortClosesWhenTheServerStopsListeningOrDies) {
  World world(exact(1ms));
  Log log;
  Node& server = world.add("server", listen_on_80);
  world.call_at(at(1s), [&] { world.add("early", PortProbe{world, log, server.id(), {80}}); });
  world.call_at(at(2s), [&] { server.stop_listening(80); });
  world.call_at(at(3s), [&] { world.add("late", PortProbe{world, log, server.id(), {80}}); });
  world.call_at(at(4s), [&] { server.kill(); });
  world.call_at(at(5s), [&] { world.add("later", PortProbe{world, log, server.id(), {80}}); });
  world.call_at(at(6s), [&] { server.start(); });
  world.call_at(at(7s), [&] { world.add("last", PortProbe{world, log, server.id(), {80}}); });
  world.run_until(at(9s));
  EXPECT_THAT(log.words(), ElementsAre("open", "refused", "refused", "open"));
}

TEST(Ports, AcceptWithoutAPortAcceptsOnAllPorts) {
  World world(exact(1ms));
  Log log;
  const Node& server = world.add("server", [](Env& env) -> Task<void> {
    co_await env.sleep_for(1s);
    co_await echo(env);
  });
  world.add("early", PortProbe{world, log, server.id(), {6379}});
  world.call_at(at(2s), [&] { world.add("late", PortProbe{world, log, server.id(), {6379, 80}}); });
  world.run_until(at(5s));
  EXPECT_THAT(log.words(), ElementsAre("refused", "open", "open"));
}

TEST(Ports, EachPortAcceptsItsOwnConnectionsAndReportsBothPorts) {
  World world(exact(1ms));
  Log log;
  // NOLINTNEXTLINE(cppcoreguidelines-avoid-capturing-lambda-coroutines): it outlives the node
  const auto accept_on = [&](Env& env, std::uint16_t port) -> Task<void> {
    for (;;) {
      const ConnectionPtr connection = co_await env.accept(port);
      const Ports ports = connection->ports();
      log.add(world, std::to_string(port) + " has " + std::to_string(ports.to) + " from " +
                         std::to_string(ports.from));
    }
  };
  const Node& server = world.add("server", [&](Env& env) -> Task<void> {
    env.listen(80);
    env.listen(81);
    env.spawn(accept_on(env, 80));
    return accept_on(env, 81);
  });
  Log ignored;
  world.add("client", PortProbe{world, ignored, server.id(), {81, 80}});
  world.run_until(at(5s));
  EXPECT_THAT(log.words(), ElementsAre("81 has 81 from 40000", "80 has 80 from 40000"));
}

TEST(Ports, AResetIsDistinguishedFromAnOrderlyClose) {
  World world(exact(1ms));
  Log log;
  const Node& server = world.add("server", [](Env& env) -> Task<void> {
    for (const bool abruptly : {false, true}) {
      const ConnectionPtr connection = co_await env.accept();
      if (abruptly) connection->close_by_reset();
    }
  });
  // NOLINTNEXTLINE(cppcoreguidelines-avoid-capturing-lambda-coroutines): the node keeps it
  world.add("client", [&](Env& env) -> Task<void> {
    for (int each = 0; each < 2; ++each) {
      const auto connection = co_await env.connect(server.id(), env.steady_now() + 1s);
      const auto frame = co_await (*connection)->receive();
      log.add(world, (*connection)->was_reset() ? "reset" : "end");
    }
  });
  world.run_until(at(5s));
  EXPECT_THAT(log.words(), ElementsAre("end", "reset"));
}

}  // namespace
}  // namespace lockstep::sim
