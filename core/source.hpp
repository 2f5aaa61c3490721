#pragma once
// Links a sentence of a report to the event that it describes.

#include <cstddef>
#include <cstdint>

namespace lockstep {

/// An index into one list of an Outcome: the record's beliefs, service, resource, faults, nodes or
/// history, a verdict's witness, or the trace's entries.
struct Source {
  enum class Of : std::uint8_t {
    none,
    belief,
    service,
    resource,
    fault,
    node,
    op,
    evidence,
    trace
  };
  Of of = Of::none;
  std::size_t index = 0;
  friend bool operator==(const Source&, const Source&) = default;
};

}  // namespace lockstep
