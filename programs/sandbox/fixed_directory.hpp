#pragma once
// A JVM compiles a method once it has run often enough, and its threads then take other turns. So
// even the length of a path moves all later events. To be the same in every checkout, it sees its
// working directory at a fixed path. If that would hide a file from it, the run starts over.

#include <optional>
#include <string>

#include "programs/program.hpp"

namespace lockstep::programs {

/// It has empty directories above it, so that a path which leaves it can still be recognized.
constexpr const char* fixed_directory = "/var/tmp/lockstep-up/up/up/project";

/// Whether the program is a JVM on the host whose command names nothing above its directory.
bool wants_fixed_directory(const Program& program);

/// What `path` would be if `fixed_directory` were `real_directory`. Returns nothing for a path that
/// is neither in that directory nor beside it.
std::optional<std::string> real_path_behind(const std::string& path,
                                            const std::string& real_directory);

}  // namespace lockstep::programs
