#include "formats/protocols/grpc.hpp"

#include <nghttp2/nghttp2.h>

#include <new>

#include "formats/protocols/byte_reader.hpp"
#include "formats/protocols/conversation.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

nghttp2_hd_inflater* new_header_inflater() {
  // The sender announces the size that it uses, so the other direction's settings do not matter.
  constexpr std::size_t largest_table = 1 << 20;
  nghttp2_hd_inflater* inflater = nullptr;
  if (nghttp2_hd_inflate_new(&inflater) != 0) throw std::bad_alloc();
  nghttp2_hd_inflate_change_table_size(inflater, largest_table);
  return inflater;
}

std::string grpc_error_name(std::string_view status) {
  constexpr std::string_view names[] = {
      "",         "Canceled",       "Unknown",          "InvalidArgument",   "DeadlineExceeded",
      "NotFound", "AlreadyExists",  "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
      "Aborted",  "OutOfRange",     "Unimplemented",    "Internal",          "Unavailable",
      "DataLoss", "Unauthenticated"};
  const std::size_t code = parse_number<std::size_t>(status).value_or(std::size(names));
  return std::string(code < std::size(names) ? names[code] : "Unknown");
}

}  // namespace

struct GrpcReader::Frame {
  std::uint64_t type;
  std::uint64_t flags;
  std::uint32_t stream;
  std::string_view payload;

  bool has(nghttp2_flag flag) const { return (flags & flag) != 0; }
};

GrpcReader::GrpcReader() : inflater_(new_header_inflater(), nghttp2_hd_inflate_del) {}

bool GrpcReader::read(std::string_view& buffer, std::vector<GrpcPart>& parts) {
  constexpr std::size_t header_size = 9;
  while (buffer.size() >= header_size) {
    ByteReader reader(buffer);
    const std::size_t size = reader.big_endian(3);
    if (buffer.size() < header_size + size) break;
    const Frame frame{reader.big_endian(1), reader.big_endian(1),
                      static_cast<std::uint32_t>(reader.big_endian(4) & 0x7fff'ffff),
                      reader.take(size)};
    if (!read_frame(frame, parts)) return false;
    buffer = reader.rest();
  }
  return true;
}

bool GrpcReader::read_frame(Frame frame, std::vector<GrpcPart>& parts) {
  if (frame.type == NGHTTP2_CONTINUATION) return read_headers(frame, parts);
  if (frame.type == NGHTTP2_RST_STREAM) {
    unfinished_.erase(frame.stream);
    parts.push_back({GrpcPart::Kind::status, frame.stream, "", "Canceled"});
  }
  if (frame.type != NGHTTP2_DATA && frame.type != NGHTTP2_HEADERS)
    return frame.type != NGHTTP2_PUSH_PROMISE;
  ByteReader reader(frame.payload);
  const std::size_t padding = frame.has(NGHTTP2_FLAG_PADDED) ? reader.big_endian(1) : 0;
  if (frame.type == NGHTTP2_HEADERS && frame.has(NGHTTP2_FLAG_PRIORITY)) reader.take(5);
  if (padding > reader.rest().size()) return false;
  frame.payload = reader.take(reader.rest().size() - padding);
  return frame.type == NGHTTP2_DATA ? read_data(frame, parts) : read_headers(frame, parts);
}

bool GrpcReader::read_data(const Frame& frame, std::vector<GrpcPart>& parts) {
  constexpr std::size_t prefix_size = 5;
  std::string& bytes = unfinished_[frame.stream].append(frame.payload);
  std::string_view rest = bytes;
  while (rest.size() >= prefix_size) {
    ByteReader reader(rest);
    const bool is_compressed = reader.big_endian(1) != 0;
    const std::size_t size = reader.big_endian(4);
    if (is_compressed || size > largest_message) return false;
    if (reader.rest().size() < size) break;
    parts.push_back({GrpcPart::Kind::message, frame.stream, std::string(reader.take(size))});
    rest = reader.rest();
  }
  bytes.erase(0, bytes.size() - rest.size());
  if (bytes.empty()) unfinished_.erase(frame.stream);
  return true;
}

bool GrpcReader::read_headers(const Frame& frame, std::vector<GrpcPart>& parts) {
  std::string_view rest = frame.payload;
  for (int flags = 0; (flags & NGHTTP2_HD_INFLATE_FINAL) == 0;) {
    nghttp2_nv header{};
    const auto used = nghttp2_hd_inflate_hd2(inflater_.get(), &header, &flags,
                                             reinterpret_cast<const std::uint8_t*>(rest.data()),
                                             rest.size(), frame.has(NGHTTP2_FLAG_END_HEADERS));
    if (used < 0) return false;
    rest.remove_prefix(static_cast<std::size_t>(used));
    if (flags == 0 && rest.empty()) return true;  // A CONTINUATION frame has the rest.
    if ((flags & NGHTTP2_HD_INFLATE_EMIT) == 0) continue;
    const std::string_view name(reinterpret_cast<const char*>(header.name), header.namelen);
    if (!is_one_of(name, {":path", "grpc-status", "grpc-message"})) continue;
    headers_[std::string(name)].assign(reinterpret_cast<const char*>(header.value),
                                       std::min(header.valuelen, longest_text));
  }
  nghttp2_hd_inflate_end_headers(inflater_.get());
  if (headers_.contains(":path")) {
    parts.push_back({GrpcPart::Kind::method, frame.stream, headers_[":path"]});
  } else if (headers_.contains("grpc-status")) {
    parts.push_back({GrpcPart::Kind::status, frame.stream, headers_["grpc-message"],
                     grpc_error_name(headers_["grpc-status"])});
  }
  headers_.clear();
  return true;
}

}  // namespace lockstep::protocols
