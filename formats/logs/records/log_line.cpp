// From left to right: what shipped the line, its time, and what the logger puts before a message.
#include "formats/logs/records/log_line.hpp"

#include <algorithm>
#include <array>

#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/records/json_record.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/logs/records/user_fields.hpp"

namespace lockstep {
namespace {

constexpr std::size_t longest_head = 200;  // a time stands within the first so many bytes

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_level(std::string_view word) {
  constexpr std::array<std::string_view, 12> levels = {"TRACE",  "DEBUG", "INFO",     "WARN",
                                                       "ERROR",  "FATAL", "CRITICAL", "WARNING",
                                                       "NOTICE", "INF",   "DBG",      "LOG"};
  std::string upper;
  for (const char c : word.substr(0, 10)) {
    if (c >= 'a' && c <= 'z') upper += static_cast<char>(c - 'a' + 'A');
    if (c >= 'A' && c <= 'Z') upper += c;
  }
  return std::find(levels.begin(), levels.end(), upper) != levels.end();
}

class Head {
 public:
  Head(std::string_view line, LogRecord& record) : line_(line), record_(record) {}

  void read() {
    shipper();
    time();
    while (one_more()) {
    }
    record_.text = line_.substr(std::min(at_, line_.size()));
    while (record_.text.ends_with('|')) record_.text.pop_back();  // no exception behind it
    logger_behind();
  }

 private:
  /// structlog pads the message, and has the logger behind it: "lock_acquired    [app.locks] a=1".
  void logger_behind() {
    const std::size_t open = record_.text.find("  [");
    if (open == std::string::npos) return;
    const std::size_t close =
        record_.text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_.", open + 3);
    if (close == std::string::npos || record_.text[close] != ']') return;
    if (record_.text.find('=', close) >= record_.text.find(' ', close + 2)) return;
    record_.logger = record_.text.substr(open + 3, close - open - 3);
    record_.text.erase(open, close + 1 - open);
  }

  void blanks() {
    while (at_ < line_.size() && (line_[at_] == ' ' || line_[at_] == '\t')) ++at_;
  }
  std::string_view word_at(std::size_t from) const {
    from = std::min(line_.find_first_not_of(" \t", from), line_.size());
    return line_.substr(from, line_.find_first_of(" \t", from) - from);
  }

  /// kubectl logs --prefix, docker compose logs.
  void shipper() {
    if (line_.starts_with("[pod/")) {
      const std::size_t end = line_.find(']');
      const std::size_t slash = line_.find('/', 5);
      record_.host = line_.substr(5, std::min(slash, end) - 5);
      at_ = end == std::string_view::npos ? line_.size() : end + 1;
      return;
    }
    const std::string_view first = word_at(0);
    const std::size_t bar = line_.find_first_not_of(" \t", first.size());
    if (!first.empty() && bar != std::string_view::npos && line_.substr(bar).starts_with("| ") &&
        !read_clock(first)) {
      record_.host = first;
      at_ = bar + 2;
    }
  }

  void time() {
    std::size_t end = std::min(line_.size(), at_ + longest_head);
    // winston has the time among the fields behind the message: info: Lock acquired {"timestamp":
    const std::string_view message = line_.substr(0, line_.substr(0, end).find(" {\""));
    if (std::ranges::count(message, ' ') >= 2) end = std::min(end, message.size());
    for (std::size_t i = at_; i < end; ++i) {
      const bool begins =
          i == at_ || std::string_view(" \t[(<\"'=>:").find(line_[i - 1]) != std::string_view::npos;
      if (!begins || line_[i] == ' ') continue;
      const std::optional<ClockText> clock = read_clock(line_.substr(i));
      if (!clock) continue;
      const std::string_view before = word_at(at_);
      if (i > at_ && record_.host.empty() && line_[i - 1] == ' ' && !is_level(before) &&
          at_ + before.size() + 1 == i && before.find_first_of("<[(") == std::string_view::npos) {
        record_.host = before;
      }
      if (i > at_ && record_.host.empty()) pod_before(line_.substr(at_, i - at_));
      record_.time = clock;
      at_ = i + clock->length;
      while (at_ < line_.size() &&
             std::string_view("])\"'>,").find(line_[at_]) != std::string_view::npos) {
        ++at_;
      }
      syslog_host(line_.substr(i));
      return;
    }
  }

