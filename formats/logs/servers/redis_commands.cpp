#include "formats/logs/servers/redis_commands.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "formats/protocols/redis_commands.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

using Purpose = MonitoredCommand::Purpose;

/// Returns nullopt if the script changed nothing: the token did not match, or the server did not
/// have the script.
std::optional<Purpose> observed_purpose(const MonitoredCommand& command) {
  if (command.does(DataAccess::Kind::remove)) return Purpose::release;
  const bool renews = command.does(DataAccess::Kind::expire) ||
                      command.does(DataAccess::Kind::overwrite) ||
                      command.does(DataAccess::Kind::create);
  return renews ? std::optional(Purpose::renew) : std::nullopt;
}

/// A call that changed nothing gets the purpose that the same script showed in other calls.
void infer_purposes(std::vector<MonitoredCommand>& commands) {
  std::map<std::string_view, Purpose> observed;
  for (const MonitoredCommand& command : commands) {
    const std::optional<Purpose> purpose = observed_purpose(command);
    if (!purpose) continue;
    Purpose& known = observed.try_emplace(command.event.script, *purpose).first->second;
    // Redisson's unlock script renews the key while reentrant holds remain, so `release` wins.
    known = std::min(known, *purpose);
  }
  for (MonitoredCommand& command : commands) {
    if (!command.runs_script()) continue;
    const auto known = observed.find(command.event.script);
    command.purpose = observed_purpose(command).value_or(known == observed.end() ? Purpose::unknown
                                                                                 : known->second);
  }
}

}  // namespace

bool MonitoredCommand::does(DataAccess::Kind kind) const {
  return std::ranges::count(event.accesses, kind, &DataAccess::kind) > 0 ||
         std::ranges::any_of(script,
                             [kind](const MonitoredCommand& step) { return step.does(kind); });
}

std::optional<MonitoredCommand> monitored_command(const PlacedText& placed) {
  const std::string_view line = placed.text;
  const std::size_t open = line.find('[');
  const std::size_t close = line.find("] \"");
  if (close == std::string_view::npos || open > close) return std::nullopt;
  const std::optional<Timestamp> time = parse_timestamp(line);
  if (!time) return std::nullopt;
  MonitoredCommand command{.time = time->ns, .at = placed.at};
  const std::string_view who = line.substr(open + 1, close - open - 1);
  command.client = who.substr(who.find(' ') + 1);
  command.database = who.substr(0, who.find(' '));
  protocols::RedisWords words;
  for (std::size_t at = close + 2; at < line.size() && line[at] == '"'; at += 2) {
    std::string& word = words.emplace_back();
    for (++at; at < line.size() && line[at] != '"'; ++at) {
      if (line[at] == '\\' && at + 1 < line.size()) ++at;
      word += line[at];
    }
  }
  command.event = protocols::redis_event(words, WallTime(Duration(time->ns)));
  return command;
}

std::vector<MonitoredCommand> monitored_commands(std::string_view text) {
  std::vector<MonitoredCommand> commands;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    std::optional<MonitoredCommand> command = monitored_command(*line);
    if (!command) continue;
    if (command->client != "lua") {
      commands.push_back(std::move(*command));
    } else if (!commands.empty() && commands.back().runs_script()) {
      command->client = commands.back().client;
      commands.back().script.push_back(std::move(*command));
    }
  }
  infer_purposes(commands);
  return commands;
}

}  // namespace lockstep
