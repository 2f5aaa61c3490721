#include "formats/protocols/grpc.hpp"

#include "formats/protocols/byte_reader.hpp"
#include "formats/protocols/conversation.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

std::string grpc_error_name(std::string_view status) {
  constexpr std::string_view names[] = {
      "",         "Canceled",       "Unknown",          "InvalidArgument",   "DeadlineExceeded",
      "NotFound", "AlreadyExists",  "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
      "Aborted",  "OutOfRange",     "Unimplemented",    "Internal",          "Unavailable",
      "DataLoss", "Unauthenticated"};
  const std::size_t code = parse_number<std::size_t>(status).value_or(std::size(names));
  return std::string(code < std::size(names) ? names[code] : "Unknown");
}

void read_grpc_headers(const Http2Frame& frame, std::vector<GrpcPart>& parts) {
  const auto header = [&](std::string_view name) {
    return std::string(value_of(frame.headers, name).value_or("").substr(0, longest_text));
  };
  if (value_of(frame.headers, ":path")) {
    parts.push_back({GrpcPart::Kind::method, frame.stream, header(":path")});
  } else if (value_of(frame.headers, "grpc-status")) {
    parts.push_back({GrpcPart::Kind::status, frame.stream, header("grpc-message"),
                     grpc_error_name(header("grpc-status"))});
  }
}

}  // namespace

bool GrpcReader::read(std::string_view& buffer, std::vector<GrpcPart>& parts) {
  using Kind = Http2Frame::Kind;
  std::string_view rest = buffer;
  while (const std::optional<Http2Frame> frame = frames_.take(rest)) {
    if (frame->kind == Kind::malformed) return false;
    if (frame->kind == Kind::data && !read_data(*frame, parts)) return false;
    if (frame->kind == Kind::headers) read_grpc_headers(*frame, parts);
    if (frame->kind == Kind::reset) {
      unfinished_.erase(frame->stream);
      parts.push_back({GrpcPart::Kind::status, frame->stream, "", "Canceled"});
    }
    buffer = rest;
  }
  return true;
}

bool GrpcReader::read_data(const Http2Frame& frame, std::vector<GrpcPart>& parts) {
  constexpr std::size_t prefix_size = 5;
  std::string& bytes = unfinished_[frame.stream].append(frame.data);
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

}  // namespace lockstep::protocols
