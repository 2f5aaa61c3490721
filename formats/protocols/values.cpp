#include "formats/protocols/values.hpp"

#include "core/cut.hpp"

namespace lockstep::protocols {
namespace {

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

std::string printable_bytes(const std::string& bytes) {
  const bool is_binary = std::ranges::any_of(bytes, [](unsigned char c) { return c < '\t'; });
  return is_binary ? "\\x" + to_hex(bytes) : bytes;
}

}  // namespace

std::string to_lower(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return lower;
}

std::string to_hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string hex;
  for (const char byte : bytes) {
    hex += digits[static_cast<unsigned char>(byte) >> 4];
    hex += digits[static_cast<unsigned char>(byte) & 15];
  }
  return hex;
}

bool is_decimal(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const auto digits = std::ranges::count_if(text, is_digit);
  return digits > 0 && digits + (text.find('.') != std::string_view::npos) == std::ssize(text);
}

bool is_truthy(const Datum& value) {
  switch (value.type) {
    case Datum::Type::null:
    case Datum::Type::error: return false;
    case Datum::Type::boolean: return value.bytes == "t";
    case Datum::Type::number: return parse_number<double>(value.bytes) != 0.0;
    case Datum::Type::list: return std::ranges::any_of(value.items, is_truthy);
    default: return true;
  }
}

std::string sql_literal(const Datum& value) {
  if (value.is_null()) return "NULL";
  if (value.type == Datum::Type::boolean) return is_truthy(value) ? "true" : "false";
  if (is_decimal(value.bytes)) return value.bytes;
  std::string quoted = "'";
  for (const char c : printable_bytes(value.bytes)) quoted.append(c == '\'' ? 2 : 1, c);
  return quoted + "'";
}

std::string row_text(const std::vector<Datum>& row) {
  std::string text;
  for (const Datum& value : row) {
    if (&value != &row.front()) text += ", ";
    text += value.is_null() ? "NULL" : printable_bytes(cut(value.bytes, longest_text));
  }
  return cut(text, longest_text);
}

}  // namespace lockstep::protocols
