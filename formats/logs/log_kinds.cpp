#include "formats/logs/log_kinds.hpp"

#include <array>

namespace lockstep {

const LogKind* detect_log_kind(std::string_view text) {
  constexpr std::size_t detection_bytes = 65536;
  static constexpr auto kinds = std::to_array<LogKind>({
#define LOCKSTEP_KIND(name, detect, read, reentrant) {name, detect, read, reentrant},
      LOCKSTEP_LOG_KINDS(LOCKSTEP_KIND)
#undef LOCKSTEP_KIND
  });
  for (const LogKind& kind : kinds) {
    if (kind.detect(text.substr(0, detection_bytes))) return &kind;
  }
  return nullptr;
}

}  // namespace lockstep
