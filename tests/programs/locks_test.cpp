// The unmodified redis-py lock, against the real and the simulated Redis.
#include <gmock/gmock.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <set>

#include "backends/redis/client_bytes.hpp"
#include "backends/redis/server.hpp"
#include "tests/programs/cluster.hpp"

namespace lockstep::programs {
namespace {

using testing::Contains;

constexpr const char* worker = R"(
import os, time, redis
lock = redis.Redis(host="redis").lock("job", timeout=10)
for i in range(5):
    lock.acquire()
    print(os.environ["NODE"], "holds", flush=True)
    time.sleep(1)
    try:
        lock.release()
        print(os.environ["NODE"], "released", flush=True)
    except redis.exceptions.LockError:
        print(os.environ["NODE"], "had lost it", flush=True)
)";

struct RedisCodec final : Codec {
  Frame take(std::string& bytes) override { return client.take(bytes); }
  std::string bytes_of(const Frame& frame) override { return client.bytes_of(frame); }
  redis::ClientBytes client;
};

enum class Service : std::uint8_t { real, simulated };

/// Two clients that compete for redis-py's Lock, and their server.
struct LockSetup : Cluster {
  LockSetup(Service service, std::uint64_t seed) : Cluster(of_seed(seed)) {
    if (service == Service::real) {
      add("redis", {"redis-server", "--port", "6379", "--save", "", "--protected-mode", "no"});
    } else {
      const auto serve = [](Env& env) -> Task<void> {
        ServerOptions options;
        options.settings = Settings(redis::server_parameters());
        options.servers = {env.id()};
        return redis::serve(env, options);
      };
      const sim::Node& node = world.add("redis", serve, start_date);
      run.add_host({"redis", node.id(), [](Env&) { return std::make_unique<RedisCodec>(); }});
    }
    world.call_at(WorldTime(100ms), [this] {
      for (const char* name : {"alice", "bob"}) add(name, {"/usr/bin/python3", "-c", worker});
    });
  }
  static sim::World::Options of_seed(std::uint64_t seed) {
    sim::World::Options options = quick_network(seed);
    options.network.latency_max = 20ms;
    return options;
  }
};

bool has_redis() {
  return std::system("/usr/bin/python3 -c 'import redis' 2>/dev/null") == 0 &&
         ::access("/usr/bin/redis-server", X_OK) == 0;
}
#define LOCKSTEP_NEEDS_REDIS() \
  LOCKSTEP_NEEDS_PROGRAMS();   \
  if (!has_redis()) GTEST_SKIP() << "needs Debian's python3-redis and redis-server"

class RedisPy : public testing::TestWithParam<Service> {};

TEST_P(RedisPy, NeverLosesTheLockWithoutFaults) {
  LOCKSTEP_NEEDS_REDIS();
  LockSetup setup(GetParam(), 1);
  setup.world.run_until(WorldTime(60s));
  EXPECT_EQ(setup.run.undecided(), "");
  for (const std::string name : {"alice", "bob"}) {
    EXPECT_THAT(setup.output[name], testing::SizeIs(10));
    EXPECT_THAT(setup.output[name], Contains(name + " released").Times(5));
  }
}

TEST_P(RedisPy, LosesTheLockWhenPausedBeyondItsLease) {
  LOCKSTEP_NEEDS_REDIS();
  LockSetup setup(GetParam(), 1);
  std::string paused;
  const auto note = setup.run.on_line;
  setup.run.on_line = [&](const Line& line) {
    note(line);
    if (!paused.empty() || !line.text.ends_with("holds")) return;
    paused = line.env.name();
    setup.world.call_at(setup.world.now(), [&] { setup.world.find(paused)->pause(); });
    setup.world.call_at(setup.world.now() + 15s, [&] { setup.world.find(paused)->resume(); });
  };
  setup.world.run_until(WorldTime(60s));
  EXPECT_THAT(setup.output[paused], Contains(paused + " had lost it"));
}

TEST_P(RedisPy, IsDeterministic) {
  LOCKSTEP_NEEDS_REDIS();
  std::set<std::uint64_t> digests;
  for (int run = 0; run < 3; ++run) {
    LockSetup setup(GetParam(), 7);
    setup.world.run_until(WorldTime(30s));
    digests.insert(setup.world.digest().value());
  }
  EXPECT_EQ(digests.size(), 1u);
}

INSTANTIATE_TEST_SUITE_P(Against, RedisPy, testing::Values(Service::real, Service::simulated),
                         [](const auto& service) {
                           return service.param == Service::real ? "TheRealRedis"
                                                                 : "TheSimulatedOne";
                         });

}  // namespace
}  // namespace lockstep::programs
