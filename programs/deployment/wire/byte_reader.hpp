#pragma once
// Reads the fields of a binary message. Past its end, all fields are empty or zero.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace lockstep::deployment {

class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  std::string_view rest() const { return rest_; }

  std::string_view take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::string_view c_string() {
    const std::string_view text = take(rest_.find('\0'));
    take(1);
    return text;
  }
  std::uint64_t big_endian(std::size_t size) {
    std::uint64_t number = 0;
    for (const char byte : take(size)) number = number << 8 | static_cast<unsigned char>(byte);
    return number;
  }
  std::uint64_t little_endian(std::size_t size) {
    const std::string_view bytes = take(size);
    return ByteReader(std::string(bytes.rbegin(), bytes.rend())).big_endian(size);
  }

 private:
  std::string_view rest_;
};

inline bool is_readable(std::string_view bytes) {
  return std::ranges::none_of(bytes, [](unsigned char c) { return c < '\t'; });
}

/// A parameter as it would stand in a statement.
inline std::string sql_literal(std::string_view value) {
  if (!value.empty() && value.find_first_not_of("-0123456789.") == std::string_view::npos) {
    return std::string(value);
  }
  std::string quoted = "'";
  for (const char c : value) quoted.append(c == '\'' ? 2 : 1, c);
  return quoted + "'";
}

}  // namespace lockstep::deployment
