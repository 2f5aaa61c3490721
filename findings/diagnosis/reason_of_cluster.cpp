#include "findings/diagnosis/reason_of_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

#include "findings/diagnosis/severity.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_server_quotes = 2;
constexpr std::size_t longest_server_quote = 56;

StoryStep quote_of(const ServerLine& line, Importance importance) {
  const bool is_protocol = line.text.starts_with('{');
  const std::string text = is_protocol ? line.text : shortened(line.text, longest_server_quote);
  return {.at = line.at,
          .kind = StepKind::said,
          .who = line.server,
          .text = is_protocol ? "prints " + text : fmt::format("logs \"{}\"", text),
          .importance = importance};
}

/// Shows the election by the server's own line, if there is one.
void show_election(const Record& record, const LedSpan& span, Reason& reason) {
  for (const ServerLine& line : record.cluster.lines) {
    if (!line.is_about_leadership || line.at != span.from || line.server != span.server) continue;
    reason.steps.push_back(quote_of(line, Importance::essential));
    reason.steps.back().mark = "new leader";
    return;
  }
}

Reason two_leaders_reason(const Record& record, const Verdict& verdict) {
  const std::string& old = verdict.witness.at(0).who;
  const Evidence& elected = verdict.witness.at(1);
  const ServerGroup* const group = record.cluster.group_of(old);
  Reason reason{.clause = verdict.explanation, .title = "Split brain"};
  if (group == nullptr || group->leader_claim == LeaderClaim::one_per_term) return reason;
  // What the old leader says when it should step down shows what it believes.
  const WorldTime resumed = std::max(elected.at, verdict.at.value_or(elected.at) - 5s);
  std::set<std::string> quoted;
  for (const ServerLine& line : record.cluster.lines) {
    if (line.server != old || line.at < resumed || line.at > verdict.at) continue;
    if (quoted.size() == most_server_quotes || !quoted.insert(line.text).second) continue;
    reason.steps.push_back(quote_of(line, Importance::important));
  }
  return reason;
}

constexpr std::string_view replicate_first_fix =
    "Make the leader replicate a grant to a majority before it answers, or make a new leader wait "
    "one full lease before it grants a lock.";

Reason failover_reason(const Record& record, const LeaderChange& change, const std::string& effect,
                       bool grant_was_valid) {
  Reason reason{Assumption::survives_failover,
                {},
                fmt::format("the leader changed from {} to {}, and {}", change.old->server,
                            change.next->server, effect),
                "Lock lost in a failover"};
  reason.fix_kind = FixKind::fencing;
  const ServerGroup* const group = record.cluster.group_of(change.next->server);
  if (group != nullptr && !group->keeps_grants) {
    reason.fix =
        "This cluster acknowledges a write before it is safe on its other servers. Take the lock "
        "from a service that uses consensus, and make the resource check its fencing tokens.";
  } else if (grant_was_valid) {
    reason.fix = replicate_first_fix;
  }
  show_election(record, *change.next, reason);
  return reason;
}

/// Returns nothing if the servers are known to have had a leader at the end.
std::optional<Reason> leaderless_reason(const Record& record) {
  for (const ServerGroup& group : record.cluster.groups) {
    WorldTime last{};
    for (const LedSpan& span : record.leaders) {
      if (record.cluster.group_of(span.server) == &group) last = std::max(last, span.to);
    }
    const bool never_led = last == WorldTime{};
    if (group.is_auxiliary || last == never || (never_led && !record.beliefs.empty())) continue;
    return Reason{
        .clause = never_led
                      ? "no client acquired the lock, and no server reported that it was leader"
                      : fmt::format("{} had no leader after {} s", group.name, to_text(last)),
        .title = "No leader",
        .fix_kind = FixKind::none};
  }
  return std::nullopt;
}

