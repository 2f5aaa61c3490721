#pragma once
// What a message means to whoever explains a run. Its text is for people, and may be reworded.

#include <cstdint>

#include "core/time.hpp"

namespace lockstep {

struct Gist {
  enum class Kind : std::uint8_t {
    nothing,   // that an explanation asks for
    leads,     // its sender acts as the leader of the term `number`
    proposes,  // it hands a command to the leader
    promises,  // the lease `number` lasts for so long from now on
  };
  Kind kind = Kind::nothing;
  std::uint64_t number = 0;
  Duration lasts{};
};

}  // namespace lockstep
