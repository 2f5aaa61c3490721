#include "programs/deployment/recorded/fixture_statements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/lower_case.hpp"
#include "core/point.hpp"
#include "formats/protocols/sql_tokens.hpp"
#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

std::string quoted_parameter(const Datum& value, Protocol dialect) {
  if (value.is_null()) return "NULL";
  if (value.type == Datum::Type::number) return value.bytes;
  std::string quoted = "'";
  for (const char c : value.bytes)
    quoted.append(c == '\'' || (c == '\\' && dialect == Protocol::mysql) ? 2 : 1, c);
  return quoted + "'";
}

std::string statement_with_parameters(const Event& event) {
  std::string text;
  std::size_t copied = 0;
  for (const protocols::SqlToken& token : protocols::sql_tokens(event.statement, event.protocol)) {
    if (token.parameter == 0 || token.parameter > event.parameters.size()) continue;
    const auto at = static_cast<std::size_t>(token.source.data() - event.statement.data());
    text += event.statement.substr(copied, at - copied);
    text += quoted_parameter(event.parameters[token.parameter - 1], event.protocol);
    copied = at + token.source.size();
  }
  return text + event.statement.substr(copied);
}

/// A rollback leaves the sequences where they are, so a replay of one test would get smaller IDs.
/// No link can renew one inside a signed session or token. The sequence only ever moves forward,
/// which cannot make a later insert fail.
std::string statement_for_recorded_id(const Event& event) {
  const EventResult& result = event.result;
  if (event.protocol != Protocol::postgres || event.name != "INSERT" || result.rows.empty() ||
      result.columns.empty())
    return "";
  const std::int64_t id = number_in<std::int64_t>(result.rows[0].at(0).bytes).value_or(0);
  const std::vector<protocols::SqlToken> tokens =
      protocols::sql_tokens(event.statement, event.protocol);
  std::size_t end = 3;  // of INSERT INTO and the table's name
  while (end + 1 < tokens.size() && tokens[end].is(".")) end += 2;
  if (id < 2 || end > tokens.size()) return "";
  const auto literal = [](const std::string& text) {
    return quoted_parameter({Datum::Type::string, text}, Protocol::postgres);
  };
  return fmt::format(
      "SELECT setval(s, {0}) FROM (SELECT pg_get_serial_sequence({1}, attname)::regclass AS s "
      "FROM pg_attribute WHERE attrelid = {1}::regclass AND attname = {2} OFFSET 0) AS one "
      "WHERE coalesce(pg_sequence_last_value(s), 0) < {0}; ",
      id - 1, literal(protocols::sql_text(std::span(tokens).subspan(2, end - 2))),
      literal(result.columns.front()));
}

}  // namespace

Exchange exchange_of_statement(const Event& event) {
  Exchange exchange{group_of_node(event.server), {.target = event.database}, {.status = 200}};
  protocols::WholeHttpMessage& request = exchange.request;
  if (event.protocol == Protocol::redis) {
    request.method = redis_method;
    request.body = event.name;
    for (const Datum& word : event.parameters) request.body += " " + percent_encoded(word.bytes);
  } else {
    request.method = sql_method;
    request.body = statement_with_parameters(event);
  }
  for (const DataAccess& access : event.accesses) {
    for (const std::vector<Field>* fields : {&access.values, &access.where}) {
      for (const Field& field : *fields)
        request.headers.emplace_back(field.name, field.value.bytes);
    }
  }
  exchange.response.body = rows_as_json(event.result.rows);
  exchange.response.headers = {{"table", event.accesses.empty() ? "" : event.accesses[0].object},
                               {"columns", fmt::to_string(fmt::join(event.result.columns, ","))}};
  // A fixture with IDs of its own moves the sequences past them.
  exchange.is_query = !may_change(event) && !has_part(in_lower_case(event.statement), "setval(");
  exchange.prelude = statement_for_recorded_id(event);
  return exchange;
}

Exchange exchange_in_prepared_database(const Event& event, const NodeGroup& service) {
  if (!is_sql(event.protocol)) return exchange_of_statement(event);
  if (is_any_of(event.name, {"CREATE", "ALTER", "DROP", "COMMENT"})) {
    const std::vector<protocols::SqlToken> tokens =
        protocols::sql_tokens(event.statement, event.protocol);
    return {.drops_tables = event.name == "DROP" && tokens.size() > 1 &&
                            is_any_of(tokens[1].upper, {"TABLE", "SCHEMA", "DATABASE"})};
  }
  Exchange exchange = exchange_of_statement(event);
  if (std::ranges::count(service.access.other_databases, event.database) == 0)
    exchange.request.target = service.access.database;
  return exchange;
}

std::string rows_as_json(const std::vector<std::vector<Datum>>& rows) {
  nlohmann::json json = nlohmann::json::array();
  for (const std::vector<Datum>& row : rows) {
    json.emplace_back();
    for (const Datum& value : row) json.back().push_back(value.bytes);
  }
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace lockstep::deployment
