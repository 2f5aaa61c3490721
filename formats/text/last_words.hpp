#pragma once
// Finds the line in a program's output that says why it failed.

#include <algorithm>
#include <string>
#include <string_view>

namespace lockstep {

/// Whether the line is unindented and mentions an error. Python and Java print such a line last. Go
/// and Node.js print it before the stack trace: "panic: ...", "TypeError: ...".
inline bool names_an_error(std::string_view line) {
  // Some loggers indent all their lines.
  if (line.empty() || line.front() == ' ' || line.front() == '\t')
    return line.find("[ERROR]") != std::string_view::npos;
  std::string small(line);
  std::ranges::transform(small, small.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{"error", "exception", "panic", "fatal"},
      [&small](std::string_view word) { return small.find(word) != std::string::npos; });
}

}  // namespace lockstep
