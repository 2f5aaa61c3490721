#include "formats/protocols/http2.hpp"

#include <nghttp2/nghttp2.h>

#include <new>
#include <utility>

#include "formats/protocols/byte_reader.hpp"

namespace lockstep::protocols {
namespace {

constexpr std::size_t largest_header_block = 1 << 20;

nghttp2_hd_inflater* new_header_inflater() {
  // The sender announces the size that it uses, so the other direction's settings do not matter.
  constexpr std::size_t largest_table = 1 << 20;
  nghttp2_hd_inflater* inflater = nullptr;
  if (nghttp2_hd_inflate_new(&inflater) != 0) throw std::bad_alloc();
  nghttp2_hd_inflate_change_table_size(inflater, largest_table);
  return inflater;
}

std::string http2_frame(int type, int flags, std::uint32_t stream, std::string_view payload) {
  std::string bytes;
  for (const int shift : {16, 8, 0}) bytes += static_cast<char>(payload.size() >> shift);
  bytes += {static_cast<char>(type), static_cast<char>(flags)};
  for (const int shift : {24, 16, 8, 0}) bytes += static_cast<char>(stream >> shift);
  return bytes.append(payload);
}

/// RFC 7541, sections 5.1 and 5.2.
std::string hpack_string(const std::string& text) {
  constexpr std::size_t full_prefix = 127;
  if (text.size() < full_prefix) return static_cast<char>(text.size()) + text;
  std::string length(1, full_prefix);
  std::size_t rest = text.size() - full_prefix;
  for (; rest >= 128; rest /= 128) length += static_cast<char>(rest % 128 + 128);
  return length + static_cast<char>(rest) + text;
}

}  // namespace

Http2Reader::Http2Reader() : inflater_(new_header_inflater(), nghttp2_hd_inflate_del) {}

std::optional<Http2Frame> Http2Reader::take(std::string_view& buffer) {
  using Kind = Http2Frame::Kind;
  constexpr std::size_t header_size = 9;
  ByteReader head(buffer);
  const std::size_t size = head.big_endian(3);
  if (buffer.size() < header_size + size) return std::nullopt;
  const std::uint64_t type = head.big_endian(1);
  const auto has = [flags = head.big_endian(1)](nghttp2_flag flag) { return (flags & flag) != 0; };
  Http2Frame frame{.stream = static_cast<std::uint32_t>(head.big_endian(4) & 0x7fff'ffff),
                   .bytes = buffer.substr(0, header_size + size)};
  ByteReader payload(head.take(size));
  buffer = head.rest();
  if (type == NGHTTP2_RST_STREAM) frame.kind = Kind::reset;
  if (type == NGHTTP2_PUSH_PROMISE) frame.kind = Kind::malformed;
  if (type != NGHTTP2_DATA && type != NGHTTP2_HEADERS && type != NGHTTP2_CONTINUATION) return frame;
  const bool is_padded = type != NGHTTP2_CONTINUATION && has(NGHTTP2_FLAG_PADDED);
  const std::size_t padding = is_padded ? payload.big_endian(1) : 0;
  if (type == NGHTTP2_HEADERS && has(NGHTTP2_FLAG_PRIORITY)) payload.take(5);
  if (padding > payload.rest().size()) return Http2Frame{Kind::malformed};
  const std::string_view content = payload.take(payload.rest().size() - padding);
  if (type == NGHTTP2_DATA)
    return Http2Frame{Kind::data, frame.stream, has(NGHTTP2_FLAG_END_STREAM), frame.bytes, content};
  if (type == NGHTTP2_HEADERS) block_ends_stream_ = has(NGHTTP2_FLAG_END_STREAM);
  frame.kind = read_headers(content, has(NGHTTP2_FLAG_END_HEADERS));
  is_within_headers_ = frame.kind == Kind::some_headers;
  if (frame.kind != Kind::headers) return frame;
  frame.ends_stream = block_ends_stream_;
  frame.headers = std::exchange(headers_, {});
  size_of_headers_ = 0;
  return frame;
}

Http2Frame::Kind Http2Reader::read_headers(std::string_view fragment, bool is_last) {
  for (int flags = 0; (flags & NGHTTP2_HD_INFLATE_FINAL) == 0;) {
    nghttp2_nv header{};
    const auto used = nghttp2_hd_inflate_hd2(inflater_.get(), &header, &flags,
                                             reinterpret_cast<const std::uint8_t*>(fragment.data()),
                                             fragment.size(), is_last);
    if (used < 0 || size_of_headers_ > largest_header_block) return Http2Frame::Kind::malformed;
    fragment.remove_prefix(static_cast<std::size_t>(used));
    if (flags == 0 && fragment.empty()) return Http2Frame::Kind::some_headers;
    if ((flags & NGHTTP2_HD_INFLATE_EMIT) == 0) continue;
    headers_.emplace_back(
        std::string_view(reinterpret_cast<const char*>(header.name), header.namelen),
        std::string_view(reinterpret_cast<const char*>(header.value), header.valuelen));
    size_of_headers_ += header.namelen + header.valuelen + 32;
  }
  nghttp2_hd_inflate_end_headers(inflater_.get());
  return Http2Frame::Kind::headers;
}

std::string http2_headers(std::uint32_t stream, const HttpHeaders& headers, bool ends_stream) {
  constexpr std::size_t largest_frame = 16384;  // that every receiver accepts
  std::string block;
  for (const auto& [name, value] : headers)
    block += '\0' + hpack_string(name) + hpack_string(value);
  std::string frames;
  for (std::size_t at = 0; at == 0 || at < block.size(); at += largest_frame) {
    const int flags = (at == 0 && ends_stream ? NGHTTP2_FLAG_END_STREAM : 0) |
                      (at + largest_frame >= block.size() ? NGHTTP2_FLAG_END_HEADERS : 0);
    frames += http2_frame(at == 0 ? NGHTTP2_HEADERS : NGHTTP2_CONTINUATION, flags, stream,
                          std::string_view(block).substr(at, largest_frame));
  }
  return frames;
}

std::string http2_last_data(std::uint32_t stream, std::string_view data) {
  return http2_frame(NGHTTP2_DATA, NGHTTP2_FLAG_END_STREAM, stream, data);
}

}  // namespace lockstep::protocols
