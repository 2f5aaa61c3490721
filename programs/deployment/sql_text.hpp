#pragma once
// Finds the few things in an SQL statement that Lockstep needs, without parsing it fully.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::deployment {

class SqlText {
 public:
  static constexpr std::size_t nowhere = std::string::npos;

  /// Drops comments, and reduces whitespace outside quotes to single spaces.
  explicit SqlText(std::string_view sql);

  const std::string& text() const { return text_; }
  /// The first word in upper case. For WITH, it is the verb that writes, or else SELECT.
  std::string verb() const;
  /// The position of upper-case words or signs outside quotes, at any depth of parentheses.
  std::size_t find(std::string_view words, std::size_t from = 0) const;
  /// The same outside parentheses.
  std::size_t find_outermost(std::string_view words, std::size_t from = 0) const;
  bool has(std::string_view words) const { return find(words) != nowhere; }
  /// The text between the parentheses after the function's name; nothing if it is not called.
  std::optional<std::string> arguments_of(std::string_view function) const;
  /// The first table that it changes, or else reads, without quotes and schema.
  std::string table() const;
  /// Splits at a sign outside quotes and parentheses.
  std::vector<std::string> split(std::string_view sign) const;

 private:
  std::string text_;
  std::string code_;  // `text_` in upper case, with the insides of quotes blanked out
};

/// `SELECT a = b FROM t` as a query that returns both sides.
struct ComparisonQuery {
  std::string left;
  std::string right;
  std::string query;
};
std::optional<ComparisonQuery> sides_of_comparison(std::string_view sql);

}  // namespace lockstep::deployment
