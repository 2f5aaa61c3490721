#pragma once
// Finds the leaders of a run's clusters in the servers' output, and keeps the lines that explain
// their decisions.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "programs/deployment/cluster/server_message.hpp"
#include "programs/deployment/config/deployment.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {

class LeaderWatch {
 public:
  explicit LeaderWatch(const Record& record) : record_(record) {}

  void on_log_line(sim::Node& server, const ClusterTraits& traits, const std::string& text);
  /// `text` is the line that the message was read from.
  void on_message(sim::Node& server, const ServerMessage& message, const std::string& text);
  void on_exit(sim::Node& server) { step_down(server); }

  bool has_had_leader(const ServerGroup& group) const;
  /// Whether two servers of a group that promises one leader at a time both say that they lead.
  bool has_rival_leaders() const;
  /// Adds the lines, and the promises that `leads` lines imply. Call it while the world exists.
  void complete(Record& record);

 private:
  const LedSpan* open_span_of(const std::string& server) const;
  void lead(sim::Node& server, std::uint64_t term);
  void step_down(sim::Node& server);
  void keep(sim::Node& server, const std::string& text, bool is_about_leadership);

  const Record& record_;
  std::vector<ServerLine> lines_;
  std::map<NodeId, std::unique_ptr<sim::ClockWatch>> leases_;  // of leaders that said "for"
  std::map<std::string, LeaderClaim> implied_claims_;          // by server
};

}  // namespace lockstep::deployment
