#pragma once
// Selects the steps that a picture shows: those of the run's story, plus the context that a reader
// needs to understand them.

#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep::reports {

struct PictureSteps {
  /// Sorted by time. A step with a source has either no text or the story's technical text, so use
  /// sentence() to describe it.
  std::vector<StoryStep> steps{};
  Source decisive{};    // the event that broke the lock's assumption
  std::string cause{};  // the sentence above the picture; empty without a violation
};
/// If nothing was violated, the steps show the critical section that the first fault affected.
/// `messages` are further steps to show.
PictureSteps picture_steps(const Outcome& outcome, const std::vector<StoryStep>& messages = {});

/// True if the step summarizes several events instead of referring to one event in the record.
bool is_free_text(const StoryStep& step);

/// True if `grant` is a renewal that recreated a lost lock while its holder still thought that it
/// held the lock.
bool recreates_lock(const Record& record, const ServiceEvent& grant);

/// True if `hold` continues an earlier hold whose local deadline passed before a renewal was
/// answered.
bool is_renewed(const Record& record, const Belief& hold);

/// Actions of one client that are less than this far apart form one moment.
constexpr Duration moment_window = 20ms;

/// Returns the event in `all` that the step refers to, or null if it refers to something else.
template <class Event>
const Event* event_of(const StoryStep& step, const std::vector<Event>& all) {
  const bool there = step.source.of == kind_of<Event>() && step.source.index < all.size();
  return there ? &all[step.source.index] : nullptr;
}

/// Returns a step without text that refers to `event`, which must be an element of `all`.
template <class Event>
StoryStep step_of(const std::vector<Event>& all, const Event& event, WorldTime at, StepKind kind) {
  return {.at = at, .kind = kind, .who = {}, .text = {}, .source = source_of(all, event)};
}

}  // namespace lockstep::reports
