#pragma once
// The state of each server that has a lane of its own.

#include <string>
#include <vector>

#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

/// Returns nothing if the trace does not say what each server granted, or if the lanes do not fit.
std::vector<std::string> servers_with_lanes(const Outcome& outcome,
                                            const Participants& participants);

struct ServerView {
  std::vector<LiveGrant> grants{};
  bool is_down = false;
};
ServerView server_at(const Outcome& outcome, const Scene& scene, const std::string& server,
                     Instant when);

}  // namespace lockstep::reports
