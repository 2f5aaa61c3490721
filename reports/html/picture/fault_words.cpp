#include "reports/html/picture/fault_words.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "reports/diagnosis/servers.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

std::string for_how_long(const FaultSpan& fault, std::string_view before) {
  if (fault.to == never) return "";
  return fmt::format("{}{}", before, spoken(fault.to - fault.from));
}

std::string late(const Fault& cause, const FaultSpan& fault) {
  const std::vector<std::string>& nodes = fault.targets;
  const std::string by = spoken(Duration(cause.amount));
  if (nodes.size() < 2) {
    return fmt::format("messages to and from {} came up to {} late", listed(nodes), by);
  }
  if (cause.detail == "one-way") {
    return fmt::format("messages from {} to {} came up to {} late", nodes[0], nodes[1], by);
  }
  return fmt::format("messages between {} came up to {} late", listed(nodes), by);
}

/// "all 3 servers" instead of their names.
std::string in_short(const Record& record, std::vector<std::string> nodes) {
  const std::vector<std::string> servers = servers_of(record);
  const auto is_server = [&](const std::string& node) {
    return std::ranges::find(servers, node) != servers.end();
  };
  const auto struck = std::ranges::count_if(nodes, is_server);
  if (struck < 2 || struck < std::ssize(servers)) return listed(nodes);
  std::erase_if(nodes, is_server);
  nodes.insert(nodes.begin(), fmt::format("all {} servers", struck));
  return listed(nodes);
}

}  // namespace

std::string in_plain_words(const Outcome& outcome, const FaultSpan& fault) {
  const auto& faults = outcome.scenario.faults;
  if (fault.fault >= faults.size() || fault.targets.empty()) return fault.text;
  const Fault& cause = faults[fault.fault];
  if (fault.kind == "delay") return late(cause, fault);
  if (fault.kind == "partition" && cause.detail == "pair" && fault.targets.size() > 1) {
    const std::vector<std::string> others(fault.targets.begin() + 1, fault.targets.end());
    // Until the run is healed: how long that is was nobody's choice.
    const std::string length = cause.lasts == Duration::zero() ? "" : for_how_long(fault, " for ");
    return fmt::format("{} was cut off from {}{}", fault.targets[0],
                       in_short(outcome.record, others), length);
  }
  return fault.text;
}

std::string begun(std::string clause) {
  for (const std::string_view word :
       {"the ", "nothing ", "all ", "what ", "every ", "a write of ", "a read of ", "an old ",
        "by the ", "two clocks ", "another ", "between ", "messages ", "failed ", "none "}) {
    if (clause.starts_with(word)) clause[0] = static_cast<char>(clause[0] - 'a' + 'A');
  }
  return clause;
}

}  // namespace lockstep::reports
