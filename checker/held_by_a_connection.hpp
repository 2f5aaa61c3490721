#pragma once
// The locks of a database that have no lease: what ends one by itself is the end of its connection.

#include "core/scenario.hpp"

namespace lockstep {

inline bool is_held_by_a_connection(const Scenario& scenario) {
  const Settings& lock = scenario.lock_settings;
  return lock.contains("keepalive") && !lock.contains("lease") && !lock.contains("session");
}

}  // namespace lockstep
