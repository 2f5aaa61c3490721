#include "formats/protocols/worker_protocol.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <utility>

#include "core/scenario.hpp"

namespace lockstep::protocols {
namespace {

using Json = nlohmann::json;
using MessageKind = ProtocolMessage::Kind;

constexpr double longest_seconds = 1e8;  // three years

/// stderr is not buffered, so a copy there follows its original at once. stdout may be buffered,
/// so a copy there can come at any later time.
constexpr Duration longest_echo_delay = 100ms;

/// In the order of ProtocolMessage::Kind.
constexpr std::string_view message_keys[] = {"wants", "holds",  "releases", "released",
                                             "lost",  "failed", "unsure"};

struct Braces {
  std::size_t begin = 0;
  std::size_t size = 0;
};

/// The outermost pairs of braces in a line, except those in the arguments of a function call. A
/// call such as `print(json.dumps({"holds": "job"}))` is source code that an error report quotes.
std::vector<Braces> objects_in(const std::string& line) {
  std::vector<Braces> objects;
  std::size_t begin = 0;
  int depth = 0;
  int calls = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (quoted) {
      if (c == '\\') ++i;
      quoted = c != '"';
    } else if (c == '{') {
      if (depth++ == 0) begin = i;
    } else if (depth > 0) {
      quoted = c == '"';
      if (c == '}' && --depth == 0 && calls == 0) objects.push_back({begin, i + 1 - begin});
    } else if (c == '(') {
      const bool after_name = i > 0 && std::isalpha(static_cast<unsigned char>(line[i - 1])) != 0;
      if (calls > 0 || after_name) ++calls;
    } else if (c == ')' && calls > 0) {
      --calls;
    }
  }
  return objects;
}

bool is_quote(char c) {
  return c == '\'' || c == '"' || c == '`';
}

/// Returns what is wrong with the optional fields of `holds`, or nothing.
std::string read_hold_fields(const Json& object, ProtocolMessage& message) {
  if (const auto at = object.find("token"); at != object.end()) {
    if (!at->is_number_unsigned()) return "\"token\" must be a non-negative integer";
    message.token = at->get<std::uint64_t>();
  }
  if (const auto at = object.find("for"); at != object.end()) {
    if (!at->is_number() || at->get<double>() < 0) return "\"for\" must be a number of seconds";
    message.lasts = Duration(std::llround(std::min(at->get<double>(), longest_seconds) * 1e9));
  }
  if (const auto at = object.find("permits"); at != object.end()) {
    if (!at->is_number_unsigned() || *at < 1 || *at > most_permits)
      return "\"permits\" must be an integer from 1 to " + std::to_string(most_permits);
    message.permits = at->get<std::int64_t>();
  }
  if (!object.value("shared", Json(false)).is_boolean()) return "\"shared\" must be true or false";
  if (message.is_shared && message.permits > 1) return "a permit cannot be \"shared\"";
  return {};
}

std::optional<ProtocolMessage> message_in(const Json& object) {
  if (!object.is_object()) return std::nullopt;
  for (std::size_t i = 0; i < std::size(message_keys); ++i) {
    const auto lock = object.find(message_keys[i]);
    if (lock == object.end() || !lock->is_string()) continue;
    ProtocolMessage message{.kind = static_cast<MessageKind>(i), .lock = lock->get<std::string>()};
    if (const auto at = object.find("holder"); at != object.end() && !at->is_null()) {
      message.holder = at->is_string() ? at->get<std::string>() : at->dump();
    }
    message.is_shared = object.value("shared", Json()) == Json(true);
    if (message.kind == MessageKind::holds) message.error = read_hold_fields(object, message);
    return message;
  }
  return std::nullopt;
}

}  // namespace

std::vector<ProtocolMessage> ProtocolReader::read(const OutputLine& line) {
  std::vector<ProtocolMessage> messages;
  if (is_quoted_source(line)) return messages;
  for (const auto [begin, size] : objects_in(line.text)) {
    // Error messages quote commands and values.
    if (line.on_stderr && begin > 0 && is_quote(line.text[begin - 1])) continue;
    const std::string text = line.text.substr(begin, size);
    const Json object = Json::parse(text, nullptr, false);
    std::optional<ProtocolMessage> message = message_in(object);
    if (!message) continue;
    const bool begins = message->kind == MessageKind::wants || message->kind == MessageKind::holds;
    if (begins) locks_.insert(message->lock);
    // JSON logs have keys such as "failed" and "lost" for their own purposes.
    const bool has_other_keys = object.size() > 1 + object.count("holder");
    if (has_other_keys && !locks_.contains(message->lock)) continue;
    if (is_echo(object.dump(), line)) continue;
    if (!message->error.empty()) message->error.insert(0, text + ": ");
    messages.push_back(std::move(*message));
  }
  return messages;
}

/// Python and Node.js print the source line below its file name, and `sh -x` prints each command.
bool ProtocolReader::is_quoted_source(const OutputLine& line) {
  const std::string& text = line.text;
  Expect& expect = expect_.at(line.on_stderr ? 1 : 0);
  const Expect expected = std::exchange(expect, Expect::anything);
  const bool indented = text.find_first_not_of(" |") >= 4;
  const bool python_source = expected == Expect::python_source && indented;
  const std::size_t file = text.find("File \"");
  const std::size_t last_word = text.find_last_not_of("0123456789");
  if (python_source || (file != text.npos && text.find("\", line ", file) != text.npos)) {
    expect = Expect::python_source;
  } else if ((text.starts_with('/') || text.starts_with("file://")) && text[last_word] == ':' &&
             last_word + 1 < text.size()) {
    expect = Expect::node_source;
  }
  const std::size_t command = text.find_first_not_of('+');
  const bool shell_trace = command > 0 && command != text.npos && text[command] == ' ';
  return python_source || expected == Expect::node_source || shell_trace;
}

bool ProtocolReader::is_echo(const std::string& object, const OutputLine& line) {
  auto& originals = unrepeated_.at(line.on_stderr ? 0 : 1);
  if (const auto found = originals.find(object); found != originals.end()) {
    std::deque<WorldTime>& times = found->second;
    while (line.on_stderr && !times.empty() &&
           line.at - std::max(times.front(), line.resumed_at) > longest_echo_delay) {
      times.pop_front();
    }
    if (!times.empty()) {
      times.pop_front();
      return true;
    }
  }
  unrepeated_.at(line.on_stderr ? 1 : 0)[object].push_back(line.at);
  return false;
}

bool resembles(const std::string& line, ProtocolMessage::Kind kind) {
  const std::string_view key = message_keys[static_cast<std::size_t>(kind)];
  const std::size_t at = line.find(key, line.find('{'));
  if (at == line.npos) return false;
  const std::size_t colon = line.find_first_not_of("\\'\"", at + key.size());
  if (colon == line.npos || (line[colon] != ':' && line[colon] != '=')) return false;
  const std::size_t value = line.find_first_not_of(":=> \\", colon);
  return value != line.npos && is_quote(line[value]);
}

}  // namespace lockstep::protocols
