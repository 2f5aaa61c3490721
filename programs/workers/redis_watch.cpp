#include "programs/workers/redis_watch.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "backends/redis/messages.hpp"
#include "backends/redis/text.hpp"
#include "sim/world.hpp"

namespace lockstep::workers {
namespace {

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(
      names, [word](std::string_view name) { return redis::equal_ignoring_case(word, name); });
}

/// The keys that a command writes only if their state allows it. A script is assumed to check.
std::vector<std::string> conditionally_written(const redis::Words& command) {
  const std::string& name = command[0];
  if (is_one_of(name, {"setnx", "msetnx", "hsetnx", "getset"})) return {command[1]};
  if (command.size() < 4) return {};
  if (is_one_of(name, {"set"})) {
    const auto is_condition = [](const std::string& word) {
      return is_one_of(word, {"nx", "get"});
    };
    if (std::any_of(command.begin() + 3, command.end(), is_condition)) return {command[1]};
  }
  if (!is_one_of(name, {"eval", "evalsha", "fcall"})) return {};
  const std::int64_t keys = std::clamp<std::int64_t>(redis::parse_integer(command[2]).value_or(0),
                                                     0, std::ssize(command) - 3);
  return {command.begin() + 3, command.begin() + 3 + keys};
}

}  // namespace

class RedisWatch::WatchedCodec final : public programs::Codec {
 public:
  WatchedCodec(RedisWatch& watch, std::unique_ptr<programs::Codec> codec, Env& client)
      : watch_(watch), codec_(std::move(codec)), client_(static_cast<sim::Node&>(client)) {
    connection_->client = client.id();
    watch.connections_.push_back(connection_);
  }

  Frame take(std::string& bytes) override {
    Frame frame = codec_->take(bytes);
    if (const auto* message = content_of<redis::ProgramMessage>(frame)) {
      watch_.note(message->command.words, *connection_, client_.world().now());
    }
    return frame;
  }
  std::string bytes_of(const Frame& frame) override {
    connection_->awaits_reply = false;
    return codec_->bytes_of(frame);
  }
  bool is_over() const override { return codec_->is_over(); }

 private:
  RedisWatch& watch_;
  std::unique_ptr<programs::Codec> codec_;
  sim::Node& client_;
  std::shared_ptr<Connection> connection_ = std::make_shared<Connection>();
};

std::unique_ptr<programs::Codec> RedisWatch::watch(std::unique_ptr<programs::Codec> codec,
                                                   Env& client) {
  std::erase_if(connections_, [](const auto& connection) { return connection.expired(); });
  return std::make_unique<WatchedCodec>(*this, std::move(codec), client);
}

void RedisWatch::note(const redis::Words& command, Connection& connection, WorldTime now) {
  connection.awaits_reply = true;
  if (command.empty()) return;
  const std::string& name = command[0];
  if (is_one_of(name, {"subscribe", "psubscribe"})) connection.subscribed = true;
  if (is_one_of(name, {"unsubscribe", "punsubscribe"})) connection.subscribed = false;
  if (command.size() == 2 && is_one_of(name, {"select"})) {
    connection.key_prefix = command[1] == "0" ? "" : "[db" + command[1] + "]";
  }
  if (command.size() < 2 || is_one_of(name, {"client", "select", "auth", "hello"})) return;
  Client& client = clients_[connection.client];
  const std::string key = connection.key_prefix + command[1];
  const std::string last_read = std::exchange(client.last_read, {});
  if (is_one_of(name, {"get", "exists", "watch", "ttl", "pttl", "hget", "hexists"})) {
    client.last_read = key;
    client.last_tests[key] = now;
  } else if (key == last_read && is_one_of(name, {"set", "setex", "psetex", "hset"})) {
    conditional_.insert(key);
  }
  for (const std::string& written : conditionally_written(command)) {
    conditional_.insert(connection.key_prefix + written);
    client.last_tests[connection.key_prefix + written] = now;
  }
}

std::map<std::string, WorldTime> RedisWatch::last_tests(NodeId client) const {
  const auto found = clients_.find(client);
  return found == clients_.end() ? std::map<std::string, WorldTime>() : found->second.last_tests;
}

bool RedisWatch::is_blocked(NodeId client) const {
  return std::ranges::any_of(connections_, [client](const std::weak_ptr<Connection>& weak) {
    const auto open = weak.lock();
    return open && open->client == client && (open->awaits_reply || open->subscribed);
  });
}

}  // namespace lockstep::workers
