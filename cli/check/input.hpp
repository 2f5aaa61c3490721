#pragma once
// The input of `lockstep check`: files in any format, and the options that describe them.

#include <optional>
#include <string>
#include <vector>

#include "checker/model.hpp"
#include "checker/overlaps.hpp"
#include "checker/running_holds.hpp"
#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "formats/import/recorded_files.hpp"

namespace lockstep {

/// Counts of what was checked, had no violation, and was discarded (cli/check/in_parts.hpp).
/// `processes` and `locks` count only those that the remaining history does not contain.
struct DiscardedCounts {
  std::size_t events = 0;
  std::size_t operations = 0;
  std::size_t holds = 0;
  std::size_t processes = 0;
  std::size_t locks = 0;
  bool has_fractions = false;  // some time is not a whole second
};

inline bool has_fraction(WorldTime time) {
  return time.time_since_epoch() % std::chrono::seconds(1) != Duration::zero();
}

/// A history to check, with the context that messages about it need.
struct CheckCase {
  const CheckRequest& request;
  const Model& model;
  RecordedFiles recorded;
  DiscardedCounts discarded{};
  std::optional<RunningAnswer> running{};  // set if it was checked while it was read

  const HistoryFile& file() const { return recorded.file; }
  /// "12:7", or "app-1.log:12:7" if there are several files.
  std::string where(const Place& at) const;
  /// The file names, as the user typed them.
  std::string names() const;
  /// The distinct formats of the files, such as "CSV".
  std::string formats() const;
  /// Converts an error in the history to an error at its position in the source file.
  tl::unexpected<Complaint> error_at(const HistoryError& error, const std::string& advice) const;

  SameClock same_clock() const;
};

/// Parses the model's parameters. A semaphore requires --permits, which is never guessed.
Checked<Terms> terms_of(const CheckRequest& request, const Model& model);

/// Reads all files. If `model` is null, a history with lock operations is checked as owner-mutex.
Checked<CheckCase> read_check_input(const CheckRequest& request, const Model* model);

/// The model that --model names, or null without that option.
Checked<const Model*> chosen_model(const CheckRequest& request);

/// Parses --time-unit, and returns the unit in nanoseconds.
Checked<std::optional<std::int64_t>> time_unit_of(const CheckRequest& request);

/// Parses --clock-skew.
Checked<std::optional<Duration>> skew_of(const CheckRequest& request);

}  // namespace lockstep
