#pragma once
// The clusters of real servers in a run: what each promises, and what its servers printed.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

namespace lockstep {

/// Faults can wait for these steps. `self` is the new leader at `elected`.
constexpr std::string_view ready_step = "ready";
constexpr std::string_view elected_step = "elected";

/// What a cluster promises about its leaders.
enum class LeaderClaim : std::uint8_t {
  none,
  one_per_term,  // as in Raft, where a leader of an old term may not know yet that it was replaced
  one_at_a_time  // a leader steps down before the next one is elected
};

/// Servers that run the same program and work together.
struct ServerGroup {
  std::string name;
  std::vector<std::string> nodes{};
  /// Its log shows who leads. Without this, its servers may still print `leads` lines.
  bool has_leader_pattern = false;
  bool has_several_leaders = false;  // one for each shard
  LeaderClaim leader_claim = LeaderClaim::none;
  /// A grant that it has acknowledged survives a failover.
  bool keeps_grants = true;
  /// It only supports another group, as Sentinels do. Faults aim at it less often.
  bool is_auxiliary = false;
  Duration failover = 3s;           // how long it needs to replace a leader
  std::string process{};            // a process that may pause while the rest of its node runs
  bool can_change_members = false;  // It has commands that remove and add a server.
};

/// A line of a server's log that shows a decision, such as an election or an expiry.
struct ServerLine {
  WorldTime at{};
  std::string server;
  std::string text;
  bool is_about_leadership = false;
};

/// A real server that aborted, or that could not start again, after a fault.
struct ServerFailure {
  std::string server;
  WorldTime at{};
  std::string ending;  // "exited with code 1"
  std::string text;    // its error message
  bool is_permanent = false;
};

/// Two servers that exchanged messages without a break, although no fault was in force.
struct MessageStorm {
  std::string first;
  std::string second;
  WorldTime from{};
  WorldTime to{};
  std::uint64_t messages = 0;
};

struct ClusterLog {
  std::vector<ServerGroup> groups{};  // empty unless the run has a cluster of real servers
  WorldTime ready_at{};               // Scenario::duration counts from here
  std::vector<ServerLine> lines{};
  std::optional<ServerFailure> failure{};  // also of a server that belongs to no group
  std::optional<MessageStorm> storm{};
  bool uses_datagrams = false;  // between its servers
  /// Digests of the kinds of lines that its servers printed, sorted. They tell runs apart.
  std::vector<std::uint64_t> log_patterns{};

  /// Null if the node belongs to no group.
  const ServerGroup* group_of(const std::string& node) const {
    const auto found = std::ranges::find_if(groups, [&](const ServerGroup& group) {
      return std::ranges::count(group.nodes, node) > 0;
    });
    return found == groups.end() ? nullptr : &*found;
  }
};

}  // namespace lockstep
