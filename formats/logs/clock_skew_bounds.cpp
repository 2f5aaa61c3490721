// If a message took no time, the difference between its two timestamps is the receiver's clock
// offset. So the fastest message in each direction bounds the skew from both sides, as in NTP (RFC
// 5905, section 8).
#include "formats/logs/clock_skew_bounds.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <map>

#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

/// Returns true for a word that means "sent", false for "received", and nullopt for other words.
std::optional<bool> direction_of(std::string_view word) {
  constexpr auto sends =
      std::to_array<std::string_view>({"sent", "sending", "sends", "publishing", "published"});
  constexpr auto receives = std::to_array<std::string_view>(
      {"received", "receiving", "receives", "consumed", "consuming", "got"});
  const std::string plain = fold_word(word);
  if (std::ranges::find(sends, plain) != sends.end()) return true;
  if (std::ranges::find(receives, plain) != receives.end()) return false;
  return std::nullopt;
}

/// Returns "7f3a-01" for "id=7f3a-01," and for "[7f3a-01]".
std::string parse_message_id(std::string_view word) {
  word.remove_prefix(word.find_last_of("=:([\"'") + 1);  // npos + 1 is 0
  word = word.substr(0, word.find_last_not_of(",.;:)]\"'") + 1);
  const bool fits = word.size() >= 4 && word.find_first_of("0123456789") != std::string_view::npos;
  return fits ? std::string(word) : std::string();
}

bool may_mention_message(std::string_view line) {
  for (const std::string_view part : {"sen", "Sen", "ublish", "eceiv", "onsum", "got "}) {
    if (line.find(part) != std::string_view::npos) return true;
  }
  return false;
}

/// The fastest message from one host to another, measured with their own clocks.
struct FastestMessage {
  Duration latency = Duration::max();
  std::string id{};
};

}  // namespace

MessageLine parse_message_line(std::string_view text) {
  if (!may_mention_message(text)) return {};
  std::optional<bool> sent;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1) {
    end = std::min(text.find(' ', at), text.size());
    const std::string_view word = text.substr(at, end - at);
    if (!sent) {
      sent = direction_of(word);
    } else if (std::string id = parse_message_id(word); !id.empty()) {
      return {.id = std::move(id), .sent = *sent};
    }
  }
  return {};
}

std::optional<ClockSkewBound> clock_skew_bound(const std::vector<MessageLine>& lines,
                                               const std::vector<std::string>& hosts) {
  struct Endpoints {
    const MessageLine* sent = nullptr;
    const MessageLine* received = nullptr;
    bool unique = true;  // a retransmission cannot be distinguished from the original
  };
  std::map<std::string, Endpoints> messages;
  for (const MessageLine& line : lines) {
    Endpoints& ends = messages[line.id];
    const MessageLine*& end = line.sent ? ends.sent : ends.received;
    ends.unique = ends.unique && end == nullptr;
    end = &line;
  }
  std::map<std::pair<std::string, std::string>, FastestMessage> routes;  // from, to
  for (const auto& [id, ends] : messages) {
    if (!ends.unique || ends.sent == nullptr || ends.received == nullptr) continue;
    FastestMessage& route = routes[{ends.sent->host, ends.received->host}];
    const Duration latency = ends.received->time - ends.sent->time;
    if (latency < route.latency) route = {latency, id};
  }
  std::optional<ClockSkewBound> bound;
  bool differ = false;
  for (const std::string& one : hosts) {
    for (const std::string& other : hosts) {
      if (one == other) continue;
      const auto route = routes.find({one, other});
      if (route == routes.end()) return std::nullopt;
      const Duration most = std::max(route->second.latency, -route->second.latency);
      differ = differ || route->second.latency < Duration(0);
      if (bound && bound->most >= most) continue;
      bound = ClockSkewBound{
          .most = most, .message = fmt::format("{} from {} to {}", route->second.id, one, other)};
    }
  }
  if (bound) bound->differ = differ;
  return bound;
}

}  // namespace lockstep
