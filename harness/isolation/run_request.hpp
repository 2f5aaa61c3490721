#pragma once
// What run() is asked for, as bytes between two processes of the same program.

#include <string>
#include <string_view>

#include "harness/run.hpp"

namespace lockstep {

struct AskedRun {
  Scenario scenario;
  RunOptions options;  // but for the trace
};

std::string packed(const Scenario& scenario, const RunOptions& options);

/// The reverse. False when the bytes are not all there; then `request` is of no use.
bool unpack(std::string_view bytes, AskedRun& request);

}  // namespace lockstep
