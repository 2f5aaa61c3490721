#pragma once
// The spellings in files that older versions wrote. Only the readers of stored files use them.

#include <string_view>
#include <utility>

namespace lockstep {

/// Today's name for a stored kind of fault, resource policy or finding. It returns any other text
/// as it is.
constexpr std::string_view current_name(std::string_view stored) {
  constexpr std::pair<std::string_view, std::string_view> renamed[] = {
      {"gc-pause", "pause"},      {"delay", "message-delay"}, {"loss", "packet-loss"},
      {"RP0", "unfenced"},        {"RP1", "fence-writes"},    {"RP2", "fence-all"},
      {"RP3", "compare-version"}, {"RP4", "same-store"},      {"usual", "default"},
      {"deadlock", "stuck-lock"}};
  for (const auto& [old_name, name] : renamed) {
    if (stored == old_name) return name;
  }
  return stored;
}

}  // namespace lockstep
