#pragma once
// Bounds the clock skew between hosts, using the fact that no message arrives before it is sent.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

namespace lockstep {

/// A log line that says that its host sent or received the message with this ID.
struct MessageLine {
  std::string host{};
  std::string id{};
  WorldTime time{};
  bool sent = false;
};

/// Reads `id` and `sent` from "sent request 7f3a-01 to api-2" or "received msg id=7f3a-01". An ID
/// has a digit and at least four characters. It is empty for any other text.
MessageLine parse_message_line(std::string_view text);

struct ClockSkewBound {
  Duration most{};        // upper bound on the skew between any two hosts
  bool differ = false;    // a message arrived before it was sent, so the clocks certainly differ
  std::string message{};  // the message that sets the bound, with its sender and receiver
};

/// Returns nullopt unless every pair of `hosts` has exchanged messages in both directions.
std::optional<ClockSkewBound> clock_skew_bound(const std::vector<MessageLine>& lines,
                                               const std::vector<std::string>& hosts);

}  // namespace lockstep
