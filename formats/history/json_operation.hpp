#pragma once
// One operation as a JSON object, read with care: names that people use, and what each must hold.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "formats/history/file.hpp"
#include "formats/history/op_field.hpp"
#include "formats/syntax/flat_object.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {

class JsonOperations {
 public:
  /// Fields that say nothing of an operation are passed over, and noted in `file`.
  FileResult<Op> read(const PlacedText& object, HistoryFile& file, ProcessNames& processes);

  /// Names are as they stand there, with whatever blanks and signs they have.
  void keep_names() { text_.keep_names(); }

 private:
  /// Where each part of an operation stands, if all objects of the file are alike.
  struct Layout {
    std::vector<std::string> names{};
    std::vector<std::pair<NamedField, std::size_t>> fields{};
  };

  std::optional<Op> read_alike(const PlacedText& object, ProcessNames& processes);

  OpText text_;
  Layout layout_;
  std::vector<FlatField> flat_;
};

/// Is this the header of a history that Lockstep wrote? Fails where another version did.
FileResult<bool> is_history_header(const PlacedText& object);

}  // namespace lockstep
