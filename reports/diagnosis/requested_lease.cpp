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

constexpr std::int64_t longest = 1'000'000'000;

/// A word before which, or after whose key, a length of time stands in a command of Redis.
struct Timed {
  std::string_view word;
  std::size_t distance;
  Duration unit;
};
constexpr std::array timed = {Timed{"px", 1, 1ms},      Timed{"ex", 1, 1s},
                              Timed{"psetex", 2, 1ms},  Timed{"setex", 2, 1s},
                              Timed{"pexpire", 2, 1ms}, Timed{"expire", 2, 1s}};

std::string lowercase(std::string text) {
  std::ranges::transform(text, text.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  return text;
}

std::vector<std::string> words_in(std::string_view text) {
  std::vector<std::string> words;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find_first_of(" ;", at), text.size());
    if (end > at) words.emplace_back(text.substr(at, end - at));
    at = end + 1;
  }
  return words;
}

Duration length_of(std::string_view number, Duration unit) {
  std::int64_t count = 0;
  const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), count);
  const bool is_whole = error == std::errc() && end == number.data() + number.size();
  return is_whole && count > 0 && count <= longest ? count * unit : Duration::zero();
}

/// "SET job 81f0 NX PX 10000", "PEXPIRE job 10000".
Duration length_in_command(const std::vector<std::string>& words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string word = lowercase(words[i]);
    for (const Timed& each : timed) {
      const bool is_option = each.distance == 1;
      if (word != each.word || i + each.distance >= words.size()) continue;
      if (is_option ? i >= 3 : i == 0) return length_of(words[i + each.distance], each.unit);
    }
  }
  return {};
}

/// `EVAL "... 'PX', ARGV[2] ..." 1 job 81f0 10000`: which argument it is, the script says. Of one
/// that is too long for the trace nothing is known.
Duration length_in_script(const std::string& command) {
  const std::size_t end = command.rfind("\" ");
  if (end == std::string::npos) return {};
  const std::vector<std::string> words = words_in(std::string_view(command).substr(end + 2));
  const std::string script = lowercase(command.substr(0, end));
  const std::size_t keys =
      words.empty() ? 0 : static_cast<std::size_t>(length_of(words[0], 1ns).count());
  for (const Timed& each : timed) {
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
      const std::size_t place = keys + static_cast<std::size_t>(length_of(number, 1ns).count());
      return place < words.size() ? length_of(words[place], each.unit) : Duration::zero();
    }
  }
  return {};
}

/// {"TTL": 10}, which etcd's gateway is asked for.
Duration length_for_etcd(std::string_view request) {
  constexpr std::string_view name = "\"TTL\":";
  const std::size_t at = request.find(name);
  if (at == std::string_view::npos) return {};
  const std::size_t begin = request.find_first_not_of(" \"", at + name.size());
  if (begin == std::string_view::npos) return {};
  const std::size_t end = request.find_first_not_of("0123456789", begin);
  return length_of(request.substr(begin, end - begin), 1s);
}

Duration length_in(const std::string& sent, const std::string& lock) {
  const Duration of_etcd = length_for_etcd(sent);
  if (of_etcd > Duration::zero() || sent.find(lock) == std::string::npos) return of_etcd;
  return lowercase(sent.substr(0, 5)) == "eval " ? length_in_script(sent)
                                                 : length_in_command(words_in(sent));
}

}  // namespace

Duration lease_of(const Outcome& outcome, const Belief& hold) {
  const Duration known = lease_of(outcome);
  if (known > Duration::zero() || !is_of_real_programs(outcome.scenario)) return known;
  const std::string client = client_name(outcome.record, hold.process);
  Duration asked{};
  for (const TraceEntry& entry : outcome.trace.entries) {
    if (entry.at > hold.from) break;
    if (entry.kind != TraceKind::send || outcome.trace.nodes[entry.node] != client) continue;
    const Duration length = length_in(entry.text, hold.lock);
    if (length > Duration::zero()) asked = length;
  }
  return asked;
}

}  // namespace lockstep::reports
