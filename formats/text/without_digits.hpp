#pragma once
// Messages that differ only in their times, addresses or process IDs say the same.

#include <string>

namespace lockstep {

inline std::string without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

}  // namespace lockstep
