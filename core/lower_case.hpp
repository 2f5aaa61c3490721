#pragma once
// SQL ignores the case of names, so they are compared in lower case.

#include <string>

namespace lockstep {

/// Changes only the letters of ASCII, whatever the locale is.
inline std::string in_lower_case(std::string text) {
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return text;
}

}  // namespace lockstep
