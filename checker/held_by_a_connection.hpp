#pragma once
// The locks of a database that have no lease: what ends one by itself is the end of its connection.

#include "core/scenario.hpp"

namespace lockstep {

inline bool is_held_by_a_connection(const Scenario& scenario) {
  return scenario.lock_settings.contains("keepalive") && !scenario.lock_settings.contains("lease");
}

}  // namespace lockstep
