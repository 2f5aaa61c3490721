#pragma once
// Numbers, patterns and digests in text, by Redis's rules and independent of any locale.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::redis {

/// A signed 64-bit integer written in its one canonical form: no spaces, '+', leading zeros, "-0".
std::optional<std::int64_t> parse_integer(std::string_view text);

/// What sorted sets order by. Redis's scores are IEEE doubles; they are only added, compared,
/// read and printed here, which every build does alike.
using Score = double;  // house: replies must show the same 17 digits as a real server's

/// A score: decimal or 0x hexadecimal, signed, "inf" or "infinity" in any case; never NaN.
std::optional<Score> parse_score(std::string_view text);

/// As printf's %.17g: what Redis 7.0 answers for a score.
std::string format_score(Score value);

/// What INCRBYFLOAT computes with. It has 64 bits of precision on x86-64, which is why a real
/// server adds 0.1 and 0.2 to exactly "0.3".
using WideFloat = long double;  // house: replies must show the same digits as a real server's

/// Like a score, but with the range and precision of a WideFloat.
std::optional<WideFloat> parse_wide_float(const std::string& text);
/// A finite number with up to 17 decimals and no exponent.
std::string format_wide_float(WideFloat value);

/// Digits alone, of a number that fits into 64 bits.
std::optional<std::uint64_t> parse_unsigned(std::string_view text);

/// Splits an inline command or a shebang line at white space, and resolves quotes and escapes.
/// Returns nothing when the quotes are unbalanced.
std::optional<std::vector<std::string>> split_arguments(std::string_view line);

/// Redis's glob patterns: * ? [a-c] [^x] and backslash.
bool matches(std::string_view pattern, std::string_view text);

/// ASCII only, whatever the locale.
constexpr char lowercase(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
std::string lowercase(std::string_view text);
std::string uppercase(std::string_view text);
constexpr bool equal_ignoring_case(std::string_view left, std::string_view right) {
  if (left.size() != right.size()) return false;
  for (std::size_t i = 0; i < left.size(); ++i) {
    if (lowercase(left[i]) != lowercase(right[i])) return false;
  }
  return true;
}

/// 40 hexadecimal digits: the name EVALSHA knows a script by.
std::string sha1_hex(std::string_view bytes);

}  // namespace lockstep::redis
