#pragma once
// One SQL statement of PostgreSQL or MySQL, and what it does to data, locks and its transaction.

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/protocols/sql_tokens.hpp"
#include "formats/protocols/sql_tree.hpp"

namespace lockstep::protocols {

class SqlStatement {
 public:
  SqlStatement(std::string source, Protocol dialect);
  SqlStatement(const SqlStatement&) = delete;
  SqlStatement& operator=(const SqlStatement&) = delete;

  /// The event of one execution, which has no reply yet.
  Event event(std::vector<Datum> parameters, WallTime clock) const;
  /// Sets the event's action, accesses and locks, from its parameters and its result so far.
  void interpret(Event& event) const;

  const std::vector<SqlToken>& tokens() const { return tokens_; }
  /// Empty if the statement could not be parsed.
  const SqlNode& tree() const { return tree_; }
  std::size_t parameter_count() const;

 private:
  void interpret_unparsed(Event& event) const;

  std::string source_;
  Protocol dialect_;
  std::vector<SqlToken> tokens_;  // refer to `source_`
  SqlNode tree_;
};
using SharedStatement = std::shared_ptr<const SqlStatement>;

/// The statements of a message, which the server answers one by one. Empty ones are left out.
std::vector<SharedStatement> parse_statements(std::string_view sql, Protocol dialect);

/// The tables that a parsed statement reads and writes.
std::vector<DataAccess> sql_accesses(const SqlNode& tree, const Event& event);
/// Its calls of lock functions, and its row locks. The event must have its accesses.
std::vector<LockOperation> sql_locks(const SqlNode& tree, const Event& event);
bool is_lock_function(std::string_view name);

/// `SELECT a = b FROM t` as a query that returns both sides.
struct ComparisonQuery {
  std::string left;
  std::string right;
  std::string query;
};
std::optional<ComparisonQuery> sides_of_comparison(std::string_view sql, Protocol dialect);

}  // namespace lockstep::protocols
