// The OIDs are in src/include/catalog/pg_type.dat of PostgreSQL's source, and the binary formats
// are those of the *_send functions in src/backend/utils/adt/.
#include "formats/protocols/postgres_values.hpp"

#include <fmt/format.h>

#include <bit>
#include <chrono>
#include <cmath>
#include <limits>
#include <span>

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
  address,
  date,
  time,
  timetz,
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
  if (is_in({650, 869})) return address;
  if (is_in({199,  651,  1000, 1001, 1002, 1003, 1005, 1007, 1009, 1014, 1015, 1016, 1021,
             1022, 1028, 1041, 1115, 1182, 1183, 1185, 1187, 1231, 1270, 2951, 3807})) {
    return array;
  }
  switch (oid) {
    case 16: return boolean;
    case 26: return object_id;
    case 1082: return date;
    case 1083: return time;
    case 1114: return timestamp;
    case 1184: return timestamptz;
    case 1186: return interval;
    case 1266: return timetz;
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

/// The offset of the zone counts seconds to the west.
std::string time_with_zone_text(ByteReader reader) {
  const std::string time = time_of_day(reader.big_endian(8));
  const std::int64_t west = reader.signed_big_endian(4);
  std::string zone = time_of_day(static_cast<std::uint64_t>(std::abs(west)) * 1'000'000);
  while (zone.ends_with(":00")) zone.resize(zone.size() - 3);
  return time + (west > 0 ? "-" : "+") + zone;
}

/// Days count from 2000-01-01. `time` goes between the date and the era.
std::string date_text(std::int64_t days, std::string_view time = "") {
  using namespace std::chrono;
  // The calendar repeats every 400 years, and the years of std::chrono end at 32,767.
  constexpr std::int64_t days_per_cycle = 146'097;
  const year_month_day date(sys_days(2000y / January / 1) +
                            std::chrono::days(days % days_per_cycle));
  const std::int64_t number = static_cast<int>(date.year()) + 400 * (days / days_per_cycle);
  return fmt::format("{:04}-{:02}-{:02}{}{}", number > 0 ? number : 1 - number,
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()), time,
                     number > 0 ? "" : " BC");
}

/// The extremes of a date or a timestamp stand for infinity. The result is empty for other values.
template <class Integer>
std::string infinity_text(std::int64_t value) {
  if (value == std::numeric_limits<Integer>::max()) return "infinity";
  return value == std::numeric_limits<Integer>::min() ? "-infinity" : "";
}

std::string timestamp_text(std::int64_t micros, std::string_view zone) {
  if (std::string text = infinity_text<std::int64_t>(micros); !text.empty()) return text;
  const std::int64_t rest = (micros % micros_per_day + micros_per_day) % micros_per_day;
  return date_text(micros / micros_per_day - (micros < 0 && rest > 0 ? 1 : 0),
                   fmt::format(" {}{}", time_of_day(static_cast<std::uint64_t>(rest)), zone));
}

/// A positive part has a sign if it follows a negative one: "-1 days +23:00:00".
std::string interval_text(ByteReader reader) {
  const std::int64_t micros = reader.signed_big_endian(8);
  const std::int64_t days = reader.signed_big_endian(4);
  const std::int64_t months = reader.signed_big_endian(4);
  std::string text;
  std::string_view plus;
  for (const auto& [count, unit] : {std::pair<std::int64_t, std::string_view>{months / 12, "year"},
                                    {months % 12, "mon"},
                                    {days, "day"}}) {
    if (count == 0) continue;
    text += fmt::format("{}{} {}{} ", count > 0 ? plus : "", count, unit, count == 1 ? "" : "s");
    plus = count < 0 ? "+" : "";
  }
  if (micros == 0 && !text.empty()) return text.substr(0, text.size() - 1);
  const auto bits = static_cast<std::uint64_t>(micros);
  return fmt::format("{}{}{}", text, micros < 0 ? "-" : plus,
                     time_of_day(micros < 0 ? -bits : bits));
}

/// The server prints an exponent from 1e+15 for a double, and from 1e+06 for a float.
template <class Real>
std::string real_text(Real value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "Infinity" : "-Infinity";
  std::string text = fmt::format("{}", value);
  const std::size_t first = text.starts_with('-') ? 1 : 0;
  const std::size_t digits = std::min(text.find('.'), text.size()) - first;
  if (digits <= std::numeric_limits<Real>::digits10 || text.find('e') != std::string::npos) {
    return text;
  }
  std::erase(text, '.');
  text.resize(text.find_last_not_of('0') + 1);
  if (text.size() > first + 1) text.insert(first + 1, ".");
  return fmt::format("{}e+{:02}", text, digits - 1);
}

std::string ipv4_text(std::string_view bytes) {
  return fmt::format("{}", fmt::join(std::vector<unsigned char>(bytes.begin(), bytes.end()), "."));
}

