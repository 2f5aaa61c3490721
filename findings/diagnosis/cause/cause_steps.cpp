// The evidence of a Cause: every event of its units, with its connection, transaction and code.
#include <fmt/format.h>

#include <algorithm>

#include "core/experiment.hpp"
#include "core/row_stores.hpp"
#include "core/sorting.hpp"
#include "findings/diagnosis/cause/lock_gap.hpp"
#include "findings/diagnosis/cause/request_code.hpp"
#include "formats/protocols/secret_fields.hpp"
#include "formats/protocols/sql_lookup.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_shown_rows = 5;
/// Of a longer unit, only the deciding events and those around them are shown.
constexpr std::size_t most_events_of_unit = 24;

/// The bytes of an unknown protocol are shown as a hex dump shows them, with dots.
std::string request_of(const Event& event) {
  constexpr std::size_t longest_whole_query = 160;
  constexpr std::size_t longest_brief_query = 600;
  if (is_sql(event.protocol) && event.name == "SELECT" &&
      event.statement.size() > longest_whole_query)
    return shortened(protocols::brief_query(event), longest_brief_query);
  if (event.protocol != Protocol::unknown) return event.text;
  std::string bytes;
  for (const char byte : event.text) {
    const bool is_text = byte >= ' ' && byte <= '~';
    if (is_text || !bytes.ends_with("..")) bytes += is_text ? byte : '.';
  }
  if (event.action == Event::Action::received)
    return fmt::format("gets \"{}\" from {}", bytes, event.server);
  return fmt::format("sends {} \"{}\"", event.server, bytes);
}

/// Shortens the scripts, hashes and tokens of a Redis command, so that its options stay visible.
std::string compact_request(const Event& event, std::size_t room) {
  if (is_sql(event.protocol) && columns(event.text) > room && !event.statement.empty())
    return shortened(protocols::brief_query(event), room);
  if (event.protocol != Protocol::redis || (columns(event.text) <= room && event.script.empty())) {
    return shortened(request_of(event), room);
  }
  const auto is_accessed = [&](const Datum& word) {
    return room > step_columns &&
           std::ranges::count(event.accesses, word.bytes, &DataAccess::object) > 0;
  };
  std::string text = event.name;
  for (const Datum& parameter : event.parameters) {
    const bool is_key = &parameter == &event.parameters.front() && event.script.empty();
    const bool is_code = parameter.bytes.find_first_of(" \n") != std::string::npos ||
                         (!event.script.empty() && &parameter == &event.parameters.front());
    text += " " + (is_code ? "\"…\""
                           : shortened(parameter.bytes, is_key || is_accessed(parameter)
                                                            ? room * 2 / 3
                                                            : std::max<std::size_t>(room / 7, 8)));
  }
  return shortened(text, room);
}

/// EventResult::text has only the first row.
std::string whole_reply(const Event& event) {
  const EventResult& result = event.result;
  if (event.answered == never && result.text.empty() && event.protocol != Protocol::unknown)
    return "(no reply)";
  if (!is_sql(event.protocol) || result.rows.empty() || result.columns.empty()) return result.text;
  std::vector<std::string> rows;
  for (const std::vector<Datum>& row : result.rows) {
    if (rows.size() == most_shown_rows) break;
    std::vector<std::string> values;
    for (std::size_t i = 0; i < std::min(row.size(), result.columns.size()); ++i) {
      values.push_back(result.columns[i] + " = " +
                       (row[i].is_null() ? "NULL" : shortened(row[i].bytes, 200)));
    }
    rows.push_back(fmt::format("{}", fmt::join(values, ", ")));
  }
  if (result.rows.size() > rows.size())
    rows.push_back(counted(result.rows.size() - rows.size(), "more row"));
  return fmt::format("{}", fmt::join(rows, "; "));
}

std::string context_of(const Event& event) {
  constexpr std::string_view levels[] = {"", ", READ UNCOMMITTED", ", READ COMMITTED",
                                         ", REPEATABLE READ", ", SERIALIZABLE"};
  if (!event.connection) return "";
  std::string text = fmt::format("{}, connection {}", event.server, *event.connection + 1);
  if (!event.transaction) return text;
  if (event.transaction == event.index && event.committed_by == event.index) {
    return is_sql(event.protocol) ? text + ", autocommit" : text;
  }
  return fmt::format("{}, transaction {}{}", text, *event.transaction,
                     levels[static_cast<std::size_t>(event.isolation)]);
}

