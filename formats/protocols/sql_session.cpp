// https://www.postgresql.org/docs/current/explicit-locking.html: a rollback to a savepoint releases
// the locks that were taken after it, and so does an error.
// https://dev.mysql.com/doc/refman/8.0/en/savepoint.html: InnoDB keeps them.
#include "formats/protocols/sql_session.hpp"

#include <utility>

#include "formats/protocols/sql_expressions.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

std::optional<Isolation> isolation_named(const std::string& text) {
  std::string name = to_lower(text);
  std::ranges::replace(name, '-', ' ');
  if (name == "read uncommitted") return Isolation::read_uncommitted;
  if (name == "read committed") return Isolation::read_committed;
  if (name == "repeatable read") return Isolation::repeatable_read;
  if (name == "serializable") return Isolation::serializable;
  return std::nullopt;
}

std::optional<Isolation> isolation_in(const SqlNode& tree) {
  std::optional<Isolation> level;
  tree.walk([&level](const SqlNode& node) {
    if (!level && node.key == "sval") level = isolation_named(node.text);
    return true;
  });
  return level;
}

}  // namespace

SqlSession::Request SqlSession::request(SharedStatement statement, std::vector<Datum> parameters) {
  Event event = statement->event(std::move(parameters), sink_.clock());
  event.database = database_;
  const SqlNode& tree = statement->tree();
  const auto prepared = prepared_.find(tree["name"].text);
  if (tree.key == "ExecuteStmt" && prepared != prepared_.end()) {
    std::vector<Datum> arguments;
    for (const SqlNode& argument : tree["params"].children) {
      const SqlExpressions values(event.parameters, event.clock);
      arguments.push_back(values.constant(argument).value_or(Datum()));
    }
    event.parameters = std::move(arguments);
    statement = prepared->second;
    statement->interpret(event);
  }
  return {std::move(statement), &sink_.add(std::move(event))};
}

void SqlSession::reply(const Request& request, EventResult result) {
  Event& event = *request.event;
  event.result = std::move(result);
  request.statement->interpret(event);
  if (event.result.status == EventResult::Status::skipped) {
    event.locks.clear();
    return sink_.complete(event);
  }
  last_ = &event;
  // In MySQL, BEGIN commits an open transaction.
  if (dialect_ == Protocol::mysql && event.action == Event::Action::begin) no_transaction();
  if (!is_open_) begin(event);
  event.transaction = transaction_.first;
  if (event.result.is_ok()) {
    apply(request.statement, event);
  } else if (dialect_ == Protocol::postgres) {
    fail();
  }
  event.isolation = transaction_.isolation;
  event.has_timeout = has_timeout_;
  sink_.complete(event);
}

void SqlSession::fetched(const Request& request, EventResult result) {
  EventResult& earlier = request.event->result;
  if (result.is_error()) {
    sink_.mention("(error) " + result.text);
    earlier = std::move(result);
    if (is_open_ && dialect_ == Protocol::postgres) fail();
  } else if (earlier.is_ok()) {
    std::ranges::move(result.rows, std::back_inserter(earlier.rows));
    earlier.row_count = earlier.rows.size();
  }
}

void SqlSession::begin(const Event& first) {
  is_open_ = true;
  transaction_ = {first.index, std::exchange(next_isolation_, {}).value_or(default_isolation_)};
}

void SqlSession::apply(const SharedStatement& statement, Event& event) {
  transaction_.statements.push_back(&event);
  for (const LockOperation& lock : event.locks) {
    if (lock.scope == LockOperation::Scope::transaction && lock.succeeded) {
      transaction_.locks.push_back(lock);
    }
  }
  const SqlNode& tree = statement->tree();
  if (tree.key == "TransactionStmt") apply_transaction_statement(tree, event);
  if (tree.key == "VariableSetStmt") apply_setting(tree);
  if (tree.key == "PrepareStmt") prepared_[tree["name"].text] = statement;
  if (tree.key == "DiscardStmt" && !event.locks.empty()) default_isolation_ = Isolation::unknown;
}

