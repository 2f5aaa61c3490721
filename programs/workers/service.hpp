#pragma once
// The backend of the workers' lock: a simulated service, or a real server given by its command.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace lockstep::workers {

struct Service {
  std::string name;     // Its nodes are <name>-1 and so on. <name> is an alias of the first.
  std::string command;  // the command of a real server; empty if the service is simulated
  std::int64_t count = 1;
};

/// Parses "redis", "redis:5" for five independent servers, "none", or a command such as
/// "redis-server --port 6379".
Result<Service> parse_service(const std::string& text);

std::vector<std::string> node_names_of(const Service& service);

}  // namespace lockstep::workers