/// The operation if the event only acquires, renews or releases a lock; else null.
const LockOperation* lock_call_of(const Event& event, const EventLog& log) {
  const auto call = std::ranges::find_if(event.locks, [&](const LockOperation& one) {
    const auto is_its_grant = [&](const ObservedGrant& grant) {
      return grant.key == one.lock && grant.origin != HoldOrigin::guessed_key;
    };
    return one.kind != LockOperation::Kind::check && !one.lock.empty() &&
           (event.action == Event::Action::lock || (one.scope == LockOperation::Scope::key &&
                                                    std::ranges::any_of(log.grants, is_its_grant)));
  });
  if (call == event.locks.end()) return nullptr;
  // An acquire that overwrites another grant removes that one first.
  const LockOperation& last = event.locks.back();
  return call->kind == LockOperation::Kind::remove && last.lock == call->lock ? &last : &*call;
}

std::string_view verb_of(const LockOperation& call) {
  return call.kind == LockOperation::Kind::acquire ? "acquire"
         : call.kind == LockOperation::Kind::renew ? "renew"
                                                   : "release";
}

/// The unit's events, or of a long unit those that are closest to a deciding one.
std::vector<const Event*> shown_events(const Unit& unit, const Cause& cause) {
  std::vector<std::pair<std::size_t, const Event*>> by_distance;
  std::vector<std::size_t> deciding;
  for (std::size_t i = 0; i < unit.events.size(); ++i) {
    if (cause.marks.contains(unit.events[i])) deciding.push_back(i);
  }
  for (std::size_t i = 0; i < unit.events.size(); ++i) {
    std::size_t distance = deciding.empty() ? unit.events.size() - i : unit.events.size();
    for (const std::size_t j : deciding)
      distance = std::min(distance, std::max(i, j) - std::min(i, j));
    by_distance.emplace_back(distance, unit.events[i]);
  }
  sort_stably_by(by_distance, [](const auto& one) { return one.first; });
  by_distance.resize(std::min(by_distance.size(), most_events_of_unit));
  std::vector<const Event*> events;
  events.reserve(by_distance.size());
  for (const auto& [distance, event] : by_distance) events.push_back(event);
  return events;
}

/// A database ends its locks with the connection, for which no statement is shown.
void add_ends_of_connections(const EventLog& log, std::vector<StoryStep>& steps) {
  std::vector<StoryStep> ends;
  for (const StoryStep& step : steps) {
    if (!step.detail.acquires || !step.detail.event) continue;
    const Event& acquire = log.events[*step.detail.event];
    const LockOperation* const lock = operation_of(acquire, LockOperation::Kind::acquire);
    if (lock == nullptr || !acquire.connection || lock->scope < LockOperation::Scope::session)
      continue;
    const WorldTime closed = log.connections[*acquire.connection].closed_by_server;
    const auto releases = [&](const StoryStep& other) {
      return other.at > step.at && other.detail.lock == step.detail.lock &&
             other.detail.holder == step.detail.holder;
    };
    const auto is_later = [closed](const StoryStep& other) { return other.at > closed; };
    if (std::ranges::any_of(steps, releases) || std::ranges::none_of(steps, is_later)) continue;
    ends.push_back(
        {.at = closed,
         .kind = StepKind::grant_end,
         .who = step.who,
         .text = "loses the lock with its connection",
         .importance = Importance::context,
         .detail = {
             .lane = step.detail.lane, .lock = step.detail.lock, .holder = step.detail.holder}});
  }
  steps.insert(steps.end(), ends.begin(), ends.end());
}

}  // namespace

StoryStep step_of(const Event& event, const std::string& lane, const Outcome& outcome,
                  std::size_t line_columns) {
  const std::size_t longest_reply = line_columns > step_columns ? 34 : 22;
  const std::string reply = shortened(event.result.text, longest_reply);
  StoryStep step{.at = time_of(event),
                 .kind = StepKind::sent,
                 .who = event.client,
                 .text = compact_request(event, line_columns - 10 - columns(reply)) +
                         (reply.empty() ? "" : " -> " + reply),
                 .detail = {.lane = lane,
                            .event = event.index,
                            .request = request_of(event),
                            .reply = whole_reply(event),
                            .context = context_of(event),
                            .server = event.protocol == Protocol::file ? "files" : event.server}};
  StepDetail& detail = step.detail;
  add_code(outcome, event.index, event.name, detail);
  const NamedValues secrets = secret_fields_of(event);
  for (std::string* text : {&step.text, &detail.request, &detail.reply})
    *text = without_values(std::move(*text), secrets);
  // A script's text or hash tells a reader nothing, and neither does a listing that ends a wait.
  const LockOperation* const call = lock_call_of(event, *outcome.record.events);
  const bool is_obscure =
      !event.script.empty() || (is_coordination(event.protocol) &&
                                (event.action == Event::Action::read || event.name == "TXN"));
  if (call != nullptr && is_obscure && event.result.is_ok()) {
    detail.meaning = call->succeeded
                         ? fmt::format("{}s the lock {}", verb_of(*call), call->lock)
                         : fmt::format("fails to {} the lock {}", verb_of(*call), call->lock);
    if (line_columns == step_columns) step.text = shortened(detail.meaning, line_columns);
  }
  const LockOperation* const acquire = operation_of(event, LockOperation::Kind::acquire);
  const LockOperation* const release = release_of(event, {});
  const auto is_lock = [&](const LockOperation* one) {
    return one != nullptr && one->succeeded &&
           (one->scope != LockOperation::Scope::key ||
            std::ranges::count(outcome.record.events->grants, one->lock, &ObservedGrant::key) > 0);
  };
  if (is_lock(release) || is_lock(acquire)) {
    detail.lock = (is_lock(acquire) ? acquire : release)->lock;
    detail.holder = is_lock(release) && release->kind == LockOperation::Kind::remove ? "*" : lane;
    detail.acquires = is_lock(acquire) && !is_lock(release);
  }
  const bool is_data = detail.lock.empty() || (has_rows(event.protocol) && acquire != nullptr);
  if (is_data && !event.accesses.empty() && (acquire == nullptr || acquire->succeeded)) {
    const DataAccess& access = event.accesses.front();
    detail.object = access.object;
    detail.writes = access.writes();
  }
  return step;
}

