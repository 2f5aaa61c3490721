#pragma once
// Exists only for plugins that were written for earlier releases.

#include "core/scenario.hpp"

namespace lockstep {

/// Guesses from the names of the settings. Use Claims::held_by_connection instead.
inline bool is_held_by_a_connection(const Scenario& scenario) {
  const Settings& lock = scenario.lock_settings;
  return lock.contains("keepalive") && !lock.contains("lease") && !lock.contains("session");
}

}  // namespace lockstep
