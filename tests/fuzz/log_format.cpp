// The input is a file for --log-format, a value of --time-format and a log, separated by form
// feeds.
#include "tests/fuzz/log_kind.hpp"

namespace lockstep::fuzz {

void log_format(std::string_view bytes) {
  const auto next_part = [&] {
    const std::string_view part = bytes.substr(0, bytes.find('\f'));
    bytes.remove_prefix(std::min(part.size() + 1, bytes.size()));
    return part;
  };
  LogOptions options;
  if (const auto program = read_known_program(next_part())) options.programs.push_back(*program);
  if (const auto format = TimeFormat::parse(next_part())) options.time_formats.emplace("", *format);
  ensure_well_formed(read_logs({std::string(bytes)}, options));
}

}  // namespace lockstep::fuzz
