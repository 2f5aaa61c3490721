// Reads GET_LOCK calls from the general query log of MySQL and MariaDB. The log shows only
// requests. The holders can be inferred because the server grants a lock to one session at a time
// (dev.mysql.com/doc/refman/8.0/en/locking-functions.html).
#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "formats/logs/log_kinds.hpp"
#include "formats/logs/servers/lock_queue.hpp"
#include "formats/protocols/sql_statement.hpp"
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

  /// `entry` is the kind of command, a tab, and its SQL. A prepared statement is logged again
  /// with its parameters when it is executed.
  void apply_statement(LockEvent event, std::string_view entry) {
    entry.remove_prefix(std::min(entry.find_first_not_of(" \t"), entry.size()));
    const std::string_view command = entry.substr(0, entry.find_first_of(" \t"));
    if (command == "Quit") queue_.remove_all(event);
    if (command != "Query" && command != "Execute") return;
    for (const protocols::SharedStatement& statement :
         protocols::parse_statements(entry.substr(command.size()), Protocol::mysql)) {
      for (const LockOperation& lock : statement->event({}, {}).locks) {
        event.key = lock.lock;
        if (lock.scope == LockOperation::Scope::session) apply_lock(event, lock);
      }
    }
  }

  void apply_lock(const LockEvent& event, const LockOperation& lock) {
    if (lock.kind == LockOperation::Kind::release_all) return queue_.remove_all(event);
    if (!lock.is_identified) {
      if (!log_.ambiguities.empty()) return;
      log_.ambiguities.push_back(
          fmt::format("no line says which lock {} meant by {}", event.who, event.key));
    } else if (lock.kind == LockOperation::Kind::release) {
      queue_.remove(event);
    } else if (lock.timeout == 0s) {
      queue_.try_acquire(event);
    } else {
      if (lock.timeout) waiters_.push_back({event, event.time + *lock.timeout});
      queue_.enqueue(event);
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
