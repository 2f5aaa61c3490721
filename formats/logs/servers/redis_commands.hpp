#pragma once
// What `redis-cli monitor` prints: commands without their replies (redis.io/commands/monitor).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/syntax/text_lines.hpp"

namespace lockstep {

struct MonitoredCommand {
  /// What a script does with a key whose token it is given.
  enum class Purpose : std::uint8_t { releases, renews };

  std::int64_t time = 0;
  std::string client{};              // "10.0.0.5:60866"; of what a script does, its caller
  std::string database{};            // "0"
  std::vector<std::string> words{};  // the first in capitals
  Place at{};
  std::vector<MonitoredCommand> script{};  // of EVAL and EVALSHA: the commands that it ran
  Purpose purpose{};                       // of those two

  bool runs_script() const;
};

/// 1339518083.107412 [0 127.0.0.1:60866] "set" "lock" "a" "NX"
std::optional<MonitoredCommand> monitored_command(const PlacedText& line);

/// The commands of clients, each script with what it did.
std::vector<MonitoredCommand> monitored_commands(std::string_view text);

}  // namespace lockstep
