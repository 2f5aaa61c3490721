#pragma once
// Who listens to which channel: at most once, to those connected at that moment, never stored.

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "backends/redis/session.hpp"

namespace lockstep::redis {

/// What a subscription names: a channel, a glob pattern of channels, or a shard channel.
enum class Topic : std::uint8_t { channel, pattern, shard };

/// The session's own subscriptions of one kind.
std::vector<std::string>& subscriptions_of(Session& session, Topic topic);

class Subscriptions {
 public:
  using Listeners = std::map<std::string, std::vector<Session*>, std::less<>>;

  /// Adds a subscription to a session; twice is once.
  void add(Session& session, const std::string& name, Topic topic);
  /// Takes it off; false when it was not there.
  bool remove(Session& session, const std::string& name, Topic topic);
  void remove_all(Session& session);
  /// True when nobody listens to a channel or a pattern.
  bool empty() const {
    return listeners(Topic::channel).empty() && listeners(Topic::pattern).empty();
  }
  const Listeners& listeners(Topic topic) const {
    return listeners_[static_cast<std::size_t>(topic)];
  }

  /// Appends the message to the pushes of everybody who listens: subscribers of the channel in
  /// the order in which they came, then those of matching patterns. Calls `wake` for each and
  /// gives their number. Patterns do not match shard channels.
  std::int64_t publish(Topic topic, std::string_view channel, std::string_view message,
                       const std::function<void(Session&)>& wake);

 private:
  void unlist(Topic topic, std::string_view name, const Session& session);

  std::array<Listeners, 3> listeners_;
};

}  // namespace lockstep::redis
