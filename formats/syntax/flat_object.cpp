#include "formats/syntax/flat_object.hpp"

#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <string>

#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_flat_bytes = std::size_t{16} << 20;  // limits the parser's memory
constexpr std::int64_t flat_number_limit = 1'000'000'000'000'000'000;

/// Sets the field's kind and value. Writes the digits of a number at `digits`, and advances it.
bool read_scalar(simdjson::dom::element value, FlatField& field, char*& digits, char* digits_end) {
  using Type = simdjson::dom::element_type;
  switch (value.type()) {
    case Type::STRING: field.value = value.get_string().value_unsafe(); return true;
    case Type::INT64: {
      field.kind = FlatField::Kind::number;
      field.number = value.get_int64().value_unsafe();
      const char* begin = digits;
      digits = std::to_chars(digits, digits_end, field.number).ptr;
      field.value = std::string_view(begin, digits);
      return field.number > -flat_number_limit && field.number < flat_number_limit;
    }
    case Type::BOOL:
      field.kind = FlatField::Kind::boolean;
      field.value = value.get_bool().value_unsafe() ? "true" : "false";
      return true;
    case Type::NULL_VALUE:
      field.kind = FlatField::Kind::null;
      field.value = "null";
      return true;
    default: return false;
  }
}

}  // namespace

bool read_flat_object(std::string_view text, std::vector<FlatField>& fields) {
  fields.clear();
  if (text.size() > max_flat_bytes || text.find('\\') != text.npos || !is_ascii(text)) return false;
  thread_local simdjson::dom::parser parser;
  thread_local std::string buffer;
  buffer.assign(text).append(simdjson::SIMDJSON_PADDING, ' ');
  simdjson::dom::object object;
  if (parser.parse(buffer.data(), text.size(), /*realloc_if_needed=*/false).get(object) !=
      simdjson::SUCCESS) {
    return false;
  }
  // The parsed document does not refer to the buffer, so the buffer can now hold the numbers as
  // text. They fit, because they came from it.
  char* digits = buffer.data();
  for (const auto [name, value] : object) {
    if (std::ranges::find(fields, name, &FlatField::name) != fields.end()) return false;
    FlatField& field = fields.emplace_back();
    field.name = name;
    if (!read_scalar(value, field, digits, buffer.data() + buffer.size())) return false;
  }
  return !fields.empty();
}

}  // namespace lockstep