void SqlSession::apply_transaction_statement(const SqlNode& tree, Event& event) {
  const std::string& kind = tree["kind"].text;
  std::vector<Savepoint>& savepoints = transaction_.savepoints;
  if (event.action == Event::Action::begin) {
    transaction_.isolation = isolation_in(tree).value_or(transaction_.isolation);
  } else if (event.action == Event::Action::commit || event.action == Event::Action::rollback) {
    if (transaction_.has_failed) event.action = Event::Action::rollback;
    end(event.action == Event::Action::commit);
    if (tree["chain"]) next_isolation_ = transaction_.isolation;
  } else if (kind == "TRANS_STMT_SAVEPOINT") {
    savepoints.push_back(
        {tree["savepoint_name"].text, transaction_.statements.size(), transaction_.locks.size()});
  } else if (kind == "TRANS_STMT_RELEASE" || kind == "TRANS_STMT_ROLLBACK_TO") {
    while (!savepoints.empty() && savepoints.back().name != tree["savepoint_name"].text) {
      savepoints.pop_back();
    }
    if (savepoints.empty()) return;
    if (kind == "TRANS_STMT_RELEASE") return savepoints.pop_back();
    undo(savepoints.back());
    transaction_.has_failed = false;
  }
}

/// These are the settings of PostgreSQL, MariaDB and MySQL that cancel a statement.
void SqlSession::note_setting(std::string_view text) {
  for (const std::string_view name : {"statement_timeout", "lock_timeout", "lock_wait_timeout",
                                      "max_statement_time", "max_execution_time"}) {
    has_timeout_ |= text.find(name) != std::string_view::npos;
  }
}

void SqlSession::apply_setting(const SqlNode& tree) {
  const std::string name = to_lower(tree["name"].text);
  note_setting(name);
  const bool is_mysql = dialect_ == Protocol::mysql;
  if (is_mysql && name == "database") {
    database_ = tree["args"].front()["A_Const"]["sval"]["sval"].text;
  }
  const std::optional<Isolation> level = isolation_in(tree["args"]);
  if (!level) return;
  if (is_mysql && name == "transaction") {
    next_isolation_ = level;
  } else if (!is_mysql && is_one_of(name, {"transaction", "transaction_isolation"})) {
    transaction_.isolation = *level;
  } else if (name == "session characteristics" || name.ends_with("_isolation")) {
    default_isolation_ = *level;
  }
}

void SqlSession::fail() {
  transaction_.has_failed = true;
  const bool ends = transaction_.savepoints.empty() || last_->action == Event::Action::commit;
  undo(ends ? Savepoint() : transaction_.savepoints.back());
}

void SqlSession::undo(const Savepoint& savepoint) {
  transaction_.statements.resize(std::min(savepoint.statements, transaction_.statements.size()));
  if (dialect_ == Protocol::postgres) release_locks_after(savepoint.locks);
}

void SqlSession::release_locks_after(std::size_t count) {
  for (std::vector<LockOperation>& locks = transaction_.locks; locks.size() > count;) {
    last_->locks.push_back(std::move(locks.back()));
    last_->locks.back().kind = LockOperation::Kind::release;
    locks.pop_back();
  }
}

void SqlSession::end(bool commits) {
  if (!std::exchange(is_open_, false)) return;
  for (Event* const statement : transaction_.statements) {
    if (commits) statement->committed_by = last_->index;
  }
  release_locks_after(0);
}

void SqlSession::no_transaction() {
  end(!transaction_.has_failed);
}

void SqlSession::fail_last(EventResult error) {
  if (!is_open_) return;
  last_->result = std::move(error);
  fail();
}

void SqlSession::roll_back(bool all) {
  end(false);
  if (!all) return;
  default_isolation_ = Isolation::unknown;
  next_isolation_.reset();
}

std::string sql_result_text(const EventResult& result, const std::string& tag) {
  if (!result.rows.empty()) return row_text(result.rows.front());
  return result.columns.empty() ? tag : "(no rows)";
}

}  // namespace lockstep::protocols
