#pragma once
// Parses the output of `redis-cli monitor`: commands without replies (redis.io/commands/monitor).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"
#include "formats/syntax/text_lines.hpp"

namespace lockstep {

struct MonitoredCommand {
  /// What a script does to the key whose token it receives.
  enum class Purpose : std::uint8_t { release, renew, unknown };

  std::int64_t time = 0;
  std::string client{};    // "10.0.0.5:60866"; for a command inside a script, the script's caller
  std::string database{};  // "0"
  Event event{};           // without a result
  Place at{};
  std::vector<MonitoredCommand> script{};  // the commands that a script ran
  Purpose purpose{};                       // only for a script

  bool runs_script() const { return !event.script.empty(); }
  /// Whether the command, or one of those that it ran as a script, has an access of this kind.
  bool does(DataAccess::Kind kind) const;
};

/// Parses a line such as: 1339518083.107412 [0 127.0.0.1:60866] "set" "lock" "a" "NX"
std::optional<MonitoredCommand> monitored_command(const PlacedText& line);

/// Returns the clients' commands. The commands that a script ran are nested in its call.
std::vector<MonitoredCommand> monitored_commands(std::string_view text);

}  // namespace lockstep
