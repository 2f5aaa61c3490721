#include "backends/redis/as_typed.hpp"

#include <algorithm>

#include "backends/redis/reply.hpp"
#include "backends/redis/resp_reader.hpp"
#include "backends/redis/text.hpp"
#include "core/cut.hpp"

namespace lockstep::redis {
namespace {

constexpr std::size_t max_word_length = 80;  // truncates scripts, but not lock values
constexpr int max_depth = 8;                 // the maximum nesting of arrays

/// Collapses each run of white space to one space, and quotes a word that is empty or has any.
std::string format_for_display(const std::string& word) {
  std::string text;
  bool is_plain = !word.empty();
  for (const char c : word) {
    const bool blank = c == ' ' || (c >= '\t' && c <= '\r');
    is_plain &= !blank;
    if (!blank || (!text.empty() && text.back() != ' ')) text += blank ? ' ' : c;
  }
  text = cut(text, max_word_length);
  return is_plain ? text : '"' + text + '"';
}

/// Returns the index of the first word to redact: AUTH [user] password, HELLO 3 AUTH user password,
/// CONFIG SET requirepass password.
std::size_t first_secret(const Words& command) {
  if (command.empty() || equal_ignoring_case(command[0], "auth")) return 1;
  const bool is_config = equal_ignoring_case(command[0], "config");
  if (!is_config && !equal_ignoring_case(command[0], "hello")) return command.size();
  const auto auth = std::find_if(command.begin(), command.end(), [=](const std::string& word) {
    return equal_ignoring_case(word, is_config ? "requirepass" : "auth");
  });
  return static_cast<std::size_t>(auth - command.begin()) + 1;
}

std::optional<Reply> parse_reply(RespReader& reader, int depth = 0) {
  const auto head = reader.line();
  if (!head || head->empty() || depth > max_depth) return std::nullopt;
  const std::string rest = head->substr(1);
  const char kind = head->front();
  const bool sized = std::string_view("$*").find(kind) != std::string_view::npos;
  if (kind == '_' || (sized && rest == "-1")) return Reply::nil();
  if (kind == '+' || kind == ',' || kind == '#' || kind == '(') return Reply::status(rest);
  if (kind == '-') return Reply::error(rest);
  if (kind == ':') {
    const auto number = parse_integer(rest);
    return number ? std::optional(Reply::integer(*number)) : std::nullopt;
  }
  std::size_t size = RespReader::number_in(*head);
  if (kind == '$' || kind == '=') {
    auto text = reader.text_of(size);
    return text ? std::optional(Reply::bulk(std::move(*text))) : std::nullopt;
  }
  if (std::string_view("*%~>").find(kind) == std::string_view::npos) return std::nullopt;
  if (kind == '%') size *= 2;
  std::vector<Reply> elements;
  for (; size > 0; --size) {
    auto element = parse_reply(reader, depth + 1);
    if (!element) return std::nullopt;
    elements.push_back(std::move(*element));
  }
  return Reply::array(std::move(elements));
}

bool is_command(const Reply& reply) {
  return reply.kind == Reply::Kind::array && !reply.elements.empty() &&
         std::all_of(reply.elements.begin(), reply.elements.end(),
                     [](const Reply& element) { return element.kind == Reply::Kind::bulk; });
}

std::string format_for_display(const Reply& reply) {
  if (!is_command(reply)) return describe(reply);
  Words words;
  for (const Reply& element : reply.elements) words.push_back(element.text);
  return as_typed(words);
}

}  // namespace

std::string as_typed(const Words& command) {
  const std::size_t secret = first_secret(command);
  std::string line;
  for (std::size_t i = 0; i < command.size(); ++i) {
    if (i > 0) line += ' ';
    line += i < secret ? format_for_display(command[i]) : "(redacted)";
  }
  return line;
}

std::optional<std::string> as_typed(std::string_view bytes) {
  RespReader reader(bytes);
  std::string all;
  while (!reader.is_done()) {
    const auto reply = parse_reply(reader);
    if (!reply) return std::nullopt;
    all += (all.empty() ? "" : "; ") + format_for_display(*reply);
  }
  return all.empty() ? std::nullopt : std::optional(all);
}

}  // namespace lockstep::redis
