// Recognizes reads, writes, commits and locks among SQL statements.
// https://www.postgresql.org/docs/current/functions-admin.html#FUNCTIONS-ADVISORY-LOCKS
// https://mariadb.com/kb/en/get_lock/
#include <fmt/core.h>

#include <algorithm>

#include "programs/deployment/lock_call.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

struct LockFunction {
  std::string_view name;
  LockCall::Action action;
  LockCall::Scope scope = LockCall::Scope::session;
  LockCall::Success success = LockCall::Success::truthy;
};

using enum LockCall::Action;
using enum LockCall::Scope;
using enum LockCall::Success;

// Shared locks exclude nobody of their own kind, so they are left out.
constexpr LockFunction lock_functions[] = {
    {"pg_advisory_lock", acquire, session, any_row},
    {"pg_try_advisory_lock", acquire},
    {"pg_advisory_xact_lock", acquire, transaction, any_row},
    {"pg_try_advisory_xact_lock", acquire, transaction},
    {"pg_advisory_unlock", release},
    {"pg_advisory_unlock_all", end_session},
    {"GET_LOCK", acquire},
    {"RELEASE_LOCK", release},
    {"RELEASE_ALL_LOCKS", end_session},
};

LockCall call_of_function(const SqlText& sql) {
  for (const LockFunction& function : lock_functions) {
    const std::optional<std::string> arguments = sql.arguments_of(in_upper_case(function.name));
    if (!arguments) continue;
    std::string name = "advisory lock " + std::string(stripped(*arguments));
    if (!function.name.starts_with("pg_")) {
      const std::vector<std::string> parts = SqlText(*arguments).split(",");
      name = parts.empty() ? "" : stripped(parts.front(), "'\"");
    }
    return {.action = function.action,
            .lock = name,
            .scope = function.scope,
            .success = function.success,
            .method = std::string(function.name)};
  }
  return {};
}

/// The rows are known only by the condition. With SKIP LOCKED, one condition means different rows.
LockCall call_of_row_lock(const SqlText& sql) {
  const std::size_t clause =
      std::min(sql.find_outermost("FOR UPDATE"), sql.find_outermost("FOR NO KEY UPDATE"));
  if (clause == SqlText::nowhere || sql.has("SKIP LOCKED")) return {};
  const std::size_t where = std::min(sql.find_outermost("WHERE"), clause);
  const std::size_t end =
      std::min({clause, sql.find_outermost("ORDER BY", where), sql.find_outermost("LIMIT", where)});
  return {.action = acquire,
          .lock = std::string(
              stripped(fmt::format("{} {}", sql.table(), sql.text().substr(where, end - where)))),
          .scope = transaction,
          .success = any_row,
          .method = "SELECT ... FOR UPDATE"};
}

}  // namespace

Meaning meaning_of_sql(const SqlText& sql, bool is_in_transaction) {
  const std::string verb = sql.verb();
  if (verb == "COMMIT" || verb == "END") return {WireStatementKind::commit, {}, {end_transaction}};
  if (verb == "ABORT" || (verb == "ROLLBACK" && !sql.has("TO"))) return {.call = {end_transaction}};
  if (verb == "DISCARD" && sql.has("ALL")) return {.call = {end_session}};
  if (is_any_of(verb, {"INSERT", "UPDATE", "DELETE", "REPLACE", "MERGE"})) {
    return {WireStatementKind::write, sql.table()};
  }
  if (verb != "SELECT" && verb != "DO") return {};
  const std::string table = sql.table();
  LockCall call = call_of_function(sql);
  if (call.action == none) call = call_of_row_lock(sql);
  // Outside a transaction, such a lock ends with its own statement.
  if (call.scope == transaction && !is_in_transaction) call = {};
  if (!table.empty()) return {WireStatementKind::read, table, call};
  return {call.action == none ? WireStatementKind::other : WireStatementKind::lock, call.lock,
          call};
}

}  // namespace lockstep::deployment
