#pragma once
// Learns from the commands that programs send to the simulated Redis which keys they use as locks,
// and who is still trying to get one.

#include <map>
#include <set>
#include <string>

#include "core/events.hpp"

namespace lockstep::locks {

class RedisWatch {
 public:
  explicit RedisWatch(const EventLog& log) : log_(log) {}

  /// The event must be in the log.
  void on_request(const Event& command);

  /// Whether a client made its write of this key depend on the key's state: by NX, in a script, or
  /// by reading it just before. A key that is set unconditionally excludes nobody.
  bool is_conditional(const std::string& key) const { return conditional_.contains(key); }
  /// When a client last tested each key, by a conditional write or by a read.
  std::map<std::string, WorldTime> last_tests(const std::string& client) const;
  /// Whether a client has a subscription, or a command without a reply such as BLPOP.
  bool is_blocked(const std::string& client) const;

 private:
  struct Client {
    std::map<std::string, WorldTime> last_tests;
    std::string last_read;  // the key of its previous command, if that was a read
    std::map<std::size_t, const Event*> last_commands;  // by connection
    std::set<std::size_t> subscribed;                   // connections
  };

  const EventLog& log_;
  std::set<std::string> conditional_;
  std::map<std::string, Client> clients_;
};

}  // namespace lockstep::locks
