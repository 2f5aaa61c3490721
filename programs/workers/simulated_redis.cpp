#include "programs/workers/simulated_redis.hpp"

#include <fmt/format.h>

#include "backends/redis/client_bytes.hpp"
#include "backends/redis/server.hpp"
#include "sim/interceptor.hpp"

namespace lockstep::workers {
namespace {

struct RedisConnection final : programs::Codec {
  explicit RedisConnection(redis::UnsupportedHandler on_unsupported)
      : client(std::move(on_unsupported)) {}
  Frame take(std::string& bytes) override { return client.take(bytes); }
  std::string bytes_of(const Frame& frame) override { return client.bytes_of(frame); }
  redis::ClientBytes client;
};

class RedisReplyWatch final : public sim::Interceptor {
 public:
  explicit RedisReplyWatch(events::EventRecorder& recorder) : recorder_(recorder) {}

  Action on_send(sim::Channel& channel, int side, sim::SegmentKind kind,
                 const Frame& frame) override {
    if (side == 0 || kind != sim::SegmentKind::data) return {};
    if (const std::string bytes = redis::ClientBytes().bytes_of(frame); !bytes.empty())
      recorder_.server_sends(channel.node(0).id(), channel.node(1).id(), channel.ports(), bytes);
    return {};
  }

 private:
  events::EventRecorder& recorder_;
};

}  // namespace

void report_redis_replies(sim::World& world, events::EventRecorder& recorder) {
  // It comes first, because a fault may drop the reply.
  world.interceptors().insert(world.interceptors().begin(),
                              std::make_shared<RedisReplyWatch>(recorder));
}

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
