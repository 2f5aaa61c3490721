#pragma once
// The name of a kind of fault in messages and printed commands.

#include <string>

#include "core/fault_kinds.hpp"

namespace lockstep {

/// Scenario files store a pause as "gc-pause". The manual and `lockstep test` call it "pause".
inline std::string shown_name_of_fault(const std::string& kind) {
  return kind == FaultKindId::gc_pause ? "pause" : kind;
}

}  // namespace lockstep
