#pragma once
// A place in the source code of a real program.

#include <string>
#include <vector>

namespace lockstep {

struct SourceLine {
  std::string file{};  // empty if the place is unknown
  int line = 0;
  std::string function{};
  std::string text{};     // the line itself, without its indentation
  std::string library{};  // the installed package that this line calls, or that it is in

  bool operator==(const SourceLine&) const = default;
};

/// The frames in a program's own code, innermost first.
struct CallStack {
  std::vector<SourceLine> frames{};
  std::string help{};  // how to get the tool that could read it, if that is missing
  std::vector<SourceLine> installed{};  // the frames in installed packages
  /// "node" or "java" if only the program itself can print its stack, which disturbs the run.
  std::string runtime{};
  int thread = 0;  // its ID in the node
};

}  // namespace lockstep
