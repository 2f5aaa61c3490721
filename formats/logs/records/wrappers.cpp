#include "formats/logs/records/wrappers.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "core/time.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/records/user_fields.hpp"

namespace lockstep {
namespace {

constexpr std::size_t npos = std::string_view::npos;

std::string_view skip_spaces(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(" \t"), text.size()));
}

/// Removes the first word and the spaces after it.
std::string_view pop_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find_first_of(" \t"));
  text = skip_spaces(text.substr(word.size()));
  return word;
}

/// Whether a program's line, and not a message, starts here: it has a time, or it is structured.
bool starts_own_line(std::string_view text) {
  if (text.starts_with("{\"") || text.starts_with("time=") || text.starts_with("ts=")) return true;
  if (text.starts_with("level=")) return true;
  const std::optional<Timestamp> time = parse_timestamp(text.substr(text.starts_with('[') ? 1 : 0));
  return time && time->length >= std::string_view("10:15:02").size();
}

/// app-1/app.log:LINE and app.log.1:17:LINE
void remove_grep(UnwrappedLine& one) {
  const std::size_t colon = one.line.find_first_of(": \"{[");
  if (colon == npos || one.line[colon] != ':') return;
  const std::string_view file = one.line.substr(0, colon);
  const std::string_view name = file.substr(0, file.find_last_not_of("0123456789.-") + 1);
  const auto ends = {".log",   ".txt", ".out",   ".err",     ".json",
                     ".jsonl", ".gz",  "syslog", "/messages"};
  if (std::ranges::none_of(ends, [&](const char* end) { return name.ends_with(end); })) return;
  one.file = file;
  one.line.remove_prefix(colon + 1);
  const std::size_t number = one.line.find_first_not_of("0123456789");
  if (number == 0 || number == npos || one.line[number] != ':') return;
  const std::string_view rest = one.line.substr(number + 1);
  const std::optional<Timestamp> time = parse_timestamp(rest);  // "17:10:15:02" has a line number
  const std::optional<Timestamp> whole = parse_timestamp(one.line);
  if (!whole || (time && number + 1 + time->length > whole->length)) one.line = rest;
}

/// [pod/scheduler-0/app] LINE
void remove_kubectl(UnwrappedLine& one) {
  const std::size_t end = one.line.starts_with("[pod/") ? one.line.find(']') : npos;
  if (end == npos) return;
  one.host = one.line.substr(5, std::min(one.line.find('/', 5), end) - 5);
  one.line = skip_spaces(one.line.substr(end + 1));
}

/// api-1  | LINE, from Docker Compose and Swarm
void remove_compose(UnwrappedLine& one) {
  std::string_view rest = one.line;
  const std::string_view name = pop_word(rest);
  if (name.empty() || !rest.starts_with("| ") || parse_timestamp(name)) return;
  if (is_one_of(name, {"TRACE", "DEBUG", "INFO", "WARN", "WARNING", "ERROR"})) return;
  one.host = name;
  one.line = rest.substr(2);
}

/// pod-1 container LINE
void remove_stern(UnwrappedLine& one) {
  std::string_view rest = one.line;
  const std::string_view pod = pop_word(rest);
  pop_word(rest);
  const std::string_view names = one.line.substr(0, one.line.size() - rest.size());
  if (pod.find('-') == npos || names.find_first_of("<[({=:,\"'") != npos) return;
  if (!one.host.empty() || !starts_own_line(rest) || parse_timestamp(one.line)) return;
  one.host = pod;
  one.line = rest;
}

// The following wrappers start with a time. They get the text after it, and return whether it is
// theirs.

/// TIME stdout F LINE, in the files of containerd and CRI-O
bool remove_cri(UnwrappedLine& one) {
  const bool is_stream = is_one_of(pop_word(one.line), {"stdout", "stderr"});
  return is_stream && is_one_of(pop_word(one.line), {"F", "P"});
}

