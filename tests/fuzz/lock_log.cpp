// Logs in any format: their lock events form a well-formed history.
#include "formats/logs/log_kinds.hpp"

#include "tests/fuzz/log_kind.hpp"

namespace lockstep::fuzz {

void lock_log(std::string_view bytes) {
  ensure_history([](std::string_view text) { return read_lock_log(text); }, bytes);
}

}  // namespace lockstep::fuzz
