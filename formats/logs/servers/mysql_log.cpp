// Reads GET_LOCK calls from the general query log of MySQL and MariaDB. The log shows only
// requests. The holders can be inferred because the server grants a lock to one session at a time
// (dev.mysql.com/doc/refman/8.0/en/locking-functions.html).
#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>
#include <vector>

#include "formats/logs/log_kinds.hpp"
#include "formats/logs/servers/lock_queue.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/text/unicode.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

/// Parses an entry's timestamp. MariaDB, and MySQL before 5.7, write "261204  9:15:02".
std::optional<Timestamp> entry_timestamp(std::string_view line) {
  constexpr std::size_t length = 15;
  const bool short_form = line.size() > length && line.find_first_not_of("0123456789") == 6 &&
                          line[6] == ' ' && line[9] == ':' && line[12] == ':';
  if (!short_form) return parse_timestamp(line);
  std::optional<Timestamp> clock = parse_timestamp(
      fmt::format("20{}-{}-{} {}{}", line.substr(0, 2), line.substr(2, 2), line.substr(4, 2),
                  line[7] == ' ' ? '0' : line[7], line.substr(8, 7)));
  if (clock) clock->length = length;
  return clock;
}

/// Returns the first quoted string after the function's name. `upper` is `line` in upper case.
std::optional<std::string_view> quoted_argument(std::string_view line, const std::string& upper,
                                                std::string_view function) {
  const std::size_t at = upper.find(function);
  if (at == std::string::npos) return std::nullopt;
  const std::size_t open = line.find_first_of("'\"", at);
  if (open == std::string_view::npos) return std::nullopt;
  return line.substr(open + 1, line.find(line[open], open + 1) - open - 1);
}

class MysqlReader {
 public:
  MysqlReader(LockLog& log, Timestamp first) : log_(log), queue_(log), time_(std::move(first)) {}

  void read(const PlacedText& line) {
    const std::optional<Timestamp> clock = entry_timestamp(line.text);
    if (clock) time_ = *clock;
    // Old versions print a timestamp only on the first line of each second.
    std::size_t at = clock ? clock->length : 0;
    at = std::min(line.text.find_first_not_of(" \t", at), line.text.size());
    const std::size_t end = std::min(line.text.find_first_of(" \t", at), line.text.size());
    const std::string_view session = line.text.substr(at, end - at);
    const bool is_numeric = session.find_first_not_of("0123456789") == std::string_view::npos;
    if (session.empty() || !is_numeric) return;
    if (time_.length > 0) log_.utc_offset_minutes = time_.utc_offset_minutes.value_or(0);
    const LockEvent event{.time = WorldTime(Duration(time_.ns)),
                          .who = "session " + std::string(session),
                          .at = line.at,
                          .open = time_.open};
    expire_waiters(event);
    // A session that sends another statement is no longer waiting.
    std::erase_if(waiters_, [&](const Waiter& one) {
      if (one.event.who != event.who) return false;
      LockEvent cancelled = event;
      cancelled.key = one.event.key;
      if (!queue_.holds(cancelled)) queue_.remove(cancelled);
      return true;
    });
    apply_statement(event, line.text.substr(end));
  }

 private:
  struct Waiter {
    LockEvent event;
    WorldTime deadline;
  };

  void apply_statement(LockEvent event, std::string_view statement) {
    const std::string upper = ascii_upper(std::string(statement));
    if (upper.find("PREPARE") < 10) return;  // the execution is logged separately
    if (upper.find("QUIT") < 3 || upper.find("RELEASE_ALL_LOCKS(") != std::string::npos) {
      queue_.remove_all(event);
    } else if (const auto released = quoted_argument(statement, upper, "RELEASE_LOCK(")) {
      event.key = *released;
      queue_.remove(event);
    } else if (const auto requested = quoted_argument(statement, upper, "GET_LOCK(")) {
      event.key = *requested;
      const char* const name = requested->data() + requested->size();
      const std::string_view rest(name, static_cast<std::size_t>(statement.end() - name));
      const std::size_t digit = std::min(rest.find_first_of("-0123456789"), rest.size());
      int seconds = -1;  // no timeout
      std::from_chars(rest.data() + digit, rest.data() + rest.size(), seconds);
      if (seconds == 0) {
        queue_.try_acquire(event);
        return;
      }
      if (seconds > 0) waiters_.push_back({event, event.time + std::chrono::seconds(seconds)});
      queue_.enqueue(std::move(event));
    }
  }

  /// Cancels the requests whose GET_LOCK timeout has expired.
  void expire_waiters(const LockEvent& now) {
    std::erase_if(waiters_, [&](Waiter& one) {
      if (one.deadline >= now.time) return false;
      one.event.time = one.deadline;
      if (!queue_.holds(one.event)) queue_.remove(one.event);
      return true;
    });
  }

  LockLog& log_;
  LockQueue queue_;
  Timestamp time_;
  std::vector<Waiter> waiters_;
};

}  // namespace

bool is_mysql_log(std::string_view beginning) {
  TextLines lines(beginning);
  while (const std::optional<PlacedText> line = lines.next()) {
    const std::size_t query = std::min(line->text.find(" Query\t"), line->text.find(" Execute\t"));
    if (query == std::string_view::npos) continue;
    if (ascii_upper(std::string(line->text)).find("GET_LOCK(", query) != std::string::npos)
      return true;
  }
  return false;
}

LockLog read_mysql_log(std::string_view text) {
  LockLog log;
  std::optional<Timestamp> first;  // also applies to the lines above it
  for (TextLines lines(text); !first;) {
    const std::optional<PlacedText> line = lines.next();
    first = line ? entry_timestamp(line->text) : Timestamp();
  }
  MysqlReader reader(log, *first);
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) reader.read(*line);
  return log;
}

}  // namespace lockstep
