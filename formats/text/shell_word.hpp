#pragma once
// Quoting for the commands that Lockstep prints.

#include <string>
#include <string_view>

namespace lockstep {

/// Quotes `word` so that a shell reads it as one argument: 'my night.sqlite'. The result is one
/// line of printable text: a word with control characters or invalid UTF-8 becomes $'a\012b'.
std::string shell_quoted(std::string_view word);

/// Likewise, but leaves a word as it is if it needs no quotes.
std::string shell_word(std::string_view word);

/// Likewise, and adds ./ to a path that a command would read as an option.
std::string shell_path(const std::string& path);

}  // namespace lockstep
