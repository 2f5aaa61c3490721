#pragma once
// Reads just enough of C++ to find the forms of co_await that gcc 12 miscompiles.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep::cpp_source {

/// The text with blanks in place of comments and literals. Line breaks stay where they are.
std::string code_only(std::string_view text);

struct MiscompiledAwait {
  std::string file;  // empty unless the text was preprocessed
  int line = 0;      // of the statement's first co_await, from 1
  std::string what;  // the form, and what to write instead
};

std::vector<MiscompiledAwait> miscompiled_awaits(std::string_view text);

/// The same for the output of `g++ -E`, whose line markers name the files and the lines.
std::vector<MiscompiledAwait> miscompiled_awaits_in_unit(std::string_view preprocessed);

}  // namespace lockstep::cpp_source
