#include "reports/html/picture/fault_text.hpp"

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

std::string duration_text(const FaultSpan& fault, std::string_view before) {
  if (fault.to == never) return "";
  return fmt::format("{}{}", before, format_rounded(fault.to - fault.from));
}

std::string describe_delay(const Fault& cause, const FaultSpan& fault) {
  const std::vector<std::string>& nodes = fault.targets;
  const std::string by = format_rounded(Duration(cause.amount));
  if (nodes.size() < 2) {
    return fmt::format("messages to and from {} came up to {} late", listed(nodes), by);
  }
  if (cause.detail == "one-way") {
    return fmt::format("messages from {} to {} came up to {} late", nodes[0], nodes[1], by);
  }
  return fmt::format("messages between {} came up to {} late", listed(nodes), by);
}

/// Lists the nodes, with "all 3 servers" in place of the names of all servers.
std::string list_nodes(const Record& record, std::vector<std::string> nodes) {
  const std::vector<std::string> servers = servers_of(record);
  const auto is_server = [&](const std::string& node) {
    return std::ranges::find(servers, node) != servers.end();
  };
  const auto affected = std::ranges::count_if(nodes, is_server);
  if (affected < 2 || affected < std::ssize(servers)) return listed(nodes);
  std::erase_if(nodes, is_server);
  nodes.insert(nodes.begin(), fmt::format("all {} servers", affected));
  return listed(nodes);
}

}  // namespace

std::string describe_fault(const Outcome& outcome, const FaultSpan& fault) {
  const auto& faults = outcome.scenario.faults;
  if (fault.fault >= faults.size() || fault.targets.empty()) return fault.text;
  const Fault& cause = faults[fault.fault];
  if (fault.kind == "delay") return describe_delay(cause, fault);
  if (fault.kind == "partition" && cause.detail == "pair" && fault.targets.size() > 1) {
    const std::vector<std::string> others(fault.targets.begin() + 1, fault.targets.end());
    // A fault without a duration lasts until all faults end, so its length means nothing.
    const std::string length = cause.lasts == Duration::zero() ? "" : duration_text(fault, " for ");
    return fmt::format("{} was cut off from {}{}", fault.targets[0],
                       list_nodes(outcome.record, others), length);
  }
  return fault.text;
}

std::string sentence_case(std::string clause) {
  for (const std::string_view word :
       {"the ", "nothing ", "all ", "what ", "every ", "a write of ", "a read of ", "an old ",
        "by the ", "two clocks ", "another ", "between ", "messages ", "failed ", "none "}) {
    if (clause.starts_with(word)) clause[0] = static_cast<char>(clause[0] - 'a' + 'A');
  }
  return clause;
}

}  // namespace lockstep::reports
