#pragma once
// The database `lockstep_data`, which notes all changes of a MySQL or MariaDB server.

#include <string>

#include "programs/deployment/directed/stores/mysql_catalog.hpp"

namespace lockstep::deployment {

/// Creates the logs and the triggers that write to them.
Words mysql_watching_statements(const MysqlCatalog& catalog);
std::string mysql_trigger_name(std::string_view action, std::size_t table);
/// The tables with the changed rows. Their columns are a key, the table's number, the row's text,
/// and -1 for a removed row or 1 for an added one.
Words mysql_logs_of(const MysqlCatalog& catalog);

// The following statements see a table without the changes that are still in its log.

std::string mysql_copying_statement(const MysqlTable& table, std::size_t number);
/// Returns one row with the numbers of a Checksum.
std::string mysql_checksum_query(const MysqlTable& table, std::size_t number, bool has_hashes);
/// Returns the text, the count and the hash of each row that differs from the copy.
std::string mysql_difference_query(const MysqlTable& table, std::size_t number);

}  // namespace lockstep::deployment
