#include "formats/logs/servers/redis_commands.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "formats/text/unicode.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

using Purpose = MonitoredCommand::Purpose;

/// Returns nullopt if the script changed nothing: the token did not match, or the server did not
/// have the script.
std::optional<Purpose> observed_purpose(const MonitoredCommand& command) {
  std::optional<Purpose> purpose;
  for (const MonitoredCommand& step : command.script) {
    const std::string& verb = step.words.front();
    if (verb == "DEL" || verb == "UNLINK") return Purpose::release;
    if (verb == "SET" || verb.ends_with("EXPIRE")) purpose = Purpose::renew;
  }
  return purpose;
}

/// Guesses from the source of an EVAL. An EVALSHA counts as a renewal if a duration follows the
/// token.
Purpose guess_purpose(const MonitoredCommand& command) {
  const std::string text = ascii_upper(command.words[1]);
  if (command.words.front() == "EVAL") {
    const bool deletes =
        text.find("DEL") != std::string::npos || text.find("UNLINK") != std::string::npos;
    const bool extends =
        text.find("EXPIRE") != std::string::npos || text.find("PX") != std::string::npos;
    return extends && !deletes ? Purpose::renew : Purpose::release;
  }
  constexpr std::size_t with_key_and_token = 5;
  const bool number = command.words.back().find_first_not_of("0123456789") == std::string::npos;
  return number && command.words.size() > with_key_and_token ? Purpose::renew : Purpose::release;
}

/// A call that changed nothing gets the purpose that the same script showed in other calls.
void infer_purposes(std::vector<MonitoredCommand>& commands) {
  std::map<std::string_view, Purpose> observed;
  for (const MonitoredCommand& command : commands) {
    const std::optional<Purpose> purpose = observed_purpose(command);
    if (!purpose) continue;
    Purpose& known = observed.try_emplace(command.words[1], *purpose).first->second;
    // Redisson's unlock script renews the key while reentrant holds remain, so `release` wins.
    known = std::min(known, *purpose);
  }
  for (MonitoredCommand& command : commands) {
    if (!command.runs_script()) continue;
    const auto known = observed.find(command.words[1]);
    command.purpose = observed_purpose(command).value_or(
        known == observed.end() ? guess_purpose(command) : known->second);
  }
}

}  // namespace

bool MonitoredCommand::runs_script() const {
  return (words.front() == "EVAL" || words.front() == "EVALSHA") && words.size() > 2;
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
  for (std::size_t at = close + 2; at < line.size() && line[at] == '"'; at += 2) {
    std::string& word = command.words.emplace_back();
    for (++at; at < line.size() && line[at] != '"'; ++at) {
      if (line[at] == '\\' && at + 1 < line.size()) ++at;
      word += line[at];
    }
  }
  command.words.front() = ascii_upper(command.words.front());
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
