#pragma once
// The answer to "did two hold it at once?" in the words of an incident: who, which lock, from when
// to when in the times of the files, and by which lines.

#include "checker/overlaps.hpp"
#include "cli/check/input.hpp"
#include "cli/support/terminal.hpp"
#include "formats/syntax/json_writer.hpp"

namespace lockstep {

struct Incident {
  const CheckCase& checked;
  const Operations& operations;
  Holdings holdings;
  std::optional<Duration> skew{};

  /// False where clocks may differ by more than what the verdict rests on, or where the files leave
  /// open what it rests on.
  bool decided() const;
  /// Why none of the overlaps is certain; nothing where one is.
  std::vector<std::string> unsettled() const;
};

/// The files tell when things happened, and of locks alone.
bool is_incident(const CheckCase& checked);

void tell_incident(const Incident& incident, std::ostream& out);

/// "overlaps": each with its owners, times and lines.
void write_overlaps(JsonWriter& json, const Incident& incident);

}  // namespace lockstep
