#pragma once
// Checks a story against its run: every step, name, token and time must be in the record or the
// trace.

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <regex>
#include <set>
#include <string>
#include <vector>

#include "findings/diagnosis/story.hpp"
#include "findings/diagnosis/timeline_lanes.hpp"

namespace lockstep::tests {

/// Returns the first capture group of each match of `expression` in `text`.
inline std::set<std::string> captures_in(const std::string& text, const char* expression) {
  std::set<std::string> found;
  const std::regex form(expression);
  for (std::sregex_iterator at(text.begin(), text.end(), form), end; at != end; ++at) {
    found.insert((*at)[1]);
  }
  return found;
}

/// The time of a recorded event, and the nodes and tokens that a step about it may name.
struct SourceEvent {
  WorldTime at{};
  std::set<std::string> nodes{};
  std::set<std::string> tokens{};
};

class StoryChecker {
 public:
  StoryChecker(const Outcome& outcome, const Story& story)
      : outcome_(outcome),
        record_(outcome.record),
        story_(story),
        leaders_(lead_spans(outcome.trace)) {}

  void expect_matches_record() const {
    ASSERT_FALSE(story_.steps.empty());
    for (const StoryStep& step : story_.steps) {
      SCOPED_TRACE(step.who + ": " + step.text);
      expect_step_matches(step);
    }
    expect_known_clients(story_.why + " " + story_.headline);
    expect_recorded_times(story_.why);
  }

 private:
  std::string client(std::int64_t process) const { return client_name(record_, process); }

  const std::string& node(std::uint32_t index) const { return outcome_.trace.nodes.at(index); }

  /// Returns the leader before the latest one at `at`, or an empty string.
  std::string previous_leader(WorldTime at) const {
    const LeadSpan* latest = nullptr;
    const LeadSpan* before = nullptr;
    for (const LeadSpan& span : leaders_) {
      if (span.from > at) continue;
      before = latest;
      latest = &span;
    }
    return before == nullptr ? "" : node(before->node);
  }

  SourceEvent source_event(const Source& source) const {
    switch (source.of) {
      case Source::Of::belief: {
        const Belief& belief = record_.beliefs.at(source.index);
        return {belief.from, {client(belief.process)}, {std::to_string(belief.token)}};
      }
      case Source::Of::service: {
        const ServiceEvent& event = record_.service.at(source.index);
        // A step may name a replicated service as a whole: "etcd".
        const std::string service = event.server.substr(0, event.server.rfind('-'));
        return {event.at, {event.server, service, client(event.holder), client(event.by)}, {}};
      }
      case Source::Of::resource: {
        const ResourceEvent& event = record_.resource.at(source.index);
        return {event.at,
                {"resource", event.access.resource, client(event.process)},
                {std::to_string(event.access.token)}};
      }
      case Source::Of::fault: {
        const FaultSpan& fault = record_.faults.at(source.index);
        std::set<std::string> nodes(fault.targets.begin(), fault.targets.end());
        nodes.insert("nemesis");
        return {fault.from, nodes, {}};
      }
      case Source::Of::node:
        return {record_.nodes.at(source.index).from, {record_.nodes.at(source.index).node}, {}};
      case Source::Of::op: {
        const Op& op = record_.history.at(source.index);
        return {op.time, {client(op.process)}, {}};
      }
      case Source::Of::evidence: {
        const Evidence& evidence = outcome_.verdicts.at(story_.verdict).witness.at(source.index);
        return {evidence.at, {evidence.who}, {}};
      }
      case Source::Of::trace: {
        const TraceEntry& entry = outcome_.trace.entries.at(source.index);
        return {entry.at, {node(entry.node), node(entry.peer), previous_leader(entry.at)}, {}};
      }
      case Source::Of::none: break;
    }
    ADD_FAILURE() << "a sentence that tells nothing of the record";
    return {};
  }

  void expect_step_matches(const StoryStep& step) const {
    const SourceEvent event = source_event(step.source);
    EXPECT_EQ(step.at, event.at);
    const bool others = step.text.find("still believes") != std::string::npos ||
                        step.text.find("never saw") != std::string::npos ||
                        step.source.of == Source::Of::evidence;
    EXPECT_TRUE(event.nodes.contains(step.who)) << step.who;
    for (const std::string& node : captures_in(step.text, "(client-[0-9]+)")) {
      EXPECT_TRUE(others || event.nodes.contains(node)) << node;
    }
    for (const std::string& token : captures_in(step.text, "with token ([0-9]+)")) {
      EXPECT_TRUE(event.tokens.contains(token)) << token;
    }
    EXPECT_TRUE(is_in_trace(step, event)) << "nothing in the trace is like this";
  }

