#pragma once
// Splits one direction of an HTTP/2 connection into gRPC's headers and messages.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "formats/protocols/http2.hpp"

namespace lockstep::protocols {

struct GrpcPart {
  /// A `status` ends a call.
  enum class Kind : std::uint8_t { method, message, status };

  Kind kind{};
  std::uint32_t stream = 0;
  std::string bytes{};  // the method's path, the message, or the text of the status
  std::string error{};  // of a status, such as "Unavailable"; empty for success
};

class GrpcReader {
 public:
  /// Takes whole frames from the buffer. Returns false if they are malformed or compressed.
  bool read(std::string_view& buffer, std::vector<GrpcPart>& parts);

 private:
  bool read_data(const Http2Frame& frame, std::vector<GrpcPart>& parts);

  Http2Reader frames_;
  std::map<std::uint32_t, std::string> unfinished_;  // messages, by stream
};

}  // namespace lockstep::protocols
