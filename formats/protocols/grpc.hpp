#pragma once
// Splits one direction of an HTTP/2 connection (RFC 9113) into gRPC's headers and messages. nghttp2
// decompresses the headers. Its sessions are endpoints, which cannot follow another one's streams.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

struct nghttp2_hd_inflater;

namespace lockstep::protocols {

constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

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
  GrpcReader();

  /// Takes whole frames from the buffer. Returns false if they are malformed or compressed.
  bool read(std::string_view& buffer, std::vector<GrpcPart>& parts);

 private:
  struct Frame;

  bool read_frame(Frame frame, std::vector<GrpcPart>& parts);
  bool read_data(const Frame& frame, std::vector<GrpcPart>& parts);
  bool read_headers(const Frame& frame, std::vector<GrpcPart>& parts);

  std::unique_ptr<nghttp2_hd_inflater, void (*)(nghttp2_hd_inflater*)> inflater_;
  std::map<std::string, std::string> headers_;       // of the current block, if they matter
  std::map<std::uint32_t, std::string> unfinished_;  // messages, by stream
};

}  // namespace lockstep::protocols
