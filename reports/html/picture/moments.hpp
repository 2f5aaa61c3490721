#pragma once
// A run as the few moments that a person needs to see: what one client does within a blink is one,
// and so is a later hold that it uses at once.

#include <cstdint>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "reports/html/picture/steps.hpp"
#include "reports/html/picture/witnesses.hpp"

namespace lockstep::reports {

struct Moment {
  WorldTime from{};
  WorldTime to{};
  std::int64_t who = -1;  // the client that it is about; -1: several, or none
  bool again = false;     // that client has had the lock before, in this picture
  std::vector<StoryStep> steps{};
};

/// Moments in the order of time, and those who have a lane beside them.
struct Scene {
  std::vector<Moment> moments;
  Witnesses witnesses;
};

/// The story of the first violation; where there is none, what the first fault met. Without
/// moments when nobody ever held or waited.
Scene scene_of(const Outcome& outcome);

/// A client calls for a lock.
bool asks(const StoryStep& step, const Record& record);

}  // namespace lockstep::reports
