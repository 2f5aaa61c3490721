#pragma once
// SIGTERM outside a container, where the child processes of a program can outlive it.

#include <string_view>

#include "core/fault_kinds.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// The Fault::detail of such a SIGTERM. Nothing is killed after it.
constexpr std::string_view orphans_detail = "orphans";

inline bool leaves_orphans(const Fault& fault) {
  return fault.kind == FaultKindId::sigterm && fault.detail == orphans_detail;
}

/// The same run, in which each program's children end with it.
inline Scenario without_orphans(Scenario scenario) {
  for (Fault& fault : scenario.faults) {
    if (leaves_orphans(fault)) fault.detail.clear();
  }
  return scenario;
}

/// What `without_orphans` stands for.
constexpr std::string_view fix_for_orphans =
    "Handle SIGTERM, and end all child processes before the program exits.";

}  // namespace lockstep
