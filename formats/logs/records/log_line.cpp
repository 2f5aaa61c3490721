// A prefix is parsed from left to right: the timestamp, and then the logger's part.
#include "formats/logs/records/log_line.hpp"

#include <algorithm>
#include <array>

#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/records/json_record.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/logs/records/wrappers.hpp"
#include "formats/logs/rotated_logs.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_prefix_bytes = 200;  // where to look for the timestamp

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_level(std::string_view word) {
  constexpr std::array<std::string_view, 12> levels = {"TRACE",  "DEBUG", "INFO",     "WARN",
                                                       "ERROR",  "FATAL", "CRITICAL", "WARNING",
                                                       "NOTICE", "INF",   "DBG",      "LOG"};
  // "error-1" and "log2" are hosts, but logrus writes "INFO[0002]".
  if (has_digit(word) && word.find_first_of("[<:/|") == std::string_view::npos) return false;
  std::string upper;
  for (const char c : word.substr(0, 10)) {
    if (c >= 'a' && c <= 'z') upper += static_cast<char>(c - 'a' + 'A');
    if (c >= 'A' && c <= 'Z') upper += c;
  }
  return std::ranges::find(levels, upper) != levels.end();
}

/// Whether a time without a date is a duration, or part of one: "03:02.118", "+05:17:02" or
/// "uptime=05:17:02".
bool is_duration_at(std::string_view line, std::size_t at, const Timestamp& time) {
  if (time.open.day != DateParts::none) return false;
  const std::string_view before = line.substr(0, at);
  const std::string_view after = line.substr(at + time.length);
  if (before.ends_with('=')) {
    const std::string_view label = before.substr(before.find_last_of(" \t[(,") + 1);
    RecordFields fields;
    fields.take(label.substr(0, label.size() - 1), line.substr(at, time.length));
    if (!fields.record().time) return true;
  }
  const bool has_seconds = time.length > std::string_view("10:15").size();
  const bool continues_number = at > 1 && before.back() == ':' && is_digit(before[at - 2]);
  const bool has_fraction = after.size() > 1 && after[0] == '.' && is_digit(after[1]);
  return !has_seconds && (continues_number || has_fraction);
}

class PrefixParser {
 public:
  PrefixParser(std::string_view line, LogRecord& record) : line_(line), record_(record) {}

  void read() {
    read_timestamp();
    while (read_prefix_field()) {
    }
    record_.text = line_.substr(std::min(pos_, line_.size()));
    while (record_.text.ends_with('|')) record_.text.pop_back();  // an empty exception field
    read_trailing_logger();
  }

 private:
  /// structlog pads the message and puts the logger after it: "lock_acquired    [app.locks] a=1".
  void read_trailing_logger() {
    const std::size_t open = record_.text.find("  [");
    if (open == std::string::npos) return;
    const std::size_t close =
        record_.text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_.", open + 3);
    if (close == std::string::npos || record_.text[close] != ']') return;
    if (record_.text.find('=', close) >= record_.text.find(' ', close + 2)) return;
    record_.logger = record_.text.substr(open + 3, close - open - 3);
    record_.text.erase(open, close + 1 - open);
  }

  void skip_whitespace() {
    while (pos_ < line_.size() && (line_[pos_] == ' ' || line_[pos_] == '\t')) ++pos_;
  }
  std::string_view word_at(std::size_t from) const {
    from = std::min(line_.find_first_not_of(" \t", from), line_.size());
    return line_.substr(from, line_.find_first_of(" \t", from) - from);
  }

  void read_timestamp() {
    std::size_t end = std::min(line_.size(), pos_ + max_prefix_bytes);
    // winston puts the time in the fields after the message: info: Lock acquired {"timestamp":
    const std::string_view message = line_.substr(0, line_.substr(0, end).find(" {\""));
    if (std::ranges::count(message, ' ') >= 2) end = std::min(end, message.size());
    for (std::size_t i = pos_; i < end; ++i) {
      const bool begins = i == pos_ || std::string_view(" \t[(<\"'=>:").find(line_[i - 1]) !=
                                           std::string_view::npos;
      if (!begins || line_[i] == ' ') continue;
      const std::optional<Timestamp> clock = parse_timestamp(line_.substr(i));
      if (!clock) continue;
      if (is_duration_at(line_, i, *clock)) {
        i += clock->length;
        // A leading duration belongs to the prefix, and is not a name in the message.
        if (line_.substr(0, i - clock->length).find(' ') == std::string_view::npos)
          pos_ = std::min(line_.find(' ', i), line_.size());
        continue;
      }
      if (parse_lock_act(line_.substr(0, i))) return;  // "locked orders until 10:25"
      const std::string_view before = word_at(pos_);
      if (i > pos_ && record_.host.empty() && line_[i - 1] == ' ' && !is_level(before) &&
          pos_ + before.size() + 1 == i && before.find_first_of("<[(") == std::string_view::npos) {
        record_.host = before;
      }
      const std::size_t open = line_.find('[');  // "INFO  [main] TIME"
      if (const std::size_t close = line_.find(']', open); close < i) {
        const std::string_view inside = line_.substr(open + 1, close - open - 1);
        if (!is_level(inside)) record_.who = inside;
      }
      record_.time = clock;
      pos_ = i + clock->length;
      while (pos_ < line_.size() &&
             std::string_view("])\"'>,").find(line_[pos_]) != std::string_view::npos) {
        ++pos_;
      }
      read_syslog_host(line_.substr(i));
      return;
    }
  }

