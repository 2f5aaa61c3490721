#pragma once
// The tables and sequences of a MySQL or MariaDB server, and how they change during a run.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "programs/deployment/directed/stores/mysql_tables.hpp"

namespace lockstep::deployment {

/// Only MariaDB has sequences.
struct MysqlSequence {
  std::string full_name;
  std::size_t most = 0;
};

bool is_applications_database(std::string_view name);

struct MysqlCatalog {
  std::vector<MysqlTable> tables;        // A table keeps its position, which is its number.
  std::vector<MysqlSequence> sequences;  // that are reset
  std::map<std::string, std::set<std::size_t>> cascades;  // from each table, by its name
  std::set<Words> definitions;                            // of all the application's objects

  static std::string query_for(const std::string& database);
  /// `entries` are the result of `query_for`.
  void add_database(const std::string& database, const Rows& entries, SqlSchema& schema);
  std::string options_query(std::size_t sequence) const;
  /// Removes the sequence if a program may reserve blocks of its IDs, and keep them in memory.
  void add_options(std::size_t sequence, const Row& options);
  /// Takes over the tables of a later catalog. A new table has an empty copy, and no triggers.
  void update(MysqlCatalog now, PhaseChanges& phase);
};

}  // namespace lockstep::deployment
