#pragma once
// Skips blank lines in bulk. A small compressed file can hold hundreds of millions of them.

#include <cstddef>
#include <string_view>

namespace lockstep {

struct BlankLines {
  std::size_t lines = 0;
  std::size_t bytes = 0;  // including the last line break
};

/// The complete lines of only spaces, tabs and carriage returns at the start of `text`.
BlankLines leading_blank_lines(std::string_view text);

/// The same as `text.find_first_not_of(" \t\r\n", from)`, which calls memchr for every byte.
std::size_t find_non_blank(std::string_view text, std::size_t from = 0);

}  // namespace lockstep
