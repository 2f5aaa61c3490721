#pragma once
// Decides which host wrote each line, and which files are one log.

#include <string>
#include <vector>

#include "formats/logs/event_log.hpp"

namespace lockstep {

/// Joins the files of a rotated or split log. If there are several logs, a line without a host gets
/// its file's name as the host. Adds a doubt if two hosts' logs cover different hours. Returns the
/// host's name for each file. The timelines must be resolved.
std::vector<std::string> resolve_hosts(LogEvents& log);

}  // namespace lockstep
