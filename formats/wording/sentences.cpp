#include "formats/wording/sentences.hpp"

#include <fmt/core.h>

#include <cstdint>

namespace lockstep {

std::string format_wait(Duration length) {
  if (length < 100s) return fmt::format("{} s", length / 1s + 1);
  if (length < 100min) return fmt::format("{} min", (length + 30s) / 1min);
  return length < 10h ? fmt::format("{:.1f} h", static_cast<double>(length / 1min) / 60)
                      : fmt::format("{} h", length / 1h);
}

std::string format_rounded(Duration length) {
  const std::int64_t tenths = (length + 50ms) / 100ms;
  if (length >= 50us && length < 500us) return fmt::format("0.{} ms", (length + 50us) / 100us);
  if (length < 1s) return fmt::format("{} ms", (length + 500us) / 1ms);
  return tenths % 10 == 0 ? fmt::format("{} s", tenths / 10)
                          : fmt::format("{}.{} s", tenths / 10, tenths % 10);
}

std::string sentence_case(std::string clause) {
  const std::size_t end = clause.find_first_not_of("abcdefghijklmnopqrstuvwxyz");
  const bool is_word = end != 0 && end != std::string::npos && clause[end] == ' ';
  if (is_word) clause[0] = static_cast<char>(clause[0] - 'a' + 'A');
  return clause;
}

}  // namespace lockstep
