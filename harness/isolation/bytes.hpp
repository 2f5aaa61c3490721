#pragma once
// Numbers and texts as bytes between two processes of the same program.

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

namespace lockstep {

class ByteWriter {
 public:
  void put(std::uint64_t number) { bytes_.append(reinterpret_cast<const char*>(&number), 8); }
  void put(std::int64_t number) { put(static_cast<std::uint64_t>(number)); }
  void put(std::string_view text) {
    put(static_cast<std::uint64_t>(text.size()));
    bytes_ += text;
  }
  /// To be called last: the bytes are complete.
  std::string take() {
    put(end);
    return std::move(bytes_);
  }

  static constexpr std::uint64_t end = 0x6c6f636b73746570u;

 private:
  std::string bytes_;
};

/// Reads them in the same order. Where they are not what was asked for, it gives nothing.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  std::uint64_t number() {
    std::uint64_t value = 0;
    if (rest_.size() < 8) {
      good_ = false;
      return 0;
    }
    std::memcpy(&value, rest_.data(), 8);
    rest_.remove_prefix(8);
    return value;
  }
  std::int64_t whole() { return static_cast<std::int64_t>(number()); }
  std::string text() {
    const std::uint64_t size = number();
    if (size > rest_.size()) {
      good_ = false;
      return {};
    }
    std::string value(rest_.substr(0, size));
    rest_.remove_prefix(size);
    return value;
  }
  bool good() const { return good_; }
  bool complete() { return number() == ByteWriter::end && good_ && rest_.empty(); }

 private:
  std::string_view rest_;
  bool good_ = true;
};

}  // namespace lockstep