  /// Reads a host name between the time and the program or level: "api-1 worker[99]: ...".
  void read_syslog_host(std::string_view from_time) {
    skip_whitespace();
    const std::string_view host = word_at(pos_);
    const std::string_view next = word_at(pos_ + host.size());
    if (host.empty() || next.empty() || !record_.host.empty()) return;
    if (host.find_first_of("[](){}=:,\"'|") != std::string_view::npos) return;
    if (std::ranges::all_of(host, [](char c) { return is_digit(c) || c == '-'; })) return;
    const bool program =  // "order 17:" is not a program
        next.ends_with(':') && next.find_first_not_of("0123456789:") != std::string_view::npos;
    const bool rfc5424 = line_.starts_with('<');
    const bool rfc3164 = from_time[0] >= 'A' && from_time[0] <= 'Z' && program;
    // Where the layout requires a host, a word such as "error" is the host and not the level.
    const bool is_lower_case = host[0] >= 'a';
    const bool level_follows = is_level(next) && next.back() <= 'Z';
    if (is_level(host) && !(is_lower_case && (rfc3164 || rfc5424 || level_follows))) return;
    if (!rfc3164 && !program && !rfc5424 && !is_level(next)) return;
    record_.host = host;
    pos_ += host.size();
  }

  /// "api-1:" and ":worker-2:" name the writer, and "billing.Locks:" names the logger.
  void set_thread_or_logger(std::string_view name) {
    const bool is_instance = name.find_first_of("0123456789-") != std::string_view::npos &&
                             name.find('.') >= name.find('[');  // Heroku's app[worker.2]
    if (!is_instance) {
      record_.logger = name;
    } else if (record_.who.empty()) {
      record_.who = name;
      if (name.ends_with(']')) record_.process = name;
    }
  }

  /// Reads one field of NLog's |INFO|Jobs.Worker|message|. Returns false at the message.
  bool read_bar_field() {
    const std::size_t end = line_.find('|', pos_ + 1);
    const std::string_view part = line_.substr(pos_ + 1, end - pos_ - 1);
    const bool last = end == std::string_view::npos || part.find(' ') != std::string_view::npos ||
                      parse_lock_act(part).has_value();
    if (last) {
      ++pos_;
      return false;
    }
    const bool number = std::ranges::all_of(part, is_digit);
    if (!part.empty() && !number && !is_level(part)) set_thread_or_logger(part);
    pos_ = end;
    return true;
  }

  /// Reads a process or thread ID: Ruby's "#4120]" or glog's "4120 locks.cc:70]". Ignores 1,
  /// because that is the process ID in every container.
  void read_process_id(std::string_view word, std::string_view next) {
    std::string_view number = word;
    if (word.starts_with('#') && word.ends_with(']')) {
      number = word.substr(1, word.size() - 2);
    } else if (!next.ends_with(']') || next.find(':') == std::string_view::npos) {
      return;
    }
    const bool is_useful = !number.empty() && number != "1" && record_.who.empty();
    if (is_useful && std::ranges::all_of(number, is_digit)) record_.process = record_.who = number;
  }

