#pragma once
// Text that leaves the program is valid UTF-8, whatever bytes a lock or a server put into it.

#include <cstddef>
#include <string>
#include <string_view>

namespace lockstep {

/// The length of the valid sequence that begins at `i`, or 0 (The Unicode Standard, table 3-7).
std::size_t utf8_sequence_length(std::string_view text, std::size_t i);

/// The same text with every byte that is no part of valid UTF-8 replaced by U+FFFD.
std::string valid_utf8(std::string_view text);

}  // namespace lockstep
