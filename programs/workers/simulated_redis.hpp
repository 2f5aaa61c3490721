#pragma once
// The simulated Redis as a service for real programs.

#include <memory>

#include "programs/program.hpp"

namespace lockstep::workers {

/// The main coroutine of a node that runs the simulated Redis.
Task<void> serve_simulated_redis(Env& env);

/// Translates one connection from a real program to that server. `client` is the program's node.
/// If the program needs a Redis feature that the server lacks, the run ends as UNKNOWN.
std::unique_ptr<programs::Codec> make_redis_codec(programs::Run& run, Env& client);

}  // namespace lockstep::workers
