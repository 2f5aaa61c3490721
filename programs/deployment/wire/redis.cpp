// RESP2 and RESP3: https://redis.io/docs/latest/develop/reference/protocol-spec/
#include <fmt/format.h>

#include "programs/deployment/text.hpp"
#include "programs/deployment/wire/decoder.hpp"

namespace lockstep::deployment {
namespace {

constexpr int deepest_reply = 16;

/// Removes one value from the front of `rest`. Returns nothing if it is not complete yet.
std::optional<WireReply> take_value(std::string_view& rest, int depth = 0) {
  const std::size_t end = rest.find("\r\n");
  if (end == std::string_view::npos || end == 0 || depth > deepest_reply) return std::nullopt;
  const char type = rest.front();
  const std::string_view line = rest.substr(1, end - 1);
  rest.remove_prefix(end + 2);
  const bool has_length = has_part("$=!*~>%", std::string_view(&type, 1));
  if (type == '_' || (has_length && line == "-1")) return WireReply{"(nil)", false, true};
  if (!has_length) return WireReply{std::string(line), type == '-'};
  const std::size_t length =
      std::min(number_in<std::size_t>(line).value_or(0), largest_wire_message);
  WireReply value{.is_error = type == '!'};
  if (type == '$' || type == '=' || type == '!') {
    if (rest.size() < length + 2) return std::nullopt;
    value.text = rest.substr(0, length);
    rest.remove_prefix(length + 2);
    return value;
  }
  for (std::size_t i = 0; i < (type == '%' ? 2 * length : length); ++i) {
    std::optional<WireReply> item = take_value(rest, depth + 1);
    if (!item) return std::nullopt;
    value.text += (i == 0 ? "" : ", ") + item->text;
    value.items.push_back(std::move(*item));
  }
  value.text = "[" + value.text + "]";
  value.is_empty = value.items.empty();
  return value;
}

class RedisDecoder final : public Decoder {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    if (to_server_.empty() && !bytes.empty() && bytes.front() != '*') has_given_up_ = true;
    for (WireReply& array : take_values(to_server_, bytes)) {
      WireRequest words;
      for (WireReply& word : array.items) words.push_back(std::move(word.text));
      // After these, the server sends messages that are no replies.
      has_given_up_ |=
          words.empty() ||
          is_any_of(in_upper_case(words[0]), {"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "MONITOR"});
      if (!has_given_up_) requests.push_back(std::move(words));
    }
    return requests;
  }

  std::vector<WireReply> read_replies(std::string_view bytes) override {
    return take_values(to_client_, bytes);
  }

 private:
  std::vector<WireReply> take_values(std::string& buffer, std::string_view bytes) {
    has_given_up_ |= buffer.size() > largest_wire_message;
    if (has_given_up_) return {};
    buffer += bytes;
    std::vector<WireReply> values;
    std::string_view rest = buffer;
    std::size_t left = rest.size();
    for (;;) {
      const bool is_push = rest.starts_with('>');
      std::optional<WireReply> value = take_value(rest);
      if (!value) break;
      left = rest.size();
      if (!is_push) values.push_back(std::move(*value));
    }
    buffer.erase(0, buffer.size() - left);
    return values;
  }

  std::string to_server_;
  std::string to_client_;
  bool has_given_up_ = false;
};

}  // namespace

std::unique_ptr<Decoder> make_redis_decoder() {
  return std::make_unique<RedisDecoder>();
}

}  // namespace lockstep::deployment
