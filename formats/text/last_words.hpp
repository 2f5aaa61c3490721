#pragma once
// Finds the line in a program's output that says why it failed.

#include <algorithm>
#include <string>
#include <string_view>

namespace lockstep {

/// Whether the line is an entry of a log about an error, or is unindented and mentions one. Python
/// and Java print such a line last. Go and Node.js print it before the stack trace: "panic: ...",
/// "TypeError: ...".
inline bool names_an_error(std::string_view line) {
  // Some loggers indent all their lines, but the frames of a stack trace have no log level.
  if (line.empty() || line.front() == ' ' || line.front() == '\t') {
    return std::ranges::any_of(
        std::initializer_list<std::string_view>{"ERROR", "FATAL", "PANIC"},
        [line](std::string_view level) {
          const std::size_t at = line.find(level);
          const auto is_border = [line](std::size_t index) {
            return index == line.size() ||
                   std::string_view(" \t[]:|=").find(line[index]) != std::string_view::npos;
          };
          return at != std::string_view::npos && is_border(at - 1) && is_border(at + level.size());
        });
  }
  std::string small(line);
  std::ranges::transform(small, small.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{"error", "exception", "panic", "fatal"},
      [&small](std::string_view word) { return small.find(word) != std::string::npos; });
}

}  // namespace lockstep
