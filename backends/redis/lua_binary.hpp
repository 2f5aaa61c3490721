#pragma once
// Lua's numbers as bytes, for the libraries cmsgpack and struct.

#include <algorithm>
#include <bit>
#include <cstdint>
#include <lua.hpp>
#include <string>
#include <string_view>

namespace lockstep::redis {

using SingleFloat = float;  // house: a format of cmsgpack and struct, not used in any decision

/// Appends the lowest `size` bytes of `value`. Bytes beyond the eighth are zero.
inline void append_unsigned(std::string& out, std::uint64_t value, std::size_t size,
                            bool big_endian) {
  for (std::size_t i = 0; i < size; ++i, value >>= 8) out += static_cast<char>(value & 0xff);
  if (big_endian) std::reverse(out.end() - static_cast<std::ptrdiff_t>(size), out.end());
}

/// Of more than eight bytes, it reads the lowest eight.
inline std::uint64_t unsigned_from(std::string_view bytes, bool big_endian) {
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    value = value << 8 | static_cast<unsigned char>(bytes[big_endian ? i : bytes.size() - 1 - i]);
  }
  return value;
}

inline std::int64_t signed_from(std::string_view bytes, bool big_endian) {
  if (bytes.empty()) return 0;
  const std::size_t unused = 64 - 8 * std::min<std::size_t>(bytes.size(), 8);
  return static_cast<std::int64_t>(unsigned_from(bytes, big_endian) << unused) >> unused;
}

/// IEEE 754 in four or eight bytes.
inline void append_real(std::string& out, lua_Number value, std::size_t size, bool big_endian) {
  const std::uint64_t bits = size == 4
                                 ? std::bit_cast<std::uint32_t>(static_cast<SingleFloat>(value))
                                 : std::bit_cast<std::uint64_t>(value);
  append_unsigned(out, bits, size, big_endian);
}

inline lua_Number real_from(std::string_view bytes, bool big_endian) {
  const std::uint64_t bits = unsigned_from(bytes, big_endian);
  if (bytes.size() == 4) return std::bit_cast<SingleFloat>(static_cast<std::uint32_t>(bits));
  return std::bit_cast<lua_Number>(bits);
}

}  // namespace lockstep::redis
