#include "formats/protocols/sql_lookup.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "formats/protocols/sql_tokens.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

using TokenList = std::vector<SqlToken>;

bool is_name_token(const SqlToken& token) {
  return token.kind == SqlToken::Kind::word || token.kind == SqlToken::Kind::quoted_name;
}

std::string without_name_quotes(std::string text) {
  std::erase_if(text, [](char c) { return c == '"' || c == '`'; });
  return text;
}

TokenList without_qualifiers(SqlTokens tokens) {
  TokenList kept;
  for (const SqlToken& token : tokens) {
    const bool is_qualified = kept.size() > 1 && kept.back().is(".") && is_name_token(token);
    if (is_qualified) kept.resize(kept.size() - 1);
    const bool follows_space = (is_qualified ? kept.back() : token).follows_space;
    (is_qualified ? kept.back() : kept.emplace_back()) = token;
    kept.back().follows_space = follows_space;
  }
  return kept;
}

/// It leaves out functions, types and keywords.
std::set<std::string> column_names_in(SqlTokens tokens) {
  std::set<std::string> names;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const bool is_called = i + 1 < tokens.size() && tokens[i + 1].is("(");
    const bool is_type = i > 0 && (tokens[i - 1].is("::") || tokens[i - 1].is(":"));
    if (is_name_token(tokens[i]) && !is_called && !is_type &&
        !is_one_of(tokens[i].upper, {"AND", "OR", "NOT", "IS", "IN", "NULL", "TRUE", "FALSE",
                                     "LIKE", "ILIKE", "BETWEEN"}))
      names.insert(without_name_quotes(std::string(tokens[i].source)));
  }
  return names;
}

TokenList where_clause_of(SqlTokens tokens) {
  const std::size_t begin = std::min(find_outermost(tokens, "WHERE") + 1, tokens.size());
  std::size_t end = tokens.size();
  for (const char* word : {"GROUP", "ORDER", "LIMIT", "FETCH", "FOR", "RETURNING", ";"})
    end = std::min(end, find_outermost(tokens, word, begin));
  return without_qualifiers(tokens.subspan(begin, end - begin));
}

/// Returns false for any condition that no index can express.
bool add_to_key(SqlTokens condition, LookupKey& key) {
  if (condition.empty() || find_outermost(condition, "OR") < condition.size()) return false;
  if (const std::size_t both = find_outermost(condition, "AND"); both < condition.size())
    return add_to_key(condition.first(both), key) && add_to_key(condition.subspan(both + 1), key);
  const std::size_t sign = find_outermost(condition, "=");
  if (sign < condition.size()) {
    const std::string part = sql_text(condition.first(sign));
    key.parts.push_back(sign == 1 || condition[sign - 1].is(")") ? part : "(" + part + ")");
    return !column_names_in(condition.first(sign)).empty() &&
           column_names_in(condition.subspan(sign + 1)).empty();
  }
  if (condition.front().is("(") && condition.back().is(")"))
    return add_to_key(condition.subspan(1, condition.size() - 2), key);
  if (condition.size() != 3 || !condition[1].is("IS") || !condition[2].is("NULL")) return false;
  key.predicate += (key.predicate.empty() ? " WHERE " : " AND ") + sql_text(condition);
  return true;
}

bool sorts_several_rows(SqlTokens tokens, const std::vector<Datum>& parameters) {
  const std::size_t limit = find_outermost(tokens, "LIMIT") + 1;
  const bool takes_one =
      limit < tokens.size() && sql_text(tokens.subspan(limit, 1), parameters) == "1";
  return find_outermost(tokens, "ORDER") < tokens.size() && !takes_one;
}

}  // namespace

std::string brief_query(const Event& query) {
  constexpr std::size_t longest_shown_list = 24;
  const TokenList all = sql_tokens(query.statement, query.protocol);
  TokenList tokens = without_qualifiers(all);
  for (SqlToken& token : tokens) {
    if (token.kind == SqlToken::Kind::quoted_name && token.source.size() > 2)
      token.source = token.source.substr(1, token.source.size() - 2);
  }
  const SqlTokens whole = tokens;
  const std::size_t from = find_outermost(whole, "FROM");
  if (from == whole.size() || !whole.front().is("SELECT") ||
      sql_text(whole.subspan(1, from - 1)).size() <= longest_shown_list)
    return sql_text(whole, query.parameters);
  const std::size_t where = find_outermost(whole, "WHERE");
  const bool has_join = find_outermost(whole, "JOIN") < where && from + 2 < where;
  if (!has_join) return "SELECT … " + sql_text(whole.subspan(from), query.parameters);
  return fmt::format("SELECT … {} JOIN … {}", sql_text(whole.subspan(from, 2)),
                     sql_text(whole.subspan(where), query.parameters));
}

std::set<std::string> columns_in_condition(const Event& query) {
  return column_names_in(where_clause_of(sql_tokens(query.statement, query.protocol)));
}

std::string LookupKey::definition() const {
  return fmt::format("({}){}", fmt::join(parts, ", "), predicate);
}

std::string LookupKey::text() const {
  return without_name_quotes(definition());
}

LookupKey key_of_lookup(const Event& query) {
  if (!is_sql(query.protocol) || query.action != Event::Action::read) return {};
  const TokenList list = sql_tokens(query.statement, query.protocol);
  const SqlTokens tokens = list;
  const std::size_t from = find_outermost(tokens, "FROM");
  const std::size_t where = find_outermost(tokens, "WHERE");
  const auto combines_tables = [](const SqlToken& token) {
    return is_one_of(token.upper, {"JOIN", ",", "(", "SELECT", "UNION"});
  };
  if (from + 1 >= where || where == tokens.size() ||
      std::ranges::any_of(tokens.subspan(from, where - from), combines_tables) ||
      sorts_several_rows(tokens, query.parameters))
    return {};
  std::size_t end = from + 2;
  while (end + 1 < where && tokens[end].is(".")) end += 2;
  LookupKey key{sql_text(tokens.subspan(from + 1, end - from - 1))};
  return add_to_key(where_clause_of(tokens), key) ? key : LookupKey();
}

/// https://www.postgresql.org/docs/current/errcodes-appendix.html, and MySQL's ER_DUP_ENTRY.
bool is_duplicate_key(const Event& event) {
  return is_sql(event.protocol) && event.result.is_error() &&
         event.result.code == (event.protocol == Protocol::postgres ? "23505" : "1062");
}

}  // namespace lockstep::protocols
