#pragma once
// Translates between the bytes of a real client's connection and the simulated server's frames.
// Supports RESP2 and RESP3 (redis.io, "Redis serialization protocol").

#include <string>
#include <utility>

#include "backends/redis/messages.hpp"
#include "env/message.hpp"

namespace lockstep::redis {

class ClientBytes {
 public:
  /// Without a handler, the client gets an error reply for an unsupported feature.
  explicit ClientBytes(UnsupportedHandler on_unsupported = {})
      : on_unsupported_(std::move(on_unsupported)) {}

  /// Removes one command from the front of `bytes`. Returns an empty frame if it is incomplete.
  Frame take(std::string& bytes);
  std::string bytes_of(const Frame& frame) const;

 private:
  UnsupportedHandler on_unsupported_;
};

}  // namespace lockstep::redis
