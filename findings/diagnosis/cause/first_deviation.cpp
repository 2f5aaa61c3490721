// Starts the explanation of a lock's failure where a turn first deviates from the healthy ones.
#include <fmt/core.h>

#include <algorithm>

#include "checker/usage/early_release.hpp"
#include "core/fault_kinds.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

using Deviated = Deviation::Kind;

/// A script's hash says nothing.
std::string unsent_name(const Event& usual, const std::string& name) {
  return usual.script.empty()                     ? name
         : role_of(usual) == RequestRole::release ? "release"
                                                  : "script";
}

/// The clause, and the mark of the request.
std::pair<std::string, std::string> words_for(const Deviation& one, const EventLog& log) {
  const auto name = [&](const Event* event) { return statement_name(*event, log); };
  const Event& request = *one.request;
  const std::string subject = request.client + "'s " + name(&request);
  const std::string reply = request.answered == never ? "got no reply"
                            : request.result.is_error()
                                ? "failed with " + request.result.code
                                : "returned " + shortened(request.result.text, 40);
  switch (one.kind) {
    case Deviated::reply:
      return {fmt::format("{} {}{}", subject, reply,
                          one.usual == nullptr ? "" : ", whereas it normally takes effect"),
              request.answered == never ? "no reply" : "fails"};
    case Deviated::lost_reply:
      return {fmt::format("{} took effect, but {}{}", subject, reply,
                          one.other == nullptr ? "" : ". Its own write then refused its retry"),
              request.answered == never ? "reply lost" : "took effect"};
    case Deviated::session:
      return {
          fmt::format("{} {}, because {} on another connection than the acquire", subject, reply,
                      request.connection == one.earlier->connection
                          ? "the pooler " + request.server + " sent it"
                          : "it was sent"),
          "other session"};
    case Deviated::process:
      return {subject + " came from another process than the acquire", "other process"};
    case Deviated::missing_request:
      return {fmt::format("{} never sent the {} that normally follows its {}", request.client,
                          unsent_name(*one.usual, one.usual->name), name(&request)),
              ""};
    case Deviated::missing_condition:
      return {fmt::format("{} had no condition, so it replaced what {} had written since its {}",
                          subject, one.other->client, name(one.earlier)),
              "no condition"};
    case Deviated::intrusion:
      return {fmt::format("{} had been granted the lock, but {}'s {} came before its next request",
                          request.client, one.other->client, one.other->name),
              "too late"};
    case Deviated::early_release: break;
  }
  if (one.other == nullptr) return {subject + " came during its hold", "still in use"};
  return {fmt::format("{} came before its {}, whereas it comes last in healthy holds", subject,
                      name(one.other)),
          "too early"};
}

StoryStep unsent_step(const Deviation& one) {
  const std::string& client = one.request->client;
  const std::string request = unsent_name(*one.usual, one.usual->shape);
  return {.at = one.at,
          .kind = StepKind::witness,
          .who = client,
          .text = shortened(request, step_columns - 10),
          .mark = "never sent",
          .importance = Importance::essential,
          .detail = {.lane = client, .request = request}};
}

void present(const Deviation& one, Mechanism mechanism, const FailedRun& run, LockHistory& history,
             Cause& cause) {
  const auto [clause, mark] = words_for(one, run.log());
  if (one.kind == Deviated::missing_request) history.steps.push_back(unsent_step(one));
  if (mechanism != Mechanism::none && mechanism != cause.mechanism) {
    cause = {.anomaly = run.failure.incident ? Anomaly::two_holders : Anomaly::starvation,
             .mechanism = mechanism,
             .units = cause.units,
             .facts = {{"holder", one.turn->client}},
             .marks = run.failure.incident ? decltype(cause.marks)() : cause.marks,
             .labels = cause.labels};
  }
  for (const Event* event : {one.earlier, one.other, one.request}) {
    if (event == nullptr) continue;
    history.marks.try_emplace(event);
    history.from = std::min(history.from, time_of(*event));
    std::erase(history.deciding, event);
    history.deciding.insert(history.deciding.begin(), event);
  }
  cause.deviation = clause;
  if (!mark.empty()) cause.marks[one.request] = mark;
}

/// A run that lacks the failure is the better example, because this one may be damaged throughout.
std::vector<Deviation> deviations_in(const FailedRun& run, const std::vector<LockTurn>& turns,
                                     const LockHistory& history, WorldTime until, bool overlap) {
  const std::string lock = history.holds.empty() ? "" : history.holds.front()->lock;
  const Record* const control = run.blame.passing_record();
  std::vector<LockTurn> healthy = healthy_turns(control != nullptr ? *control : run.record(), lock);
  if (healthy.empty() && control != nullptr) healthy = healthy_turns(run.record(), lock);
  return deviations_of(turns, history.data, {run.log(), healthy, until, overlap});
}

