#pragma once
// Reads operations from JSON objects. Accepts aliases of field names, and validates the values.

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "formats/history/file.hpp"
#include "formats/history/op_field.hpp"
#include "formats/syntax/json_objects.hpp"
#include "formats/syntax/placed_json.hpp"

namespace lockstep {

class JsonOpReader {
 public:
  /// Ignores unknown fields, and adds a note about them to `file`.
  FileResult<Op> read(const PlacedText& object, HistoryFile& file, ProcessNames& processes);

  /// Keeps the names of operations exactly as they are, including spaces and punctuation.
  void keep_names() { text_.keep_names(); }

 private:
  struct KnownField {
    NamedField named;
    std::size_t position = 0;  // among the object's fields
  };

  /// The meaning of the last object's fields. An object with the same names needs no lookup.
  struct Layout {
    std::vector<std::string> names{};
    std::array<std::optional<KnownField>, 10> known{};  // indexed by OpField
  };

  static FileResult<Layout> layout_of(const PlacedText& source, const PlacedJson& object,
                                      HistoryFile& file);
  FileResult<void> read_field(NamedField named, const std::string& name, const PlacedJson& value,
                              Op& op, ProcessNames& processes);

  OpFieldParser text_;
  std::optional<Layout> layout_;
};

/// True for the header of a history that Lockstep wrote. Fails if it has another schema version.
FileResult<bool> is_history_header(const PlacedText& object);

}  // namespace lockstep
