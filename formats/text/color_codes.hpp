#pragma once
// The ANSI sequences with which programs color their output.

#include <string>

namespace lockstep {

inline void remove_color_codes(std::string& text) {
  std::size_t to = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\x1b' && i + 1 < text.size() && text[i + 1] == '[') {
      const std::size_t end = text.find_first_not_of("0123456789;:", i + 2);
      if (end != std::string::npos && text[end] == 'm') {
        i = end;
        continue;
      }
    }
    text[to++] = text[i];
  }
  text.resize(to);
}

}  // namespace lockstep
