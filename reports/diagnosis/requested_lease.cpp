#include "reports/diagnosis/requested_lease.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <string_view>
#include <vector>

#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {
namespace {

constexpr std::int64_t max_ttl_count = 1'000'000'000;

/// A Redis option or command that sets a TTL. The TTL is `distance` words after it.
struct TtlSyntax {
  std::string_view word;
  std::size_t distance;
  Duration unit;
};
constexpr std::array ttl_syntaxes = {TtlSyntax{"px", 1, 1ms},      TtlSyntax{"ex", 1, 1s},
                                     TtlSyntax{"psetex", 2, 1ms},  TtlSyntax{"setex", 2, 1s},
                                     TtlSyntax{"pexpire", 2, 1ms}, TtlSyntax{"expire", 2, 1s}};

std::string lowercase(std::string text) {
  std::ranges::transform(text, text.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  return text;
}

std::vector<std::string> split_words(std::string_view text) {
  std::vector<std::string> words;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find_first_of(" ;", at), text.size());
    if (end > at) words.emplace_back(text.substr(at, end - at));
    at = end + 1;
  }
  return words;
}

Duration parse_duration(std::string_view number, Duration unit) {
  std::int64_t count = 0;
  const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), count);
  const bool is_whole = error == std::errc() && end == number.data() + number.size();
  return is_whole && count > 0 && count <= max_ttl_count ? count * unit : Duration::zero();
}

/// Finds the TTL in a command such as "SET job 81f0 NX PX 10000" or "PEXPIRE job 10000".
Duration ttl_in_command(const std::vector<std::string>& words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string word = lowercase(words[i]);
    for (const TtlSyntax& each : ttl_syntaxes) {
      const bool is_option = each.distance == 1;
      if (word != each.word || i + each.distance >= words.size()) continue;
      if (is_option ? i >= 3 : i == 0) return parse_duration(words[i + each.distance], each.unit);
    }
  }
  return {};
}

/// Finds the TTL in `EVAL "... 'PX', ARGV[2] ..." 1 job 81f0 10000` from the argument that the
/// script uses. Returns zero if the trace has truncated that part of the script.
Duration ttl_in_script(const std::string& command) {
  const std::size_t end = command.rfind("\" ");
  if (end == std::string::npos) return {};
  const std::vector<std::string> words = split_words(std::string_view(command).substr(end + 2));
  const std::string script = lowercase(command.substr(0, end));
  const std::size_t keys =
      words.empty() ? 0 : static_cast<std::size_t>(parse_duration(words[0], 1ns).count());
  for (const TtlSyntax& each : ttl_syntaxes) {
    for (const char quote : {'\'', '"'}) {
      std::size_t at = script.find(quote + std::string(each.word) + quote);
      for (std::size_t i = 0; i < each.distance && at != std::string::npos; ++i) {
        at = script.find(',', at + 1);
      }
      if (at == std::string::npos) continue;
      constexpr std::string_view argument = "argv[";
      const std::size_t begin = script.find_first_not_of(' ', at + 1);
      if (begin == std::string::npos || script.compare(begin, argument.size(), argument) != 0) {
        continue;
      }
      const std::size_t digits = begin + argument.size();
      const std::string_view number =
          std::string_view(script).substr(digits, script.find(']', digits) - digits);
      const std::size_t place =
          keys + static_cast<std::size_t>(parse_duration(number, 1ns).count());
      return place < words.size() ? parse_duration(words[place], each.unit) : Duration::zero();
    }
  }
  return {};
}

/// Finds the TTL in a request to etcd's HTTP gateway, such as {"TTL": 10}.
Duration ttl_in_etcd_request(std::string_view request) {
  constexpr std::string_view name = "\"TTL\":";
  const std::size_t at = request.find(name);
  if (at == std::string_view::npos) return {};
  const std::size_t begin = request.find_first_not_of(" \"", at + name.size());
  if (begin == std::string_view::npos) return {};
  const std::size_t end = request.find_first_not_of("0123456789", begin);
  return parse_duration(request.substr(begin, end - begin), 1s);
}

Duration ttl_in_message(const std::string& sent, const std::string& lock) {
  const Duration etcd_ttl = ttl_in_etcd_request(sent);
  if (etcd_ttl > Duration::zero() || sent.find(lock) == std::string::npos) return etcd_ttl;
  return lowercase(sent.substr(0, 5)) == "eval " ? ttl_in_script(sent)
                                                 : ttl_in_command(split_words(sent));
}

}  // namespace

Duration lease_of(const Outcome& outcome, const Belief& hold) {
  const Duration known = lease_of(outcome);
  if (known > Duration::zero() || !uses_real_programs(outcome.scenario)) return known;
  const std::string client = client_name(outcome.record, hold.process);
  Duration requested{};
  for (const TraceEntry& entry : outcome.trace.entries) {
    if (entry.at > hold.from) break;
    if (entry.kind != TraceKind::send || outcome.trace.nodes[entry.node] != client) continue;
    const Duration length = ttl_in_message(entry.text, hold.lock);
    if (length > Duration::zero()) requested = length;
  }
  return requested;
}

}  // namespace lockstep::reports
