#pragma once
// Answers "did two clients hold the lock at once?" as an incident report: the owners, the lock, the
// start and end in the files' own times, and the source lines.

#include "checker/overlaps.hpp"
#include "cli/check/input.hpp"
#include "cli/support/terminal.hpp"
#include "formats/syntax/json_writer.hpp"

namespace lockstep {

struct LoggedIncident {
  const CheckCase& checked;
  const Operations& operations;
  Holdings holdings;
  std::optional<Duration> skew{};

  /// Adjusts `skew` to what the files say about the hosts' clocks and their resolution.
  void settle_skew();
  /// False if the result depends on a time difference within the clock skew, or on something that
  /// the files leave ambiguous.
  bool decided() const;
  /// The reasons why no overlap is certain. Empty if at least one overlap is certain.
  std::vector<std::string> ambiguities() const;
};

/// Whether the history has only lock operations, and times that an incident report can quote.
bool is_incident(const CheckCase& checked);

void print_incident(const LoggedIncident& incident, std::ostream& out);

/// Writes the "overlaps" array: the owners, times and source lines of each overlap.
void write_overlaps(JsonWriter& json, const LoggedIncident& incident);

}  // namespace lockstep
