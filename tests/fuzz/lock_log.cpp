// Logs in any format, separated by form feeds: their lock events form a well-formed history.
#include "tests/fuzz/log_kind.hpp"

namespace lockstep::fuzz {

void lock_log(std::string_view bytes) {
  const std::string text = decode_text(bytes).value_or(std::string(bytes));
  if (const LogKind* const kind = detect_log_kind(text)) return ensure_history(kind->read, text);
  const std::size_t split = std::min(text.find('\f'), text.size());
  std::vector<std::string> logs = {text.substr(0, split)};
  if (split < text.size()) logs.push_back(text.substr(split + 1));
  ensure_well_formed(read_logs(logs));
}

}  // namespace lockstep::fuzz
