#include "programs/deployment/directed/stores/mysql_watching.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// It is 0, but the first statement that evaluates it waits while the gate's lock is held.
constexpr const char* gate_expression =
    "0 * IF(IS_USED_LOCK('lockstep_gate') AND GET_LOCK('lockstep_waiter', 0), "
    "GET_LOCK('lockstep_gate', 3600) + IFNULL(RELEASE_LOCK('lockstep_gate'), 0) + "
    "RELEASE_LOCK('lockstep_waiter'), 0)";
constexpr const char* row_columns = "relation INT, whole LONGTEXT CHARACTER SET ascii, n INT";

/// A rollback must remove a change from the log only if it removes it from the table.
std::string log_name(bool has_transactions) {
  return has_transactions ? "lockstep_data.changes" : "lockstep_data.lasting_changes";
}

bool needs_lasting_log(const MysqlCatalog& catalog) {
  return std::ranges::any_of(catalog.tables, [](const MysqlTable& table) {
    return !table.has_transactions && !table.is_late;
  });
}

/// A late table has no rows in any log, and the one for its engine may not exist.
std::string logged_rows_of(const MysqlTable& table, std::size_t number) {
  return fmt::format("{} WHERE relation = {}", log_name(table.has_transactions || table.is_late),
                     number);
}

std::string settled_rows_of(const MysqlTable& table, std::size_t number) {
  return fmt::format("SELECT {} AS whole, 1 AS n FROM {} t UNION ALL SELECT whole, -n FROM {}",
                     table.text_of("t"), table.full_name(), logged_rows_of(table, number));
}

void add_triggers(const MysqlTable& table, std::size_t number, Words& statements) {
  const std::string removed =
      fmt::format("(UUID_SHORT(), {}, {}, -1)", number, table.text_of("OLD"));
  const std::string added =
      fmt::format("(UUID_SHORT(), {}, {}, 1 + {})", number, table.text_of("NEW"), gate_expression);
  const Variables triggers{
      {"INSERT", added}, {"DELETE", removed}, {"UPDATE", fmt::format("{}, {}", removed, added)}};
  for (const auto& [action, rows] : triggers) {
    statements.push_back(
        fmt::format("CREATE TRIGGER {} AFTER {} ON {} FOR EACH ROW INSERT INTO {} VALUES {}",
                    mysql_full_name(table.database, mysql_trigger_name(action, number)), action,
                    table.full_name(), log_name(table.has_transactions), rows));
  }
}

}  // namespace

std::string mysql_trigger_name(std::string_view action, std::size_t table) {
  return fmt::format("lockstep_{}_{}", action, table);
}

Words mysql_logs_of(const MysqlCatalog& catalog) {
  Words logs{log_name(true)};
  if (needs_lasting_log(catalog)) logs.push_back(log_name(false));
  return logs;
}

Words mysql_watching_statements(const MysqlCatalog& catalog) {
  Words statements{
      "CREATE DATABASE lockstep_data",
      fmt::format("CREATE TABLE lockstep_data.copies ({}, KEY (relation)) ENGINE = InnoDB",
                  row_columns)};
  for (const std::string& log : mysql_logs_of(catalog)) {
    statements.push_back(
        fmt::format("CREATE TABLE {} (number BIGINT UNSIGNED PRIMARY KEY, {}) ENGINE = {}", log,
                    row_columns, log == log_name(true) ? "InnoDB" : "MyISAM"));
  }
  for (std::size_t i = 0; i < catalog.tables.size(); ++i)
    add_triggers(catalog.tables[i], i, statements);
  // The next value of a sequence can be read only if it has no cache.
  for (const MysqlSequence& sequence : catalog.sequences)
    statements.push_back(fmt::format("ALTER SEQUENCE {} NOCACHE", sequence.full_name));
  return statements;
}

std::string mysql_copying_statement(const MysqlTable& table, std::size_t number) {
  return fmt::format("INSERT INTO lockstep_data.copies SELECT {}, whole, n FROM ({}) AS all_rows",
                     number, settled_rows_of(table, number));
}

std::string mysql_checksum_query(const MysqlTable& table, std::size_t number, bool has_hashes) {
  return fmt::format(
      "SELECT SUM(n), {} FROM (SELECT COUNT(*) AS n, {} AS hashes FROM {} t UNION ALL "
      "SELECT -SUM(n), -SUM(n * CAST(CRC32(whole) AS SIGNED)) FROM {}) AS parts",
      has_hashes ? "IFNULL(SUM(hashes), 0)" : "NULL",
      has_hashes ? fmt::format("SUM(CRC32({}))", table.text_of("t")) : "0", table.full_name(),
      logged_rows_of(table, number));
}

std::string mysql_difference_query(const MysqlTable& table, std::size_t number) {
  return fmt::format(
      "SELECT MIN(whole), SUM(n), MIN(CRC32(whole)) FROM (SELECT whole, -n AS n FROM "
      "lockstep_data.copies WHERE relation = {} UNION ALL {}) AS all_rows "
      "GROUP BY SHA2(whole, 256) HAVING SUM(n) <> 0",
      number, settled_rows_of(table, number));
}

}  // namespace lockstep::deployment
