#include "programs/deployment/sql_text.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

bool is_in_word(char c) {
  return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
}

/// The length of the text up to and including the first `end` after `skip` bytes.
std::size_t length_through(std::string_view text, std::string_view end, std::size_t skip) {
  const std::size_t found = text.find(end, skip);
  return found == std::string_view::npos ? text.size() : found + end.size();
}

/// The length of the quoted text that `rest` starts with, or zero. A doubled quote reads as two
/// texts, which changes nothing.
std::size_t quoted_length(std::string_view rest) {
  if (has_part("'\"`", rest.substr(0, 1))) return length_through(rest, rest.substr(0, 1), 1);
  if (!rest.starts_with('$')) return 0;
  std::size_t end = 1;
  while (end < rest.size() && is_in_word(rest[end])) ++end;
  if (end == rest.size() || rest[end] != '$') return 0;
  return length_through(rest, rest.substr(0, end + 1), end + 1);
}

std::size_t blank_length(std::string_view rest) {
  if (rest.starts_with("--")) return length_through(rest, "\n", 2);
  if (rest.starts_with("/*")) return length_through(rest, "*/", 2);
  return has_part(" \t\r\n", rest.substr(0, 1)) ? 1 : 0;
}

}  // namespace

SqlText::SqlText(std::string_view sql) {
  while (!sql.empty()) {
    if (const std::size_t blank = blank_length(sql); blank > 0) {
      sql.remove_prefix(blank);
      if (text_.empty() || text_.back() == ' ') continue;
      text_ += ' ';
      code_ += ' ';
      continue;
    }
    const std::size_t quoted = quoted_length(sql);
    const std::string_view part = sql.substr(0, std::max<std::size_t>(quoted, 1));
    text_ += part;
    code_ += quoted > 0 ? std::string(quoted, '\'') : in_upper_case(part);
    sql.remove_prefix(part.size());
  }
  code_.resize(code_.find_last_not_of(" ;") + 1);
  text_.resize(code_.size());
}

std::size_t SqlText::find(std::string_view words, std::size_t from) const {
  for (std::size_t at = code_.find(words, from); at != nowhere; at = code_.find(words, at + 1)) {
    const std::size_t end = at + words.size();
    const bool joins_before = at > 0 && is_in_word(words.front()) && is_in_word(code_[at - 1]);
    const bool joins_after = is_in_word(words.back()) && is_in_word(code_[end]);
    if (!joins_before && !joins_after) return at;
  }
  return nowhere;
}

std::size_t SqlText::find_outermost(std::string_view words, std::size_t from) const {
  std::ptrdiff_t depth = 0;
  std::size_t counted = from;
  for (std::size_t at = find(words, from); at != nowhere; at = find(words, at + 1)) {
    for (; counted < at; ++counted) depth += (code_[counted] == '(') - (code_[counted] == ')');
    if (depth == 0) return at;
  }
  return nowhere;
}

std::string SqlText::verb() const {
  std::string first(code_.begin(), std::ranges::find_if_not(code_, is_in_word));
  if (first != "WITH") return first;
  if (has("INSERT INTO")) return "INSERT";
  if (has("DELETE FROM")) return "DELETE";
  return has("UPDATE") && has("SET") ? "UPDATE" : "SELECT";
}

std::optional<std::string> SqlText::arguments_of(std::string_view function) const {
  const std::size_t name = find(function);
  const std::size_t open = name == nowhere ? nowhere : code_.find('(', name);
  const std::size_t close = open == nowhere ? nowhere : find_outermost(")", open + 1);
  if (close == nowhere) return std::nullopt;
  return text_.substr(open + 1, close - open - 1);
}

std::string SqlText::table() const {
  const std::string action = verb();
  std::string_view before = action == "UPDATE" ? "UPDATE " : "FROM ";
  if (action == "INSERT" || action == "REPLACE" || action == "MERGE") before = "INTO ";
  std::size_t at = find(before, action == "DELETE" ? find("DELETE") : 0);
  while (at != nowhere) {
    const std::size_t start = at + before.size();
    const std::size_t end = code_.find_first_of(" (),", start);
    std::string name = text_.substr(start, end - start);
    name.erase(0, name.rfind('.') + 1);
    const bool is_lock_clause = at >= 4 && code_.compare(at - 4, 4, "FOR ") == 0;
    if (!name.empty() && !is_lock_clause) return std::string(stripped(name, "\"`"));
    at = find(before, start);
  }
  return {};
}

std::vector<std::string> SqlText::split(std::string_view sign) const {
  std::vector<std::string> parts;
  for (std::size_t from = 0; from < text_.size();) {
    const std::size_t end = std::min(find_outermost(sign, from), text_.size());
    const std::string_view part = stripped(std::string_view(text_).substr(from, end - from));
    if (!part.empty()) parts.emplace_back(part);
    from = end + sign.size();
  }
  return parts;
}

std::optional<ComparisonQuery> sides_of_comparison(std::string_view sql) {
  constexpr std::string_view select = "SELECT ";
  const SqlText whole(sql);
  if (whole.find(select) != 0) return std::nullopt;
  const std::size_t from = std::min(whole.find_outermost("FROM"), whole.text().size());
  const SqlText column(whole.text().substr(select.size(), from - select.size()));
  for (const std::string_view sign : {",", "AND", "OR", "NOT", "CASE", "AS", "->", "@>", "<@"}) {
    if (column.find_outermost(sign) != SqlText::nowhere) return std::nullopt;
  }
  for (const std::string_view sign : {"<=", ">=", "<>", "!=", "=", "<", ">"}) {
    const std::vector<std::string> sides = column.split(sign);
    if (sides.size() != 2) continue;
    return ComparisonQuery{
        sides[0], sides[1],
        fmt::format("SELECT {}, {} {}", sides[0], sides[1], whole.text().substr(from))};
  }
  return std::nullopt;
}

}  // namespace lockstep::deployment