/// A former leader may act when it resumes, long after the election. So the changes that matter
/// begin with the last fault before the overlap, or with an earlier one that the first hold met.
WorldTime episode_begin(const Record& record, const Belief& first, const Belief& second) {
  WorldTime begin = first.from;
  bool is_last = true;
  for (auto fault = record.faults.rbegin(); fault != record.faults.rend(); ++fault) {
    if (fault->from > second.from) continue;
    const bool at_server = record.cluster.group_of(fault->targets.front()) != nullptr;
    if (at_server && (is_last || fault->to >= first.from)) begin = std::min(begin, fault->from);
    is_last = false;
  }
  return begin;
}

/// When the grant began that was still valid at the service's second grant.
WorldTime first_grant_time(const Verdict& verdict) {
  return verdict.witness.empty() ? WorldTime{} : verdict.witness.front().at;
}

}  // namespace

std::optional<LeaderChange> leader_change(const Record& record, WorldTime from, WorldTime to) {
  for (auto next = record.leaders.begin(); next != record.leaders.end(); ++next) {
    if (next->from < from || next->from > to) continue;
    const ServerGroup* const group = record.cluster.group_of(next->server);
    const bool has_shards = group != nullptr && group->has_several_leaders;
    const LedSpan* old = nullptr;
    for (const LedSpan& span : std::span(record.leaders.begin(), next)) {
      if (record.cluster.group_of(span.server) != group) continue;
      // Among the leaders of several shards, only one that has failed is replaced.
      const bool was_hit = std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
        return fault.from <= next->from && fault.to >= next->from &&
               fault.targets.front() == span.server;
      });
      if (!has_shards || was_hit) old = &span;
    }
    if (old != nullptr && old->server != next->server) return LeaderChange{old, &*next};
  }
  return std::nullopt;
}

std::optional<Reason> cluster_reason(const Outcome& outcome, const Failure& failure) {
  const Record& record = outcome.record;
  if (failure.verdict == nullptr) return std::nullopt;
  if (failure.property == "single-leader") return two_leaders_reason(record, *failure.verdict);
  if (record.cluster.groups.empty()) return std::nullopt;
  if (blocks_progress(failure.property)) return leaderless_reason(record);
  if (failure.incident) {
    const Belief& first = *failure.incident->first;
    const Belief& second = *failure.incident->second;
    const auto change = leader_change(record, episode_begin(record, first, second), second.from);
    const bool holder_was_hit = std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
      return fault.targets.front() == client_name(record, first.process) &&
             fault.from <= second.from && fault.to >= first.from;
    });
    if (!change || holder_was_hit) return std::nullopt;
    return failover_reason(
        record, *change,
        fmt::format("{} acquired the lock while {} still held it",
                    client_name(record, second.process), client_name(record, first.process)),
        first.has_deadline && first.to > second.from);
  }
  const bool is_about_tokens = failure.property == "token-order";
  if (!is_about_tokens && failure.property != "service-exclusion") return std::nullopt;
  const auto change = leader_change(record, first_grant_time(*failure.verdict), failure.to);
  if (!change) return std::nullopt;
  if (!is_about_tokens) {
    return failover_reason(record, *change, "the lock was granted before its last grant had ended",
                           true);
  }
  Reason reason =
      failover_reason(record, *change, "the fencing tokens did not keep increasing", true);
  reason.title = "Fencing token reused after a failover";
  reason.fix = "Put the leader's term into the high bits of each token, or replicate the counter.";
  return reason;
}

void quote_server_lines(const Record& record, const Failure& failure, Reason& reason) {
  if (failure.property == "single-leader") return;
  const WorldTime until = failure.incident ? failure.incident->second->from : failure.to;
  std::set<std::string> quoted;
  for (auto line = record.cluster.lines.rbegin(); line != record.cluster.lines.rend(); ++line) {
    if (line->at > until) continue;
    if (line->at < failure.from || quoted.size() == most_server_quotes) return;
    const bool is_shown = std::ranges::any_of(reason.steps, [&](const StoryStep& step) {
      return step.at == line->at && step.who == line->server;
    });
    if (is_shown || !quoted.insert(line->text).second) continue;
    reason.steps.push_back(quote_of(*line, Importance::important));
  }
}

}  // namespace lockstep
