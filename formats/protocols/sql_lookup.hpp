#pragma once
// What a query looks for. The list of its columns is often longer than a line, and decides nothing.

#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"

namespace lockstep::protocols {

/// "SELECT … FROM tags WHERE name = 'a'", without quotes around names. Any other statement, and a
/// query with few columns, only loses those quotes.
std::string brief_query(const Event& query);

/// The columns in its WHERE clause, without their tables.
std::set<std::string> columns_in_condition(const Event& query);

/// The index that would let a query find at most one row.
struct LookupKey {
  std::string table{};               // as the query spells it
  std::vector<std::string> parts{};  // columns and expressions; empty if there is no such index
  std::string predicate{};           // of a partial index

  /// "(owner_id, lower(name)) WHERE deleted_at IS NULL", as CREATE INDEX takes it.
  std::string definition() const;
  /// The same without quotes.
  std::string text() const;
};

/// A query has a key if it only compares values of one table for equality, and does not sort a
/// list.
LookupKey key_of_lookup(const Event& query);

/// Whether a unique constraint or a primary key has rejected the statement.
bool is_duplicate_key(const Event& event);

}  // namespace lockstep::protocols
