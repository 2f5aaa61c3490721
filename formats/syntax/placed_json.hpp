#pragma once
// Reads JSON with simdjson. Each value knows its position, so that an error can point at it.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "formats/text/file_error.hpp"

namespace lockstep {

struct PlacedJson {
  /// A `fraction` is any number that is no 64-bit integer.
  enum class Kind : std::uint8_t { null, flag, whole, fraction, text, list, table };
  Kind kind = Kind::null;
  Place at{};
  std::int64_t whole = 0;
  double number = 0;   // of a whole number or a fraction
  std::string text{};  // of a string, a number or a flag. An integer keeps all its digits.
  std::vector<PlacedJson> items{};
  std::vector<std::pair<std::string, PlacedJson>> fields{};  // in the file's order

  /// Null if there is no such field. If a name is repeated, its last value counts.
  const PlacedJson* find(std::string_view name) const;
  /// Like `find`, but a missing field is a JSON null.
  const PlacedJson& operator[](std::string_view name) const;
  /// The fields that count, sorted by name.
  std::map<std::string_view, const PlacedJson*> members() const;
  /// JSON without spaces. Equal values have equal texts, whatever the order of their fields.
  std::string canonical() const;
};

/// Reads an object or an array that begins at `begin` in its file. NaN and Infinity, which Python's
/// json module writes, become null. So do values that are nested more than 256 levels deep.
FileResult<PlacedJson> read_placed_json(std::string_view text, Place begin = {1, 1, 0});

}  // namespace lockstep
