#pragma once
// Initializes the services' data in a simulation of its own: it creates each database, and runs the
// schema and the migrations. So the result is the same on every machine.

#include <map>
#include <set>
#include <string>

#include "core/result.hpp"
#include "programs/deployment/config/deployment.hpp"
#include "programs/files/host_files.hpp"

namespace lockstep::deployment {

/// By node, all that it has printed. Each line begins with its time.
using NodeOutput = std::map<std::string, std::string>;

/// The data of node N starts from the directory `from`/N, and is written to `to`/N. Returns the
/// host's paths that the programs used.
Result<programs::UsedPaths> prepare_services(const Deployment& deployment, Duration start_date,
                                             const std::string& from, const std::string& to,
                                             NodeOutput& output);

/// The simulated time that the preparation of `directory` took. Runs start at the same date as it
/// did, so the prepared data may have times up to this far in their future.
Duration length_of_preparation(const std::string& directory);

/// Whether its command or a variable has the placeholder {data}.
bool names_data_directory(const NodeGroup& group);
/// Names the services whose prepared data would be lost.
Words warnings_of_preparation(const Deployment& deployment);
/// Whether the group's nodes have a data directory.
bool has_data(const NodeGroup& group);
/// False if the services can start from empty directories.
bool needs_preparation(const Deployment& deployment);

/// Copies a directory for a server, which may run as another user.
void copy_for_server(const std::string& from, const std::string& to);

}  // namespace lockstep::deployment
