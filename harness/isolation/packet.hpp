#pragma once
// What travels between Lockstep and the process that runs a plugin's code.

#include <optional>
#include <string>

#include "core/outcome.hpp"
#include "harness/run.hpp"

namespace lockstep {

/// Scenario::programs does not travel, and of the options only what concerns a model.
struct ChildRequest {
  Scenario scenario;
  RunOptions options{};
};

/// The outcome travels without its scenario, trace and checkpoints, and without what only real
/// programs record.
struct ChildReply {
  Outcome outcome;
  bool can_go_on = false;  // The process is fit for another run.
};

std::string packed(const ChildRequest& request);
std::string packed(const ChildReply& reply);

// These return nothing if the bytes are incomplete.
std::optional<ChildRequest> unpack_request(const std::string& bytes);
std::optional<ChildReply> unpack_reply(const std::string& bytes);

}  // namespace lockstep
