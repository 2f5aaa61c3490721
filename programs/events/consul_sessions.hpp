#pragma once
// The locks that Consul's sessions hold. To renew or destroy a session does so to all its keys.
// https://developer.hashicorp.com/consul/docs/automate/session

#include <map>
#include <string>

#include "core/events.hpp"

namespace lockstep::events {

class ConsulSessions {
 public:
  void learn(const Event& event);
  void add_locks(Event& event) const;
  /// Whether the access is about a session, or about a key that sessions acquire.
  bool governs(const DataAccess& access) const;

 private:
  struct Session {
    std::string client;
    Duration ttl{};
    /// For each key, when the session acquired it (true) and released it (false).
    std::map<std::string, std::map<WorldTime, bool>> keys;
  };

  void add_locks_of_session(const DataAccess& access, Event& event) const;

  std::map<std::string, Session> sessions_;  // by ID
  /// The session that has acquired each key, at each time.
  std::map<std::string, std::map<WorldTime, std::string>> keys_;
};

}  // namespace lockstep::events
