#pragma once
// Reads RESP from a buffer. Each read returns nothing if its data has not fully arrived.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace lockstep::redis {

class RespReader {
 public:
  explicit RespReader(std::string_view bytes) : bytes_(bytes) {}

  std::size_t at() const { return at_; }
  bool is_done() const { return at_ == bytes_.size(); }

  /// Reads a line, without its line ending.
  std::optional<std::string> line() {
    const std::size_t end = bytes_.find('\n', at_);
    if (end == std::string_view::npos) return std::nullopt;
    std::string text(bytes_.substr(at_, end - at_));
    at_ = end + 1;
    if (text.ends_with('\r')) text.pop_back();
    return text;
  }

  /// Reads a bulk string, such as "$3\r\nSET\r\n".
  std::optional<std::string> bulk() {
    const auto head = line();
    return head ? text_of(number_in(*head)) : std::nullopt;
  }

  /// Reads the body of a bulk string whose header gave this size.
  std::optional<std::string> text_of(std::size_t size) {
    if (bytes_.size() < at_ + size + 2) return std::nullopt;
    std::string text(bytes_.substr(at_, size));
    at_ += size + 2;
    return text;
  }

  /// Returns the number in a header such as "*3", or 0 if it has none.
  static std::size_t number_in(std::string_view head) {
    std::size_t number = 0;
    for (const char digit : head.substr(head.empty() ? 0 : 1)) {
      if (digit < '0' || digit > '9' || number > (std::size_t{512} << 20)) return 0;
      number = number * 10 + static_cast<std::size_t>(digit - '0');
    }
    return number;
  }

 private:
  std::string_view bytes_;
  std::size_t at_ = 0;
};

}  // namespace lockstep::redis