/// "::" replaces the first of the longest runs of zeros (RFC 5952).
std::string ipv6_text(std::string_view bytes) {
  std::vector<std::uint64_t> groups;
  std::size_t end = 0;
  std::size_t longest = 0;
  ByteReader reader(bytes);
  for (std::size_t zeros = 0; !reader.rest().empty();) {
    groups.push_back(reader.big_endian(2));
    zeros = groups.back() == 0 ? zeros + 1 : 0;
    if (zeros > longest) end = groups.size();
    longest = std::max(longest, zeros);
  }
  if (longest < 2) return fmt::format("{:x}", fmt::join(groups, ":"));
  if (end == longest && (end == 6 || (end == 5 && groups[5] == 0xffff))) {
    return (end == 6 ? "::" : "::ffff:") + ipv4_text(bytes.substr(12));
  }
  const std::span all(groups);
  return fmt::format("{:x}::{:x}", fmt::join(all.first(end - longest), ":"),
                     fmt::join(all.subspan(end), ":"));
}

/// An inet leaves out the length of its prefix if it is a single host, and a cidr never does.
std::string address_text(ByteReader reader) {
  reader.take(1);  // the family
  const std::uint64_t prefix = reader.big_endian(1);
  const bool is_cidr = reader.big_endian(1) != 0;
  const std::string_view bytes = reader.take(reader.big_endian(1));
  const std::string host = bytes.size() == 16 ? ipv6_text(bytes) : ipv4_text(bytes);
  return is_cidr || prefix != 8 * bytes.size() ? fmt::format("{}/{}", host, prefix) : host;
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

/// https://www.postgresql.org/docs/current/arrays.html#ARRAYS-IO
std::string array_item_text(const std::string& text) {
  const bool is_plain = text.find_first_of("{},\"\\ \t\n\r\v\f") == std::string::npos;
  if (is_plain && !text.empty() && to_lower(text) != "null") return text;
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

std::string array_items_text(ByteReader& reader, std::uint64_t type,
                             std::span<const std::int64_t> lengths) {
  if (lengths.empty()) {
    const std::int64_t size = reader.signed_big_endian(4);
    if (size < 0) return "NULL";
    return array_item_text(
        postgres_value(reader.take(static_cast<std::size_t>(size)), type, true).bytes);
  }
  std::vector<std::string> items;
  while (std::ssize(items) < lengths.front() && !reader.rest().empty()) {
    items.push_back(array_items_text(reader, type, lengths.subspan(1)));
  }
  return fmt::format("{{{}}}", fmt::join(items, ","));
}

/// The bounds are printed only if one of the dimensions does not start at 1.
std::string array_text(ByteReader reader) {
  constexpr std::uint64_t most_dimensions = 6;
  std::vector<std::int64_t> lengths(std::min(reader.big_endian(4), most_dimensions));
  reader.take(4);  // whether it has nulls
  const std::uint64_t type = reader.big_endian(4);
  std::string bounds;
  bool has_bounds = false;
  for (std::int64_t& length : lengths) {
    length = reader.signed_big_endian(4);
    const std::int64_t first = reader.signed_big_endian(4);
    if (length <= 0) return "{}";
    bounds += fmt::format("[{}:{}]", first, first + length - 1);
    has_bounds = has_bounds || first != 1;
  }
  if (lengths.empty() || postgres_type(type) == PostgresType::array) return "{}";
  return (has_bounds ? bounds + "=" : "") + array_items_text(reader, type, lengths);
}

std::string binary_text(std::string_view bytes, PostgresType type) {
  ByteReader reader(bytes);
  switch (type) {
    case PostgresType::boolean: return reader.big_endian(1) != 0 ? "t" : "f";
    case PostgresType::integer: return std::to_string(reader.signed_big_endian(bytes.size()));
    case PostgresType::object_id: return std::to_string(reader.big_endian(4));
    case PostgresType::real:
      if (bytes.size() == 8) return real_text(std::bit_cast<double>(reader.big_endian(8)));
      return real_text(std::bit_cast<float>(static_cast<std::uint32_t>(reader.big_endian(4))));
    case PostgresType::numeric: return numeric_text(reader);
    case PostgresType::text: return std::string(bytes);
    case PostgresType::jsonb: reader.take(1); return std::string(reader.rest());
    case PostgresType::uuid: {
      std::string text = to_hex(reader.take(4));
      for (const std::size_t size : {2u, 2u, 2u, 6u}) text += "-" + to_hex(reader.take(size));
      return text;
    }
    case PostgresType::address: return address_text(reader);
    case PostgresType::date: {
      const std::int64_t days = reader.signed_big_endian(4);
      const std::string infinity = infinity_text<std::int32_t>(days);
      return infinity.empty() ? date_text(days) : infinity;
    }
    case PostgresType::time: return time_of_day(reader.big_endian(8));
    case PostgresType::timetz: return time_with_zone_text(reader);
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
