#pragma once
// The name of a kind of fault in messages and printed commands.

#include <string>

namespace lockstep {

/// Scenario files store a pause as "gc-pause". The manual and `lockstep test` call it "pause".
inline std::string shown_name_of_fault(const std::string& kind) {
  return kind == "gc-pause" ? "pause" : kind;
}

}  // namespace lockstep
