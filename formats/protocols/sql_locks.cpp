// The locks that a parsed statement takes and releases: lock functions and row locks.
// https://www.postgresql.org/docs/current/functions-admin.html#FUNCTIONS-ADVISORY-LOCKS
// https://www.postgresql.org/docs/current/sql-select.html#SQL-FOR-UPDATE-SHARE
// https://dev.mysql.com/doc/refman/8.0/en/locking-functions.html
#include <fmt/format.h>

#include "formats/protocols/sql_expressions.hpp"
#include "formats/protocols/sql_statement.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

using LockKind = LockOperation::Kind;
using LockScope = LockOperation::Scope;

struct LockFunction {
  std::string_view name;  // PostgreSQL's also exist with the suffix _shared.
  LockKind kind;
  LockScope scope = LockScope::session;
  bool returns_success = true;  // Otherwise it waits until it has succeeded.
};

constexpr std::string_view shared_suffix = "_shared";
constexpr LockFunction lock_functions[] = {
    {"pg_advisory_lock", LockKind::acquire, LockScope::session, false},
    {"pg_try_advisory_lock", LockKind::acquire},
    {"pg_advisory_xact_lock", LockKind::acquire, LockScope::transaction, false},
    {"pg_try_advisory_xact_lock", LockKind::acquire, LockScope::transaction},
    {"pg_advisory_unlock", LockKind::release},
    {"pg_advisory_unlock_all", LockKind::release_all, LockScope::session, false},
    {"get_lock", LockKind::acquire},
    {"release_lock", LockKind::release},
    {"release_all_locks", LockKind::release_all, LockScope::session, false},
};

const LockFunction* find_lock_function(std::string_view name) {
  if (name.starts_with("pg_") && name.ends_with(shared_suffix)) {
    name.remove_suffix(shared_suffix.size());
  }
  const auto* const found = std::ranges::find(lock_functions, name, &LockFunction::name);
  return found == std::end(lock_functions) ? nullptr : found;
}

class LockFinder {
 public:
  explicit LockFinder(const Event& event)
      : result_(event.result),
        values_(event.parameters, event.clock),
        discards_values_(event.protocol == Protocol::mysql && result_.columns.empty() &&
                         result_.rows.empty()) {}

  std::vector<LockOperation> find(const SqlNode& tree) {
    if (tree.key == "DiscardStmt" && tree["target"].text == "DISCARD_ALL") {
      return {{.kind = LockKind::release_all, .scope = LockScope::session, .succeeded = true}};
    }
    if (!is_one_of(tree.key, {"SelectStmt", "InsertStmt", "UpdateStmt", "DeleteStmt"})) return {};
    for (const SqlNode& part : tree.children) {
      if (part.key != "targetList" || tree.key != "SelectStmt") {
        find_calls(part, std::nullopt);
        continue;
      }
      for (std::size_t i = 0; i < part.children.size(); ++i) find_calls(part.children[i], i);
    }
    tree.walk([&](const SqlNode& node) {
      for (const SqlNode& clause : node["lockingClause"].children) {
        add_row_locks(node, clause["LockingClause"], &node == &tree);
      }
      return true;
    });
    return std::move(locks_);
  }

 private:
  /// `column` is the column of the result that `part` computes. Elsewhere, as in WHERE, a call has
  /// succeeded if the statement found a row.
  void find_calls(const SqlNode& part, std::optional<std::size_t> column) {
    part.walk([&](const SqlNode& node) {
      const LockFunction* const function = find_lock_function(node["funcname"].last_name());
      if (function == nullptr) return true;
      LockOperation lock = call_of(node, *function);
      const std::string argument = column_name(node["args"].front());
      const auto returned = static_cast<std::size_t>(std::ranges::find(result_.columns, argument) -
                                                     result_.columns.begin());
      if (argument.empty() || node["args"].children.size() > 1 ||
          returned == result_.columns.size()) {
        lock.succeeded = succeeded(*function, column, 0);
        locks_.push_back(std::move(lock));
        return false;
      }
      // The function is called for each row, and the rows show its arguments.
      for (std::size_t row = 0; row < result_.rows.size(); ++row) {
        lock.arguments = {sql_literal(result_.rows[row].at(returned))};
        lock.lock = "advisory lock " + lock.arguments.front();
        lock.is_identified = true;
        lock.succeeded = succeeded(*function, column, row);
        locks_.push_back(lock);
      }
      return false;
    });
  }

