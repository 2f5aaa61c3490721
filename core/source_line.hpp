#pragma once
// A place in the source code of a real program.

#include <string>
#include <vector>

namespace lockstep {

/// Follows the name of a function if a tool knows only the function's last line.
constexpr const char* ends_on_this_line = ", which ends on this line";

struct SourceLine {
  std::string file{};  // empty if the place is unknown
  int line = 0;
  std::string function{};
  std::string text{};         // the line itself, without its indentation
  std::string library{};      // the installed package that this line calls, or that it is in
  bool is_installed = false;  // The line is in that package.
  std::vector<std::string> surrounding{};  // a few lines around it, and itself
  int first_surrounding = 0;               // the number of the first of those

  bool operator==(const SourceLine&) const = default;
};

/// The frames in a program's own code, innermost first.
struct CallStack {
  std::vector<SourceLine> frames{};
  std::string help{};  // how to get the tool that could read it, if that is missing
  std::vector<SourceLine> installed{};  // the frames in installed packages
  /// "node", "java" or "go" if only the program itself can print its stack, which disturbs the run.
  std::string runtime{};
  int thread = 0;               // its ID in the node
  std::size_t called = 0;       // how many of `installed` were called by the program's own code
  std::string standard_call{};  // the function of the standard library that those frames are in
  /// If a library sends from its own thread: the one thread that waits in that library.
  std::vector<CallStack> requester{};
};

}  // namespace lockstep
