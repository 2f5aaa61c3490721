#pragma once
// Groups the steps of a run into the few moments that a picture shows. A moment is a quick series
// of actions by one client, or a repeated acquisition together with its accesses.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "reports/html/picture/messages.hpp"
#include "reports/html/picture/participants.hpp"
#include "reports/html/picture/steps.hpp"

namespace lockstep::reports {

struct Moment {
  WorldTime from{};
  WorldTime to{};
  std::int64_t who = -1;  // the client that acts; -1 for several or none
  bool again = false;     // an earlier moment shows this client holding the lock
  std::vector<StoryStep> steps{};
  std::optional<MessageRow> messages{};  // if the moment shows messages, and nothing else
};

/// The moments, sorted by time, and the participants that have a lane.
struct Scene {
  std::vector<Moment> moments;
  Participants participants;
  std::vector<std::string> servers{};  // empty if the service has one lane for each lock
};

/// Shows the first violation or, without one, the effect of the first fault. The scene has no
/// moments if no client held a lock or waited for one.
Scene scene_of(const Outcome& outcome, const PictureFocus& focus = {});

/// True if the step is the start of an acquire call.
bool is_acquire_call(const StoryStep& step, const Record& record);

}  // namespace lockstep::reports
