#pragma once
// The lexer of SQL, for what needs no parser: display, shapes, and the translation of MySQL.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"

namespace lockstep::protocols {

struct SqlToken {
  enum class Kind : std::uint8_t { word, quoted_name, string, number, parameter, sign };

  Kind kind = Kind::sign;
  std::string_view source{};
  std::string upper{};        // `source` in upper case, for a word or a sign
  std::size_t parameter = 0;  // counted from 1, also for MySQL's "?"
  bool follows_space = false;

  bool is(std::string_view word_or_sign) const { return upper == word_or_sign; }
};
using SqlTokens = std::span<const SqlToken>;

/// `dialect` is Protocol::postgres or Protocol::mysql. Comments count as spaces.
std::vector<SqlToken> sql_tokens(std::string_view sql, Protocol dialect);

/// The statement on one line, with the parameters in place of their placeholders.
std::string sql_text(SqlTokens tokens, const std::vector<Datum>& parameters = {});
/// The position of the first such word or sign outside parentheses, or else the number of tokens.
std::size_t find_outermost(SqlTokens tokens, std::string_view word_or_sign, std::size_t from = 0);

/// Rewrites a statement of MySQL so that PostgreSQL's parser finds the same tables, columns and
/// locks in it. The result is not meant to be executed.
std::string mysql_as_postgres(SqlTokens tokens);
/// The same for a statement of PostgreSQL 16 to 18.
std::string as_postgres_15(SqlTokens tokens);

}  // namespace lockstep::protocols
