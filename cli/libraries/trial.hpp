#pragma once
// The trials that test a published lock library. Each trial is a column of the table, and injects
// its fault while a client holds the lock.

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "core/random.hpp"
#include "programs/deployment/library.hpp"
#include "reports/html/libraries_page.hpp"

namespace lockstep {

/// Who can prevent a failure, and how.
struct Remedy {
  reports::ResponsibleParty answerable{};
  std::string_view text;
};

struct LibraryTrial {
  std::string_view code;     // the identifier in JSON and file names: "pause"
  std::string_view name;     // the name in text: "client-pause"
  std::string_view heading;  // the column's heading
  bool needs_service = false;
  bool outlasts_lease = false;  // uses long work if the library renews its lease
  void (*add_faults)(Scenario& scenario, Random& random) = nullptr;
  Remedy (*remedy)(deployment::Lifetime lifetime) = nullptr;
  bool needs_cluster = false;

  bool applies_to(const deployment::Library& library) const;
};
const std::vector<LibraryTrial>& library_trials();
/// Accepts a trial's code, its name, or the name of a fault that it injects. Otherwise returns
/// null.
const LibraryTrial* find_library_trial(std::string_view word);

/// The scenario for one seed. It depends only on the arguments.
Scenario trial_scenario(const deployment::Library& library, const LibraryTrial& trial,
                        std::uint64_t seed);

/// Converts a run to a cell: the result, its explanation, and when the client learned of its loss.
reports::LibraryCell cell_for_outcome(const Outcome& outcome);

}  // namespace lockstep
