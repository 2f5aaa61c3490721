#pragma once
// Reads the keys of a group with a command that describe a cluster, and the names of clusters.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "programs/deployment/config/toml_fields.hpp"
#include "programs/deployment/services/service_kinds.hpp"

namespace lockstep::deployment {

/// The keys that make a group a cluster, whatever its number of replicas.
inline const std::vector<std::string> cluster_keys{"leader",       "notable",      "failover",
                                                   "keeps_grants", "auxiliary",    "process",
                                                   "protocol",     "unprivileged", "membership"};

LogRegex read_regex(const Fields& fields, std::string_view key, const std::string& pattern);
/// Several replicas and `prepare` also make a service a cluster. Sets the restart policy too.
void read_service_cluster(const Fields& fields, NodeGroup& service);
/// The replicas of a program are independent, unless it has a cluster key or `cluster = true`.
void read_program_cluster(const Fields& fields, NodeGroup& program);

/// "etcd:3", "consul" with its usual size, or "etcd:3@/opt/etcd/bin".
struct ClusterChoice {
  const ClusterKind* kind = nullptr;
  std::string size{};       // as it was typed; empty if it was not
  std::string directory{};  // where its programs are looked for before PATH; empty if none is given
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
