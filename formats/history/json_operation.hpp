#pragma once
// Reads operations from JSON objects. Accepts aliases of field names, and validates the values.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "formats/history/file.hpp"
#include "formats/history/op_field.hpp"
#include "formats/syntax/flat_object.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {

class JsonOpReader {
 public:
  /// Ignores unknown fields, and adds a note about them to `file`.
  FileResult<Op> read(const PlacedText& object, HistoryFile& file, ProcessNames& processes);

  /// Keeps the names of operations exactly as they are, including spaces and punctuation.
  void keep_names() { text_.keep_names(); }

 private:
  /// The field names of the last flat object, and the index of each field that is known. An object
  /// with the same names needs no lookup of aliases.
  struct Layout {
    std::vector<std::string> names{};
    std::vector<std::pair<NamedField, std::size_t>> fields{};
  };

  /// Two fast paths that read `flat_`. If one fails, `read` tries the next path.
  bool read_canonical(Op& op) const;
  std::optional<Op> read_with_layout(ProcessNames& processes);

  /// The general path, which also reports errors. Updates `layout_` if `flat_` holds the object.
  FileResult<Op> read_general(const PlacedText& object, HistoryFile& file, ProcessNames& processes);

  OpFieldParser text_;
  Layout layout_;
  std::vector<FlatField> flat_;
};

/// True for the header of a history that Lockstep wrote. Fails if it has another schema version.
FileResult<bool> is_history_header(const PlacedText& object);

}  // namespace lockstep
