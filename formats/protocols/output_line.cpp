#include "formats/protocols/output_line.hpp"

#include <algorithm>

#include "core/cut.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {

Event output_event(std::string_view line, bool is_worker_protocol) {
  std::string_view words = line;
  if (is_worker_protocol) {
    words = line.starts_with('{') ? line.substr(line.find('}') + 1) : std::string_view();
  }
  words.remove_prefix(std::min(words.find_first_not_of(' '), words.size()));
  const std::string shape = cut(words, longest_text);
  const bool is_error = std::ranges::any_of(
      std::initializer_list<std::string_view>{"err", "exception", "fail", "cannot", "can't"},
      [lower = to_lower(shape)](std::string_view word) {
        return lower.find(word) != std::string::npos;
      });
  return {.protocol = Protocol::output,
          .action = is_worker_protocol ? Event::Action::report : Event::Action::print,
          .shape = shape,
          .text = cut(line, longest_text),
          .result = {is_error ? EventResult::Status::error : EventResult::Status::ok}};
}

bool reports_missing_dependency(std::string_view error) {
  constexpr std::string_view messages[] = {
      "No module named",                       // Python
      "Cannot find module",                    // Node.js, require
      "Cannot find package",                   // Node.js, import
      "cannot load such file",                 // Ruby
      "ClassNotFoundException",                // Java
      "error while loading shared libraries",  // ld.so
  };
  return std::ranges::any_of(messages, [error](std::string_view message) {
    return error.find(message) != std::string_view::npos;
  });
}

}  // namespace lockstep::protocols
