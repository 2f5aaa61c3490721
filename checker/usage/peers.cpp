#include "checker/usage/peers.hpp"

#include <algorithm>

#include "core/point.hpp"

namespace lockstep {

bool is_between_peers(const ObservedConnection& connection) {
  return connection.origin == ObservedConnection::Origin::application &&
         connection.client != connection.server &&
         group_of_node(connection.client) == group_of_node(connection.server);
}

bool has_peers(const Record& record) {
  const auto is_member = [&](const std::string& node) {
    return record.cluster.group_of(node) != nullptr;
  };
  if (record.cluster.uses_datagrams &&
      (record.cluster.groups.empty() || std::ranges::any_of(record.processes, is_member)))
    return true;
  return record.events && std::ranges::any_of(record.events->connections, is_between_peers);
}

}  // namespace lockstep
