#pragma once
// The fast path for the JSON objects that large histories and logs consist of. It uses simdjson.
// Callers fall back to nlohmann::json, which is about ten times slower but reports error positions.

#include <cstdint>
#include <string_view>
#include <vector>

namespace lockstep {

struct FlatField {
  enum class Kind : std::uint8_t { text, number, boolean, null };

  std::string_view name;
  std::string_view value;  // as text for every kind, without quotes
  Kind kind{};
  std::int64_t number = 0;  // the value, if the kind is `number`
};

/// Reads a flat object: it is ASCII without escapes, its field names are distinct, and its values
/// are strings, integers of up to 18 digits, booleans or null. Returns false for any other text.
/// The views in `fields` are valid until the next call on the same thread.
bool read_flat_object(std::string_view text, std::vector<FlatField>& fields);

}  // namespace lockstep
