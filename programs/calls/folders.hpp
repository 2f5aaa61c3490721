#pragma once

#include <optional>

#include "programs/calls/call.hpp"

namespace lockstep::programs::calls {

/// The answer to an open that would change a file beyond the node's own disk; none for any other.
/// `path` is where it leads, or begins so.
std::optional<Reply> refuse_open(Kernel& kernel, Thread& thread, std::string_view path);

}  // namespace lockstep::programs::calls
