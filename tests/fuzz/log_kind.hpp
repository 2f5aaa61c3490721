#pragma once
// The checks that all fuzzers of logs share.

#include "formats/text/decoding.hpp"
#include "tests/formats/logs/read_logs.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

inline void ensure_well_formed(const HistoryFile& file) {
  ensure(file.history.size() == file.places.size(), "every event has a position");
  ensure(check_calls(file).has_value(), "the history is well-formed");
}

/// Checks that the reader turns any text into a well-formed history. It bypasses the detection of
/// the format.
inline void ensure_history(LockLog (*read)(std::string_view), std::string_view bytes) {
  const std::string text = decode_text(bytes).value_or(std::string(bytes));
  ensure_well_formed(read_server_log({"fuzzed", nullptr, read}, text));
}

}  // namespace lockstep::fuzz
