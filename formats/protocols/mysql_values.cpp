// https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_binary_resultset.html
#include "formats/protocols/mysql_values.hpp"

#include <fmt/format.h>

#include <bit>

#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

constexpr std::uint64_t type_float = 4;
constexpr std::uint64_t type_double = 5;
constexpr std::uint64_t type_null = 6;
constexpr std::uint64_t type_timestamp = 7;
constexpr std::uint64_t type_date = 10;
constexpr std::uint64_t type_time = 11;
constexpr std::uint64_t type_datetime = 12;
constexpr std::uint64_t type_decimal = 246;

/// Zero if the type is no integer.
std::size_t integer_size(std::uint64_t type) {
  if (type == 1) return 1;
  if (type == 2 || type == 13) return 2;
  if (type == 3 || type == 9) return 4;
  return type == 8 ? 8 : 0;
}

Datum typed_mysql_value(std::string text, std::uint64_t type) {
  const bool is_number = integer_size(type) > 0 || type == 0 || type == type_float ||
                         type == type_double || type == type_decimal;
  return {is_number ? Datum::Type::number : Datum::Type::string, std::move(text)};
}

/// The client leaves out the last fields if they are zero.
std::string mysql_clock_text(ByteReader& reader, std::uint64_t days) {
  const std::uint64_t hours = 24 * days + reader.little_endian(1);
  const std::uint64_t minutes = reader.little_endian(1);
  const std::uint64_t seconds = reader.little_endian(1);
  const std::uint64_t micros = reader.little_endian(4);
  return fmt::format("{:02}:{:02}:{:02}{}", hours, minutes, seconds,
                     micros == 0 ? "" : fmt::format(".{:06}", micros));
}

std::string mysql_time_text(ByteReader reader, std::uint64_t type) {
  if (type == type_time) {
    const bool is_negative = reader.little_endian(1) == 1;
    const std::uint64_t days = reader.little_endian(4);
    return (is_negative ? "-" : "") + mysql_clock_text(reader, days);
  }
  const std::uint64_t year = reader.little_endian(2);
  const std::uint64_t month = reader.little_endian(1);
  const std::string date = fmt::format("{:04}-{:02}-{:02}", year, month, reader.little_endian(1));
  return type == type_date ? date : date + " " + mysql_clock_text(reader, 0);
}

std::string mysql_binary_text(ByteReader& reader, MysqlType type) {
  if (const std::size_t size = integer_size(type.code); size > 0) {
    return type.is_unsigned ? std::to_string(reader.little_endian(size))
                            : std::to_string(reader.signed_little_endian(size));
  }
  switch (type.code) {
    case type_float:
      return fmt::format("{}",
                         std::bit_cast<float>(static_cast<std::uint32_t>(reader.little_endian(4))));
    case type_double: return fmt::format("{}", std::bit_cast<double>(reader.little_endian(8)));
    case type_timestamp:
    case type_date:
    case type_time:
    case type_datetime: return mysql_time_text(ByteReader(take_mysql_string(reader)), type.code);
    default: return std::string(take_mysql_string(reader));
  }
}

}  // namespace

std::uint64_t take_mysql_length(ByteReader& reader) {
  const std::uint64_t first = reader.little_endian(1);
  if (first < 0xfc) return first;
  return reader.little_endian(first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
}

Datum take_mysql_binary(ByteReader& reader, MysqlType type) {
  if (type.code == type_null) return {};
  return typed_mysql_value(mysql_binary_text(reader, type), type.code);
}

std::vector<Datum> mysql_row(std::string_view packet, const std::vector<MysqlType>& types,
                             bool is_binary) {
  ByteReader reader(packet);
  std::string_view nulls;
  if (is_binary) {
    reader.take(1);
    nulls = reader.take((types.size() + 9) / 8);
  }
  std::vector<Datum> row(types.size());
  for (std::size_t i = 0; i < types.size(); ++i) {
    if (is_binary) {
      if (!has_bit(nulls, i + 2)) row[i] = take_mysql_binary(reader, types[i]);
    } else if (reader.rest().starts_with('\xfb')) {
      reader.take(1);
    } else {
      row[i] = typed_mysql_value(std::string(take_mysql_string(reader)), types[i].code);
    }
  }
  return row;
}

}  // namespace lockstep::protocols
