// Chooses the analysis for a failure of real programs, and says so if it finds no cause.
#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "checker/usage/peers.hpp"
#include "core/experiment.hpp"
#include "core/orphans.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "findings/diagnosis/property_words.hpp"
#include "findings/diagnosis/reason.hpp"
#include "findings/diagnosis/severity.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

constexpr std::string_view unknown_title = "Cause not known";
constexpr std::size_t longest_error = 120;
constexpr std::size_t longest_evidence_quote = 44;

Reason unknown_reason(const std::string& observation) {
  return {.clause = fmt::format("the cause is not known: {}", observation),
          .title = std::string(unknown_title),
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

Cause last_unit_before(const FailedRun& run, const ProgramError& error) {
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

/// A worker reports its holds, and its requests form no units that a reader would recognize.
bool is_application(const FailedRun& run) {
  return run.record().application.is_deployment &&
         (!run.log().grants_of_holds.empty() || run.record().beliefs.empty());
}

/// An application's units also have the statements that its lock should have kept apart.
void add_history(const FailedRun& run, const LockHistory& history, const Cause& cause,
                 bool shows_code, Reason& reason) {
  std::vector<StoryStep> steps = steps_of(history, cause, run.outcome, shows_code);
  const bool has_units = is_application(run) && !run.record().beliefs.empty();
  std::vector<StoryStep> further = has_units ? steps_of(cause, run.outcome) : cause.steps;
  for (StoryStep& step : further) {
    const auto is_same = [&](const StoryStep& one) {
      return step.detail.event && one.detail.event == step.detail.event;
    };
    if (std::ranges::none_of(steps, is_same)) reason.steps.push_back(std::move(step));
  }
  std::ranges::move(steps, std::back_inserter(reason.steps));
  reason.has_lock_history = true;
}

/// Peers have no data that Lockstep could see. Returns false if they have sent no messages either.
bool add_messages(const FailedRun& run, Reason& reason) {
  std::vector<StoryStep> steps = message_steps(run.outcome, run.failure);
  if (steps.empty()) return false;
  std::ranges::move(steps, std::back_inserter(reason.steps));
  reason.has_lock_history = true;
  return true;
}

/// If a fault brings one of these about, no line of a lock's code can prevent it.
bool is_beyond_code(const Reason& reason) {
  using enum Assumption;
  constexpr Assumption limits[] = {awake_holder,        work_fits_the_lease, clocks_run_alike,
                                   server_clock_steady, survives_restart,    survives_failover,
                                   never_evicted};
  return std::ranges::count(limits, reason.assumption) > 0;
}

/// Whether the request behind a change of a simulated service only replaced a value.
bool is_by_overwrite(const ServiceEvent& change, const LockHistory& history, const Record& record) {
  return change.by >= 0 && std::ranges::any_of(history.data.requests(), [&](const Event* request) {
           const auto count_of = [&](DataAccess::Kind kind) {
             return std::ranges::count(request->accesses, kind, &DataAccess::kind);
           };
           return request->client == client_name(record, change.by) && request->sent <= change.at &&
                  change.at <= request->replied && count_of(DataAccess::Kind::overwrite) > 0 &&
                  count_of(DataAccess::Kind::remove) == 0;
         });
}

/// A simulated service ends a grant whenever its key gets another value, even in a renewal, and
/// calls that a release.
bool misreads_release(const FailedRun& run, const LockHistory& history, const Reason& reason) {
  const Record& record = run.record();
  const Incident& incident = *run.failure.incident;
  if (incident.ended != nullptr && incident.ended->by == incident.first->process &&
      history.interference && is_by_overwrite(*incident.ended, history, record))
    return true;
  return reason.assumption == Assumption::release_of_its_own &&
         reason.decisive.of == Source::Of::service &&
         is_by_overwrite(record.service[reason.decisive.index], history, record);
}

/// To a simulated service, the tasks of one node are a single client that contradicts itself.
bool confuses_tasks(const LockHistory& history, const Record& record, const Reason& reason) {
  return (reason.assumption == Assumption::own_commands_spare_it ||
          (reason.assumption == Assumption::found_and_taken_at_once && !history.interference)) &&
         has_other_tasks(*history.holds.front(), record);
}

/// A client has raced for the lock only if its last look came before the holder's write.
bool misreads_takeover(const LockHistory& history, const Reason& reason) {
  if (reason.assumption != Assumption::found_and_taken_at_once || !history.interference)
    return false;
  const auto& [hold, own, request, access] = *history.interference;
  const Requests& all = history.data.requests();
  const auto check = std::ranges::find_if(std::views::reverse(all), [&](const Event* one) {
    return one->client == request->client && one->sent <= request->sent && !is_change(*one) &&
           std::ranges::any_of(one->accesses, [&](const DataAccess& read) {
             return !read.writes() && read.object == access->object;
           });
  });
  return check == all.rend() || time_of(**check) > time_of(*own);
}

/// A grant may have ended before its client reported the hold, but the client did have it.
bool misses_grant(const LockHistory& history, const Reason& reason) {
  return reason.assumption == Assumption::granted_first &&
         std::ranges::all_of(history.holds, [&](const Belief* hold) {
           return std::ranges::any_of(history.data.lead_up_to(*hold), [](const Event* one) {
             const LockOperation* const call = operation_of(*one, LockOperation::Kind::acquire);
             return call != nullptr && call->succeeded;
           });
         });
}

/// Without a name, the cause states what the history shows, and has no fix.
void state_observation(const LockHistory& history, const Record& record, Reason& reason) {
  const auto is_silent = [&](const Belief* hold) {
    return history.data.admission_of(*hold) == nullptr;
  };
  const auto silent = std::ranges::find_if(history.holds, is_silent);
  if (!history.observation.empty()) {
    reason = {.clause = history.observation + ". " + sentence_case(reason.clause),
              .title = "Lock's data changed while it was in use",
              .fix_kind = FixKind::none};
  } else if (silent != history.holds.end() && !std::ranges::all_of(history.holds, is_silent) &&
             record.cluster.groups.empty() && !has_peers(record)) {
    reason = {.assumption = Assumption::granted_first,
              .clause = lane_of_hold(history, **silent, record) +
                        " acted as the holder, although it had sent no request for the lock",
              .fix_kind = FixKind::none,
              .anomaly = "two-holders",
              .mechanism = "never-asked"};
  } else {
    reason = unknown_reason(reason.clause);
  }
}

Reason overlap_of_programs(const FailedRun& run, Reason reason) {
  const Record& record = run.record();
  LockHistory history = history_of_holds(run).value();
  Cause cause = cause_of_two_holders(run, history, reason);
  add_deviation_in_overlap(run, reason, history, cause);
  if (cause.anomaly != Anomaly::unknown) {
    put_into_words(cause, reason);
  } else if (misreads_release(run, history, reason) || misreads_takeover(history, reason) ||
             confuses_tasks(history, record, reason) || misses_grant(history, reason)) {
    reason = {.clause = fmt::format("{} acquired the lock while {} still held it",
                                    lane_of_hold(history, *history.holds.back(), record),
                                    lane_of_hold(history, *history.holds.front(), record))};
    state_observation(history, record, reason);
  } else if (reason.title.empty() && !reason.assumption) {
    state_observation(history, record, reason);
  }
  if (cause.anomaly == Anomaly::unknown && !cause.deviation.empty())
    reason.clause += ". " + sentence_case(cause.deviation);
  if (add_messages(run, reason)) return reason;
  // Nobody has asked anybody, which suggests that the lock is not meant to be exclusive.
  const bool may_be_undeclared = run.blame.needs_no_fault() && record.service.empty() &&
                                 !record.claims.semaphore && !record.claims.readers &&
                                 record.resource.empty() && run.log().grants_of_holds.empty() &&
                                 record.cluster.groups.empty();
  if (may_be_undeclared && reason.title == unknown_title)
    reason.clause +=
        R"(. If several may hold this lock, its `holds` line lacks "permits" or "shared")";
  const bool shows_code =
      run.outcome.faulty_hold || run.blame.needs_no_fault() || !is_beyond_code(reason);
  add_history(run, history, cause, shows_code, reason);
  reason.is_whole_story = record.application.is_deployment && cause.anomaly != Anomaly::unknown &&
                          record.resource.empty();
  return reason;
}

/// A client that waits for a reply has the stack of that request.
bool has_gone_silent(const FailedRun& run, const Event& last) {
  constexpr Duration longest_retry = 10s;
  const Record& record = run.record();
  const auto is_later = [&](const Event& event) {
    return event.client == last.client && event.protocol != Protocol::output &&
           !is_preamble(event) && event.sent > record.ended_at - longest_retry;
  };
  return last.answered != never && death_between(record, last.client, last.sent) == never &&
         std::ranges::none_of(run.log().events, is_later);
}

void add_waiting_history(const FailedRun& run, const Event& last, Cause& cause, Reason& reason) {
  LockHistory history = history_of_waiting(run, last);
  add_deviation_in_wait(run, last, history, cause);
  const std::string& seen = cause.deviation.empty() ? history.observation : cause.deviation;
  if (cause.anomaly != Anomaly::unknown) {
    put_into_words(cause, reason);
  } else if (reason.title == unknown_title && !seen.empty()) {
    reason.clause += ". " + sentence_case(seen);
  }
  add_history(run, history, cause, true, reason);
  const bool has_stopped = cause.mechanism == Mechanism::stopped_asking;
  // With another cause, a silent client rightly waits for a notification.
  if (!has_stopped && (cause.anomaly != Anomaly::unknown || !has_gone_silent(run, last))) return;
  for (StoryStep& step : silence_steps(run.outcome, last.client)) {
    // The place where it waits comes right after the deciding request.
    step.detail.code_rank = step.detail.stack.empty() ? 0 : 1;
    reason.steps.push_back(std::move(step));
  }
}

Reason stuck_programs(const FailedRun& run, Reason reason) {
  const Record& record = run.record();
  const Failure& failure = run.failure;
  const bool leaks = failure.property == "permits-conserved";
  Cause cause = leaks ? Cause() : cause_of_waiting(run);
  const std::string line = add_repeated_line(record, cause);
  const std::string quote = line.empty() ? "" : fmt::format(", and kept printing \"{}\"", line);
  // The record of a simulated service cannot tell why a real program kept a lock.
  const bool is_observed =
      failure.verdict->breach.kind == BreachKind::wait_cycle || reason.fix_kind == FixKind::none;
  if (!is_observed) reason = unknown_reason("the clients made no progress" + quote);
  for (const Unit* unit : cause.units) {
    if (!is_application(run) && cause.anomaly != Anomaly::deadlock) cause.labels[unit] = unit->node;
  }
  if (cause.anomaly != Anomaly::unknown) put_into_words(cause, reason);
  const Event* const last = last_request_of_waiter(run);
  if (failure.property != "replicas-recover" && add_messages(run, reason)) return reason;
  if (failure.property == "replicas-recover" || last == nullptr) {
    std::ranges::move(steps_of(cause, run.outcome), std::back_inserter(reason.steps));
  } else {
    add_waiting_history(run, *last, cause, reason);
  }
  reason.is_whole_story = !cause.units.empty() && (cause.anomaly != Anomaly::unknown ||
                                                   (reason.has_lock_history && !is_observed));
  return reason;
}

Reason with_units(const FailedRun& run, const Cause& cause, Reason reason) {
  if (cause.anomaly != Anomaly::unknown) put_into_words(cause, reason);
  std::ranges::move(steps_of(cause, run.outcome), std::back_inserter(reason.steps));
  reason.is_whole_story = run.record().application.is_deployment && !cause.units.empty();
  return reason;
}

/// Keeps the evidence, but replaces the cause if the failure is gone once the children of a program
/// end with it.
Reason with_orphans(const FailedRun& run, Reason reason) {
  const auto needs_them = [&](const Counterfactual& other) {
    return other.fix == fix_for_orphans &&
           std::ranges::count(other.prevented, run.failure.property) > 0;
  };
  if (std::ranges::none_of(run.outcome.counterfactuals, needs_them)) return reason;
  reason.assumption.reset();
  reason.clause =
      run.failure.incident
          ? "the program exited and no longer kept the lock, but a child process went on"
          : "the program exited, but a child process went on and kept the lock taken";
  reason.title = "Child process outlived its program";
  reason.mechanism = "orphaned-child";
  return reason;
}

/// These are about a lock's holds, although no two of them need to overlap.
bool is_about_holds(std::string_view property) {
  return property == "release-rights" || property == "token-order" || property == "needless-loss" ||
         property == "belief-exclusion" || property == "permits-conserved";
}

}  // namespace

Reason program_reason(const Outcome& outcome, const Failure& failure, Reason reason) {
  if (!outcome.record.events) return reason;
  const FailedRun run{outcome, failure};
  const Record& record = outcome.record;
  if (const ProgramError* error = failure.error) {
    reason = {.clause = error->text.empty()
                            ? error->node + " " + error->ending
                            : fmt::format("{} exited with the error \"{}\"", error->node,
                                          shortened(error->text, longest_error)),
              .title = "Program exited with an error"};
    return with_units(run, last_unit_before(run, *error), std::move(reason));
  }
  if (failure.property == "invariants" || failure.property == serializable_property)
    return damage_reason(run);
  if (record.permit_leak && failure.property == "permits-conserved")
    return stuck_programs(run, leak_reason(outcome, failure, *record.permit_leak));
  if (failure.property == "no-database-deadlock")
    return with_units(run, cause_of_database_deadlock(run), unknown_reason(reason.clause));
  if (failure.incident) return with_orphans(run, overlap_of_programs(run, std::move(reason)));
  if (blocks_progress(failure.property) || failure.property == "replicas-recover")
    return with_orphans(run, stuck_programs(run, std::move(reason)));
  if (!is_about_holds(failure.property)) return reason;
  const std::optional<LockHistory> history = history_of_holds(run);
  if (!history) return reason;
  if (confuses_tasks(*history, record, reason)) {
    reason = unknown_reason(violation_text(failure.property, Tense::past));
  } else if (failure.property == "belief-exclusion" && !history->observation.empty()) {
    // Two threads of one process may also get the lock because its data was damaged.
    state_observation(*history, record, reason);
  }
  add_history(run, *history, {}, true, reason);
  return reason;
}

Reason plugin_reason(const Outcome& outcome, const Failure& failure, Reason reason) {
  const Record& record = outcome.record;
  // The simulated Redis recognizes a lock only by the name of its key.
  const auto is_redis = [](const NodeSpan& span) { return span.node.starts_with("redis-"); };
  if (!failure.incident || reason.assumption != Assumption::granted_first ||
      std::ranges::none_of(record.nodes, is_redis) ||
      std::ranges::count(record.service, GrantChange::granted, &ServiceEvent::change) > 0)
    return reason;
  reason = unknown_reason(
      "the simulated server saw no grant in this run, so it does not recognize this lock's data");
  reason.steps = message_steps(outcome, failure);
  reason.has_lock_history = !reason.steps.empty();
  return reason;
}

}  // namespace lockstep
