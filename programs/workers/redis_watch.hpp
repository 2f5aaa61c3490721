#pragma once
// Watches the commands that real programs send to the simulated Redis, to learn which keys they use
// as locks and who is still trying to get one.

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "backends/redis/words.hpp"
#include "programs/program.hpp"

namespace lockstep::workers {

class RedisWatch {
 public:
  /// Returns a codec that behaves like `codec`. This object must outlive it.
  std::unique_ptr<programs::Codec> watch(std::unique_ptr<programs::Codec> codec, Env& client);

  /// Whether a client made its write of this key depend on the key's state: by NX, in a script, or
  /// by reading it just before. A key that is set unconditionally excludes nobody.
  bool is_conditional(const std::string& key) const { return conditional_.contains(key); }
  /// When a client last tested each key, by a conditional write or by a read.
  std::map<std::string, WorldTime> last_tests(NodeId client) const;
  /// Whether a client has a subscription, or a command without a reply such as BLPOP.
  bool is_blocked(NodeId client) const;

 private:
  class WatchedCodec;
  struct Connection {
    NodeId client{};
    bool awaits_reply = false;
    bool subscribed = false;
    std::string key_prefix{};  // as the server reports keys outside database 0: "[db2]"
  };
  struct Client {
    std::map<std::string, WorldTime> last_tests;
    std::string last_read;  // the key of its previous command, if that was a read
  };

  void note(const redis::Words& command, Connection& connection, WorldTime now);

  std::set<std::string> conditional_;
  std::map<NodeId, Client> clients_;
  std::vector<std::weak_ptr<Connection>> connections_;
};

}  // namespace lockstep::workers
