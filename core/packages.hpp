#pragma once
// Sorts the frames of a stack into the program's own code and installed packages, by their paths.

#include <string>
#include <vector>

#include "core/source_line.hpp"

namespace lockstep {

/// Whether the file is in a package or in a standard library.
bool is_in_library(const std::string& file);

/// The name of the installed package that has the file; empty for any other file.
std::string package_of(const std::string& file);

/// The path from the package's own directory on, such as "redis/lock.py". Other files keep theirs.
std::string path_in_package(const std::string& file);

/// Builds a stack from the inside out. A frame's `library` may be set, or else its path decides.
void add_outer_frame(SourceLine frame, bool is_own, CallStack& stack);

/// Sets CallStack::requester if exactly one of the threads has called the sender's library.
void add_requester(std::vector<CallStack> threads, CallStack& sender);

}  // namespace lockstep
