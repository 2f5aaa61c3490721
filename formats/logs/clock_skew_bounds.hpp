#pragma once
// How far the clocks of hosts can be apart, by the messages between them: nothing arrives before it
// is sent.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "formats/text/file_error.hpp"

namespace lockstep {

/// A line that says that its host sent or received something with this name.
struct MessageLine {
  std::string host;
  std::string id;
  WorldTime time{};
  bool sent = false;
  Place at{};
};

/// "sent request 7f3a-01 to api-2", "received msg id=7f3a-01": names have a digit and at least four
/// characters. `host` is that of lines which name none.
std::vector<MessageLine> message_lines(std::string_view text, const std::string& host);

struct ClockBound {
  Duration most{};        // the clocks of any two hosts are no further apart
  bool differ = false;    // a message arrived before it was sent: they are apart for certain
  std::string message{};  // the one that says so, and between whom
};

/// Nothing where not all hosts of `hosts` have had messages both ways with each other.
std::optional<ClockBound> clock_bound(const std::vector<MessageLine>& lines,
                                      const std::vector<std::string>& hosts);

}  // namespace lockstep
