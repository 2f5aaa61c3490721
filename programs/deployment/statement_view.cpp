#include "programs/deployment/statement_view.hpp"

#include <algorithm>
#include <cassert>
#include <set>

#include "formats/protocols/values.hpp"

namespace lockstep::deployment {
namespace {

WireStatementKind statement_kind(const Event& event) {
  if (is_coordination(event.protocol) && !event.locks.empty()) return WireStatementKind::lock;
  switch (event.action) {
    case Event::Action::read: return WireStatementKind::read;
    case Event::Action::write: return WireStatementKind::write;
    case Event::Action::lock: return WireStatementKind::lock;
    case Event::Action::commit:
      return event.protocol == Protocol::redis ? WireStatementKind::other
                                               : WireStatementKind::commit;
    default: return WireStatementKind::other;
  }
}

WireStatement statement_of(const Event& event, const EventLog& log,
                           const std::set<std::string>& lock_keys) {
  const std::vector<std::vector<Datum>>& rows = event.result.rows;
  const bool is_string = !rows.empty() && rows[0].size() == 1 && rows[0][0].items.empty() &&
                         rows[0][0].type == Datum::Type::string;
  WireStatement statement{
      .sent = event.sent,
      .answered = event.answered,
      .client = event.client,
      .server = event.server,
      .connection = event.connection.value_or(0) + 1,
      .kind = statement_kind(event),
      .text = event.text,
      .reply = is_string ? protocols::row_text(rows[0]) : event.result.text,
      .failed = !event.result.is_ok() && event.result.status != EventResult::Status::pending};
  const auto changes = [](const DataAccess& access) {
    return access.writes() && access.has_effect;
  };
  const auto is_lock = [&](const DataAccess& access) {
    return event.protocol == Protocol::redis && lock_keys.contains(access.object);
  };
  auto main = std::ranges::find_if(event.accesses, is_lock);
  if (main != event.accesses.end()) statement.kind = WireStatementKind::lock;
  if (main == event.accesses.end()) main = std::ranges::find_if(event.accesses, changes);
  if (main == event.accesses.end()) main = event.accesses.begin();
  if (main != event.accesses.end()) statement.object = main->object;
  if (event.action == Event::Action::lock && !event.locks.empty()) {
    statement.object = event.locks.front().lock;
  }
  if (event.committed_by && std::ranges::any_of(event.accesses, changes)) {
    const Event& commit = log.events[*event.committed_by];
    statement.committed = commit.answered != never ? commit.answered : commit.replied;
  }
  return statement;
}

}  // namespace

void add_statements(const locks::InferredLocks& locks, EventLog& log, ApplicationLog& application) {
  std::set<std::string> keys;
  for (const locks::Grant& grant : locks.grants) keys.insert(grant.key);
  for (const Event& event : log.events) {
    const bool is_call = is_coordination(event.protocol) && !is_preamble(event);
    if ((!is_data_store(event.protocol) && !is_call) || !log.is_from_application(event)) continue;
    if (event.action == Event::Action::received) continue;
    log.statements.push_back(event.index);
    application.statements.push_back(statement_of(event, log, keys));
  }
}

InferredHold hold_in_statements(InferredHold hold, const EventLog& log) {
  const auto statement = [&log](std::size_t event) {
    const auto found = std::ranges::lower_bound(log.statements, event);
    assert(found != log.statements.end() && *found == event);
    return static_cast<std::size_t>(found - log.statements.begin());
  };
  hold.acquire = statement(hold.acquire);
  if (hold.release) hold.release = statement(*hold.release);
  if (hold.deleted_by) hold.deleted_by = statement(*hold.deleted_by);
  return hold;
}

}  // namespace lockstep::deployment
