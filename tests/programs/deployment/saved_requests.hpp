#pragma once
// Recorded requests as a scenario file has them.

#include <string>

#include "formats/scenario/toml.hpp"

namespace lockstep::deployment {

inline std::string saved_text(const RecordedLoads& loads) {
  Scenario scenario;
  scenario.lock = deployment_lock;
  scenario.programs.recorded = SharedLoads(loads);
  return write_scenario(scenario);
}

inline SharedLoads loads_in(const std::string& text) {
  return read_scenario(text).value().scenario.programs.recorded;
}

}  // namespace lockstep::deployment
