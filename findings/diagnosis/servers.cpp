#include "findings/diagnosis/servers.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>

namespace lockstep {
namespace {

/// Returns "redis" for "redis-1".
std::string_view kind_of_node(std::string_view name) {
  return name.substr(0, name.rfind('-'));
}

}  // namespace

std::vector<std::string> servers_of(const Record& record) {
  std::vector<std::string> servers;
  if (record.service.empty()) return servers;
  const std::string_view kind = kind_of_node(record.service.front().server);
  for (const NodeSpan& span : record.nodes) {
    const bool known = std::ranges::find(servers, span.node) != servers.end();
    if (!known && kind_of_node(span.node) == kind) servers.push_back(span.node);
  }
  return servers;
}

std::string describe_quorum(const Record& record) {
  const std::size_t count = servers_of(record).size();
  if (count < 2) return "";
  if (record.quorum > 1) return fmt::format("{} of {} servers must agree", record.quorum, count);
  return fmt::format("{} servers{}", count, record.leaders.empty() ? ", no quorum" : "");
}

}  // namespace lockstep
