#pragma once
// Prepares the loads of a test that are HAR files or a team's tests.

#include <functional>

#include "engine/test/race_cache.hpp"
#include "engine/test/test_job.hpp"
#include "engine/test/test_progress.hpp"

namespace lockstep {

struct UnreadableRecording {
  std::string path;
  FileError error;
};
/// The first HAR file or OpenAPI file that the job needs and that cannot be read.
std::optional<UnreadableRecording> unreadable_recording_of(const TestJob& job);

/// Runs the tests, replays the recordings, and sets ProgramRun::recorded and TestJob::recording.
TestJob with_recorded_loads(TestJob job, TestProgress& progress, RaceCache& cache,
                            std::function<bool()> should_stop);

/// A directed run keeps only the recorded requests that it sends.
Scenario with_needed_requests(Scenario scenario);

}  // namespace lockstep