  bool in_trace_at(WorldTime at, const std::set<std::string>& nodes) const {
    return std::ranges::any_of(outcome_.trace.entries, [&](const TraceEntry& entry) {
      return entry.at == at && nodes.contains(outcome_.trace.nodes.at(entry.node));
    });
  }

  /// A member of a replicated log applies a command once a majority has it. So the client must have
  /// sent a message earlier, and a server must have received one just before.
  bool command_before(WorldTime at, std::int64_t process) const {
    const auto& entries = outcome_.trace.entries;
    const std::vector<std::string>& nodes = outcome_.trace.nodes;
    const bool sent = std::ranges::any_of(entries, [&](const TraceEntry& entry) {
      return entry.kind == TraceKind::send && entry.at < at &&
             nodes.at(entry.node) == client(process);
    });
    const bool heard = std::ranges::any_of(entries, [&](const TraceEntry& entry) {
      const bool server = !std::ranges::count(record_.processes, nodes.at(entry.node));
      return entry.kind == TraceKind::receive && server && entry.at <= at && at - entry.at < 50ms;
    });
    return sent && heard;
  }

  /// True if the trace has an entry at the step's time on one of the event's nodes. Lease expiry
  /// and faults of links and clocks are exempt, because traces do not record them.
  bool is_in_trace(const StoryStep& step, const SourceEvent& event) const {
    switch (step.source.of) {
      case Source::Of::op: return true;  // a call may wait without sending anything
      case Source::Of::belief:
      case Source::Of::node: return in_trace_at(step.at, event.nodes);
      case Source::Of::resource: {
        // The node is a lock server if the data is in the lock's store or is written through it.
        const std::set<std::string> all(outcome_.trace.nodes.begin(), outcome_.trace.nodes.end());
        const std::int64_t process = record_.resource.at(step.source.index).process;
        return in_trace_at(step.at, all) || command_before(step.at, process);
      }
      case Source::Of::service: {
        const ServiceEvent& change = record_.service.at(step.source.index);
        return change.by < 0 || in_trace_at(step.at, {change.server}) ||
               command_before(change.at, change.by);
      }
      case Source::Of::fault: {
        const std::string& kind = record_.faults.at(step.source.index).kind;
        const bool stops = kind == "pause" || kind == "crash" || kind == "power-loss";
        return !stops || in_trace_at(step.at, event.nodes);
      }
      case Source::Of::trace:
        return matches_entry(step, outcome_.trace.entries.at(step.source.index));
      case Source::Of::evidence:
      case Source::Of::none: break;
    }
    return true;  // the checkers' tests verify witnesses
  }

  /// Checks a step about a leader's first message in its term, or a server's reply about a lease.
  bool matches_entry(const StoryStep& step, const TraceEntry& entry) const {
    if (step.kind == StepKind::elected) {
      return node(entry.node) == step.who && entry.text.starts_with("term ") &&
             std::ranges::any_of(leaders_, [&](const LeadSpan& span) {
               return span.node == entry.node && span.from == entry.at &&
                      step.text.find(fmt::format("in term {}", span.term)) != std::string::npos;
             });
    }
    return node(entry.node) == step.who && step.text.find(node(entry.peer)) != std::string::npos &&
           entry.text.find(" lease ") != std::string::npos;
  }

  void expect_known_clients(const std::string& text) const {
    for (const std::string& node : captures_in(text, "(client-[0-9]+)")) {
      EXPECT_THAT(record_.processes, ::testing::Contains(node)) << text;
    }
  }

  void expect_recorded_times(const std::string& text) const {
    std::set<std::string> times;
    for (const Belief& one : record_.beliefs) {
      times.insert(to_text(one.from));
      times.insert(to_text(one.to));
    }
    for (const ServiceEvent& one : record_.service) times.insert(to_text(one.at));
    for (const ResourceEvent& one : record_.resource) times.insert(to_text(one.at));
    for (const FaultSpan& one : record_.faults) times.insert(to_text(one.from));
    for (const LeadSpan& one : leaders_) times.insert(to_text(one.from));
    for (const TraceEntry& one : outcome_.trace.entries) {
      if (one.text.find(" lease ") != std::string::npos) times.insert(to_text(one.at));
    }
    for (const Op& one : record_.history) times.insert(to_text(one.time));
    for (const std::string& time : captures_in(text, "(?:at|from|until) ([0-9]+\\.[0-9]{3}) s")) {
      EXPECT_TRUE(times.contains(time)) << time << " in: " << text;
    }
  }

  const Outcome& outcome_;
  const Record& record_;
  const Story& story_;
  const std::vector<LeadSpan> leaders_;
};

}  // namespace lockstep::tests
