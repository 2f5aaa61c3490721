#include "formats/logs/servers/redis_commands.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "formats/text/unicode.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

using Purpose = MonitoredCommand::Purpose;

/// Nothing where it only looked: the token was not the key's, or the server lacked the script.
std::optional<Purpose> purpose_shown(const MonitoredCommand& command) {
  std::optional<Purpose> purpose;
  for (const MonitoredCommand& done : command.script) {
    const std::string& verb = done.words.front();
    if (verb == "DEL" || verb == "UNLINK") return Purpose::releases;
    if (verb == "SET" || verb.ends_with("EXPIRE")) purpose = Purpose::renews;
  }
  return purpose;
}

/// By its text; by a hash, what is given a length of time behind the token renews.
Purpose purpose_guessed(const MonitoredCommand& command) {
  const std::string text = in_capitals(command.words[1]);
  if (command.words.front() == "EVAL") {
    const bool deletes =
        text.find("DEL") != std::string::npos || text.find("UNLINK") != std::string::npos;
    const bool renews =
        text.find("EXPIRE") != std::string::npos || text.find("PX") != std::string::npos;
    return renews && !deletes ? Purpose::renews : Purpose::releases;
  }
  constexpr std::size_t with_key_and_token = 5;
  const bool number = command.words.back().find_first_not_of("0123456789") == std::string::npos;
  return number && command.words.size() > with_key_and_token ? Purpose::renews : Purpose::releases;
}

/// A script that did nothing is for what it did at other times.
void settle_purposes(std::vector<MonitoredCommand>& commands) {
  std::map<std::string_view, Purpose> shown;
  for (const MonitoredCommand& command : commands) {
    const std::optional<Purpose> purpose = purpose_shown(command);
    if (!purpose) continue;
    Purpose& known = shown.try_emplace(command.words[1], *purpose).first->second;
    known = std::min(known, *purpose);  // Redisson's unlock renews while holds are left
  }
  for (MonitoredCommand& command : commands) {
    if (!command.runs_script()) continue;
    const auto known = shown.find(command.words[1]);
    command.purpose = purpose_shown(command).value_or(
        known == shown.end() ? purpose_guessed(command) : known->second);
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
  const std::optional<ClockText> time = read_clock(line);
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
  command.words.front() = in_capitals(command.words.front());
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
  settle_purposes(commands);
  return commands;
}

}  // namespace lockstep