/// TIME {app="pay", pod="pay-2"} LINE, from Loki
bool remove_logcli(UnwrappedLine& one) {
  const std::size_t close = one.line.starts_with('{') ? one.line.find("} ") : npos;
  if (close == npos || one.line[1] == '"' || (close != 1 && one.line[close - 1] != '"'))
    return false;
  for (const std::string_view name : {"container", "host", "hostname", "instance", "pod"}) {
    one.host = find_field_value(one.line.substr(0, close), name).value_or(one.host);
  }
  one.line = skip_spaces(one.line.substr(close + 2));
  return true;
}

/// TIME api-1 worker[99]: LINE, from syslog and journalctl
bool remove_syslog(UnwrappedLine& one) {
  const std::string_view host = pop_word(one.line);
  const std::string_view program = pop_word(one.line);
  if (host.find_first_of("[](){}=:,\"'|") != npos || !program.ends_with(':')) return false;
  if (!starts_own_line(one.line)) return false;  // log_line.cpp reads it as one prefix
  if (one.host.empty()) one.host = host;
  one.program = program.substr(0, program.size() - 1);
  return true;
}

/// TIME LINE, from kubectl and docker with --timestamps, and from GitHub Actions
bool remove_time(UnwrappedLine& one) {
  return starts_own_line(one.line);
}

/// TIME ecs/app/0a1b LINE, from `aws logs tail`, and TIME app[worker.1]: LINE, from Heroku
bool remove_stream_name(UnwrappedLine& one) {
  const std::string_view name = pop_word(one.line);
  if (name.starts_with('[') || name.find('=') != npos) return false;
  if (name.find_first_of("/-.0123456789") == npos) return false;
  if (!starts_own_line(one.line) || (one.line.starts_with('{') && name.find('/') == npos))
    return false;
  one.host = name.substr(0, name.find_last_not_of(':') + 1);
  return true;
}

}  // namespace

UnwrappedLine remove_wrappers(std::string_view line) {
  UnwrappedLine one{line};
  for (const auto remove : {remove_grep, remove_kubectl, remove_compose, remove_stern}) remove(one);
  for (int depth = 0; depth < 2; ++depth) {  // journald may collect a container's lines
    const std::optional<Timestamp> time = parse_timestamp(one.line);
    if (!time) break;
    for (const auto remove :
         {remove_cri, remove_logcli, remove_time, remove_syslog, remove_stream_name}) {
      UnwrappedLine rest = one;
      rest.line = skip_spaces(one.line.substr(time->length));
      if (!remove(rest)) continue;
      one = rest;
      if (!one.time) one.time = time;
      break;
    }
    if (!one.time) break;
  }
  return one;
}

void add_wrapper_time(LogRecord& record, const std::optional<Timestamp>& time) {
  if (time) (record.time ? record.wrapper_time : record.time) = time;
}

Timestamp combine_times(const Timestamp& own, const Timestamp& wrapper) {
  constexpr std::int64_t step = Duration(std::chrono::minutes(15)).count();  // of UTC offsets
  constexpr std::int64_t widest_offset = Duration(std::chrono::hours(15)).count();
  const std::int64_t apart = wrapper.ns - own.ns;
  if (own.open.day == DateParts::whole && wrapper.open.day == DateParts::whole &&
      own.open.order == DayOrder::settled && std::abs(apart) > widest_offset) {
    return wrapper;  // the message starts with some other time
  }
  if (own.open.day < wrapper.open.day) return own;
  if (own.open.day == wrapper.open.day && (own.open.zoned || !wrapper.open.zoned)) return own;
  const std::int64_t delay = ((apart + step / 2) % step + step) % step - step / 2;
  const bool is_rounded = own.ns % 1'000'000'000 == 0 && std::abs(delay) < 1'000'000'000;
  Timestamp both = wrapper;
  if (!is_rounded && std::abs(delay) < step / 3) both.ns -= delay;
  return both;
}

}  // namespace lockstep
