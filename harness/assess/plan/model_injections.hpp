#pragma once
// The faults that `lockstep test` injects into a built-in lock or a plugin.

#include <vector>

#include "harness/assess/trial.hpp"
#include "harness/injection/fault_class.hpp"

namespace lockstep::assess {

struct Injection {
  Condition condition;
  Aim aim = nullptr;
  std::string_view column{};  // of the matrix; empty if it has none for this fault
};

/// Returns those that can affect this lock. The first one pauses the holder.
std::vector<Injection> injections_for(const Backend& backend);

}  // namespace lockstep::assess
