#pragma once
// The objects of a JSON document, one after the other, wherever its lines end: a list of them, or
// objects that are indented.

#include <cstddef>
#include <optional>
#include <string_view>

#include "formats/text/file_error.hpp"

namespace lockstep {

/// A part of a file that knows where it stands.
struct PlacedText {
  std::string_view text;
  Place at;

  /// The place of what stands so many bytes behind its beginning.
  Place of(std::size_t offset) const;
};

/// Does an object of this text end on another line than it begins, or are they in a list?
bool is_json_document(std::string_view text);

class JsonObjects {
 public:
  /// `begin` is where the text begins, where it is a part of a longer one.
  explicit JsonObjects(std::string_view text, Place begin = {1, 1, 0})
      : text_(text), line_(begin.line), columns_before_(begin.column - 1), byte_(begin.byte) {}

  /// Where one object tells nothing itself but has a list, its objects are meant:
  /// {"history": [{...}, {...}]}. To be called first.
  void enter_list();

  /// The next object, or nothing at the end. Whether it is JSON inside is not looked at.
  FileResult<std::optional<PlacedText>> next();

  /// Behind the last object, and how much of the text that is.
  Place here() const { return Place{line_, columns_before_ + at_ - line_begin_ + 1, byte_ + at_}; }
  std::size_t at() const { return at_; }

 private:
  void pass();
  void pass_to(std::size_t end);

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t line_;
  std::size_t columns_before_;  // in the first line
  std::size_t byte_;
  std::size_t line_begin_ = 0;
  bool wrapped_ = false;  // the list's end is the end
};

}  // namespace lockstep
