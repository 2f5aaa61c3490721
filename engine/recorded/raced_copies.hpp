#pragma once
// Turns the chosen requests into those that are raced: their copies on shared objects, with a rival
// that has an effect beside each writer.

#include <functional>
#include <vector>

#include "engine/recorded/request_cases.hpp"

namespace lockstep {

/// `chosen` has the indices of some requests of each case, whose `needs` are set. `use` must give
/// its requests to the replay. The result also has the requests that the raced ones need.
RecordedRequests raced_copies(const ReplayedRecording& recording,
                              const std::vector<std::vector<std::size_t>>& chosen,
                              directed::Replay& replay,
                              const std::function<void(const RecordedRequests&)>& use);

}  // namespace lockstep
