#pragma once
// Reads the keys of a service with a command that describe a cluster, and finds the clusters that
// can be named. Each of those is one file in data/clusters/, whose groups have the same keys.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "programs/deployment/toml_fields.hpp"

namespace lockstep::deployment {

/// The keys that make a service a cluster, whatever its number of replicas.
inline const std::vector<std::string> cluster_keys{"leader",       "notable",   "failover",
                                                   "keeps_grants", "auxiliary", "process",
                                                   "prepare",      "protocol",  "unprivileged"};

LogRegex read_regex(const Fields& fields, std::string_view key, const std::string& pattern);
/// Also sets the restart policy.
void read_cluster_traits(const Fields& fields, NodeGroup& service);

struct ClusterKind {
  std::string name;
  std::string summary;
  std::string main_group;             // the usual name of the group whose size the user chooses
  std::int64_t fewest_replicas = 1;   // of that group
  std::vector<std::string> programs;  // what must be installed: names in PATH, or glob patterns
  std::string install;                // the command that installs them
  std::string_view text;              // the file, in which {main} stands for the main group's name
};

const std::vector<ClusterKind>& cluster_kinds();

/// "etcd:3", or "consul" with its usual size.
struct ClusterChoice {
  const ClusterKind* kind = nullptr;
  std::string size{};  // as it was typed; empty if it was not
};
/// Without a size, a name that is also that of a single server means the single server.
std::optional<ClusterChoice> parse_cluster_choice(std::string_view text);

/// Whether the text has the form NAME:NUMBER of a cluster, even if no cluster has that name.
bool resembles_cluster(std::string_view text);

/// "3x ./server.py".
struct ReplicatedCommand {
  std::string count;
  std::string command;
};
std::optional<ReplicatedCommand> parse_replicated_command(std::string_view text);

}  // namespace lockstep::deployment