  /// stern's "pod container", in front of the line.
  void pod_before(std::string_view text) {
    const std::size_t end = text.find(' ');
    const std::string_view pod = text.substr(0, end);
    const std::string_view rest = text.substr(std::min(end, text.size() - 1) + 1);
    const bool two = rest.find(' ') + 1 == rest.size() && rest.size() > 1;
    const bool plain = text.find_first_of("<[(=:,\"'") == std::string_view::npos;
    if (two && plain && pod.find('-') != std::string_view::npos) record_.host = pod;
  }

  /// Behind the time, and before the program or the level: "api-1 worker[99]: ...".
  void syslog_host(std::string_view from_time) {
    blanks();
    const std::string_view host = word_at(at_);
    const std::string_view next = word_at(at_ + host.size());
    if (host.empty() || is_level(host) || next.empty() || !record_.host.empty()) return;
    if (host.find_first_of("[](){}=:,\"'|") != std::string_view::npos) return;
    if (std::all_of(host.begin(), host.end(), [](char c) { return is_digit(c) || c == '-'; }))
      return;
    const bool program =  // "order 17:" is none
        next.ends_with(':') && next.find_first_not_of("0123456789:") != std::string_view::npos;
    const bool numbered = line_.starts_with('<');  // RFC 5424
    const bool old = from_time[0] >= 'A' && from_time[0] <= 'Z' && program;
    if (!old && !program && !numbered && !is_level(next)) return;
    record_.host = host;
    at_ += host.size();
  }

  /// "api-1:" and ":worker-2:" name who wrote, "billing.Locks:" the logger.
  void named_before_colon(std::string_view name) {
    const bool one_of_many = name.find_first_of("0123456789-") != std::string_view::npos &&
                             name.find('.') >= name.find('[');  // Heroku's app[worker.2]
    if (!one_of_many) {
      record_.logger = name;
    } else if (record_.who.empty()) {
      record_.who = name;
    }
  }

  /// NLog's |INFO|Jobs.Worker|message|; false where the message begins.
  bool between_bars() {
    const std::size_t end = line_.find('|', at_ + 1);
    const std::string_view part = line_.substr(at_ + 1, end - at_ - 1);
    const bool last = end == std::string_view::npos || part.find(' ') != std::string_view::npos ||
                      lock_act_named(part).has_value();
    if (last) {
      ++at_;
      return false;
    }
    const bool number = std::all_of(part.begin(), part.end(), is_digit);
    if (!part.empty() && !number && !is_level(part)) named_before_colon(part);
    at_ = end;
    return true;
  }

  /// Ruby's "#4120]" behind the time, and glog's "4120 locks.cc:70]": the process or the thread. In
  /// a container it is 1 everywhere.
  void process(std::string_view word, std::string_view next) {
    std::string_view number = word;
    if (word.starts_with('#') && word.ends_with(']')) {
      number = word.substr(1, word.size() - 2);
    } else if (!next.ends_with(']') || next.find(':') == std::string_view::npos) {
      return;
    }
    const bool counts = !number.empty() && number != "1" && record_.who.empty();
    if (counts && std::all_of(number.begin(), number.end(), is_digit)) record_.who = number;
  }

