#include "reports/diagnosis/calls.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "core/sorting.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t line_columns = 54;

/// Finds the trace's entry for an event by its node and time.
class TraceIndex {
 public:
  explicit TraceIndex(const Trace& trace) : trace_(trace) {
    for (std::size_t i = 0; i < trace.entries.size(); ++i) {
      const TraceEntry& entry = trace.entries[i];
      if (entry.kind == TraceKind::receive && entry.cause > 0) arrivals_[entry.cause - 1] = i;
      const bool is_line = entry.kind == TraceKind::step || entry.kind == TraceKind::note;
      const std::string& peer = entry.kind == TraceKind::send ? trace.nodes[entry.peer] : no_peer_;
      entries_[{entry.at, is_line ? TraceKind::note : entry.kind, trace.nodes[entry.node], peer}]
          .indices.push_back(i);
    }
  }

  /// For a request, it is the entry of its arrival; none if it never arrived. Events must come in
  /// the order of the log, because several may have the same time.
  std::optional<std::size_t> entry_of(const Event& event) {
    const TraceKind kind = event.connection                   ? TraceKind::send
                           : event.protocol == Protocol::file ? TraceKind::disk
                                                              : TraceKind::note;
    const auto found = entries_.find({event.sent, kind, event.client, event.server});
    if (found == entries_.end()) return std::nullopt;
    auto& [indices, used] = found->second;
    const std::size_t entry = indices[std::min(used++, indices.size() - 1)];
    if (!event.connection) return entry;
    const auto arrival = arrivals_.find(entry);
    return arrival == arrivals_.end() ? std::nullopt : std::optional(arrival->second);
  }

  WorldTime time_of(std::size_t entry) const { return trace_.entries[entry].at; }

 private:
  struct Entries {
    std::vector<std::size_t> indices;
    std::size_t used = 0;
  };

  const Trace& trace_;
  const std::string no_peer_;
  std::map<std::tuple<WorldTime, TraceKind, std::string_view, std::string_view>, Entries> entries_;
  std::map<std::size_t, std::size_t> arrivals_;  // by the entry of the sending
};

bool is_call(const Event& event) {
  using Action = Event::Action;
  if (event.protocol == Protocol::unknown || event.protocol == Protocol::output) return false;
  if (event.action == Action::setup || event.server == "resource") return false;
  const bool is_sql = is_data_store(event.protocol) && event.protocol != Protocol::redis;
  return !is_sql || !event.accesses.empty() || event.action == Action::lock;
}

/// Shortens the scripts, hashes and tokens of a Redis command, so that its options stay visible.
std::string compact_request(const Event& event, std::size_t room) {
  if (event.protocol != Protocol::redis || columns(event.text) <= room) {
    return shortened(event.text, room);
  }
  std::string text = event.name;
  for (const Datum& parameter : event.parameters) {
    const bool is_key = &parameter == &event.parameters.front() && event.script.empty();
    std::string word = parameter.bytes.substr(0, line_columns);
    std::ranges::replace_if(word, [](char c) { return c >= '\t' && c <= '\r'; }, ' ');
    const auto are_spaces = [](char a, char b) { return a == ' ' && b == ' '; };
    word.erase(std::unique(word.begin(), word.end(), are_spaces), word.end());
    if (word.empty() || word.find(' ') != std::string::npos) {
      word = '"' + word.substr(std::min(word.find_first_not_of(' '), word.size())) + '"';
    }
    text += " " + shortened(word, is_key ? 20 : 8);
  }
  return shortened(text, room);
}

}  // namespace

std::string Call::key() const {
  if (!event->locks.empty()) return event->locks.front().lock;
  return event->accesses.empty() ? "" : event->accesses.front().object;
}

bool Call::has_access(DataAccess::Kind kind) const {
  return std::ranges::count(event->accesses, kind, &DataAccess::kind) > 0;
}

bool Call::sets_expiry() const {
  return std::ranges::any_of(event->accesses, [](const DataAccess& one) { return one.ttl > 0s; });
}