/// Whether a fault may have kept a willing holder from renewing.
bool was_held_up(const FailedRun& run, const Belief& hold, WorldTime until) {
  return std::ranges::any_of(run.record().faults, [&](const FaultSpan& fault) {
    return fault.kind != FaultKindId::sigterm && fault.kind != FaultKindId::sigint &&
           fault.kind != FaultKindId::connection_reset && fault.from <= until &&
           fault.to >= hold.from && !run.blame.is_cleared(fault);
  });
}

Mechanism mechanism_in_overlap(const FailedRun& run, const Deviation& one, bool has_expired) {
  const Event& request = *one.request;
  const Belief& hold = *one.turn->hold;
  if (one.kind == Deviated::missing_request)
    return has_expired && !was_held_up(run, hold, one.at) ? Mechanism::renewal_stopped
                                                          : Mechanism::none;
  // Reads of an open file are not recorded. The rival may have read it again after a later fault.
  if (one.kind == Deviated::missing_condition) {
    const bool may_have_read_again = one.earlier->action == Event::Action::open &&
                                     run.blame.suspect_between(one.at, request.sent) != nullptr;
    const ServiceEvent* const end = run.failure.incident->ended;
    const bool had_ended = end != nullptr && end->at < request.sent && end->at > one.at;
    return had_ended || may_have_read_again ? Mechanism::none : Mechanism::not_atomic;
  }
  if (one.kind == Deviated::intrusion && one.leaves_no_grant) return Mechanism::expired_before_work;
  if (one.kind == Deviated::early_release || one.kind == Deviated::process) {
    const bool ends_grant = request.sent > hold.from && is_change(request) &&
                            hold.to > run.failure.incident->second->from;
    return ends_grant && !has_other_tasks(hold, run.record()) ? Mechanism::own_release
                                                              : Mechanism::none;
  }
  if (one.kind != Deviated::reply) return Mechanism::none;
  if (run.log().failed_disk_calls.contains(request.sent)) return Mechanism::write_failed;
  if (request.sent > hold.from) {
    const bool fails_to_renew = role_of(request) == RequestRole::renew && request.result.is_error();
    return fails_to_renew && has_expired ? Mechanism::renewal_failed : Mechanism::none;
  }
  return one.leaves_no_grant ? Mechanism::refused : Mechanism::none;
}

/// The mechanism by which this deviation leaves the lock taken.
Mechanism mechanism_in_wait(const Deviation& one, WorldTime until) {
  const Event& request = *one.request;
  if (one.kind == Deviated::session) return Mechanism::release_on_other_connection;
  if (one.kind == Deviated::lost_reply) return Mechanism::unanswered_create;
  // A crash may come between the end of a hold and its release.
  if (one.kind == Deviated::missing_request && one.turn->death <= std::min(until, one.at + 100ms))
    return Mechanism::died_in_turn;
  if (one.kind == Deviated::missing_request)
    return role_of(*one.usual) == RequestRole::release ? Mechanism::never_released
                                                       : Mechanism::none;
  if (one.kind != Deviated::reply || role_of(request) != RequestRole::release)
    return Mechanism::none;
  // PostgreSQL's in_failed_sql_transaction.
  return request.result.code == "25P02" ? Mechanism::release_in_failed_transaction
                                        : Mechanism::release_failed;
}

}  // namespace

void add_deviation_in_overlap(const FailedRun& run, const Reason& recorded, LockHistory& history,
                              Cause& cause) {
  using enum Mechanism;
  const Incident& incident = *run.failure.incident;
  if (std::ranges::count(std::array{release_after_expiry, skipped_queue, no_majority},
                         cause.mechanism) > 0)
    return;
  const bool has_expired =
      (cause.mechanism == expired ||
       (cause.mechanism == none && (recorded.assumption == Assumption::work_fits_the_lease ||
                                    recorded.assumption == Assumption::holder_learns_in_time))) &&
      are_grants_known(run);
  const std::vector turns{turn_of(*incident.first, history.data, run.record()),
                          turn_of(*incident.second, history.data, run.record())};
  const std::vector<Deviation> all =
      deviations_in(run, turns, history, incident.second->from, true);
  for (const Deviation& one : all) {
    const Mechanism mechanism = mechanism_in_overlap(run, one, has_expired);
    if (mechanism == none) continue;
    present(one, mechanism, run, history, cause);
    cause.facts["holder"] = lane_of_hold(history, *one.turn->hold, run.record());
    return;
  }
  const auto first = std::ranges::find_if(all, [](const Deviation& one) {
    return one.kind == Deviated::reply || one.kind == Deviated::process;
  });
  if (first != all.end() && cause.mechanism == none && !recorded.assumption)
    present(*first, none, run, history, cause);
}

