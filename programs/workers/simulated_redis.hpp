#pragma once
// The simulated Redis as a service for real programs.

#include <memory>

#include "programs/events/recorder.hpp"
#include "programs/program.hpp"
#include "sim/world.hpp"

namespace lockstep::workers {

/// The main coroutine of a node that runs the simulated Redis.
Task<void> serve_simulated_redis(Env& env);

/// Translates one connection from a real program to that server. `client` is the program's node.
/// If the program needs a Redis feature that the server lacks, the run ends as UNKNOWN.
std::unique_ptr<programs::Codec> make_redis_codec(programs::Run& run, Env& client);

/// Lets the recorder see each reply when the server sends it. Its copy of the data needs the
/// server's order, and a fault may delay one client's reply beyond the next client's.
void report_redis_replies(sim::World& world, events::EventRecorder& recorder);

}  // namespace lockstep::workers
