#pragma once
// The values of MySQL's wire protocol, in text and binary format.

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/events.hpp"
#include "formats/protocols/byte_reader.hpp"

namespace lockstep::protocols {

struct MysqlType {
  std::uint64_t code = 0;
  bool is_unsigned = false;
};

/// A length-encoded integer.
std::uint64_t take_mysql_length(ByteReader& reader);
/// A length-encoded string.
inline std::string_view take_mysql_string(ByteReader& reader) {
  return reader.take(take_mysql_length(reader));
}
inline bool has_bit(std::string_view bitmap, std::size_t bit) {
  return bit / 8 < bitmap.size() && (bitmap[bit / 8] >> (bit % 8) & 1) != 0;
}

Datum take_mysql_binary(ByteReader& reader, MysqlType type);
std::vector<Datum> mysql_row(std::string_view packet, const std::vector<MysqlType>& types,
                             bool is_binary);

}  // namespace lockstep::protocols
