#pragma once
// Follows the transactions of one SQL connection. It gives each event its transaction, and adds a
// release to the event that ends a lock of that transaction.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "formats/protocols/decoder.hpp"
#include "formats/protocols/sql_statement.hpp"

namespace lockstep::protocols {

class SqlSession {
 public:
  /// A statement that waits for its result.
  struct Request {
    SharedStatement statement{};
    Event* event = nullptr;
  };

  SqlSession(EventSink& sink, Protocol dialect) : sink_(sink), dialect_(dialect) {}

  void set_database(std::string name) { database_ = std::move(name); }
  /// Call it for the name of each setting that the client changes, or for a list of options.
  void note_setting(std::string_view text);
  Request request(SharedStatement statement, std::vector<Datum> parameters = {});
  /// Results must come in the order of their requests.
  void reply(const Request& request, EventResult result);
  /// A later fetch from a statement's cursor has returned more rows, or an error.
  void fetched(const Request& request, EventResult result);
  /// The server reports that no transaction is open. So the last statement has committed one that
  /// has not ended in another way.
  void no_transaction();
  /// The commit at the end of a message has failed, after its last statement had succeeded.
  void fail_last(EventResult error);
  /// The server has rolled the transaction back. With `all`, it has also reset the session.
  void roll_back(bool all);

 private:
  /// How much a transaction had done when a savepoint was set.
  struct Savepoint {
    std::string name{};
    std::size_t statements = 0;
    std::size_t locks = 0;
  };
  struct Transaction {
    std::size_t first = 0;
    Isolation isolation = Isolation::unknown;
    bool has_failed = false;
    std::vector<Event*> statements{};
    std::vector<LockOperation> locks{};
    std::vector<Savepoint> savepoints{};
  };

  void begin(const Event& first);
  void apply(const SharedStatement& statement, Event& event);
  void apply_transaction_statement(const SqlNode& tree, Event& event);
  void apply_setting(const SqlNode& tree);
  void fail();
  void undo(const Savepoint& savepoint);
  void release_locks_after(std::size_t count);
  void end(bool commits);

  EventSink& sink_;
  Protocol dialect_;
  std::string database_;
  Isolation default_isolation_ = Isolation::unknown;
  std::optional<Isolation> next_isolation_;  // from MySQL's SET TRANSACTION
  bool is_open_ = false;
  bool has_timeout_ = false;
  Transaction transaction_;
  Event* last_ = nullptr;
  std::map<std::string, SharedStatement> prepared_;  // by the SQL command PREPARE
};

/// "a, b" for the first row, or else `tag`, such as "UPDATE 1".
std::string sql_result_text(const EventResult& result, const std::string& tag);

}  // namespace lockstep::protocols
