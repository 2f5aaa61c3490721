#pragma once
// Turns the bytes of a connection into requests and replies. Each protocol is one file here.

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::deployment {

/// The words of a Redis command, or one SQL statement with its parameters put in.
using WireRequest = std::vector<std::string>;

struct WireReply {
  /// For people: the value, the columns of the first row, "UPDATE 1", or the error.
  std::string text{};
  bool is_error = false;
  bool is_empty = false;  // nil, or no rows
  std::vector<WireReply> items{};
};

/// Each request gets exactly one reply, in order. Bytes may be split anywhere. A decoder that meets
/// encryption or anything else that it cannot follow returns nothing from then on.
class Decoder {
 public:
  virtual ~Decoder() = default;
  virtual std::vector<WireRequest> read_requests(std::string_view bytes) = 0;
  virtual std::vector<WireReply> read_replies(std::string_view bytes) = 0;
};

/// A decoder gives up rather than buffer a larger message.
constexpr std::size_t largest_wire_message = 16 << 20;

std::unique_ptr<Decoder> make_redis_decoder();
std::unique_ptr<Decoder> make_postgres_decoder();
std::unique_ptr<Decoder> make_mysql_decoder();

// For the timeline, which has single messages without their connection. These return nothing if the
// bytes are not whole messages of their protocol.
std::optional<std::string> describe_postgres(std::string_view bytes);
std::optional<std::string> describe_mysql(std::string_view bytes);

}  // namespace lockstep::deployment
