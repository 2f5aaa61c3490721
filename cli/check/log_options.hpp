#pragma once
// The options of `lockstep check` that describe logs.

#include <string>
#include <vector>

#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "formats/logs/log_options.hpp"

namespace lockstep {

/// Parses --line, --message, --log-format, --field, --time-format and --time-zone.
Checked<LogOptions> log_options_of(const CheckRequest& request);

/// The arguments for a shell that repeat the request with more options. These come before the
/// request's own, because the first pattern that matches wins.
std::string arguments_with(const CheckRequest& request, const std::vector<std::string>& more);

}  // namespace lockstep