void add_deviation_in_wait(const FailedRun& run, const Event& last, LockHistory& history,
                           Cause& cause) {
  const Record& record = run.record();
  const WorldTime until = record.ended_at;
  const std::string holder = cause.acquire == nullptr ? "" : cause.acquire->client;
  std::vector<const Belief*> holds = history.holds;
  // A session may have acquired and released its lock again since the hold that it still has.
  const auto kept = std::ranges::find_if(record.beliefs, [&](const Belief& hold) {
    return client_name(record, hold.process) == holder && hold.from >= cause.acquire->sent;
  });
  if (kept != record.beliefs.end()) holds.push_back(&*kept);
  const std::vector<LockTurn> turns = last_turns(holds, history.data, record, until);
  std::vector<Deviation> all = deviations_in(run, turns, history, until, false);
  // The lock has recovered from what came before its last hold.
  std::erase_if(all, [&](const Deviation& one) {
    const bool lasts = one.kind == Deviated::lost_reply || one.kind == Deviated::session;
    if (!holder.empty() && !lasts)
      return one.turn->client != holder || one.at < cause.acquire->sent;
    return !lasts && !history.holds.empty() && one.at < history.holds.front()->from;
  });
  const bool is_open =
      cause.mechanism == Mechanism::never_released ||
      (cause.anomaly == Anomaly::unknown && !record.permit_leak &&
       (last.answered == never || !is_change(last) || is_coordination(last.protocol)));
  for (const Deviation& one : all) {
    const Mechanism mechanism = mechanism_in_wait(one, until);
    const bool blocks_all =
        !record.starvation || !holder.empty() || one.kind == Deviated::lost_reply;
    if (is_open && mechanism != Mechanism::none && !one.ends_by_itself && blocks_all)
      return present(one, mechanism, run, history, cause);
  }
  if (!all.empty() && cause.anomaly != Anomaly::deadlock &&
      (cause.anomaly == Anomaly::unknown ||
       all.front().turn->client ==
           (cause.mechanism == Mechanism::stopped_asking ? last.client : holder)))
    present(all.front(), Mechanism::none, run, history, cause);
}

void add_first_deviation(const FailedRun& run, const Event& request, WorldTime until,
                         Reason& reason) {
  const Record& record = run.record();
  LockHistory history = history_of_waiting(run, request);
  std::vector<const Belief*> last;
  for (const Belief& hold : record.beliefs) {
    if (hold.from <= until && client_name(record, hold.process) == request.client) last = {&hold};
  }
  const std::vector<LockTurn> turns = last_turns(last, history.data, record, until);
  for (const Deviation& one : deviations_in(run, turns, history, until, false)) {
    if (one.at < request.sent || one.turn->client != request.client) continue;
    // An acquire that is refused cannot have left the lock taken.
    if (one.kind == Deviated::reply && role_of(*one.request) == RequestRole::acquire) continue;
    Cause cause;
    present(one, mechanism_in_wait(one, until), run, history, cause);
    std::ranges::move(history.steps, std::back_inserter(reason.steps));
    Reason named;
    if (cause.mechanism != Mechanism::none) put_into_words(cause, named);
    reason.clause = cause.deviation + ". " + sentence_case(reason.clause);
    reason.fix = named.fix;
    return;
  }
}

std::optional<Reason> early_release_reason(const FailedRun& run) {
  const EventLog& log = run.log();
  const Record* const control = run.blame.passing_record();
  const auto found =
      control ? first_early_release(log, *control->events, run.checked) : std::nullopt;
  if (!found) return std::nullopt;
  const Deviation& release = found->deviation;
  const auto [clause, mark] = words_for(release, log);
  Cause cause{.marks = {{release.earlier, ""},
                        {release.request, mark},
                        {release.other, "without the lock"},
                        {found->takeover, ""}}};
  for (const Event* use : found->uses) cause.marks.try_emplace(use);
  Reason reason{
      .clause = fmt::format("{}. {} acquired the lock in between", clause, found->takeover->client),
      .title = "Lock released before the end of the work",
      .fix =
          "Release the lock only after the work has ended, also after a timeout and during "
          "shutdown.",
      .steps = steps_of(cause, run.outcome),
      .mechanism = "released-before-write",
      .is_whole_story = true};
  for (StoryStep& step : reason.steps) {
    step.detail.lane = step.who;
    if (!step.mark.empty()) step.detail.code_rank = step.mark == mark ? 1 : 2;
  }
  return reason;
}

}  // namespace lockstep
