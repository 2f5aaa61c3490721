#pragma once
// The parse tree of libpg_query, which is PostgreSQL's own parser. The names of its nodes are those
// of src/include/nodes/parsenodes.h in PostgreSQL's source.

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::protocols {

/// A member of the tree's JSON. Looking up a missing one gives an empty node.
struct SqlNode {
  std::string key{};   // empty for an item of a list
  std::string text{};  // of a string, number or boolean
  std::vector<SqlNode> children{};
  bool exists = false;

  explicit operator bool() const { return exists; }
  const SqlNode& operator[](std::string_view name) const;
  const SqlNode& front() const;
  /// The last part of a qualified name, such as "now" for pg_catalog.now. Empty for `*`.
  const std::string& last_name() const;
  /// Calls `visit` for this node and those below it. If it returns false, the node's children are
  /// skipped.
  void walk(const std::function<bool(const SqlNode&)>& visit) const;
  bool contains(std::string_view name) const;
};

/// A longer statement is not parsed, which bounds the parser's recursion.
constexpr std::size_t longest_parsed_statement = 32 << 10;

/// The first statement, with a key such as "SelectStmt". Empty after a syntax error.
SqlNode parse_postgres(const std::string& sql);
/// The statements of a message. Returns none after a syntax error.
std::vector<std::string> split_postgres(const std::string& sql);

}  // namespace lockstep::protocols
