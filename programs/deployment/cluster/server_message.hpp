#pragma once
// The lines with which a user's own server reports its leadership and its grants, such as
// {"leads": "main", "term": 7}. docs/clusters.md describes them.

#include <cstdint>
#include <optional>
#include <string>

#include "core/time.hpp"

namespace lockstep::deployment {

struct ServerMessage {
  enum class Kind : std::uint8_t { leads, follows, grants, ends };

  Kind kind{};
  std::string name{};        // of the lock; for leadership it has no meaning
  std::string owner{};       // "to"
  std::uint64_t number = 0;  // "term" or "token"
  std::optional<Duration> lasts{};
  std::string error{};  // what is wrong with one of its fields; empty if nothing is
};

/// Returns nothing for ordinary output.
std::optional<ServerMessage> parse_server_message(const std::string& line);

}  // namespace lockstep::deployment
