#pragma once
// Lets a fault act on single segments of TCP connections. Link::trouble acts on all of them.

#include "sim/channel.hpp"

namespace lockstep::sim {

class Interceptor {
 public:
  struct Action {
    bool drop = false;
    Duration delay{};  // Later segments of the same connection wait too.
  };

  virtual ~Interceptor() = default;
  /// Called before `side` of the channel sends a segment. It must not add or remove an interceptor.
  virtual Action on_send(Channel& channel, int side, SegmentKind kind, const Frame& frame) = 0;
};

}  // namespace lockstep::sim
