#pragma once
// What further runs have shown about damaged data. Without this, no cause is named for it.

#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep {

/// The property of an interleaving that matches some serial order. No single run can check it.
constexpr const char* serializable_property = "serializable";

/// The items of one table or key that only one of two runs has.
struct DataDifference {
  std::string object;
  std::string expected;  // in the control run
  std::string actual;
  /// What accepts this difference and no other: the fields that these texts show, as
  /// `object.field`, or else the object.
  std::vector<std::string> names{};
};

/// Of the differences of one run.
constexpr std::size_t most_shown_differences = 3;

/// Which of the usual fixes removed a race when experiments applied them.
struct TriedFixes {
  std::string unique_key{};       // of an index that works: "(owner_id, name)"
  bool is_window_enough = false;  // for a lock, or for any other fix that only closes the window
  std::string isolation_level{};  // the weakest that works
};

struct Experiment {
  enum class Kind : std::uint8_t {
    race,         // The control runs the same units one after the other.
    overlap,      // The same, but the window is all of the unit, because no stop lets the rival in.
    fault,        // The control has no fault.
    failed_call,  // The same, and the fault hits a statement instead of coming before it.
    serial        // The control lacks the last request.
  };

  Kind kind{};
  Outcome control{};  // It passes.
  /// The statements of the unit that is stopped or hit, as visits of the control.
  std::vector<std::size_t> visits{};
  /// The window: the first and the last of those at which the stop or the fault does the damage.
  std::size_t first = 0;
  std::size_t last = 0;
  std::size_t shown = 0;  // at which the explained run has it
  /// Somewhere in the window, a rival waited for something else than a row that it writes.
  bool was_rival_blocked = false;
  std::vector<DataDifference> differences{};
  std::optional<TriedFixes> fixes{};
};

}  // namespace lockstep
