#pragma once
// What the picture of a run tells: the steps of its story, and what a person needs beside them to
// understand it by looking.

#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

struct ToldSteps {
  /// In the order of time. What has a source has no words, or words of its story, which say it less
  /// plainly than sentence() does.
  std::vector<StoryStep> steps{};
  Source decisive{};  // with what it tells the assumption broke
};
/// Of a run in which nothing was violated: what the first fault met.
ToldSteps told_steps(const Outcome& outcome);

/// It tells no event of the record, but what follows from several.
bool has_own_words(const StoryStep& step);

/// A renewal granted a lock that was gone, to a holder that has believed in it all the time.
bool makes_anew(const Record& record, const ServiceEvent& grant);

/// It goes on with the grant of an earlier hold, whose own time was up when a renewal was answered.
bool is_renewed(const Record& record, const Belief& hold);

/// What one client does within this time is one moment.
constexpr Duration blink = 20ms;

/// The event of `all` that a step tells; null: it tells something else.
template <class Event>
const Event* told_by(const StoryStep& step, const std::vector<Event>& all) {
  const bool there = step.source.of == kind_of<Event>() && step.source.index < all.size();
  return there ? &all[step.source.index] : nullptr;
}

/// A step that tells an event of `all`, to be put into words by whoever shows it.
template <class Event>
StoryStep step_of(const std::vector<Event>& all, const Event& event, WorldTime at, StepKind kind) {
  return {.at = at, .kind = kind, .who = {}, .text = {}, .source = source_of(all, event)};
}

}  // namespace lockstep::reports
