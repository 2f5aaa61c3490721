#pragma once
// A machine-readable tag on a traced message. Reports use the tag instead of the message's text,
// which may be reworded.

#include <cstdint>

#include "core/time.hpp"

namespace lockstep {

struct Gist {
  enum class Kind : std::uint8_t {
    nothing,   // no explanation needs this message
    leads,     // the sender acts as the leader of term `number`
    proposes,  // the message passes a command to the leader
    promises,  // lease `number` is valid for `lasts` from now
    promotes,  // the message makes a replica the primary
  };
  Kind kind = Kind::nothing;
  std::uint64_t number = 0;
  Duration lasts{};
};

}  // namespace lockstep
