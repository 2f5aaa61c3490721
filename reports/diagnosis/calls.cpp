#include "reports/diagnosis/calls.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <tuple>
#include <utility>

#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

constexpr std::string_view error_prefix = "(error) ";
constexpr std::size_t line_columns = 54;

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

std::string upper_case(std::string text) {
  for (char& c : text) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return text;
}

bool is_control(char c) {
  return static_cast<unsigned char>(c) < ' ';
}

/// Splits at any of `separators` outside double quotes.
std::vector<std::string> split(std::string_view text, std::string_view separators) {
  std::vector<std::string> words(1);
  bool is_quoted = false;
  for (const char c : text) {
    is_quoted = is_quoted != (c == '"');
    if (is_quoted || separators.find(c) == std::string_view::npos) {
      if (c != ' ' || !words.back().empty()) words.back() += c;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

/// Returns the readable part of a message: the first line of HTTP, or in a binary protocol an SQL
/// statement, its result or its error. Returns an empty string if there is none.
std::string readable_part(const std::string& message) {
  if (std::ranges::none_of(message, is_control)) return message;
  const auto text_at = [&](std::size_t at) {
    const auto begin = message.begin() + static_cast<std::ptrdiff_t>(at);
    return std::string(begin, std::find_if(begin, message.end(), is_control));
  };
  const std::string line = text_at(0);
  if (line.starts_with("HTTP/")) return line.substr(line.find(' ') + 1);
  if (const std::size_t version = line.find(" HTTP/"); version != std::string::npos) {
    return line.substr(0, version);
  }
  const std::string upper = upper_case(message);
  const std::size_t detail = message.find(std::string("\0M", 2));  // PostgreSQL's message field
  if (upper.find("SERROR") != std::string::npos && detail != std::string::npos) {
    return std::string(error_prefix) + text_at(detail + 2);
  }
  std::size_t first = std::string::npos;
  for (const std::string_view verb : {"SELECT ", "INSERT ", "UPDATE ", "DELETE "}) {
    first = std::min(first, upper.find(verb));
  }
  return first == std::string::npos ? "" : text_at(first);
}

bool is_setup(const Call& call) {
  const bool selects_database = call.verb() == "SELECT" && call.words.size() == 2 &&
                                call.words[1].find_first_not_of("0123456789") == std::string::npos;
  return selects_database || is_one_of(call.verb(), {"PING", "CLIENT", "HELLO", "AUTH", "INFO",
                                                     "QUIT", "COMMAND", "CLOSE"});
}

/// Appends `call` with its words. Pipelined commands become one call each.
void append_calls(std::vector<Call>& calls, const Call& call) {
  const bool is_file = call.server.empty();
  std::vector<std::string> requests = split(call.request, ";");
  std::vector<std::string> replies = split(call.reply, ";");
  if (requests.size() != replies.size()) {
    requests = {call.request};
    replies = {call.reply};
  }
  for (std::size_t i = 0; i < requests.size(); ++i) {
    Call one = call;
    one.request = requests[i];
    one.reply = replies[i];
    one.words = split(one.request, is_file ? " (),|" : " ");
    if (one.words.empty()) continue;
    one.words.front() = upper_case(one.words.front());
    if (!is_setup(one)) calls.push_back(std::move(one));
  }
}

/// Shortens scripts, hashes and tokens, so that the options after them stay visible.
std::string compact_request(const Call& call, std::size_t room) {
  const bool has_words = !call.server.empty() && !call.request.starts_with('{');
  if (!has_words || columns(call.request) <= room) return shortened(call.request, room);
  std::string text = call.verb();
  for (std::size_t i = 1; i < call.words.size(); ++i) {
    text += " " + shortened(call.words[i], i == 1 && !call.is_script() ? 20 : 8);
  }
  return shortened(text, room);
}

bool looks_like_an_error(const std::string& line) {
  const std::string upper = upper_case(line);
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{"ERR", "EXCEPTION", "FAIL", "CANNOT", "CAN'T"},
      [&](std::string_view word) { return upper.find(word) != std::string::npos; });
}

}  // namespace

std::string Call::key() const {
  const std::size_t place = is_script() ? 3 : 1;
  return place < words.size() ? words[place] : "";
}

bool Call::has_word(std::string_view upper) const {
  return std::ranges::any_of(words,
                             [&](const std::string& word) { return upper_case(word) == upper; });
}

bool Call::is_read() const {
  return is_one_of(
      verb(), {"GET", "MGET", "EXISTS", "HGET", "HGETALL", "HEXISTS", "TTL", "PTTL", "KEYS", "LLEN",
               "SCARD", "ZCARD", "SISMEMBER", "SELECT", "STAT", "LSTAT", "ACCESS"});
}

bool Call::is_script() const {
  return is_one_of(verb(), {"EVAL", "EVALSHA", "FCALL"});
}

bool Call::is_removal() const {
  return is_one_of(verb(), {"DEL", "UNLINK", "GETDEL", "RMDIR", "RENAME"});
}

bool Call::is_conditional() const {
  return is_one_of(verb(), {"SETNX", "HSETNX", "MSETNX", "MKDIR", "LINK", "SYMLINK"}) ||
         (verb() == "SET" && has_word("NX")) || has_word("O_EXCL") || has_word("LOCK_EX") ||
         has_word("F_WRLCK");
}

bool Call::is_error() const {
  return reply.starts_with(server.empty() ? "E" : error_prefix);
}

bool Call::is_negative() const {
  return is_error() || (!server.empty() && is_one_of(reply, {"(nil)", "0", "[]", "SELECT 0"}));
}

std::string Call::error_code() const {
  if (!is_error()) return "";
  const std::string error = server.empty() ? reply : reply.substr(error_prefix.size());
  return error.substr(0, error.find(' '));
}

std::vector<Call> calls_in(const Outcome& outcome) {
  const Trace& trace = outcome.trace;
  const auto is_client = [&](const std::string& node) {
    return std::ranges::count(outcome.record.processes, node) > 0;
  };
  std::vector<Call> whole;
  // A server replies to a client's latest command. An earlier one that is still open is blocking.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::size_t> unanswered;
  for (std::size_t i = 0; i < trace.entries.size(); ++i) {
    const TraceEntry& entry = trace.entries[i];
    const std::string& node = trace.nodes[entry.node];
    const std::string& message = entry.text;  // the bytes of a protocol, not a sentence
    if (entry.kind == TraceKind::disk && is_client(node)) {
      const std::size_t equals = std::min(message.rfind(" = "), message.size());
      whole.push_back({.at = entry.at,
                       .entry = i,
                       .client = node,
                       .request = message.substr(0, equals),
                       .reply = message.substr(std::min(equals + 3, message.size()))});
    }
    const bool is_message = entry.kind == TraceKind::send || entry.kind == TraceKind::receive;
    if (!is_message || node == "resource" || node == "load" || is_client(node)) continue;
    if (is_one_of(message, {"SYN", "SYN-ACK", "FIN", "RST"})) continue;
    const std::pair link(entry.node, entry.peer);
    if (entry.kind == TraceKind::receive && is_client(trace.nodes[entry.peer])) {
      std::string request = readable_part(message);
      if (request.empty()) continue;
      unanswered[link] = whole.size();
      whole.push_back({entry.at, i, trace.nodes[entry.peer], node, std::move(request)});
    } else if (const auto open = unanswered.find(link); open != unanswered.end()) {
      whole[open->second].reply = readable_part(message);
      unanswered.erase(open);
    }
  }
  std::vector<Call> calls;
  for (const Call& call : whole) append_calls(calls, call);
  return calls;
}

StoryStep call_step(const Call& call, Importance importance, std::string mark) {
  constexpr std::size_t least_for_reply = 22;
  const std::size_t room =
      line_columns - (mark.empty() ? 0 : std::min<std::size_t>(mark.size(), 12));
  const std::string reply =
      call.reply.starts_with(error_prefix) ? call.reply.substr(error_prefix.size()) : call.reply;
  std::string text = compact_request(call, room - std::min(columns(reply), least_for_reply) - 5);
  if (!reply.empty()) text += " -> " + shortened(reply, room - columns(text) - 4);
  return {.at = call.at,
          .kind = StepKind::sent,
          .who = call.client,
          .text = std::move(text),
          .mark = std::move(mark),
          .source = {Source::Of::trace, call.entry},
          .importance = importance};
}

RepeatedLine repeated_line(const Outcome& outcome, WorldTime since) {
  const Trace& trace = outcome.trace;
  std::map<std::string, RepeatedLine> lines;
  RepeatedLine best;
  std::tuple<bool, bool, std::size_t> best_rank{};
  for (std::size_t i = 0; i < trace.entries.size(); ++i) {
    const TraceEntry& entry = trace.entries[i];
    std::string output = entry.text;
    const bool is_protocol = entry.kind == TraceKind::step && output.starts_with('{');
    if (entry.at < since || (entry.kind != TraceKind::note && !is_protocol)) continue;
    if (std::ranges::count(outcome.record.processes, trace.nodes[entry.node]) == 0) continue;
    if (is_protocol) output.erase(0, output.find('}') + 1);
    output.erase(0, output.find_first_not_of(' '));
    if (output.empty()) continue;
    RepeatedLine& line = lines.try_emplace(output, RepeatedLine{output, 0, i}).first->second;
    const std::tuple rank(is_protocol, looks_like_an_error(output), ++line.count);
    if (line.count < 2 || rank <= best_rank) continue;
    best = line;
    best_rank = rank;
  }
  return best;
}

}  // namespace lockstep::reports