  /// Levels, threads, processes, loggers, places in the source; false where the message begins.
  bool one_more() {
    blanks();
    if (at_ >= line_.size() || line_[at_] == '{') return false;
    if (line_[at_] == ':') {  // Python's level:name:message
      const std::size_t end = line_.find(':', at_ + 1);
      const std::string_view name = line_.substr(at_ + 1, end - at_ - 1);
      const bool whole = end != std::string_view::npos && name.find(' ') == std::string_view::npos;
      if (whole) named_before_colon(name);
      at_ = whole ? end : at_ + 1;
      return true;
    }
    if (line_[at_] == '[') {
      const std::size_t end = line_.find(']', at_);
      if (end == std::string_view::npos) return false;
      std::string_view inside = line_.substr(at_ + 1, end - at_ - 1);
      inside = inside.substr(std::min(inside.find_first_not_of(' '), inside.size()));
      inside = inside.substr(0, inside.find_last_not_of(' ') + 1);
      if (lock_act_named(inside) || inside == "LOCK") return false;  // it is the message
      if (!inside.empty() && !is_level(inside)) record_.who = inside;
      at_ = end + 1;
      return true;
    }
    if (line_[at_] == '|' && at_ + 1 < line_.size() && line_[at_ + 1] != ' ') return between_bars();
    const std::string_view word = word_at(at_);
    const std::string_view next = word_at(at_ + word.size());
    const std::size_t colon = word.find(':');
    if (colon < word.size() - 1 && is_level(word.substr(0, colon)) && word[0] < 'a') {
      at_ += colon;  // INFO:jobs.lock:acquired ...
      return true;
    }
    const bool tells =
        word.ends_with(':') && word != "lock:" && word != "LOCK:" && lock_act_named(word);
    if (tells) return false;  // "acquired: orders"
    const bool number = std::all_of(word.begin(), word.end(), is_digit);
    const bool sign = word.find_first_not_of("-:|") == std::string_view::npos;
    const bool named = !sign && (next == ":" || next == "-" || next == "--" || next == "|");
    const bool place = word.ends_with(']') || (word.ends_with(':') && !next.empty());
    const bool stream =
        word == "stdout" || word == "stderr" || (word == "F" && next.starts_with('{'));
    const bool level = is_level(word) && word != "error";  // "error retrieving lock orders"
    if (!number && !sign && !named && !place && !stream && !level) return false;
    process(word, next);
    if (named) named_before_colon(word);
    const std::size_t slash = word.find('/');  // Celery's INFO/ForkPoolWorker-1]
    if (word.ends_with(']') && slash != std::string_view::npos && is_level(word.substr(0, slash))) {
      record_.who = word.substr(slash + 1, word.size() - slash - 2);
    }
    if (word.ends_with(':') && word.size() > 1) named_before_colon(word.substr(0, word.size() - 1));
    at_ += word.size();
    return true;
  }

