// Chooses the analysis for a failure of real programs, and says so if it finds no cause.
#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "core/experiment.hpp"
#include "core/holders.hpp"
#include "reports/diagnosis/cause/cause.hpp"
#include "reports/diagnosis/reason.hpp"
#include "reports/diagnosis/reason_of_leak.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t longest_error = 120;
constexpr std::size_t longest_evidence_quote = 44;

Reason unknown_reason(const std::string& observation) {
  return {.clause = fmt::format("the cause is not known: {}", observation),
          .title = "Cause not known",
          .fix_kind = FixKind::none};
}

StoryStep printed_step(WorldTime at, const std::string& node, const std::string& text,
                       std::string mark) {
  return {.at = at,
          .kind = StepKind::said,
          .who = node,
          .text = "prints \"" + shortened(text, longest_evidence_quote) + '"',
          .mark = std::move(mark),
          .importance = Importance::essential,
          .detail = {.request = "prints \"" + text + '"'}};
}

/// Adds the line that the clients printed most often since the last hold, and returns it. It
/// prefers the text after a line of the worker protocol, and then lines that look like errors.
std::string add_repeated_line(const Record& record, Cause& cause) {
  const WorldTime since = record.beliefs.empty() ? WorldTime() : record.beliefs.back().from;
  std::map<std::string, std::pair<const Event*, std::size_t>> lines;  // the first, and the count
  std::tuple<bool, bool, std::size_t> best_rank{};
  const Event* best = nullptr;
  for (const Event& event : record.events->events) {
    if (event.protocol != Protocol::output || event.sent < since || event.shape.empty()) continue;
    auto& [first, count] = lines.try_emplace(event.shape, &event, 0).first->second;
    const std::tuple rank(event.action == Event::Action::report, event.result.is_error(), ++count);
    if (count < 2 || rank <= best_rank) continue;
    best = first;
    best_rank = rank;
  }
  if (best == nullptr) return "";
  cause.steps.push_back(
      printed_step(best->sent, best->client, best->shape, counted(std::get<2>(best_rank), "time")));
  return shortened(best->shape, longest_error);
}

Cause last_unit_before(const Investigation& run, const ProgramError& error) {
  Cause cause{.steps = {printed_step(error.at, error.node, error.text, "exits")}};
  if (error.text.empty())
    cause.steps.front().text = cause.steps.front().detail.request = error.ending;
  for (const Unit& unit : run.units) {
    const bool is_later =
        cause.units.empty() || std::min(unit.to, error.at) >= cause.units.back()->to;
    if (unit.node != error.node || unit.from > error.at || !is_later) continue;
    if (cause.units.size() == 2) cause.units.erase(cause.units.begin());
    cause.units.push_back(&unit);
  }
  return cause;
}

/// An incident names two holds, but a semaphore has too many only with the others.
void add_other_holders(const Record& record, const Incident& incident, Cause& cause) {
  const Belief& last = *incident.second;
  for (const Belief* hold = record.beliefs.data(); hold != &last && last.permits > 1; ++hold) {
    if (hold == incident.first || hold->to <= last.from || !compete(*hold, last)) continue;
    cause.steps.push_back({.at = hold->from,
                           .kind = StepKind::acquired,
                           .who = client_name(record, hold->process),
                           .text = "acquires " + hold->lock,
                           .importance = Importance::essential});
  }
}

}  // namespace

Reason program_reason(const Outcome& outcome, const Failure& failure, Reason reason) {
  if (!outcome.record.events) return reason;
  const Investigation run{outcome, failure};
  const Record& record = outcome.record;
  Cause cause;
  bool is_whole_story = record.application.is_deployment;
  if (const ProgramError* error = failure.error) {
    cause = last_unit_before(run, *error);
    reason = {.clause = error->text.empty()
                            ? error->node + " " + error->ending
                            : fmt::format("{} exited with the error \"{}\"", error->node,
                                          shortened(error->text, longest_error)),
              .title = "Program exited with an error"};
  } else if (failure.property == "invariants" || failure.property == serializable_property) {
    return damage_reason(run);
  } else if (record.permit_leak && failure.property == "permits-conserved") {
    return leak_reason(outcome, failure, *record.permit_leak);
  } else if (failure.property == "no-database-deadlock") {
    cause = cause_of_database_deadlock(run);
    reason = unknown_reason(reason.clause);
  } else if (failure.incident) {
    cause = cause_of_two_holders(run, reason);
    add_other_holders(record, *failure.incident, cause);
    if (reason.title.empty() && !reason.assumption) reason = unknown_reason(reason.clause);
    const bool may_be_undeclared = run.blame.needs_no_fault() && !record.claims.semaphore &&
                                   !record.claims.readers && record.resource.empty() &&
                                   record.events->grants_of_holds.empty() &&
                                   record.cluster.groups.empty();
    if (may_be_undeclared && reason.fix_kind == FixKind::none && cause.anomaly == Anomaly::unknown)
      reason.fix =
          R"(If several may hold this lock, add "permits" or "shared" to the `holds` line.)";
    is_whole_story = is_whole_story && cause.anomaly != Anomaly::unknown && record.resource.empty();
  } else if (blocks_progress(failure.property) || failure.property == "replicas-recover") {
    cause = cause_of_waiting(run);
    const std::string line = add_repeated_line(record, cause);
    const std::string quote = line.empty() ? "" : fmt::format(", and kept printing \"{}\"", line);
    // The record of a simulated service cannot tell why a real program kept a lock.
    const bool is_observed =
        failure.verdict->breach.kind == BreachKind::wait_cycle || reason.fix_kind == FixKind::none;
    if (!is_observed) reason = unknown_reason("the clients made no progress" + quote);
    is_whole_story = cause.anomaly != Anomaly::unknown;
  } else {
    return reason;
  }
  if (cause.anomaly != Anomaly::unknown) put_into_words(cause, reason);
  std::ranges::move(steps_of(cause, outcome), std::back_inserter(reason.steps));
  reason.is_whole_story = is_whole_story && !cause.units.empty();
  return reason;
}

}  // namespace lockstep::reports
