// https://www.postgresql.org/docs/current/sql-syntax-lexical.html
// https://dev.mysql.com/doc/refman/8.0/en/language-structure.html
#include "formats/protocols/sql_tokens.hpp"

#include <utility>

#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

using TokenKind = SqlToken::Kind;

constexpr std::string_view decimal_digits = "0123456789";

bool is_in_name(char c) {
  return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' ||
         static_cast<unsigned char>(c) >= 0x80;
}

std::size_t end_of_name(std::string_view text, std::size_t from) {
  while (from < text.size() && is_in_name(text[from])) ++from;
  return from;
}

/// The length of the text up to and including the first `end` after `skip` bytes.
std::size_t length_through(std::string_view text, std::string_view end, std::size_t skip) {
  const std::size_t found = text.find(end, skip);
  return found == std::string_view::npos ? text.size() : found + end.size();
}

/// `open` is the position of the opening quote.
std::size_t quoted_length(std::string_view text, std::size_t open, bool has_escapes) {
  for (std::size_t at = open + 1; at < text.size(); ++at) {
    const bool is_quote = text[at] == text[open];
    if (is_quote && text.substr(at + 1, 1) != text.substr(open, 1)) return at + 1;
    if (is_quote || (has_escapes && text[at] == '\\')) ++at;
  }
  return text.size();
}

std::size_t blank_length(std::string_view rest, bool is_mysql) {
  const bool has_dashes =
      rest.starts_with("--") && (!is_mysql || rest.size() == 2 || rest[2] <= ' ');
  if (has_dashes || (is_mysql && rest.front() == '#')) return length_through(rest, "\n", 1);
  if (!rest.starts_with("/*")) return static_cast<unsigned char>(rest.front()) <= ' ' ? 1 : 0;
  std::size_t at = 2;
  for (int depth = 1; depth > 0 && at < rest.size();) {
    const bool opens = !is_mysql && rest.substr(at, 2) == "/*";
    const bool closes = rest.substr(at, 2) == "*/";
    depth += static_cast<int>(opens) - static_cast<int>(closes);
    at += opens || closes ? 2 : 1;
  }
  return at;
}

std::pair<TokenKind, std::size_t> next_token(std::string_view rest, bool is_mysql) {
  const char first = rest.front();
  if (first == '\'' || (is_mysql && first == '"')) {
    return {TokenKind::string, quoted_length(rest, 0, is_mysql)};
  }
  if (first == (is_mysql ? '`' : '"'))
    return {TokenKind::quoted_name, quoted_length(rest, 0, false)};
  if (is_mysql && first == '?') return {TokenKind::parameter, 1};
  if (!is_mysql && (rest.starts_with("E'") || rest.starts_with("e'"))) {
    return {TokenKind::string, quoted_length(rest, 1, true)};
  }
  if (!is_mysql && first == '$') {
    const std::size_t digits = std::min(rest.find_first_not_of(decimal_digits, 1), rest.size());
    if (digits > 1) return {TokenKind::parameter, digits};
    const std::size_t end = end_of_name(rest, 1);
    if (rest.substr(end, 1) == "$") {
      return {TokenKind::string, length_through(rest, rest.substr(0, end + 1), end + 1)};
    }
  }
  if (decimal_digits.find(first) != std::string_view::npos) {
    const std::size_t end = end_of_name(rest, 0);
    return {TokenKind::number, rest.substr(end, 1) == "." ? end_of_name(rest, end + 1) : end};
  }
  if (is_in_name(first)) return {TokenKind::word, end_of_name(rest, 0)};
  if (is_mysql && first == '@') {
    return {TokenKind::quoted_name, end_of_name(rest, rest.starts_with("@@") ? 2 : 1)};
  }
  return {TokenKind::sign, 1};
}

}  // namespace

std::vector<SqlToken> sql_tokens(std::string_view sql, Protocol dialect) {
  const bool is_mysql = dialect == Protocol::mysql;
  std::vector<SqlToken> tokens;
  std::size_t marks = 0;
  for (bool follows_space = false; !sql.empty();) {
    if (const std::size_t blank = blank_length(sql, is_mysql); blank > 0) {
      sql.remove_prefix(blank);
      follows_space = true;
      continue;
    }
    const auto [kind, length] = next_token(sql, is_mysql);
    SqlToken token{kind, sql.substr(0, length)};
    token.follows_space = std::exchange(follows_space, false);
    if (kind == TokenKind::word || kind == TokenKind::sign) {
      token.upper = ascii_upper(std::string(token.source));
    } else if (kind == TokenKind::parameter) {
      token.parameter =
          is_mysql ? ++marks : parse_number<std::size_t>(token.source.substr(1)).value_or(0);
    }
    tokens.push_back(std::move(token));
    sql.remove_prefix(length);
  }
  while (!tokens.empty() && tokens.back().is(";")) tokens.pop_back();
  return tokens;
}

std::string sql_text(SqlTokens tokens, const std::vector<Datum>& parameters) {
  std::string text;
  for (const SqlToken& token : tokens) {
    if (token.follows_space && !text.empty()) text += ' ';
    if (token.parameter >= 1 && token.parameter <= parameters.size()) {
      text += sql_literal(parameters[token.parameter - 1]);
    } else {
      text += token.source;
    }
  }
  return text;
}

std::size_t find_outermost(SqlTokens tokens, std::string_view word_or_sign, std::size_t from) {
  for (int depth = 0; from < tokens.size(); ++from) {
    if (depth == 0 && tokens[from].is(word_or_sign)) return from;
    depth += static_cast<int>(tokens[from].is("(")) - static_cast<int>(tokens[from].is(")"));
  }
  return tokens.size();
}

}  // namespace lockstep::protocols
