#pragma once
// Reads the fields of a binary message. Past its end, all fields are empty or zero.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace lockstep::protocols {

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
  /// Reads a big-endian number in two's complement.
  std::int64_t signed_big_endian(std::size_t size) { return with_sign(big_endian(size), size); }
  std::int64_t signed_little_endian(std::size_t size) {
    return with_sign(little_endian(size), size);
  }

 private:
  static std::int64_t with_sign(std::uint64_t bits, std::size_t size) {
    const std::size_t unused = 64 - 8 * std::clamp<std::size_t>(size, 1, 8);
    return static_cast<std::int64_t>(bits << unused) >> unused;
  }

  std::string_view rest_;
};

}  // namespace lockstep::protocols
