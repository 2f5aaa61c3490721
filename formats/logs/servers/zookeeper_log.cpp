// ZooKeeper's transaction log as zkTxnLogToolkit.sh prints it. The recipe for locks makes a
// sequential, ephemeral node a client, and the lowest one holds
// (zookeeper.apache.org/doc/current/recipes.html#sc_recipes_Locks).
#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <map>

#include "formats/logs/lock_log.hpp"
#include "formats/logs/servers/lock_queue.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

/// What stands behind this word, up to the next blank.
std::string_view word_behind(std::string_view line, std::string_view word) {
  const std::size_t at = line.find(word);
  if (at == std::string_view::npos) return {};
  line.remove_prefix(at + word.size());
  return line.substr(0, line.find(' '));
}

/// '/locks/orders/_c_1-lock-0000000001,#776f...: without its quote and what follows.
std::string_view path_in(std::string_view text) {
  if (text.starts_with('\'')) text.remove_prefix(1);
  return text.substr(0, text.find_first_of(",' "));
}

/// A node that ends in ten digits waits in the queue of its folder; any other is a lock itself.
std::string lock_of(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  const bool numbered =
      path.size() > 10 &&
      path.substr(path.size() - 10).find_first_not_of("0123456789") == std::string_view::npos;
  return std::string(numbered && slash != std::string_view::npos ? path.substr(0, slash) : path);
}

constexpr std::size_t longest_name = 60;

bool is_of_a_name(char c) {
  return c > ' ' && c <= '~';
}

/// Older versions end a create with ",T,17". Newer ones break the line within its list of
/// permissions, and go on with "],true,17" (TxnLogToolkit.getFormattedTxnStr).
bool is_ephemeral(std::string_view create, TextLines behind) {
  if (create.find(",T,") != std::string_view::npos || create.ends_with(",T")) return true;
  if (create.find("],true,") != std::string_view::npos) return true;
  for (auto line = behind.next(); line && line->text.find(" zxid ") == std::string_view::npos;
       line = behind.next()) {
    if (line->text.starts_with("],")) return line->text.starts_with("],true");
  }
  return false;
}

/// The node's data, worker-a or #776f726b65722d61, where they are a name.
std::string name_in(std::string_view text) {
  const std::size_t sign = text.find(",#");
  if (sign == std::string_view::npos) {
    const std::string_view data = text.substr(std::min(text.find(','), text.size() - 1) + 1);
    const std::string_view name = data.substr(0, data.find(",["));
    const bool plain = name.size() < data.size() && std::ranges::all_of(name, is_of_a_name);
    return plain && name.size() <= longest_name ? std::string(name) : std::string();
  }
  const std::string_view digits =
      text.substr(sign + 2, text.find_first_not_of("0123456789abcdef", sign + 2) - sign - 2);
  std::string name;
  const auto nibble = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2) {
    name += static_cast<char>(nibble(digits[i]) * 16 + nibble(digits[i + 1]));
    if (!is_of_a_name(name.back()) || name.size() > longest_name) return {};
  }
  return name;
}

}  // namespace

bool is_zookeeper_log(std::string_view beginning) {
  return beginning.find(" cxid 0x") != std::string_view::npos &&
         beginning.find(" zxid 0x") != std::string_view::npos;
}

LockLog read_zookeeper_log(std::string_view text) {
  LockLog log;
  LockQueue queue(log);
  std::map<std::string, std::string, std::less<>> names;  // of the session's, by its number
  std::map<std::string, LockEvent, std::less<>> nodes;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    const std::string session(word_behind(line->text, "session "));
    const std::size_t zxid = line->text.find(" zxid ");
    if (session.empty() || zxid == std::string_view::npos) continue;
    std::string_view rest = line->text.substr(zxid + 6);
    rest.remove_prefix(std::min(rest.find(' '), rest.size() - 1) + 1);
    const std::string_view verb = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(verb.size() + 1, rest.size()));
    LockEvent event{.at = line->at};
    if (const std::optional<ClockText> time = read_clock(line->text)) {
      event.time = WorldTime(Duration(time->ns));
      log.east = time->east.value_or(0);
    }
    const auto named = names.find(session);
    event.who = named == names.end() ? session : named->second;
    const std::string path(path_in(rest));
    if (verb.starts_with("create") && verb != "createSession") {
      const bool reads = path.find("__READ__") != std::string::npos ||
                         path.find("/read-") != std::string::npos ||
                         path.find("__rlock__") != std::string::npos;
      if (path.empty() || reads || !is_ephemeral(rest, lines)) continue;
      if (const std::string name = name_in(rest); named == names.end() && !name.empty()) {
        event.who = names.emplace(session, fmt::format("{} ({})", name, session)).first->second;
      }
      event.key = lock_of(path);
      nodes.insert_or_assign(path, event);
      queue.joins(std::move(event), path);
    } else if (verb == "delete" || verb == "deleteContainer") {
      const auto node = nodes.find(path);
      if (node == nodes.end()) continue;
      event.who = node->second.who;
      event.key = node->second.key;
      queue.leaves(event, path);
      nodes.erase(node);
    } else if (verb == "closeSession") {
      queue.leaves_all(event);
    }
  }
  return log;
}

}  // namespace lockstep
