#pragma once
// Splits one direction of an HTTP/2 connection (RFC 9113) into frames. nghttp2 decompresses the
// headers. Its sessions are endpoints, which cannot follow another one's streams.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "formats/protocols/http_message.hpp"

struct nghttp2_hd_inflater;

namespace lockstep::protocols {

constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

struct Http2Frame {
  /// A block of headers may take several frames. All but the last are `some_headers`.
  enum class Kind : std::uint8_t { other, some_headers, headers, data, reset, malformed };

  Kind kind = Kind::other;
  std::uint32_t stream = 0;
  bool ends_stream = false;
  std::string_view bytes{};  // the whole frame
  std::string_view data{};
  HttpHeaders headers{};  // of the whole block
};

class Http2Reader {
 public:
  Http2Reader();

  /// Takes the first frame from the buffer, unless it is incomplete.
  std::optional<Http2Frame> take(std::string_view& buffer);
  bool is_within_headers() const { return is_within_headers_; }

 private:
  Http2Frame::Kind read_headers(std::string_view fragment, bool is_last);

  std::unique_ptr<nghttp2_hd_inflater, void (*)(nghttp2_hd_inflater*)> inflater_;
  HttpHeaders headers_;  // of the current block
  std::size_t size_of_headers_ = 0;
  bool block_ends_stream_ = false;
  bool is_within_headers_ = false;
};

/// These frames neither use nor change the receiver's table of headers.
std::string http2_headers(std::uint32_t stream, const HttpHeaders& headers, bool ends_stream);
/// The last frame of a stream. The data must fit into 16 KiB.
std::string http2_last_data(std::uint32_t stream, std::string_view data);

}  // namespace lockstep::protocols
