#pragma once
// Splits a text into lines with their positions.

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>

#include "formats/syntax/json_objects.hpp"
#include "formats/text/blank_lines.hpp"

namespace lockstep {

class TextLines {
 public:
  explicit TextLines(std::string_view text) : text_(text) {}

  /// Returns the next line without its \n or \r\n, or nothing at the end. From a long run of blank
  /// lines, it returns only the first few and the last.
  std::optional<PlacedText> next() {
    if (at_ >= text_.size()) return std::nullopt;
    if (blank_run_ >= long_run) skip_to_last_blank_line();
    const std::size_t end = std::min(text_.find('\n', at_), text_.size());
    PlacedText line{text_.substr(at_, end - at_), Place{++number_, 1, at_}};
    if (line.text.ends_with('\r')) line.text.remove_suffix(1);
    const bool may_be_blank =
        line.text.empty() || line.text.back() == ' ' || line.text.back() == '\t';
    blank_run_ = may_be_blank ? blank_run_ + 1 : 0;
    at_ = end + 1;
    return line;
  }

 private:
  // In some formats a few blank lines have a meaning: etcd prints an empty value as one.
  static constexpr int long_run = 8;

  void skip_to_last_blank_line() {
    blank_run_ = 0;
    const BlankLines blank = leading_blank_lines(text_.substr(at_));
    if (blank.lines < 2) return;
    number_ += blank.lines - 1;
    at_ = text_.rfind('\n', at_ + blank.bytes - 2) + 1;
  }

  int blank_run_ = 0;
  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t number_ = 0;
};

}  // namespace lockstep
