#pragma once
// The places in the code that every report shows for a finding.

#include <string>
#include <vector>

#include "findings/diagnosis/diagnosis.hpp"

namespace lockstep {

struct CodeExcerpt {
  const StoryStep* step = nullptr;  // that happened there
  SourceLine line{};                // in the lock library if there is one; it may be unknown
  /// From the inside out. The last one is in the program's own code, if that is known.
  std::vector<SourceLine> callers{};
};

/// The ends of the window, or the deciding requests. The most important one comes first. They point
/// into the diagnosis.
std::vector<CodeExcerpt> code_excerpts(const Diagnosis& diagnosis);

/// The line of the program's own code that a finding is reported at; it may be unknown.
SourceLine main_source_line(const Diagnosis& diagnosis);

/// The frame that chose the step's request; it may be unknown.
const SourceLine& sender_line_of(const StoryStep& step);

/// "redis/lock.py:12", without the directory of the installed packages.
std::string file_and_line(const SourceLine& line);
/// "redis/lock.py:12, in acquire".
std::string place_of(const SourceLine& line);

}  // namespace lockstep
