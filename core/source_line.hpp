#pragma once
// A place in the source code of a real program.

#include <string>
#include <vector>

namespace lockstep {

struct SourceLine {
  std::string file{};  // empty if the place is unknown
  int line = 0;
  std::string function{};
  std::string text{};  // the line itself, without its indentation

  bool operator==(const SourceLine&) const = default;
};

/// The frames in a program's own code, innermost first.
struct CallStack {
  std::vector<SourceLine> frames{};
  std::string help{};  // how to get the tool that could read it, if that is missing
};

}  // namespace lockstep
