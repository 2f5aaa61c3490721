#pragma once
// A run of real programs sometimes learns on its way that it should have begun differently. It then
// notes that here and stops, and the harness begins it again.

#include <set>
#include <string>

#include "core/time.hpp"

namespace lockstep {

struct RunAttempt {
  bool must_start_over = false;
  std::set<std::string> encrypted_servers;  // Their clients send certificates.
  std::set<std::string> fresh_nodes;        // No copy of their programs fits this run.
  bool needs_real_directories = false;      // A JVM has looked beyond its fixed directory.
  /// From this time on, the run differs from the one in which the programs were copied.
  WorldTime differs_from = WorldTime::max();
};

}  // namespace lockstep
