#pragma once
// Operations on the values and texts of all protocols.

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"

namespace lockstep::protocols {

/// The most bytes that the `text` of an event or a result has.
constexpr std::size_t longest_text = 400;

template <class Number>
std::optional<Number> parse_number(std::string_view text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

inline bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

std::string to_lower(std::string_view text);
std::string to_hex(std::string_view bytes);
/// Whether the text is a decimal number, such as -1.5.
bool is_decimal(std::string_view text);

inline Datum string_value(std::string_view bytes) {
  return {Datum::Type::string, std::string(bytes)};
}
inline Datum number_value(std::string digits) {
  return {Datum::Type::number, std::move(digits)};
}
inline Datum boolean_value(bool is_true) {
  return {Datum::Type::boolean, is_true ? "t" : "f"};
}

/// False for null, false, zero and errors, and for a list that has nothing else.
bool is_truthy(const Datum& value);
/// The value as it would stand in an SQL statement. A number has no quotes, whatever its type.
std::string sql_literal(const Datum& value);
/// "1, NULL, abc".
std::string row_text(const std::vector<Datum>& row);

}  // namespace lockstep::protocols