  /// Reads one level, thread, process, logger or source location. Returns false at the message.
  bool read_prefix_field() {
    skip_whitespace();
    if (pos_ >= line_.size() || line_[pos_] == '{') return false;
    if (line_[pos_] == ':') {  // Python's level:name:message
      const std::size_t end = line_.find(':', pos_ + 1);
      const std::string_view name = line_.substr(pos_ + 1, end - pos_ - 1);
      const bool whole = end != std::string_view::npos && name.find(' ') == std::string_view::npos;
      if (whole) set_thread_or_logger(name);
      pos_ = whole ? end : pos_ + 1;
      return true;
    }
    if (line_[pos_] == '[') {
      const std::size_t end = line_.find(']', pos_);
      if (end == std::string_view::npos) return false;
      std::string_view inside = line_.substr(pos_ + 1, end - pos_ - 1);
      inside = inside.substr(std::min(inside.find_first_not_of(' '), inside.size()));
      inside = inside.substr(0, inside.find_last_not_of(' ') + 1);
      // TiDB's unified log format has the message in brackets too.
      if (inside.starts_with('"') || parse_lock_act(inside) || inside == "LOCK") return false;
      const bool is_location =
          inside.find(".go:") != inside.npos || inside.find(".rs:") != inside.npos;
      if (!inside.empty() && !is_level(inside) && !is_location) record_.who = inside;
      pos_ = end + 1;
      return true;
    }
    if (line_[pos_] == '|' && pos_ + 1 < line_.size() && line_[pos_ + 1] != ' ')
      return read_bar_field();
    const std::string_view word = word_at(pos_);
    const std::string_view next = word_at(pos_ + word.size());
    const std::size_t colon = word.find(':');
    if (colon < word.size() - 1 && is_level(word.substr(0, colon)) && word[0] < 'a') {
      pos_ += colon;  // INFO:jobs.lock:acquired ...
      return true;
    }
    const bool is_message =
        word.ends_with(':') && word != "lock:" && word != "LOCK:" && parse_lock_act(word);
    if (is_message) return false;  // "acquired: orders"
    const bool number = std::ranges::all_of(word, is_digit);
    const bool separator = word.find_first_not_of("-:|") == std::string_view::npos;
    const bool named = !separator && (next == ":" || next == "-" || next == "--" || next == "|");
    const bool is_location = word.ends_with(']') || (word.ends_with(':') && !next.empty());
    const bool stream =
        word == "stdout" || word == "stderr" || (word == "F" && next.starts_with('{'));
    const bool level = is_level(word) && word != "error";  // "error retrieving lock orders"
    const bool is_class = std::ranges::count(word, '.') > 1 && word.rfind('.') + 1 < word.size() &&
                          word[word.rfind('.') + 1] >= 'A' && word[word.rfind('.') + 1] <= 'Z' &&
                          record_.logger.empty() && !next.empty();
    if (!number && !separator && !named && !is_location && !stream && !level && !is_class)
      return false;
    if (is_class) record_.logger = word;
    read_process_id(word, next);
    if (number && record_.process.empty()) record_.process = word;
    if (named) set_thread_or_logger(word);
    const std::size_t slash = word.find('/');  // Celery's INFO/ForkPoolWorker-1]
    if (word.ends_with(']') && slash != std::string_view::npos && is_level(word.substr(0, slash))) {
      record_.who = word.substr(slash + 1, word.size() - slash - 2);
    }
    if (word.ends_with(':') && word.size() > 1)
      set_thread_or_logger(word.substr(0, word.size() - 1));
    pos_ += word.size();
    return true;
  }

  std::string_view line_;
  LogRecord& record_;
  std::size_t pos_ = 0;
};

/// Parses name=value pairs, with or without quotes. The line needs a time and at least three pairs,
/// unless it is `nested` in a record that has the time. If the line is nested or starts with a
/// timestamp, one of the pairs must be the message.
std::optional<LogRecord> parse_logfmt(std::string_view line, bool nested = false) {
  RecordFields fields;
  std::size_t pairs = 0;
  const std::optional<Timestamp> clock = parse_timestamp(line);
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
  if (nested && fields.record().text.empty()) return std::nullopt;
  if (!nested && (pairs < 3 || !fields.record().time)) return std::nullopt;
  if (!fields.has_message_or_lock()) return std::nullopt;
  return std::move(fields.record());
}

/// Monolog, zap and others append an entry's fields to the message as JSON.
void take_trailing_json(LogRecord& record) {
  const std::size_t open = record.text.find("{\"");
  if (open == std::string::npos || open == 0) return;
  const std::size_t close = record.text.rfind('}');
  const bool last = close != std::string::npos && close > open &&
                    record.text.find_first_not_of(" []\t\r", close + 1) == std::string::npos;
  if (!last) return;
  const std::string objects = record.text.substr(open, close + 1 - open);
  record.text.resize(record.text.find_last_not_of(" \t", open - 1) + 1);
  // Monolog writes two objects: "context" and "extra".
  for (std::size_t at = 0; at < objects.size();) {
    const std::size_t next = std::min(objects.find("} {\"", at), objects.size() - 1);
    add_json_fields(std::string_view(objects).substr(at, next + 1 - at), record);
    at = next + 2;
  }
}

