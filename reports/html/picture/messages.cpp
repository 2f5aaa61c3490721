#include "reports/html/picture/messages.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "findings/diagnosis/timeline_lanes.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/picture/steps.hpp"

namespace lockstep::reports {
namespace {

bool is_chosen_message(const Trace& trace, const MessageChoice& choice, const TraceEntry& entry) {
  const auto is_named = [&](std::uint32_t node, const std::string& name) {
    return trace.nodes[node] == name || trace.nodes[node].starts_with(name + "-");
  };
  return entry.at >= WorldTime(choice.after) && is_named(entry.node, choice.from) &&
         is_named(entry.peer, choice.to) &&
         entry.text.starts_with(choice.starts);  // house: a protocol keyword from a lesson's file
}

/// "redis-2 and redis-3", or "11 clients".
std::string describe_nodes(const std::set<std::string>& nodes, const std::string& kind) {
  if (nodes.size() > 2) return counted(nodes.size(), kind == "client" ? "client" : "server");
  return listed(std::vector(nodes.begin(), nodes.end()));
}

}  // namespace

std::vector<MessageRow> message_rows(const Trace& trace, const PictureFocus& focus) {
  std::vector<MessageRow> rows;
  if (focus.messages.empty()) return rows;
  const std::vector<TracedMessage> messages = traced_messages(trace);
  for (const MessageChoice& choice : focus.messages) {
    MessageRow row{choice};
    for (const TracedMessage& message : messages) {
      const TraceEntry* shown = choice.on_arrival ? message.received : message.sent;
      if (shown == nullptr || !is_chosen_message(trace, choice, *message.sent)) continue;
      if (row.arrows.empty()) row.entry = static_cast<std::size_t>(shown - trace.entries.data());
      if (std::chrono::abs(shown->at - trace.entries[row.entry].at) >= moment_window) continue;
      MessageArrow one{trace.nodes[message.sent->node], trace.nodes[message.sent->peer],
                       message.received != nullptr};
      if (std::ranges::count(row.arrows, one) == 0) row.arrows.push_back(std::move(one));
    }
    if (!row.arrows.empty()) rows.push_back(std::move(row));
  }
  return rows;
}

std::string describe_messages(const Trace& trace, const MessageRow& row) {
  constexpr std::size_t longest_quote = 52;
  std::set<std::string> senders;
  std::set<std::string> receivers;
  for (const MessageArrow& one : row.arrows) {
    senders.insert(one.from);
    receivers.insert(one.to);
  }
  const MessageChoice& choice = row.choice;
  const std::string from = describe_nodes(senders, choice.from);
  const std::string to = describe_nodes(receivers, choice.to);
  const std::string& whole = trace.entries[row.entry].text;
  const std::string quote = whole.size() > longest_quote ? choice.starts + " …" : whole;
  const char* ending = (choice.on_arrival ? receivers : senders).size() == 1 ? "s" : "";
  std::string text = choice.on_arrival
                         ? fmt::format("{} receive{} “{}” from {}.", to, ending, quote, from)
                         : fmt::format("{} send{} “{}” to {}.", from, ending, quote, to);
  if (!choice.note.empty()) text += " " + choice.note;
  return text;
}

}  // namespace lockstep::reports
