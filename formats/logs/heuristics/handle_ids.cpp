#include "formats/logs/heuristics/handle_ids.hpp"

namespace lockstep {

bool looks_like_id(std::string_view text) {
  constexpr std::size_t min_id_size = 8;
  return text.size() >= min_id_size && text.find_first_of("0123456789") != std::string_view::npos &&
         text.find_first_not_of("0123456789abcdefABCDEFx-") == std::string_view::npos;
}

std::string_view resource_after_id(std::span<const LogToken> tokens) {
  bool after_id = false;
  for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
    const LogToken& next = tokens[i + 1];
    // "on web-1" and "for worker-2" do not name a lock.
    const bool path =
        next.text.find_first_of("/\\") != std::string_view::npos || next.text.ends_with(".lock");
    const bool named = is_one_of(tokens[i].text, {"resource", "key", "name", "file", "table"}) ||
                       (path && is_one_of(tokens[i].text, {"on", "for"}));
    if (after_id && named) return next.text;
    after_id = after_id || (tokens[i].kind == LockWord::lock && looks_like_id(next.text));
  }
  return {};
}

}  // namespace lockstep
