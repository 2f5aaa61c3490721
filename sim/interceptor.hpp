#pragma once
// Lets a fault act on single segments of TCP connections, and on single requests to the file server
// behind the shared directory. Link::trouble acts on all segments.

#include <cstdint>

#include "sim/channel.hpp"

namespace lockstep::sim {

/// What a real program asks of the shared directory's disk.
enum class SharedDiskUse : std::uint8_t { create, extend, overwrite, sync };

class Interceptor {
 public:
  struct Action {
    bool drop = false;
    Duration delay{};  // Later segments of the same connection wait too.
  };

  virtual ~Interceptor() = default;
  /// Called before `side` of the channel sends a segment. It must not add or remove an interceptor.
  virtual Action on_send(Channel& channel, int side, SegmentKind kind, const Frame& frame) = 0;
  /// Returns the errno with which the node's call fails, or 0.
  virtual int on_shared_disk(const Node& /*node*/, SharedDiskUse /*use*/) { return 0; }
  /// The thread's call on the shared directory waits until this time, and then asks again.
  virtual WorldTime holds_file_call_until(const Node& /*node*/, std::uint64_t /*thread*/) {
    return {};
  }
};

}  // namespace lockstep::sim
