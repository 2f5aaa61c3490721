#pragma once
// What a published lock library is tried with: each trial is a column of the table, and aims its
// fault at a client that holds the lock.

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "core/random.hpp"
#include "programs/workers/library.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

/// Who could have helped it, and how.
struct Remedy {
  reports::Answerable answerable{};
  std::string_view text;
};

struct LibraryTrial {
  std::string_view code;     // as it is typed: "pause"
  std::string_view heading;  // "a client stands still for 15 s"
  bool needs_service = false;
  bool outlasts_lease = false;  // the work does, where somebody puts the lease's end off
  void (*aim)(Scenario& scenario, Random& random) = nullptr;
  Remedy (*remedy)(workers::Lifetime lifetime) = nullptr;
};
const std::vector<LibraryTrial>& library_trials();
/// Null when there is none of that code.
const LibraryTrial* find_library_trial(std::string_view code);

/// The run of one seed: a pure function of these three.
Scenario trial_of(const workers::Library& library, const LibraryTrial& trial, std::uint64_t seed);

/// What that run showed: the cell's result, when the loser was told, and the sentence.
reports::LibraryCell judged(const Outcome& outcome);

}  // namespace lockstep
