#pragma once
// Keeps what a search for races has established, so that the next test need not repeat it.

#include <filesystem>
#include <string>

#include "harness/directed/races/race_search.hpp"
#include "harness/directed/races/replay.hpp"

namespace lockstep {

struct TestJob;

/// A test of the same files continues a search that was cut short. After an edit, only an
/// incremental test uses the earlier results.
class RaceCache {
 public:
  /// It notes the state of the project's files, so make it before the test runs anything.
  explicit RaceCache(const TestJob& job);

  directed::KnownStates states;
  directed::SettledRaces races;
  bool has_other_files = false;  // than the test that settled those races

  /// The next test of these files repeats the whole search if this one `is_finished`.
  void save(const directed::SettledRaces& settled, bool is_finished) const;
  /// Saves the states, and keeps what the file says about races.
  void save_states() const;

 private:
  std::filesystem::path file_;
  std::string files_;  // a digest
};

}  // namespace lockstep
