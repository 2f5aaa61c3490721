// Translates what PostgreSQL 16 to 18 have added to queries, because Debian's parser is that of 15.
// https://www.postgresql.org/docs/release/
#include "formats/protocols/sql_statement.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

/// 1_000, 0xCAFE, 0o17 and 0b101.
std::string plain_number(std::string_view source) {
  std::string digits = to_lower(source);
  std::erase(digits, '_');
  for (const auto& [prefix, base] : {std::pair("0x", 16), {"0o", 8}, {"0b", 2}}) {
    std::uint64_t number = 0;
    if (digits.starts_with(prefix) &&
        std::from_chars(digits.data() + 2, digits.data() + digits.size(), number, base).ec ==
            std::errc())
      return std::to_string(number);
  }
  return digits;
}

class NewerSyntax {
 public:
  explicit NewerSyntax(SqlTokens tokens) : tokens_(tokens) {}

  std::string translate() {
    while (at_ < tokens_.size()) {
      if (tokens_[at_].follows_space) sql_ += ' ';
      if (!skip_clause() && !translate_json_test() && !translate_json_call()) copy_token();
    }
    return std::move(sql_);
  }

 private:
  /// What is inside one pair of parentheses.
  struct Level {
    bool needs_alias = false;
    bool is_in_from = false;
    bool is_statement = false;  // EXTRACT and other functions have a FROM too.
    bool is_merge = false;
  };

  /// A position before the start has wrapped around, and matches nothing.
  bool has(std::size_t position, std::initializer_list<std::string_view> words) const {
    return position < tokens_.size() && is_one_of(tokens_[position].upper, words);
  }

  bool ends_from(std::size_t position) const {
    return has(position, {"WHERE", "GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT", "OFFSET", "FETCH",
                          "FOR", "UNION", "INTERSECT", "EXCEPT", "RETURNING"});
  }

  bool skip_clause() {
    if ((has(at_, {"AT"}) && has(at_ + 1, {"LOCAL"})) ||
        (has(at_ - 1, {"MATCHED"}) && has(at_, {"BY"}))) {
      at_ += 2;
    } else if (has(at_, {"NOT"}) && has(at_ + 1, {"MATCHED"}) && has(at_ + 3, {"SOURCE"})) {
      ++at_;  // It has the actions of WHEN MATCHED.
    } else if (has(at_, {"RETURNING"}) && levels_.back().is_merge) {
      at_ = find_outermost(tokens_, ")", at_);
    } else if (has(at_ - 1, {"RETURNING"}) && has(at_, {"WITH"})) {
      at_ = find_outermost(tokens_, ")", at_ + 2) + 1;
    } else {
      return false;
    }
    return true;
  }

  bool translate_json_test() {
    const std::size_t verb = has(at_ - 1, {"NOT"}) ? at_ - 2 : at_ - 1;
    if (!has(at_, {"JSON"}) || !has(verb, {"IS"})) return false;
    sql_ += "UNKNOWN";
    ++at_;
    if (has(at_, {"VALUE", "SCALAR", "ARRAY", "OBJECT"})) ++at_;
    if (has(at_ + 1, {"UNIQUE"})) at_ += has(at_ + 2, {"KEYS"}) ? 3U : 2U;
    return true;
  }

  /// These functions have a grammar of their own. Only the columns that they may use are kept, so
  /// a call with a query or a lock in it stays as it is.
  bool translate_json_call() {
    if (!has(at_ + 1, {"("}) ||
        !has(at_, {"JSON", "JSON_ARRAY", "JSON_ARRAYAGG", "JSON_OBJECT", "JSON_OBJECTAGG",
                   "JSON_EXISTS", "JSON_QUERY", "JSON_VALUE", "JSON_TABLE", "JSON_SERIALIZE"}))
      return false;
    const std::size_t close = find_outermost(tokens_, ")", at_ + 2);
    std::string call = "json_function(document";
    for (const SqlToken& token : tokens_.subspan(at_ + 2, close - at_ - 2)) {
      const std::string name = to_lower(token.source);
      if (token.is("SELECT") || is_lock_function(name)) return false;
      if (token.kind == SqlToken::Kind::word) call += ", \"" + name + '"';
      if (token.kind == SqlToken::Kind::quoted_name) call += ", " + std::string(token.source);
    }
    sql_ += call + ")";
    at_ = close + 1;
    return true;
  }

  void open_level() {
    const bool is_table = levels_.back().is_in_from && !has(at_ - 2, {"DISTINCT"}) &&
                          has(at_ - 1, {"FROM", "JOIN", "LATERAL", "USING", ",", "("});
    const bool is_query = has(at_ + 1, {"SELECT", "VALUES", "WITH", "TABLE"});
    levels_.push_back({.needs_alias = is_table && is_query, .is_in_from = is_table && !is_query});
  }

  void close_level() {
    const std::size_t next = at_ + 1;
    const bool lacks_alias = next == tokens_.size() || ends_from(next) ||
                             has(next, {",", ")", "ON", "USING", "JOIN", "INNER", "LEFT", "RIGHT",
                                        "FULL", "CROSS", "NATURAL"});
    if (levels_.back().needs_alias && lacks_alias) sql_ += " unnamed_subquery ";
    levels_.pop_back();
  }

  void copy_token() {
    const SqlToken& token = tokens_[at_];
    sql_ += token.kind == SqlToken::Kind::number ? plain_number(token.source)
                                                 : std::string(token.source);
    Level& level = levels_.back();
    level.is_merge |= token.is("MERGE") && has(at_ + 1, {"INTO"});
    level.is_statement |= has(at_, {"SELECT", "UPDATE", "DELETE", "MERGE"});
    level.is_in_from |=
        level.is_statement && has(at_, {"FROM", "USING"}) && !has(at_ - 1, {"DISTINCT"});
    if (ends_from(at_)) level.is_in_from = false;
    if (token.is("(")) open_level();
    if (token.is(")") && levels_.size() > 1) close_level();
    ++at_;
  }

  SqlTokens tokens_;
  std::size_t at_ = 0;
  std::vector<Level> levels_ = std::vector<Level>(1);
  std::string sql_;
};

}  // namespace

std::string as_postgres_15(SqlTokens tokens) {
  return NewerSyntax(tokens).translate();
}

}  // namespace lockstep::protocols
