#pragma once
// Undoes the escapes of URLs, string literals, HTML and SQL without knowing which of them a text
// uses. All escaped forms of a value then have the same bytes, so one search finds them all.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep::workers {

class UnescapedText {
 public:
  explicit UnescapedText(std::string_view escaped);

  const std::string& text() const { return text_; }
  /// Where the byte at this offset, or the end of the text, was in the escaped text.
  std::size_t origin_of(std::size_t offset) const {
    return origins_.empty() ? offset : origins_[offset];
  }

 private:
  /// Returns whether it has found an escape.
  bool undo_one_level();

  std::string text_;
  std::vector<std::size_t> origins_;  // empty while the text is unchanged
};

}  // namespace lockstep::workers
