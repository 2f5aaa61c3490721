#pragma once
// Runs code that we do not trust in a process of its own, so that whatever it does ends with its
// run (docs/decisions/0021-runs-of-plug-ins-are-processes.md).

#include <cstdint>

#include "core/outcome.hpp"
#include "harness/run.hpp"

namespace lockstep {

/// What a run of a plug-in may use. If its run is made twice, these hold for both together,
/// but for `events`, which holds for each.
struct Bounds {
  std::uint64_t events = 0;  // 0: default_events where a plug-in is needed, else without end
  Duration processor = 20s;  // whole seconds, at least one
  Duration patience = 120s;  // of true time, for code that sleeps or blocks
  std::uint64_t memory = std::uint64_t{2} << 30;  // bytes, beyond what the program has

  bool operator==(const Bounds&) const = default;
};

constexpr std::uint64_t default_events = 5'000'000;

constexpr std::uint64_t event_limit_of(const Bounds& bounds) {
  return bounds.events == 0 ? default_events : bounds.events;
}

/// Like run(), but a plugin's code runs in a child process, which returns no trace. If the child
/// dies, there are no verdicts: Outcome::failure says that it crashed, and Outcome::gave_up that it
/// exceeded a bound. A sample of the runs is repeated, and Outcome::diverged reports a difference.
/// Several threads may call it at once.
Outcome run_by_origin(const Scenario& scenario, const Bounds& bounds = {},
                      const RunOptions& options = {});

/// For a run that is shown. It is always repeated, unless `options` name a property. A plugin's
/// code runs in this process too, once it has ended well in a new child.
Outcome watched_run(const Scenario& scenario, const RunOptions& options = {},
                    const Bounds& bounds = {});

}  // namespace lockstep
