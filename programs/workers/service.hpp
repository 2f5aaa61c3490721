#pragma once
// The service that the workers' lock stands on: a simulated one, or a real server by its command.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace lockstep::workers {

struct Service {
  std::string name;     // its nodes are <name>-1 and so on, and the first is <name> too
  std::string command;  // of a real server; empty: it is simulated
  std::int64_t count = 1;
};

/// Reads "redis", "redis:5" for five that know nothing of each other, "none", or a command such as
/// "redis-server --port 6379".
Result<Service> service_in(const std::string& text);

std::vector<std::string> node_names_of(const Service& service);

}  // namespace lockstep::workers
