#pragma once
// The cache of the services' prepared data. An entry is found by the commands that made it, and is
// used only while the application's files that they read have the same content.

#include <map>
#include <string>

#include "core/result.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// A directory with the data of each service's node, under the node's name. It is prepared at the
/// first call, and a failure is remembered. Other threads and processes wait for the result.
/// After a failure, `output` has what each node printed.
Result<std::string> prepared_data(const Deployment& deployment, Duration start_date,
                                  std::map<std::string, std::string>* output = nullptr);

}  // namespace lockstep::deployment
