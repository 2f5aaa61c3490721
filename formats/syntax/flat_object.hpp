#pragma once
// JSON objects as programs write them by the million: on one line, without objects or lists in them
// and without escapes. All others are left to a reader that knows everything, and takes its time.

#include <cstdint>
#include <string_view>
#include <vector>

namespace lockstep {

struct FlatField {
  enum class Kind : std::uint8_t { text, number, word };  // word: null, true or false

  std::string_view name;
  std::string_view value;  // without its quotes
  Kind kind{};
};

/// False where the object isn't flat, or no JSON. Numbers are whole, and fit into 64 bits.
bool read_flat_object(std::string_view text, std::vector<FlatField>& fields);

}  // namespace lockstep
