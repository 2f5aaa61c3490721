#pragma once
// Runs both stages of reading logs on texts in memory.

#include <string>
#include <vector>

#include "formats/logs/holds/check_events.hpp"
#include "formats/logs/log_reader.hpp"

namespace lockstep {

/// Reads the logs of the hosts "a", "b" and so on.
inline HistoryFile read_logs(const std::vector<std::string>& texts,
                             const LogOptions& options = {}) {
  LogEvents log;
  LogReader reader(options, log);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    reader.read(reader.add_file(std::string(1, static_cast<char>('a' + i)), i), {texts[i]});
  }
  return check_events(log, options).file;
}

inline HistoryFile read_server_log(const LogKind& kind, std::string_view text) {
  const LogOptions options;
  LogEvents log;
  LogReader reader(options, log);
  reader.add_file("server", 0);
  reader.add(kind, kind.read(text));
  return check_events(log, options).file;
}

}  // namespace lockstep
