// Reads ZooKeeper's transaction log as printed by zkTxnLogToolkit.sh. In the lock recipe, each
// client creates a sequential ephemeral node, and the lowest node holds the lock
// (zookeeper.apache.org/doc/current/recipes.html#sc_recipes_Locks).
#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <map>

#include "formats/logs/log_kinds.hpp"
#include "formats/logs/servers/lock_queue.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

/// Returns the text between `word` and the next space.
std::string_view word_after(std::string_view line, std::string_view word) {
  const std::size_t at = line.find(word);
  if (at == std::string_view::npos) return {};
  line.remove_prefix(at + word.size());
  return line.substr(0, line.find(' '));
}

/// Returns the path in `'/locks/orders/_c_1-lock-0000000001,#776f...`.
std::string_view parse_node_path(std::string_view text) {
  if (text.starts_with('\'')) text.remove_prefix(1);
  return text.substr(0, text.find_first_of(",' "));
}

/// A node that ends in ten digits is queued for its parent's lock. Any other node is itself a lock.
std::string lock_of_node(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  const bool numbered =
      path.size() > 10 &&
      path.substr(path.size() - 10).find_first_not_of("0123456789") == std::string_view::npos;
  return std::string(numbered && slash != std::string_view::npos ? path.substr(0, slash) : path);
}

constexpr std::size_t max_name_size = 60;

bool is_visible_ascii(char c) {
  return c > ' ' && c <= '~';
}

/// Older versions end an ephemeral create with ",T,17". Newer versions break the line inside the
/// ACL list and continue with "],true,17" (TxnLogToolkit.getFormattedTxnStr).
bool is_ephemeral(std::string_view create, TextLines following) {
  if (create.find(",T,") != std::string_view::npos || create.ends_with(",T")) return true;
  if (create.find("],true,") != std::string_view::npos) return true;
  for (auto line = following.next(); line && line->text.find(" zxid ") == std::string_view::npos;
       line = following.next()) {
    if (line->text.starts_with("],")) return line->text.starts_with("],true");
  }
  return false;
}

/// Returns the node's data (worker-a or #776f726b65722d61) if it looks like a name, or else "".
std::string name_in_node_data(std::string_view text) {
  const std::size_t hex_marker = text.find(",#");
  if (hex_marker == std::string_view::npos) {
    const std::string_view data = text.substr(std::min(text.find(','), text.size() - 1) + 1);
    const std::string_view name = data.substr(0, data.find(",["));
    const bool plain = name.size() < data.size() && std::ranges::all_of(name, is_visible_ascii);
    return plain && name.size() <= max_name_size ? std::string(name) : std::string();
  }
  const std::string_view digits = text.substr(
      hex_marker + 2, text.find_first_not_of("0123456789abcdef", hex_marker + 2) - hex_marker - 2);
  std::string name;
  const auto nibble = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2) {
    name += static_cast<char>(nibble(digits[i]) * 16 + nibble(digits[i + 1]));
    if (!is_visible_ascii(name.back()) || name.size() > max_name_size) return {};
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
  std::map<std::string, std::string, std::less<>> names;  // by session ID
  std::map<std::string, LockEvent, std::less<>> nodes;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    const std::string session(word_after(line->text, "session "));
    const std::size_t zxid = line->text.find(" zxid ");
    if (session.empty() || zxid == std::string_view::npos) continue;
    std::string_view rest = line->text.substr(zxid + 6);
    rest.remove_prefix(std::min(rest.find(' '), rest.size() - 1) + 1);
    const std::string_view verb = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(verb.size() + 1, rest.size()));
    LockEvent event{.at = line->at};
    if (const std::optional<Timestamp> time = parse_timestamp(line->text)) {
      event.time = WorldTime(Duration(time->ns));
      log.utc_offset_minutes = time->utc_offset_minutes.value_or(0);
    }
    const auto named = names.find(session);
    event.who = named == names.end() ? session : named->second;
    const std::string path(parse_node_path(rest));
    if (verb.starts_with("create") && verb != "createSession") {
      const bool is_read_lock = path.find("__READ__") != std::string::npos ||
                                path.find("/read-") != std::string::npos ||
                                path.find("__rlock__") != std::string::npos;
      if (path.empty() || is_read_lock || !is_ephemeral(rest, lines)) continue;
      if (const std::string name = name_in_node_data(rest); named == names.end() && !name.empty()) {
        event.who = names.emplace(session, fmt::format("{} ({})", name, session)).first->second;
      }
      event.key = lock_of_node(path);
      nodes.insert_or_assign(path, event);
      queue.enqueue(std::move(event), path);
    } else if (verb == "delete" || verb == "deleteContainer") {
      const auto node = nodes.find(path);
      if (node == nodes.end()) continue;
      event.who = node->second.who;
      event.key = node->second.key;
      queue.remove(event, path);
      nodes.erase(node);
    } else if (verb == "closeSession") {
      queue.remove_all(event);
    }
  }
  return log;
}

}  // namespace lockstep
