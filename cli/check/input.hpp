#pragma once
// What `lockstep check` is given: files of any kind, and what the options say of them.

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

/// How much was judged already, found to be fine, and let go of (cli/check/in_parts.hpp). Of
/// processes and locks those that the rest does not have.
struct Passed {
  std::size_t events = 0;
  std::size_t operations = 0;
  std::size_t holds = 0;
  std::size_t processes = 0;
  std::size_t locks = 0;
};

/// A history under judgement, with what its messages need.
struct CheckCase {
  const CheckRequest& request;
  const Model& model;
  RecordedFiles recorded;
  Passed passed{};
  std::optional<RunningAnswer> running{};  // it was judged while it was read

  const HistoryFile& file() const { return recorded.file; }
  /// "12:7", or "app-1.log:12:7" where there are several files.
  std::string where(const Place& at) const;
  /// The files by their names as they were typed.
  std::string names() const;
  /// "CSV"; of several files each format once.
  std::string formats() const;
  /// The error at this place of the history.
  tl::unexpected<Complaint> refused(const HistoryError& error, const std::string& advice) const;

  SameClock same_clock() const;
};

/// What else the judgement goes by; a semaphore is not judged by a guess.
Checked<Terms> terms_of(const CheckRequest& request, const Model& model);

/// Reads all files, or one as it grows. Without --model, what tells of locks alone is a lock with
/// owners. `all`: all that they tell is wanted, and not the answer alone.
Checked<CheckCase> open_check(const CheckRequest& request, const Model* model, bool all);

/// The model that was asked for; null where none was.
Checked<const Model*> chosen_model(const CheckRequest& request);

/// --time-unit, in nanoseconds.
Checked<std::optional<std::int64_t>> time_unit_of(const CheckRequest& request);

/// --clock-skew.
Checked<std::optional<Duration>> skew_of(const CheckRequest& request);

}  // namespace lockstep
