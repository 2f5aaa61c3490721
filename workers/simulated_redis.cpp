#include "workers/simulated_redis.hpp"

#include "backends/redis/client_bytes.hpp"
#include "backends/redis/server.hpp"

namespace lockstep::workers {
namespace {

struct RedisConnection final : programs::Codec {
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

std::unique_ptr<programs::Codec> make_redis_codec(programs::Run&, Env&) {
  return std::make_unique<RedisConnection>();
}

}  // namespace lockstep::workers
