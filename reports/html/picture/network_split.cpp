#include "reports/html/picture/network_split.hpp"

#include <algorithm>
#include <set>

#include "core/fault_kinds.hpp"
#include "findings/diagnosis/servers.hpp"
#include "reports/html/picture/steps.hpp"

namespace lockstep::reports {
namespace {

/// The shapes are those of nemesis/partition.cpp. The others are one-way or leave a connecting
/// node.
bool separates(const FaultSpan& partition, std::string_view shape, const std::string& one,
               const std::string& other) {
  const std::vector<std::string>& targets = partition.targets;
  const auto place = [&](const std::string& node) {
    return std::ranges::find(targets, node) - targets.begin();
  };
  const auto first = std::min(place(one), place(other));
  const auto second = std::max(place(one), place(other));
  const auto count = std::ssize(targets);
  if (second == count) return shape.empty() && first < count;
  if (shape == "pair") return first == 0;
  return shape == "halves" && first < count / 2 && second >= count / 2;
}

bool reaches_side(const Outcome& outcome, WorldTime at, const std::string& node,
                  const NetworkSide& side) {
  const std::vector<Fault>& planned = outcome.scenario.faults;
  return std::ranges::any_of(side, [&](const std::string& server) {
    return std::ranges::none_of(outcome.record.faults, [&](const FaultSpan& fault) {
      return fault.kind == FaultKindId::partition && fault.from <= at && at < fault.to &&
             fault.fault < planned.size() &&
             separates(fault, planned[fault.fault].detail, node, server);
    });
  });
}

std::vector<NetworkSide> connected_servers(const Outcome& outcome, WorldTime at) {
  std::vector<NetworkSide> sides;
  std::vector<std::string> rest = servers_of(outcome.record);
  while (!rest.empty()) {
    auto next = std::ranges::find_if(rest, [&](const std::string& server) {
      return !sides.empty() && reaches_side(outcome, at, server, sides.back());
    });
    if (next == rest.end()) {
      sides.emplace_back();
      next = rest.begin();
    }
    sides.back().push_back(*next);
    rest.erase(next);
  }
  return sides;
}

}  // namespace

std::vector<NetworkSide> network_split(const Outcome& outcome, const Moment& moment) {
  const Record& record = outcome.record;
  const bool has_partition = std::ranges::any_of(moment.steps, [&](const StoryStep& step) {
    const FaultSpan* fault = event_of(step, record.faults);
    return fault != nullptr && fault->kind == FaultKindId::partition;
  });
  if (!has_partition) return {};
  const std::vector<NetworkSide> servers = connected_servers(outcome, moment.to);
  if (servers.size() < 2) return {};
  std::vector<NetworkSide> sides = servers;
  for (const std::string& client : std::set(record.processes.begin(), record.processes.end())) {
    const auto is_reached = [&](const NetworkSide& side) {
      return reaches_side(outcome, moment.to, client, side);
    };
    if (std::ranges::count_if(servers, is_reached) != 1) continue;
    const auto side = std::ranges::find_if(servers, is_reached) - servers.begin();
    sides[static_cast<std::size_t>(side)].push_back(client);
  }
  return sides;
}

}  // namespace lockstep::reports
