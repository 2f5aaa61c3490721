#pragma once
// Checks a very large lock history part by part, and discards the parts without a violation. The
// remaining events are reported like any other history.

#include <optional>

#include "cli/check/input.hpp"

namespace lockstep {

/// Returns nothing if the request or the file needs the whole history at once, or if the file has
/// fewer than `min_size` bytes.
std::optional<CheckCase> check_in_parts(const CheckRequest& request, const Model* model,
                                        const Terms& terms,
                                        std::uintmax_t min_size = std::uintmax_t{64} << 20);

}  // namespace lockstep