/// Detects klog's structured lines: "Successfully acquired lease" lock="ops/ctl". A quoted lock
/// name differs in that words follow it, not fields.
bool is_quoted_message(std::string_view text) {
  const std::size_t end = text.find('"', 1);
  if (end == std::string_view::npos) return false;
  return end + 1 == text.size() || text.find('=', end) < text.find(' ', end + 2);
}

/// Fills the gaps in `outer` from `inner`. The inner thread wins over an outer stream name.
LogRecord merge_records(LogRecord outer, LogRecord inner) {
  add_wrapper_time(inner, outer.time);
  outer.time = inner.time;
  outer.wrapper_time = inner.wrapper_time;
  if (!inner.process.empty()) outer.process = std::move(inner.process);
  outer.names_lock = outer.names_lock || inner.names_lock;
  if (outer.host.empty()) outer.host = std::move(inner.host);
  if (!inner.who.empty() && !outer.is_owner) {
    outer.who = std::move(inner.who);
    outer.is_owner = inner.is_owner;
  }
  outer.failed = outer.failed || inner.failed;
  if (outer.key.empty()) outer.more_keys = std::move(inner.more_keys);
  if (outer.key.empty()) outer.key = std::move(inner.key);
  if (outer.name.empty()) outer.name = std::move(inner.name);
  if (outer.entity.empty()) outer.entity_field = std::move(inner.entity_field);
  if (outer.entity.empty()) outer.entity = std::move(inner.entity);
  if (outer.logger.empty()) outer.logger = std::move(inner.logger);
  if (outer.token == 0) outer.token = inner.token;
  outer.text = std::move(inner.text);
  return outer;
}

/// Parses a line that has no wrapper.
LogRecord read_own_line(std::string_view line, Place at) {
  if (line.starts_with('{')) {
    if (std::optional<LogRecord> object = read_json_record({line, at})) return std::move(*object);
  }
  if (std::optional<LogRecord> pairs = parse_logfmt(line)) {
    pairs->at = at;
    return std::move(*pairs);
  }
  LogRecord record;
  PrefixParser(line, record).read();
  record.at = at;
  if (record.text.starts_with('"') && is_quoted_message(record.text)) {
    if (std::optional<LogRecord> pairs = parse_logfmt("msg=" + record.text, true)) {
      return merge_records(std::move(record), std::move(*pairs));
    }
  }
  if (!record.text.starts_with('{')) {
    take_trailing_json(record);
    return record;
  }
  std::optional<LogRecord> inside = read_json_record({record.text, at});
  if (!inside) return record;
  add_wrapper_time(*inside, record.time);
  if (inside->host.empty()) inside->host = record.host;
  if (inside->who.empty()) inside->who = record.who;
  return std::move(*inside);
}

}  // namespace

LogRecord read_log_line(std::string_view line, Place at) {
  const UnwrappedLine unwrapped = remove_wrappers(line);
  LogRecord record = read_own_line(unwrapped.line, at);
  if (unwrapped.time && !record.time) {  // the wrapper's time may be the only part of a prefix
    const std::optional<LogRecord> pairs = parse_logfmt(unwrapped.line, true);
    if (pairs) record = merge_records(std::move(record), *pairs);
  }
  add_wrapper_time(record, unwrapped.time);
  if (!unwrapped.host.empty()) record.host = unwrapped.host;
  if (record.host.empty() && !unwrapped.file.empty()) {
    record.host = name_before_rotation(std::string(unwrapped.file));
    record.host_is_file = true;
  }
  if (unwrapped.program.ends_with(']')) record.process = unwrapped.program;
  return record;
}

LogRecord unwrap_message(LogRecord record) {
  const std::string& text = record.text;
  const std::size_t separator = std::min(text.find('='), text.size());
  if (separator < text.find(' ')) {  // level=info msg="acquired lock" lock=orders
    if (std::optional<LogRecord> pairs = parse_logfmt(text, true)) {
      record.line = text;
      return merge_records(std::move(record), std::move(*pairs));
    }
  }
  const std::string_view first = std::string_view(text).substr(0, text.find_first_of(" \t"));
  const bool has_prefix =
      text.starts_with('{') || (text.starts_with('[') && parse_timestamp(text.substr(1))) ||
      (first.size() < text.size() && is_level(first) && first != "error" && first != "Error") ||
      parse_timestamp(text);
  if (!has_prefix) {
    take_trailing_json(record);
    return record;
  }
  LogRecord inner = read_log_line(text, record.at);
  record.line = inner.line.empty() ? text : inner.line;
  return inner.text.empty() ? record : merge_records(std::move(record), std::move(inner));
}

}  // namespace lockstep
