#pragma once
// Turns the `grants` and `ends` lines of a user's own servers into the service's log. The servers
// of a group count as one service, so the events have the group's name.

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "programs/deployment/cluster/server_message.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {

class ReportedGrants {
 public:
  void on_message(sim::Node& server, const std::string& group, const ServerMessage& message);

  /// Adds the events, and gives each hold the owner of its grant. Returns a warning if some hold
  /// has no grant, and else nothing. Call it while the world exists.
  std::string complete(Record& record);

 private:
  using GrantKey = std::tuple<std::string, std::string, std::string>;  // group, lock, owner
  struct LiveGrant {
    WorldTime expires = never;
    std::unique_ptr<sim::ClockWatch> expiry{};
  };

  void end(const GrantKey& key, WorldTime at, GrantChange change);
  const ServiceEvent* grant_behind(const Record& record, const Belief& belief) const;

  std::vector<ServiceEvent> events_;
  std::vector<std::uint64_t> tokens_;  // one for each event
  std::map<GrantKey, LiveGrant> live_;
};

}  // namespace lockstep::deployment
