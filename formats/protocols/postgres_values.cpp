// The OIDs are in src/include/catalog/pg_type.dat of PostgreSQL's source, and the binary formats
// are those of the *_send functions in src/backend/utils/adt/.
#include "formats/protocols/postgres_values.hpp"

#include <fmt/format.h>

#include <bit>
#include <chrono>

#include "formats/protocols/byte_reader.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

enum class PostgresType : std::uint8_t {
  other,
  boolean,
  integer,
  object_id,
  real,
  numeric,
  text,
  jsonb,
  uuid,
  date,
  timestamp,
  timestamptz,
  interval,
  array
};

PostgresType postgres_type(std::uint64_t oid) {
  using enum PostgresType;
  const auto is_in = [oid](std::initializer_list<std::uint64_t> oids) {
    return std::ranges::count(oids, oid) > 0;
  };
  if (is_in({20, 21, 23})) return integer;
  if (is_in({700, 701})) return real;
  if (is_in({18, 19, 25, 114, 705, 1042, 1043, 2278})) return text;
  if (is_in({1000, 1005, 1007, 1009, 1015, 1016, 1021, 1022, 1231, 2951})) return array;
  switch (oid) {
    case 16: return boolean;
    case 26: return object_id;
    case 1082: return date;
    case 1114: return timestamp;
    case 1184: return timestamptz;
    case 1186: return interval;
    case 1700: return numeric;
    case 2950: return uuid;
    case 3802: return jsonb;
    default: return other;
  }
}

constexpr std::int64_t micros_per_day = 86'400'000'000;

/// "10:15:02.5".
std::string time_of_day(std::uint64_t micros) {
  std::string text =
      fmt::format("{:02}:{:02}:{:02}.{:06}", micros / 3'600'000'000, micros / 60'000'000 % 60,
                  micros / 1'000'000 % 60, micros % 1'000'000);
  text.resize(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text;
}

/// Days count from 2000-01-01.
std::string date_text(std::int64_t days) {
  using namespace std::chrono;
  if (days > 2'000'000 || days < -700'000) return days > 0 ? "infinity" : "-infinity";
  const year_month_day date(sys_days(2000y / January / 1) + std::chrono::days(days));
  return fmt::format("{:04}-{:02}-{:02}", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()));
}

std::string timestamp_text(std::int64_t micros, std::string_view zone) {
  const std::int64_t rest = (micros % micros_per_day + micros_per_day) % micros_per_day;
  const std::string date = date_text(micros / micros_per_day - (micros < 0 && rest > 0 ? 1 : 0));
  if (date.ends_with("infinity")) return date;
  return fmt::format("{} {}{}", date, time_of_day(static_cast<std::uint64_t>(rest)), zone);
}

std::string interval_text(ByteReader reader) {
  const std::int64_t micros = reader.signed_big_endian(8);
  const std::int64_t days = reader.signed_big_endian(4);
  const std::int64_t months = reader.signed_big_endian(4);
  std::string text;
  if (months != 0) text += fmt::format("{} mon{} ", months, months == 1 ? "" : "s");
  if (days != 0) text += fmt::format("{} day{} ", days, days == 1 ? "" : "s");
  if (micros == 0 && !text.empty()) return text.substr(0, text.size() - 1);
  const auto bits = static_cast<std::uint64_t>(micros);
  return text + (micros < 0 ? "-" : "") + time_of_day(micros < 0 ? -bits : bits);
}

/// The digits are to the base 10,000, and `weight` is the exponent of the first one.
std::string numeric_text(ByteReader reader) {
  reader.take(2);  // the number of digits
  const std::int64_t weight = reader.signed_big_endian(2);
  const std::uint64_t sign = reader.big_endian(2);
  const std::uint64_t scale = reader.big_endian(2);
  if (sign >= 0xc000) return sign == 0xc000 ? "NaN" : sign == 0xd000 ? "Infinity" : "-Infinity";
  std::string text = std::to_string(weight < 0 ? 0 : reader.big_endian(2));
  for (std::int64_t i = 0; i < weight; ++i) text += fmt::format("{:04}", reader.big_endian(2));
  std::string fraction(4 * static_cast<std::size_t>(std::max<std::int64_t>(-weight - 1, 0)), '0');
  while (fraction.size() < scale) fraction += fmt::format("{:04}", reader.big_endian(2));
  return (sign == 0 ? "" : "-") + text + (scale == 0 ? "" : "." + fraction.substr(0, scale));
}

/// All dimensions are joined into one.
std::string array_text(ByteReader reader) {
  const std::uint64_t dimensions = reader.big_endian(4);
  reader.take(4);  // whether it has nulls
  const std::uint64_t type = reader.big_endian(4);
  reader.take(8 * dimensions);
  std::vector<std::string> items;
  while (!reader.rest().empty() && postgres_type(type) != PostgresType::array) {
    const std::int64_t size = reader.signed_big_endian(4);
    items.push_back(
        size < 0 ? "NULL"
                 : postgres_value(reader.take(static_cast<std::size_t>(size)), type, true).bytes);
  }
  return fmt::format("{{{}}}", fmt::join(items, ","));
}

std::string binary_text(std::string_view bytes, PostgresType type) {
  ByteReader reader(bytes);
  switch (type) {
    case PostgresType::boolean: return reader.big_endian(1) != 0 ? "t" : "f";
    case PostgresType::integer: return std::to_string(reader.signed_big_endian(bytes.size()));
    case PostgresType::object_id: return std::to_string(reader.big_endian(4));
    case PostgresType::real:
      if (bytes.size() == 8) return fmt::format("{}", std::bit_cast<double>(reader.big_endian(8)));
      return fmt::format("{}",
                         std::bit_cast<float>(static_cast<std::uint32_t>(reader.big_endian(4))));
    case PostgresType::numeric: return numeric_text(reader);
    case PostgresType::text: return std::string(bytes);
    case PostgresType::jsonb: reader.take(1); return std::string(reader.rest());
    case PostgresType::uuid: {
      std::string text = to_hex(reader.take(4));
      for (const std::size_t size : {2u, 2u, 2u, 6u}) text += "-" + to_hex(reader.take(size));
      return text;
    }
    case PostgresType::date: return date_text(reader.signed_big_endian(4));
    case PostgresType::timestamp: return timestamp_text(reader.signed_big_endian(8), "");
    case PostgresType::timestamptz: return timestamp_text(reader.signed_big_endian(8), "+00");
    case PostgresType::interval: return interval_text(reader);
    case PostgresType::array: return array_text(reader);
    case PostgresType::other: break;
  }
  return "\\x" + to_hex(bytes);
}

}  // namespace

Datum postgres_value(std::string_view bytes, std::uint64_t type, bool is_binary) {
  const PostgresType kind = postgres_type(type);
  std::string text = is_binary ? binary_text(bytes, kind) : std::string(bytes);
  if (kind == PostgresType::boolean) {
    return boolean_value(is_one_of(to_lower(text), {"t", "true", "y", "yes", "on", "1"}));
  }
  const bool is_number = kind >= PostgresType::integer && kind <= PostgresType::numeric;
  return {is_number ? Datum::Type::number : Datum::Type::string, std::move(text)};
}

}  // namespace lockstep::protocols
