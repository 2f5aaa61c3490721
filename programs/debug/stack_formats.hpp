#pragma once
// Reads the output of the tools that print the stack of another process.

#include <cstdint>
#include <string>
#include <vector>

#include "core/source_line.hpp"

namespace lockstep::programs {

/// A thread has one ID on the host and another in its node, and a tool may print either.
struct ThreadNumbers {
  int on_host = 0;
  int in_node = 0;
  std::uint64_t join_word = 0;  // Thread::clear_at_exit, which is zero for the main thread
};

// Each returns the frames of the thread, innermost first, with the paths that the tool printed.
// Output that cannot be read gives none.
std::vector<SourceLine> frames_of_py_spy(const std::string& json, ThreadNumbers thread);
std::vector<SourceLine> frames_of_rbspy(const std::string& text, ThreadNumbers thread);
std::vector<SourceLine> frames_of_eu_stack(const std::string& text, ThreadNumbers thread);

}  // namespace lockstep::programs
