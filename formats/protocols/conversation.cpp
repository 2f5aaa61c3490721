#include "formats/protocols/conversation.hpp"

#include <algorithm>
#include <bit>

#include "core/cut.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

struct KnownProtocol {
  Protocol protocol;
  bool server_begins;
  Match (*matches)(std::string_view bytes);
  std::unique_ptr<Decoder> (*make_decoder)(EventSink& sink);
};

// HTTP comes before Redis, because "GET / HTTP/1.1" is also an inline command. MongoDB comes
// first, because its first byte is part of a length, and can be any letter.
constexpr KnownProtocol known_protocols[] = {
    {Protocol::mongodb, false, is_mongodb_request, make_mongodb_decoder},
    {Protocol::etcd, false, is_http2_preface, make_http2_decoder},
    {Protocol::http, false, is_http_request, make_http_decoder},
    {Protocol::redis, false, is_redis_request, make_redis_decoder},
    {Protocol::postgres, false, is_postgres_startup, make_postgres_decoder},
    {Protocol::mysql, true, is_mysql_greeting, make_mysql_decoder},
    {Protocol::nats, true, is_nats_greeting, make_nats_decoder},
    {Protocol::zookeeper, false, is_zookeeper_connect, make_zookeeper_decoder},
    {Protocol::etcd, true, is_http2_settings, make_http2_decoder},
};

/// Keeps the words of the first bytes. Lengths, counters and tokens differ between equal requests.
/// In binary or encrypted bytes, only the size is similar.
std::string shape_of_bytes(std::string_view bytes) {
  constexpr std::size_t examined = 80;
  std::string readable(bytes.substr(0, examined));
  const auto is_binary = [](char c) { return c > '~' || (c < ' ' && (c < '\t' || c > '\r')); };
  if (std::ranges::any_of(readable, is_binary)) {
    const std::size_t size = bytes.size();
    return "up to " + std::to_string(size > 128 ? std::bit_ceil(size) : (size + 15) / 16 * 16) +
           " bytes";
  }
  std::erase_if(readable, [](char c) { return c < ' ' || c > '~'; });
  return without_ids(readable);
}

}  // namespace

void Conversation::read(std::string_view bytes, bool is_from_server) {
  if (bytes.empty()) return;
  std::string& buffer = is_from_server ? replies_ : requests_;
  buffer += bytes;
  if (is_readable_ && !decoder_) recognize(is_from_server);
  if (is_readable_ && decoder_) {
    std::string_view rest = buffer;
    is_readable_ = is_from_server ? decoder_->read_replies(rest) : decoder_->read_requests(rest);
    buffer.erase(0, buffer.size() - rest.size());
    protocol_ = decoder_->store().value_or(protocol_);
  }
  is_readable_ = is_readable_ && buffer.size() <= largest_message;
  if (is_readable_) return;
  // Only its calls tell etcd from other servers of HTTP/2.
  if (protocol_ == Protocol::etcd) protocol_ = Protocol::unknown;
  add_undecoded(requests_, Event::Action::sent);
  add_undecoded(replies_, Event::Action::received);
}

void Conversation::recognize(bool is_from_server) {
  is_readable_ = false;
  if (!requests_.empty() && !replies_.empty()) return;
  for (const KnownProtocol& known : known_protocols) {
    if (known.server_begins != is_from_server || !sink_.wants(known.protocol)) continue;
    const Match match = known.matches(is_from_server ? replies_ : requests_);
    if (match == Match::no) continue;
    is_readable_ = true;
    if (match == Match::too_early) return;
    protocol_ = known.protocol;
    decoder_ = known.make_decoder(sink_);
    return;
  }
}

void Conversation::add_undecoded(std::string& buffer, Event::Action action) {
  if (buffer.empty()) return;
  const bool is_handshake = buffer.starts_with("\x16\x03");  // RFC 8446, section 5.1
  Event& event = sink_.add({.action = action,
                            .name = is_handshake ? "TLS" : "",
                            .shape = shape_of_bytes(buffer),
                            .text = cut(buffer, longest_text),
                            .result = {EventResult::Status::ok}});
  if (action == Event::Action::received) sink_.complete(event);
  buffer.clear();
}

void Conversation::end() {
  if (is_readable_ && decoder_) decoder_->end();
}

}  // namespace lockstep::protocols
