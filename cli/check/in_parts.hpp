#pragma once
// Very large histories of locks are judged part by part, and what is fine is let go of: what is
// left is told as any other history.

#include <optional>

#include "cli/check/input.hpp"

namespace lockstep {

/// Nothing where the request or the file needs the whole history at once, and for files of less
/// than `least` bytes.
std::optional<CheckCase> check_in_parts(const CheckRequest& request, const Model* model,
                                        const Terms& terms,
                                        std::uintmax_t least = std::uintmax_t{64} << 20);

}  // namespace lockstep
