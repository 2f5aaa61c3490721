#include "findings/diagnosis/traced.hpp"

#include <algorithm>
#include <set>

#include "core/sorting.hpp"
#include "findings/diagnosis/story.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {

Traced::Traced(const Outcome& outcome)
    : record_(outcome.record), trace_(outcome.trace), leaders_(lead_spans(outcome.trace)) {
  sort_stably_by(leaders_, &LeadSpan::from);
}

std::size_t Traced::entry_of(const LeadSpan& leader) const {
  const auto first = std::ranges::find_if(trace_.entries, [&](const TraceEntry& entry) {
    return entry.kind == TraceKind::send && entry.node == leader.node && entry.at == leader.from &&
           entry.gist.kind == Gist::Kind::leads;
  });
  return static_cast<std::size_t>(first - trace_.entries.begin());
}

const LeadSpan* Traced::leader_at(WorldTime at) const {
  const LeadSpan* leader = nullptr;
  for (const LeadSpan& span : leaders_) {
    if (span.from <= at && (leader == nullptr || span.term > leader->term)) leader = &span;
  }
  return leader;
}

std::optional<TracedPromise> Traced::last_promise(const std::string& client, WorldTime since,
                                            WorldTime until) const {
  std::optional<TracedPromise> last;
  std::set<std::uint64_t> known;
  for (std::size_t i = 0; i < trace_.entries.size() && trace_.entries[i].at <= until; ++i) {
    const TraceEntry& entry = trace_.entries[i];
    if (entry.kind != TraceKind::send || trace_.nodes[entry.peer] != client) continue;
    if (entry.gist.kind != Gist::Kind::promises) continue;
    if (entry.at < since) {
      known.insert(entry.gist.number);
    } else if (known.contains(entry.gist.number)) {
      last = TracedPromise{i, entry.at, trace_.nodes[entry.node], entry.gist.lasts};
    }
  }
  return last;
}

std::optional<Proposal> Traced::proposal_before(WorldTime at) const {
  constexpr Duration round = 20ms;  // from the leader to the others and back
  const LeadSpan* leader = leader_at(at);
  std::optional<Proposal> found;
  for (const TraceEntry& entry : trace_.entries) {
    if (entry.at > at) break;
    const bool heard = leader != nullptr && entry.kind == TraceKind::receive &&
                       entry.node == leader->node && entry.at + round > at;
    if (!heard || entry.gist.kind != Gist::Kind::proposes) continue;
    if (found) return std::nullopt;
    found = Proposal{entry.at, trace_.nodes[entry.peer]};
  }
  return found;
}

std::vector<std::size_t> Traced::lines_of(const std::string& node, WorldTime since, WorldTime until,
                                          std::size_t most) const {
  std::vector<std::size_t> lines;
  for (std::size_t i = 0; i < trace_.entries.size() && trace_.entries[i].at <= until; ++i) {
    const TraceEntry& entry = trace_.entries[i];
    const bool is_line = entry.kind == TraceKind::note && entry.at >= since;
    if (is_line && trace_.nodes[entry.node] == node) lines.push_back(i);
  }
  if (lines.size() > most) lines.erase(lines.begin(), lines.end() - std::ptrdiff_t(most));
  return lines;
}

std::string Traced::command_of(const ServiceEvent& event) const {
  constexpr std::size_t longest = 80;
  if (doer(event) != event.server) return {};
  const TraceEntry* command = nullptr;
  for (const TraceEntry& entry : trace_.entries) {
    if (entry.at > event.at) break;
    const bool heard = entry.kind == TraceKind::receive && entry.at + 5ms > event.at &&
                       trace_.nodes[entry.node] == event.server &&
                       trace_.nodes[entry.peer] == client_name(record_, event.by);
    if (heard) command = &entry;
  }
  return command == nullptr || command->text.size() > longest ? "" : printable(command->text);
}

std::string Traced::doer(const ServiceEvent& event) const {
  const bool member = std::ranges::any_of(
      leaders_, [&](const LeadSpan& leader) { return name_of(leader) == event.server; });
  if (!member) return event.server;
  return event.server.substr(0, event.server.rfind('-'));
}

}  // namespace lockstep