  std::string_view line_;
  LogRecord& record_;
  std::size_t at_ = 0;
};

/// name=value, with or without quotes. Nothing where fewer than three stand in the line. A time may
/// stand before them, and then the message is among them. `within`: another record has the time.
std::optional<LogRecord> from_pairs(std::string_view line, bool within = false) {
  RecordFields fields;
  std::size_t pairs = 0;
  const std::optional<ClockText> clock = read_clock(line);
  if (clock) fields.record().time = clock;
  for (std::size_t at = clock ? clock->length : 0; at < line.size();) {
    const std::size_t begin = std::min(line.find_first_not_of(' ', at), line.size());
    at = std::min(line.find_first_of(" =", begin), line.size());
    if (at == line.size() || line[at] != '=' || at == begin) {
      at = std::max(at, begin + 1);
      if (begin < line.size() && (clock || (pairs == 0 && begin == 0))) return std::nullopt;
      continue;
    }
    const std::string_view name = line.substr(begin, at - begin);
    const bool quoted = at + 1 < line.size() && line[at + 1] == '"';
    const std::size_t from = at + (quoted ? 2 : 1);
    const std::size_t end = std::min(line.find(quoted ? '"' : ' ', from), line.size());
    if (from <= end) fields.take(name, line.substr(from, end - from));
    at = end + 1;
    ++pairs;
  }
  if (clock && fields.record().text.empty()) return std::nullopt;
  if (within && fields.record().text.empty()) return std::nullopt;
  if (!within && (pairs < 3 || !fields.record().time)) return std::nullopt;
  if (!fields.tell_something()) return std::nullopt;
  return std::move(fields.record());
}

/// Monolog, zap and others write the fields of an entry behind its message, as JSON.
void take_fields_behind(LogRecord& record) {
  const std::size_t open = record.text.find("{\"");
  if (open == std::string::npos || open == 0) return;
  const std::size_t close = record.text.rfind('}');
  const bool last = close != std::string::npos && close > open &&
                    record.text.find_first_not_of(" []\t\r", close + 1) == std::string::npos;
  if (!last) return;
  const std::string objects = record.text.substr(open, close + 1 - open);
  record.text.resize(record.text.find_last_not_of(" \t", open - 1) + 1);
  for (std::size_t at = 0; at < objects.size();) {  // Monolog has a context and what is extra
    const std::size_t next = std::min(objects.find("} {\"", at), objects.size() - 1);
    add_json_fields(std::string_view(objects).substr(at, next + 1 - at), record);
    at = next + 2;
  }
}

/// klog's structured lines: "Successfully acquired lease" lock="ops/ctl". A name in quotes has
/// words behind it, not fields.
bool is_quoted_message(std::string_view text) {
  const std::size_t end = text.find('"', 1);
  if (end == std::string_view::npos) return false;
  return end + 1 == text.size() || text.find('=', end) < text.find(' ', end + 2);
}

/// What `inner` says and `outer` does not. A thread of the program says more than a stream.
LogRecord joined(LogRecord outer, LogRecord inner) {
  if (!outer.time) outer.time = inner.time;
  if (outer.host.empty()) outer.host = std::move(inner.host);
  if (!inner.who.empty() && !outer.is_owner) {
    outer.who = std::move(inner.who);
    outer.is_owner = inner.is_owner;
  }
  outer.failed = outer.failed || inner.failed;
  if (outer.key.empty()) outer.more_keys = std::move(inner.more_keys);
  if (outer.key.empty()) outer.key = std::move(inner.key);
  if (outer.name.empty()) outer.name = std::move(inner.name);
  if (outer.thing.empty()) outer.kind_of_thing = std::move(inner.kind_of_thing);
  if (outer.thing.empty()) outer.thing = std::move(inner.thing);
  if (outer.logger.empty()) outer.logger = std::move(inner.logger);
  if (outer.token == 0) outer.token = inner.token;
  outer.text = std::move(inner.text);
  return outer;
}

/// Loki's logcli puts the labels of a stream before each line: {app="pay", pod="pay-2"} ...
LogRecord behind_labels(LogRecord record) {
  const std::size_t close = record.text.find("} ");
  const bool labels = close != std::string::npos && (close == 1 || record.text[close - 1] == '"');
  if (!labels || !record.time || record.text.starts_with("{\"")) return record;
  for (const std::string_view name : {"container", "host", "hostname", "instance", "pod"}) {
    const auto value = value_in(std::string_view(record.text).substr(0, close), name);
    if (value) record.host = *value;
  }
  record.text.erase(0, close + 2);
  // Labels come once; line within line without end would use up the stack.
  const bool again = record.text.find("} ") != std::string::npos;
  return again ? record : read_message(std::move(record));
}

}  // namespace

LogRecord read_log_line(std::string_view line, Place at) {
  if (line.starts_with('{')) {
    if (std::optional<LogRecord> object = read_json_record({line, at})) return std::move(*object);
  }
  if (std::optional<LogRecord> pairs = from_pairs(line)) {
    pairs->at = at;
    return std::move(*pairs);
  }
  LogRecord record;
  Head(line, record).read();
  record.at = at;
  if (record.text.starts_with('"') && is_quoted_message(record.text)) {
    if (std::optional<LogRecord> pairs = from_pairs("msg=" + record.text, true)) {
      return joined(std::move(record), std::move(*pairs));
    }
  }
  if (!record.text.starts_with('{')) {
    take_fields_behind(record);
    return record;
  }
  std::optional<LogRecord> inside = read_json_record({record.text, at});
  if (!inside) return behind_labels(std::move(record));
  if (!inside->time) inside->time = record.time;
  if (inside->host.empty()) inside->host = record.host;
  if (inside->who.empty()) inside->who = record.who;
  return std::move(*inside);
}

LogRecord read_message(LogRecord record) {
  const std::string& text = record.text;
  const std::size_t sign = std::min(text.find('='), text.size());
  if (sign < text.find(' ')) {  // level=info msg="acquired lock" lock=orders
    if (std::optional<LogRecord> pairs = from_pairs(text, true)) {
      return joined(std::move(record), std::move(*pairs));
    }
  }
  const std::string_view first = std::string_view(text).substr(0, text.find_first_of(" \t"));
  const bool has_head =
      text.starts_with('{') ||
      (first.size() < text.size() && is_level(first) && first != "error" && first != "Error") ||
      read_clock(text);
  if (!has_head) {
    take_fields_behind(record);
    return record;
  }
  LogRecord inner = read_log_line(text, record.at);
  return inner.text.empty() ? record : joined(std::move(record), std::move(inner));
}

}  // namespace lockstep
