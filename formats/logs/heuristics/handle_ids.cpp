#include "formats/logs/heuristics/handle_ids.hpp"

namespace lockstep {

bool is_an_id(std::string_view text) {
  constexpr std::size_t shortest = 8;
  return text.size() >= shortest && text.find_first_of("0123456789") != std::string_view::npos &&
         text.find_first_not_of("0123456789abcdefABCDEFx-") == std::string_view::npos;
}

std::string_view locked_behind_an_id(std::span<const LogToken> tokens) {
  bool behind = false;
  for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
    const LogToken& next = tokens[i + 1];
    // "on web-1" and "for worker-2" name no lock.
    const bool path =
        next.text.find_first_of("/\\") != std::string_view::npos || next.text.ends_with(".lock");
    const bool named = is_one_of(tokens[i].text, {"resource", "key", "name", "file", "table"}) ||
                       (path && is_one_of(tokens[i].text, {"on", "for"}));
    if (behind && named) return next.text;
    behind = behind || (tokens[i].part == LockWord::lock && is_an_id(next.text));
  }
  return {};
}

}  // namespace lockstep
