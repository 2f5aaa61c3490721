#pragma once
// The nodes of a deployment in one simulation: their names and addresses, and which are ready.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "programs/deployment/config/deployment.hpp"
#include "programs/program.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {

/// How long a program may take to become ready, in simulated time.
constexpr Duration longest_start = 120s;

/// What a node prints when its health check has succeeded.
constexpr std::string_view healthy_line = "lockstep: the health check has succeeded";

/// The names of the groups' nodes. If `clients` is not zero, it replaces the replicas of the first
/// group that is no cluster.
std::vector<std::string> node_names_of(const std::vector<NodeGroup>& groups,
                                       std::int64_t clients = 0);

/// Servers that start at the same instant have their timers in step, and split their votes. Other
/// bugs need nearly that, so small offsets are as likely as large ones.
inline Duration cluster_start_offset(Random& random) {
  return random.scale_between(1ms, 500ms);
}

class Nodes {
 public:
  struct Member {
    std::string name;
    const NodeGroup* group = nullptr;
    bool is_service = false;
    bool has_said_ready = false;
    bool was_ready = false;           // at any time
    std::set<std::size_t> matched{};  // indices into Readiness::matches
    bool is_healthy = false;
    WorldTime listens_since = never;
    bool is_asked = false;
  };

  explicit Nodes(const Deployment& deployment) : deployment_(deployment) {}

  /// Makes the node known to programs, by its own name and by those of its group. A simulated
  /// server needs a `codec`.
  void add(const std::string& name, NodeId id, programs::Run& run,
           const decltype(programs::Host::codec)& codec = {});
  /// Null for a node that belongs to no group.
  const Member* find(NodeId id) const;
  std::vector<NodeId> of_group(const std::string& group) const;
  const std::map<NodeId, Member>& all() const { return members_; }

  void on_line(const programs::Line& line);
  /// Whether the node has been ready at some time. This asks a server whose log does not say so.
  bool has_started(sim::Node& node);
  /// What the node has not done yet to be ready: "listen on TCP port 80". Empty if nothing.
  std::string missing_sign(sim::Node& node) const;
  /// Whether all that the node depends on has started. A program depends on every service.
  bool may_start(sim::Node& node);

 private:
  void ask_if_silent(sim::Node& node, Member& member);
  Task<void> ask_until_ready(Env& env, NodeId server);

  programs::Run* run_ = nullptr;
  const Deployment& deployment_;
  std::map<NodeId, Member> members_;
};

}  // namespace lockstep::deployment
