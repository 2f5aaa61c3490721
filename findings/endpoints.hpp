#pragma once
// What a test did with each endpoint of an application.

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace lockstep {

/// An endpoint with several requests has the first of these that applies to any of them.
enum class EndpointStatus : std::uint8_t {
  raced,
  not_raced,  // There was no time, or another shard has it.
  only_reads,
  resets,
  skipped,
  not_replayed,
  refused,
  unreached
};

/// In test.json, in the order of EndpointStatus.
constexpr std::array<std::string_view, 8> endpoint_status_names{
    "raced",   "not-raced",    "only-reads", "resets",
    "skipped", "not-replayed", "refused",    "unreached"};

using Endpoints = std::map<std::string, EndpointStatus>;  // by "POST /orders/{id}"

inline void add_endpoint(Endpoints& endpoints, const std::string& name, EndpointStatus status) {
  EndpointStatus& known = endpoints.try_emplace(name, status).first->second;
  known = std::min(known, status);
}

}  // namespace lockstep
