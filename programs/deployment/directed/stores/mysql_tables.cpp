#include "programs/deployment/directed/stores/mysql_tables.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "programs/deployment/directed/data_fields.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::string_view null_text = "-";

std::string mysql_name(std::string_view name) {
  std::string quoted = "`";
  for (const char letter : name) quoted.append(letter == '`' ? 2 : 1, letter);
  return quoted + "`";
}

bool has_bytes(const MysqlColumn& column) {
  const Words parts{"blob", "binary", "bit", "geom", "point", "polygon", "linestring", "vector"};
  return std::ranges::any_of(parts, [&](const auto& part) { return has_part(column.type, part); });
}

std::string from_hex(const std::string& digits) {
  std::string escapes;
  for (std::size_t i = 0; i < digits.size(); i += 2) escapes += "%" + digits.substr(i, 2);
  return percent_decoded(escapes);
}

std::string value_literal(const MysqlColumn& column, const std::string& digits) {
  if (digits == null_text) return "NULL";
  return has_bytes(column) ? "x'" + digits + "'" : mysql_literal(from_hex(digits));
}

}  // namespace

/// https://dev.mysql.com/doc/refman/8.0/en/string-literals.html
std::string mysql_literal(std::string_view text) {
  std::string literal = "'";
  for (const char letter : text) {
    if (letter == '\'' || letter == '\\') literal += letter;
    literal += letter == '\0' ? "\\0" : std::string(1, letter);
  }
  return literal + "'";
}

std::string mysql_full_name(std::string_view database, std::string_view name) {
  return mysql_name(database) + "." + mysql_name(name);
}

std::string MysqlTable::full_name() const {
  return mysql_full_name(database, name);
}

/// A FLOAT prints only six digits, and a TIMESTAMP prints in the time zone of its session.
std::string MysqlTable::text_of(std::string_view row) const {
  Words parts;
  for (const MysqlColumn& column : columns) {
    std::string value = fmt::format("{}.{}", row, mysql_name(column.name));
    if (column.type == "float") value += " + 0e0";
    if (column.type == "timestamp")
      value = fmt::format("IFNULL(CONVERT_TZ({0}, @@time_zone, '+00:00'), {0})", value);
    parts.push_back(fmt::format("IFNULL(HEX(CAST({} AS {})), '{}')", value,
                                has_bytes(column) ? "BINARY" : "CHAR CHARACTER SET utf8mb4",
                                null_text));
  }
  return fmt::format("CONCAT_WS(',', {})", fmt::join(parts, ", "));
}

DataItem MysqlTable::item_of(const RowChange& change) const {
  DataItem item{.object = name, .count = change.count};
  if (shares_name) item.fields[schema_field] = database;
  const Words values = split_at(change.row, ',');
  for (std::size_t i = 0; i < std::min(columns.size(), values.size()); ++i) {
    const std::string value = values[i] == null_text  ? "null"
                              : has_bytes(columns[i]) ? values[i]
                                                      : from_hex(values[i]);
    if (columns[i].type == "json" || columns[i].type == "longtext") {
      add_data_field(item, columns[i].name, value);
    } else {
      item.fields[columns[i].name] = value;
    }
  }
  return item;
}

std::string MysqlTable::undoing_statement(const RowChange& change) const {
  Words values = split_at(change.row, ',');
  values.resize(columns.size());
  Words names;
  Words conditions;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    names.push_back(mysql_name(columns[i].name));
    values[i] = value_literal(columns[i], values[i]);
    if (columns[i].is_in_key) conditions.push_back(names[i] + " = " + values[i]);
  }
  if (change.count < 0) {
    const Words rows(static_cast<std::size_t>(-change.count),
                     fmt::format("({})", fmt::join(values, ", ")));
    return fmt::format("INSERT INTO {} ({}) VALUES {}", full_name(), fmt::join(names, ", "),
                       fmt::join(rows, ", "));
  }
  if (conditions.empty()) conditions.push_back(text_of(full_name()) + " = '" + change.row + "'");
  return fmt::format("DELETE FROM {} WHERE {} LIMIT {}", full_name(),
                     fmt::join(conditions, " AND "), change.count);
}

}  // namespace lockstep::deployment