std::string statement_name(const Event& event, const EventLog& log) {
  if (const LockOperation* const call = lock_call_of(event, log))
    return fmt::format("call to {} {}", verb_of(*call), call->lock);
  if (event.protocol == Protocol::unknown) return "message to " + event.server;
  if (event.accesses.empty()) return event.name;
  return event.name + (event.protocol == Protocol::http ? " " : " on ") +
         event.accesses.front().object;
}

std::vector<StoryStep> steps_of(const Cause& cause, const Outcome& outcome) {
  std::vector<StoryStep> steps = cause.steps;
  std::map<const Event*, std::string> unshown = cause.marks;
  for (const Unit* unit : cause.units) {
    const std::string lane = label_of(cause, unit);
    if (unit->request != nullptr) {
      steps.push_back({.at = unit->request->read,
                       .kind = StepKind::said,
                       .who = unit->node,
                       .text = "handles " + shortened(unit->request->text, step_columns),
                       .importance = Importance::useful,
                       .detail = {.lane = lane}});
    }
    const std::vector<const Event*> events = shown_events(*unit, cause);
    for (const Event* event : events) {
      // The record has its own steps for the resource.
      if (event->server == "resource" && !cause.marks.contains(event)) continue;
      StoryStep& step = steps.emplace_back(step_of(*event, lane, outcome));
      step.detail.is_uncertain = !unit->is_certain;
      const auto mark = unshown.extract(event);
      // A cause that is not known has few deciding events, so the nearest ones fill its evidence.
      const bool fills = cause.anomaly == Anomaly::unknown &&
                         std::ranges::find(events, event) < events.begin() + 3;
      if (mark) step.mark = mark.mapped();
      step.importance = mark ? (step.mark.empty() ? Importance::important : Importance::essential)
                        : fills ? Importance::useful
                                : Importance::context;
    }
  }
  for (const auto& [event, mark] : unshown) {
    // A notification is in no unit, but it wakes one.
    const auto woken = std::ranges::find(cause.units, event->client, &Unit::node);
    const bool has_lane = event->action == Event::Action::received && woken != cause.units.end();
    StoryStep& step =
        steps.emplace_back(step_of(*event, has_lane ? label_of(cause, *woken) : "", outcome));
    step.mark = mark;
    step.importance = Importance::essential;
  }
  for (const Event* event : cause.omitted) {
    const Unit& unit = *cause.units.front();
    // It failed or was rolled back, which the unit's own events show.
    const auto sent = std::ranges::find_if(steps.rbegin(), steps.rend(), [&](const StoryStep& one) {
      return one.detail.event && one.detail.lane == label_of(cause, &unit) &&
             outcome.record.events->events[*one.detail.event].shape == event->shape;
    });
    if (sent != steps.rend()) {
      sent->importance = std::max(sent->importance, Importance::important);
      continue;
    }
    StoryStep step = step_of(*event, label_of(cause, &unit), outcome.experiment->control);
    const WorldTime death = death_between(outcome.record, unit.node, unit.from);
    step.at = (death == never ? unit.to : std::max(death, unit.to)) + 1ns;
    step.who = unit.node;
    step.text = shortened(event->shape, step_columns - 10);
    step.mark = "never sent";
    step.importance = Importance::essential;
    step.detail = {.lane = step.detail.lane, .request = event->shape, .code = step.detail.code};
    steps.push_back(std::move(step));
  }
  add_ends_of_connections(*outcome.record.events, steps);
  sort_stably_by(steps,
                 [](const StoryStep& step) { return std::pair(step.at, step.detail.event); });
  return steps;
}

}  // namespace lockstep
