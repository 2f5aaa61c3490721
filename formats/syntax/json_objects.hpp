#pragma once
// Splits a JSON document into its objects, which may be in an array or span several lines.

#include <cstddef>
#include <optional>
#include <string_view>

#include "formats/text/file_error.hpp"

namespace lockstep {

/// A part of a file, and its position.
struct PlacedText {
  std::string_view text;
  Place at;

  /// The position of the byte at `offset` in `text`.
  Place of(std::size_t offset) const;
};

/// True if the objects span several lines or are in an array, so the text is not JSON Lines.
bool is_json_document(std::string_view text);

class JsonObjects {
 public:
  /// If `text` is part of a longer file, `begin` is its position there.
  explicit JsonObjects(std::string_view text, Place begin = {1, 1, 0})
      : text_(text), line_(begin.line), columns_before_(begin.column - 1), byte_(begin.byte) {}

  /// If the document only wraps an array, as in {"history": [{...}, {...}]}, moves into that array.
  /// Call this before `next`.
  void enter_list();

  /// Returns the next object, or nothing at the end. Only matches braces, and does not validate
  /// JSON.
  FileResult<std::optional<PlacedText>> next();

  /// The position after the last object, and its offset in the text.
  Place here() const { return Place{line_, columns_before_ + at_ - line_begin_ + 1, byte_ + at_}; }
  std::size_t at() const { return at_; }

 private:
  void advance();
  void advance_to(std::size_t end);

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t line_;
  std::size_t columns_before_;  // applies to the first line only
  std::size_t byte_;
  std::size_t line_begin_ = 0;
  bool wrapped_ = false;  // stop at the end of the array
};

}  // namespace lockstep
