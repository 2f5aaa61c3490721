#pragma once
// Starts a program afresh, and records that start and its checkpoints for later runs.

#include <memory>
#include <string>

#include "programs/copies/start.hpp"

namespace lockstep::programs {

std::unique_ptr<Start> make_recorded_start(const std::string& key, const std::string& node);

}  // namespace lockstep::programs