  bool succeeded(const LockFunction& function, std::optional<std::size_t> column,
                 std::size_t row) const {
    if (!result_.is_ok()) return false;
    if (!column) return result_.row_count > 0;
    // Whatever a release returns, its session does not have that grant afterwards.
    if (discards_values_) return function.kind != LockKind::acquire;
    if (row >= result_.rows.size()) return false;
    const std::vector<Datum>& values = result_.rows[row];
    return !function.returns_success || (*column < values.size() && is_truthy(values[*column]));
  }

  LockOperation call_of(const SqlNode& call, const LockFunction& function) const {
    const std::string& name = call["funcname"].last_name();
    const bool is_postgres = name.starts_with("pg_");
    LockOperation lock{.kind = function.kind,
                       .scope = function.scope,
                       .method = is_postgres ? name : ascii_upper(name),
                       .is_shared = name.ends_with(shared_suffix)};
    const std::vector<SqlNode>& arguments = call["args"].children;
    if (arguments.empty()) return lock;
    for (const SqlNode& argument : std::span(arguments).first(is_postgres ? arguments.size() : 1)) {
      lock.arguments.push_back(values_.canonical(argument));
      argument.walk([&](const SqlNode& node) {
        lock.is_identified &= !node["ColumnRef"] && (!node["ParamRef"] || values_.constant(node));
        return true;
      });
    }
    if (is_postgres) {
      lock.lock = fmt::format("advisory lock {}", fmt::join(lock.arguments, ", "));
      if (function.returns_success) lock.timeout = 0s;
      return lock;
    }
    lock.lock = values_.constant(arguments[0]).value_or(string_value(lock.arguments[0])).bytes;
    const std::optional<double> seconds =
        parse_number<double>(values_.constant(arguments.back()).value_or(Datum()).bytes);
    if (seconds && *seconds >= 0 && *seconds < 1e9) {
      lock.timeout = std::chrono::round<Duration>(std::chrono::duration<double>(*seconds));
    }
    return lock;
  }

  /// A condition stands for the rows that it selects. With SKIP LOCKED, one condition gives each
  /// client other rows, so the first column of the result names them.
  void add_row_locks(const SqlNode& select, const SqlNode& clause, bool is_outermost) {
    const std::string table = locked_table(select, clause);
    if (table.empty()) return;
    const std::string& strength = clause["strength"].text;
    LockOperation lock{.scope = LockScope::transaction,
                       .lock = table,
                       .method = "SELECT ... FOR UPDATE",
                       .succeeded = result_.is_ok(),
                       .is_shared = strength.ends_with("SHARE")};
    if (lock.is_shared)
      lock.method =
          strength.ends_with("KEYSHARE") ? "SELECT ... FOR KEY SHARE" : "SELECT ... FOR SHARE";
    if (clause["waitPolicy"].text == "LockWaitSkip") {
      if (!lock.is_shared) lock.method = "SKIP LOCKED";
      for (std::size_t i = 0; i < result_.rows.size() && !result_.columns.empty(); ++i) {
        lock.lock = fmt::format("{} WHERE {} = {}", table, result_.columns.front(),
                                sql_literal(result_.rows[i].at(0)));
        locks_.push_back(lock);
      }
    } else if (is_outermost && (!result_.is_ok() || result_.row_count > 0)) {
      const SqlNode& condition = select["whereClause"];
      if (condition) lock.lock += " WHERE " + values_.canonical(condition);
      locks_.push_back(std::move(lock));
    }
  }

  /// The table after OF, which may be an alias, or else the first one.
  static std::string locked_table(const SqlNode& select, const SqlNode& clause) {
    const std::string& named = clause["lockedRels"].front()["RangeVar"]["relname"].text;
    std::string table;
    select["fromClause"].walk([&](const SqlNode& node) {
      const std::string& name = node["relname"].text;
      if (table.empty() &&
          (named.empty() || named == name || named == node["alias"]["aliasname"].text)) {
        table = name;
      }
      return true;
    });
    return table;
  }

  const EventResult& result_;
  SqlExpressions values_;
  bool discards_values_;  // MySQL's DO and SELECT ... INTO return no result set.
  std::vector<LockOperation> locks_;
};

}  // namespace

bool is_lock_function(std::string_view name) {
  return find_lock_function(name) != nullptr;
}

std::vector<LockOperation> sql_locks(const SqlNode& tree, const Event& event) {
  return LockFinder(event).find(tree);
}

}  // namespace lockstep::protocols
