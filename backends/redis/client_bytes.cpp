#include "backends/redis/client_bytes.hpp"

#include <limits>
#include <optional>

#include "backends/redis/command.hpp"
#include "backends/redis/resp_reader.hpp"
#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

constexpr std::size_t longest_inline_request = std::size_t{64} << 10;
constexpr std::string_view tls_handshake = "\x16\x03";

ProgramMessage protocol_error(std::string text) {
  ProgramMessage message;
  message.protocol_error = std::move(text);
  return message;
}

/// Parses an inline command, such as: SET job "my name" NX.
ProgramMessage inline_request(const std::string& line) {
  auto words = split_arguments(line);
  if (!words) return protocol_error("unbalanced quotes in request");
  ProgramMessage message;
  message.command.words = std::move(*words);
  return message;
}

/// The arguments that follow `head`, such as "*3". Returns nothing until all have arrived.
std::optional<ProgramMessage> array_request(const std::string& head, RespReader& reader) {
  const auto count = parse_integer(std::string_view(head).substr(1));
  if (!count || *count > std::numeric_limits<std::int32_t>::max()) {
    return protocol_error("invalid multibulk length");
  }
  ProgramMessage message;
  for (std::int64_t left = *count; left > 0; --left) {
    const auto line = reader.line();
    if (!line) return std::nullopt;
    if (!line->starts_with('$')) {
      return protocol_error("expected '$', got '" + (*line + "\r").substr(0, 1) + "'");
    }
    const auto size = parse_integer(std::string_view(*line).substr(1));
    if (!size || *size < 0 || *size > longest_string) {
      return protocol_error("invalid bulk length");
    }
    auto word = reader.text_of(static_cast<std::size_t>(*size));
    if (!word) return std::nullopt;
    message.command.words.push_back(std::move(*word));
  }
  return message;
}

std::optional<ProgramMessage> take_request(std::string& bytes) {
  RespReader reader(bytes);
  std::optional<ProgramMessage> message;
  if (const auto head = reader.line()) {
    message = head->starts_with('*') ? array_request(*head, reader) : inline_request(*head);
  } else if (bytes.size() > longest_inline_request) {
    message = protocol_error("too big inline request");
  }
  if (message) bytes.erase(0, message->protocol_error.empty() ? reader.at() : bytes.size());
  return message;
}

}  // namespace

Frame ClientBytes::take(std::string& bytes) {
  if (on_unsupported_ && bytes.starts_with(tls_handshake)) {
    bytes.clear();
    on_unsupported_("TLS");
  }
  while (auto message = take_request(bytes)) {
    // Redis ignores empty lines and empty arrays.
    if (message->command.words.empty() && message->protocol_error.empty()) continue;
    message->on_unsupported = on_unsupported_;
    return make_frame(std::move(*message));
  }
  return {};
}

std::string ClientBytes::bytes_of(const Frame& frame) const {
  const auto* const message = content_of<ReplyMessage>(frame);
  if (!message) return "";
  return message->resp3 ? to_resp3(message->reply) : to_resp(message->reply);
}

}  // namespace lockstep::redis
