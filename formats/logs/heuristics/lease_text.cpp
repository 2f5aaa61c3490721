#include "formats/logs/heuristics/lease_text.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {

std::string_view find_lease_text(std::string_view message) {
  std::string before;
  bool is_lease = false;  // the previous words introduce a lease
  for (std::size_t at = 0, end = 0; at < message.size(); at = end + 1) {
    end = std::min(message.find_first_of(" =:,;()[]", at), message.size());
    const std::string_view word = message.substr(at, end - at);
    if (word.empty()) continue;
    if (is_lease && is_duration_text(word)) return word;
    if (is_lease && end < message.size() && word.find_first_not_of("0123456789.") == word.npos) {
      const std::size_t next = std::min(message.find_first_of(" ,;)]", end + 1), message.size());
      const std::string unit(message.substr(end + 1, next - end - 1));
      if (is_duration_text("1" + unit)) return message.substr(at, next - at);
    }
    const std::string plain = fold_word(word);
    is_lease = is_one_of(plain, {"lease", "ttl", "leasetime", "expiry"}) ||
               (plain == "for" && !before.starts_with("wait")) ||
               (plain == "in" && before == "expires");
    before = plain;
  }
  return {};
}

Duration parse_lease_text(std::string_view text) {
  constexpr double max_seconds = 1e6;
  double count = 0;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), count).ptr;
  std::string_view unit = text.substr(static_cast<std::size_t>(end - text.data()));
  if (unit.starts_with(' ')) unit.remove_prefix(1);
  const double seconds = unit.starts_with("ms") || unit.starts_with("milli") ? 1e-3
                         : unit.starts_with('s')                             ? 1
                         : unit.starts_with('m')                             ? 60
                         : unit.starts_with('h')                             ? 3600
                                                                             : 0;
  return Duration(static_cast<std::int64_t>(std::min(count * seconds, max_seconds) * 1e9));
}

std::optional<Timestamp> find_end_time(std::string_view message) {
  for (const std::string_view words : {"until ", "will be released at "}) {
    const std::size_t at = message.find(words);
    if (at != std::string_view::npos) return parse_timestamp(message.substr(at + words.size()));
  }
  return std::nullopt;
}

Duration time_until(const Timestamp& end, const Timestamp& now) {
  const Duration apart(end.ns - now.ns);
  const bool same_zone = end.open.zoned == now.open.zoned;
  if (same_zone && end.open.day == now.open.day && end.open.day != DateParts::none) {
    return std::max(apart, Duration(0));
  }
  // UTC offsets are multiples of 15 minutes. A line may be written just after the end that it
  // names.
  const Duration period = same_zone ? Duration(std::chrono::hours(24)) : std::chrono::minutes(15);
  const Duration shortest = (apart % period + period) % period;
  return shortest > period - std::chrono::seconds(5) ? Duration(0) : shortest;
}

}  // namespace lockstep
