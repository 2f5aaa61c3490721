#pragma once
// Replays a recorded start up to a checkpoint, and then lets the program continue from there.

#include <memory>

#include "programs/copies/recording.hpp"
#include "programs/copies/start.hpp"

namespace lockstep::programs {

std::unique_ptr<Start> make_copied_start(std::shared_ptr<const Recording> recording,
                                         std::size_t checkpoint);

}  // namespace lockstep::programs
