#include "harness/isolation/divergence.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "harness/distrust.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

std::string told(const Trace& trace, const TraceEntry& entry) {
  const std::string& node = trace.nodes.at(entry.node);
  return fmt::format("{} {} \"{}\"", node, name_of(entry.kind), entry.text);
}

bool same(const TraceEntry& one, const TraceEntry& other) {
  return one.at == other.at && one.kind == other.kind && one.node == other.node &&
         one.peer == other.peer && one.wall == other.wall && one.steady == other.steady &&
         one.text == other.text;
}

/// The first step that differs; empty: none does.
std::string in_traces(const Trace& one, const Trace& other) {
  const std::size_t common = std::min(one.entries.size(), other.entries.size());
  for (std::size_t i = 0; i < common; ++i) {
    const TraceEntry& a = one.entries[i];
    const TraceEntry& b = other.entries[i];
    if (same(a, b)) continue;
    return fmt::format("at {} s: {}; in the other run at {} s: {}", to_text(a.at), told(one, a),
                       to_text(b.at), told(other, b));
  }
  if (one.entries.size() == other.entries.size()) return {};
  const Trace& longer = one.entries.size() > common ? one : other;
  const TraceEntry& more = longer.entries[common];
  return fmt::format("at {} s: {}; the other run had already ended", to_text(more.at),
                     told(longer, more));
}

/// Between which events: what checkpoints can tell.
std::string in_checkpoints(const Outcome& one, const Outcome& other) {
  std::uint64_t agreed = 0;
  const std::size_t common = std::min(one.checkpoints.size(), other.checkpoints.size());
  for (std::size_t i = 0; i < common; ++i) {
    if (one.checkpoints[i].digest != other.checkpoints[i].digest) break;
    agreed = one.checkpoints[i].events;
  }
  return fmt::format("after event {} (digests {:016x} and {:016x})", agreed, one.digest,
                     other.digest);
}

struct Difference {
  std::string where;  // empty if the runs are the same
  Nondeterminism suspected{};
};

RunOptions options_to_repeat(std::uint64_t event_limit) {
  RunOptions options;
  options.judge = false;
  options.event_limit = event_limit;
  options.fresh_start = true;
  return options;
}

Difference compare_runs(const Scenario& scenario, const Outcome& first, const Outcome& second,
                        std::uint64_t event_limit) {
  const std::string coarse = first_difference(first, second);
  if (coarse.empty()) return {};
  RunOptions options = options_to_repeat(event_limit);
  options.trace = options.find_nondeterminism = true;
  Outcome last = run(scenario, options);
  std::string fine = first.trace.entries.empty() ? "" : first_difference(first, last);
  for (int tries = 0; tries < 3 && fine.empty(); ++tries) {  // these two may happen to agree
    Outcome next = run(scenario, options);
    fine = first_difference(last, next);
    last = std::move(next);
  }
  return {fine.empty() ? coarse : fine, last.nondeterminism};
}

}  // namespace

std::string first_difference(const Outcome& one, const Outcome& other) {
  const bool alike =
      one.digest == other.digest && one.failure == other.failure && one.gave_up == other.gave_up;
  if (alike) return {};
  const std::string step = in_traces(one.trace, other.trace);
  if (!step.empty()) return step;
  if (one.failure != other.failure) {
    return fmt::format("one run ended with \"{}\", the other with \"{}\"", one.failure,
                       other.failure);
  }
  return in_checkpoints(one, other);
}

std::string difference_between_runs(const Scenario& scenario, const Outcome& first,
                                    std::uint64_t event_limit) {
  const Difference difference =
      compare_runs(scenario, first, run(scenario, options_to_repeat(event_limit)), event_limit);
  if (difference.where.empty()) return {};
  return "two runs of the same scenario differ, so this lock, workload or fault is not "
         "deterministic. It may call rand, read a clock outside Env, or keep state between runs. "
         "The first difference is " +
         difference.where;
}

void check_programs_repeat(Outcome& outcome, std::uint64_t event_limit) {
  check_same_run(outcome, run(outcome.scenario, options_to_repeat(event_limit)), event_limit);
}

void check_same_run(Outcome& outcome, const Outcome& other, std::uint64_t event_limit) {
  const auto [where, suspected] = compare_runs(outcome.scenario, outcome, other, event_limit);
  if (where.empty()) return;
  const std::string cause = suspected.cause.empty()
                                ? "A file or directory on this machine may have changed, or a "
                                  "program reads something that Lockstep does not simulate. Set "
                                  "LOCKSTEP_SYSCALL_LOG to a directory, and compare its files"
                                : suspected.cause;
  const std::string text = fmt::format(
      "two runs of the same scenario differ. {}. The first difference is {}", cause, where);
  if (suspected.is_in_program) {
    outcome.gave_up = text;
    outcome.gave_up_because = GiveUpReason::not_repeatable;
  } else {
    outcome.diverged = text;
  }
  withdraw_passes(outcome, "the run cannot be reproduced");
}

std::string why_not_repeatable(const Outcome& outcome) {
  const bool is_in_program = outcome.gave_up_because == GiveUpReason::not_repeatable;
  return is_in_program ? outcome.gave_up : outcome.diverged;
}

}  // namespace lockstep
