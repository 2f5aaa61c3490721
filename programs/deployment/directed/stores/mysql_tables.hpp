#pragma once
// The statements with which the rows of one table of MySQL or MariaDB are noted and restored.

#include <string>
#include <vector>

#include "programs/deployment/directed/stores/sql_store.hpp"

namespace lockstep::deployment {

std::string mysql_literal(std::string_view text);
std::string mysql_full_name(std::string_view database, std::string_view name);

struct MysqlColumn {
  std::string name;
  std::string type;  // without its length
  bool is_in_key = false;
  bool is_indexed = false;  // so a foreign key may refer to it
};

/// A row's text has each value in hexadecimal digits, or "-" for NULL, with commas in between.
struct MysqlTable {
  std::string database;
  std::string name;
  std::vector<MysqlColumn> columns{};  // without generated ones
  std::string first_id{};              // its AUTO_INCREMENT at the start; empty without one
  bool gets_cascades = false;
  bool has_transactions = true;  // In a MyISAM table, a write stays after a rollback.
  bool has_triggers = false;     // of Lockstep
  bool has_copy = false;         // of its initial rows
  bool shares_name = false;      // with a table of another database
  bool is_late = false;          // It is younger than the triggers.
  bool is_lost = false;          // It was dropped, or its columns have changed.

  std::string full_name() const;
  /// The expression for the text of `row`, such as NEW.
  std::string text_of(std::string_view row) const;
  DataItem item_of(const RowChange& change) const;
  std::string undoing_statement(const RowChange& change) const;
};

}  // namespace lockstep::deployment