const LockOperation* Call::lock_operation(LockOperation::Kind kind) const {
  const auto found = std::ranges::find(event->locks, kind, &LockOperation::kind);
  return found == event->locks.end() ? nullptr : &*found;
}

bool Call::is_conditional() const {
  const LockOperation* const acquire = lock_operation(LockOperation::Kind::acquire);
  if (acquire != nullptr) return !acquire->is_shared;
  return event->protocol == Protocol::redis && has_access(DataAccess::Kind::create);
}

bool Call::is_negative() const {
  if (!event->result.is_ok()) return is_error();
  if (const LockOperation* acquire = lock_operation(LockOperation::Kind::acquire)) {
    return !acquire->succeeded;
  }
  // A script that only looked has done nothing.
  const bool may_only_read = event->script.empty();
  return !event->accesses.empty() &&
         std::ranges::none_of(event->accesses, [&](const DataAccess& access) {
           return access.has_effect && (may_only_read || access.writes());
         });
}

bool Call::has_same_request(const Call& other) const {
  const Event& theirs = *other.event;
  return std::tie(event->shape, event->statement, event->parameters) ==
             std::tie(theirs.shape, theirs.statement, theirs.parameters) &&
         key() == other.key();
}

bool Call::has_same_reply(const Call& other) const {
  const EventResult& one = event->result;
  const EventResult& theirs = other.event->result;
  return std::tie(one.status, one.code, one.rows) ==
         std::tie(theirs.status, theirs.code, theirs.rows);
}

std::vector<Call> calls_in(const Outcome& outcome) {
  std::vector<Call> calls;
  const EventLog* const log = outcome.record.events.get();
  if (log == nullptr) return calls;
  TraceIndex index(outcome.trace);
  for (const Event& event : log->events) {
    if (event.action == Event::Action::received || !log->is_from_application(event)) continue;
    const std::optional<std::size_t> entry = index.entry_of(event);
    const bool is_to_client = std::ranges::count(outcome.record.processes, event.server) > 0;
    if (!entry || !is_call(event) || is_to_client) continue;
    calls.push_back({&event, index.time_of(*entry), *entry, event.client});
  }
  sort_stably_by(calls, &Call::entry);
  return calls;
}

StoryStep call_step(const Call& call, Importance importance, std::string mark) {
  constexpr std::size_t least_for_reply = 22;
  const std::size_t room =
      line_columns - (mark.empty() ? 0 : std::min<std::size_t>(mark.size(), 12));
  const std::string& reply = call.event->result.text;
  std::string text =
      compact_request(*call.event, room - std::min(columns(reply), least_for_reply) - 5);
  if (!reply.empty()) text += " -> " + shortened(reply, room - columns(text) - 4);
  return {.at = call.at,
          .kind = StepKind::sent,
          .who = call.client,
          .text = std::move(text),
          .mark = std::move(mark),
          .source = {Source::Of::trace, call.entry},
          .importance = importance};
}

RepeatedLine repeated_line(const Outcome& outcome, WorldTime since) {
  RepeatedLine best;
  if (!outcome.record.events) return best;
  TraceIndex index(outcome.trace);
  std::map<std::string, RepeatedLine> lines;
  std::tuple<bool, bool, std::size_t> best_rank{};
  for (const Event& event : outcome.record.events->events) {
    if (event.protocol != Protocol::output || event.sent < since) continue;
    const std::optional<std::size_t> entry = index.entry_of(event);
    if (!entry || event.shape.empty()) continue;
    RepeatedLine& line =
        lines.try_emplace(event.shape, RepeatedLine{event.shape, 0, *entry}).first->second;
    const std::tuple rank(event.action == Event::Action::report, event.result.is_error(),
                          ++line.count);
    if (line.count < 2 || rank <= best_rank) continue;
    best = line;
    best_rank = rank;
  }
  return best;
}

}  // namespace lockstep::reports
