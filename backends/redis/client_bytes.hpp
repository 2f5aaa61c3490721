#pragma once
// One connection of a real client: its bytes as commands of the simulated server, and replies as
// the bytes that it expects. RESP2 and RESP3, as redis.io has them (Redis serialization protocol).

#include <string>
#include <utility>

#include "backends/redis/messages.hpp"
#include "core/message.hpp"

namespace lockstep::redis {

class ClientBytes {
 public:
  /// Without a handler, the client gets an error reply for an unsupported feature.
  explicit ClientBytes(UnsupportedHandler on_unsupported = {})
      : on_unsupported_(std::move(on_unsupported)) {}

  /// Takes one whole command off the front of `bytes`; none when it isn't whole.
  Frame take(std::string& bytes);
  std::string bytes_of(const Frame& frame) const;

 private:
  UnsupportedHandler on_unsupported_;
};

}  // namespace lockstep::redis
