#pragma once
// Truncates long text for display.

#include <cstddef>
#include <string>
#include <string_view>

namespace lockstep {

/// Returns `text` if it has at most `most` bytes. Otherwise returns the prefix that fits, followed
/// by an ellipsis. Never splits a UTF-8 character.
inline std::string cut(std::string_view text, std::size_t most) {
  if (text.size() <= most) return std::string(text);
  std::size_t end = most;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
  return std::string(text.substr(0, end)).append("…");
}

}  // namespace lockstep
