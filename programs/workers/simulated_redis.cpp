#include "programs/workers/simulated_redis.hpp"

#include <fmt/format.h>

#include "backends/redis/client_bytes.hpp"
#include "backends/redis/server.hpp"
#include "sim/world.hpp"

namespace lockstep::workers {
namespace {

struct RedisConnection final : programs::Codec {
  explicit RedisConnection(redis::UnsupportedHandler on_unsupported)
      : client(std::move(on_unsupported)) {}
  Frame take(std::string& bytes) override { return client.take(bytes); }
  std::string bytes_of(const Frame& frame) override { return client.bytes_of(frame); }
  redis::ClientBytes client;
};

}  // namespace

Task<void> serve_simulated_redis(Env& env) {
  ServerOptions options;
  options.settings = Settings(redis::server_parameters());
  options.servers = {env.id()};
  return redis::serve(env, std::move(options));
}

std::unique_ptr<programs::Codec> make_redis_codec(programs::Run& run, Env& client) {
  // An error reply would not do: a program that catches it behaves differently than in production.
  return std::make_unique<RedisConnection>([&run, &client](const std::string& what) {
    run.give_up(fmt::format(
        "{} used {}, which the simulated Redis does not support. Run the real server instead: "
        "--service 'redis-server --protected-mode no'",
        client.name(), what));
    static_cast<sim::Node&>(client).world().stop();
  });
}

}  // namespace lockstep::workers
