// Translates MySQL's syntax, so that one analysis serves both databases.
// https://dev.mysql.com/doc/refman/8.0/en/sql-data-manipulation-statements.html
#include "formats/protocols/sql_tokens.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

struct Rewrite {
  std::string_view from;  // tokens, separated by spaces
  std::string_view to;
  bool is_at_start = false;
};

constexpr Rewrite rewrites[] = {
    {"DO", "SELECT", true},
    {"INSERT IGNORE", "INSERT", true},
    {"UPDATE IGNORE", "UPDATE", true},
    {"REPLACE", "INSERT", true},
    {"USE", "SET database =", true},
    {"SET SESSION TRANSACTION", "SET SESSION CHARACTERISTICS AS TRANSACTION", true},
    {"WITH CONSISTENT SNAPSHOT", ""},
    {"ON DUPLICATE KEY UPDATE", "ON CONFLICT DO UPDATE SET"},
    {"LOCK IN SHARE MODE", "FOR SHARE"},
    {"FROM DUAL", ""},
    {"CURRENT_TIMESTAMP ( )", "now()"},
};

/// The number of tokens that the words match, or zero.
std::size_t matched_tokens(SqlTokens tokens, std::string_view words) {
  std::size_t count = 0;
  for (; !words.empty(); ++count) {
    const std::string_view word = words.substr(0, words.find(' '));
    if (count == tokens.size() || !tokens[count].is(word)) return 0;
    words.remove_prefix(std::min(word.size() + 1, words.size()));
  }
  return count;
}

/// Backslash escapes are the same in PostgreSQL's E'' strings, except that those have no \0.
std::string postgres_string(std::string_view source) {
  const char quote = source.front();
  std::string text = "E'";
  for (std::size_t i = 1; i + 1 < source.size(); ++i) {
    const bool is_escape = source[i] == '\\';
    if (is_escape || source[i] == quote) ++i;
    const char c = source[i];
    if (is_escape && std::string_view("nrtb").find(c) != std::string_view::npos) text += '\\';
    if (c == '\'' || c == '\\') text += c;
    text += c == '\0' ? '0' : c;
  }
  return text + "'";
}

std::string postgres_token(const SqlToken& token) {
  switch (token.kind) {
    case SqlToken::Kind::string: return postgres_string(token.source);
    case SqlToken::Kind::parameter: return "$" + std::to_string(token.parameter);
    case SqlToken::Kind::quoted_name: {
      std::string name = to_lower(token.source);
      std::erase_if(name, [](char c) { return c == '`' || c == '"'; });
      return '"' + name + '"';
    }
    default: return std::string(token.source);
  }
}

}  // namespace

std::string mysql_as_postgres(SqlTokens tokens) {
  if (tokens.empty()) return {};
  if (tokens[0].is("UPDATE") || tokens[0].is("DELETE")) {
    tokens =
        tokens.first(std::min(find_outermost(tokens, "ORDER"), find_outermost(tokens, "LIMIT")));
  }
  std::string text;
  bool is_in_interval = false;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const SqlToken& token = tokens[i];
    if (token.follows_space || token.kind != SqlToken::Kind::sign) text += ' ';
    const auto* const rewrite = std::ranges::find_if(rewrites, [&](const Rewrite& one) {
      return (i == 0 || !one.is_at_start) && matched_tokens(tokens.subspan(i), one.from) > 0;
    });
    if (rewrite != std::end(rewrites)) {
      text += rewrite->to;
      i += matched_tokens(tokens.subspan(i), rewrite->from) - 1;
    } else if (token.is("INTERVAL")) {
      is_in_interval = true;
      text += "((";
    } else if (is_in_interval && is_one_of(token.upper, {"MICROSECOND", "SECOND", "MINUTE", "HOUR",
                                                         "DAY", "WEEK", "MONTH", "YEAR"})) {
      is_in_interval = false;
      text += ") * interval '1 " + token.upper + "')";
    } else if (token.is(",") && i >= 2 && tokens[i - 2].is("LIMIT")) {
      text += " OFFSET";
    } else if (token.is("VALUES") && i > 0 && tokens[i - 1].kind == SqlToken::Kind::sign &&
               !tokens[i - 1].is(")")) {
      text += "inserted_value";  // the function VALUES(column)
    } else {
      text += postgres_token(token);
    }
  }
  return matched_tokens(tokens, "INSERT IGNORE") > 0 ? text + " ON CONFLICT DO NOTHING" : text;
}

}  // namespace lockstep::protocols
