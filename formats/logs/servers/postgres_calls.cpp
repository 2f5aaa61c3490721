// log_statement logs a statement when it starts. log_min_duration_statement logs it when it
// finishes, and logs each step of the extended protocol separately
// (postgresql.org/docs/current/runtime-config-logging.html).
#include "formats/logs/servers/postgres_calls.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <string>
#include <utility>

#include "formats/logs/servers/postgres_entries.hpp"
#include "formats/protocols/sql_statement.hpp"

namespace lockstep {
namespace {

using CallKind = PostgresCall::Kind;
using CallScope = PostgresCall::Scope;

bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

std::optional<std::string_view> text_after(std::string_view text, std::string_view mark) {
  const std::size_t at = text.find(mark);
  if (at == std::string_view::npos) return std::nullopt;
  return text.substr(at + mark.size());
}

/// The arguments without spaces and quotes, as a report of lock waits would have them: "42,7".
std::string key_of_call(const LockOperation& lock) {
  std::string key;
  for (const std::string& argument : lock.arguments) key += (key.empty() ? "" : ",") + argument;
  std::erase_if(key, [](char c) { return c == ' ' || c == '\''; });
  return key;
}

/// Parses "DETAIL:  parameters: $1 = '42', $2 = NULL".
std::vector<Datum> parse_parameters(std::string_view text) {
  const auto tokens =
      protocols::sql_tokens(text.substr(text.find("arameters: ")), Protocol::postgres);
  std::vector<Datum> values;
  for (std::size_t i = 0; i + 2 < tokens.size(); ++i) {
    if (tokens[i].parameter != values.size() + 1) continue;
    const std::string_view quoted = tokens[i + 2].source;
    Datum& value = values.emplace_back();
    if (!quoted.starts_with('\'')) continue;
    value.type = Datum::Type::string;
    for (std::size_t at = 1; at + 1 < quoted.size(); at += quoted[at] == '\'' ? 2 : 1) {
      value.bytes += quoted[at];
    }
  }
  return values;
}

/// Returns "42" for "advisory lock [16384,0,42,1]". The fields are the database, the high half, the
/// low half, and the number of arguments that form the key.
std::string parse_lock_tag(std::string_view line) {
  const std::string_view tag = text_after(line, "advisory lock [").value_or("");
  std::array<std::uint64_t, 4> parts{};
  const char* from = tag.data();
  const char* end = tag.data() + tag.size();
  for (std::uint64_t& part : parts) {
    const auto read = std::from_chars(from, end, part);
    if (read.ec != std::errc()) return {};
    from = read.ptr == end ? end : read.ptr + 1;
  }
  if (parts[3] == 2) return std::to_string(parts[1]) + "," + std::to_string(parts[2]);
  return std::to_string(static_cast<std::int64_t>(parts[1] << 32 | parts[2]));
}

/// Parses "duration: 2003.118 ms".
std::optional<Duration> parse_duration_field(std::string_view line) {
  const std::string_view number = text_after(line, "duration: ").value_or("");
  const char* end = number.data() + number.size();
  std::uint32_t millis = 0;
  std::uint16_t micros = 0;
  const auto read = std::from_chars(number.data(), number.data() + number.size(), millis);
  if (read.ec != std::errc()) return std::nullopt;
  if (end - read.ptr > 3 && *read.ptr == '.') std::from_chars(read.ptr + 1, read.ptr + 4, micros);
  return std::chrono::milliseconds(millis) + std::chrono::microseconds(micros);
}

/// Returns the SQL of an entry that logs an execution. Parse and bind steps do not count.
std::optional<std::string_view> executed_sql(std::string_view entry) {
  const std::string_view step =
      text_after(text_after(entry, "duration: ").value_or(""), " ms").value_or("");
  const std::string_view word = step.substr(std::min(step.find_first_not_of(' '), step.size()));
  if (word.starts_with("parse ") || word.starts_with("bind ")) return std::nullopt;
  if (const auto simple = text_after(entry, "statement: ")) return simple;
  if (const auto prepared = text_after(entry, "execute ")) return text_after(*prepared, ": ");
  return contains(entry, "_advisory_") ? std::optional(entry) : std::nullopt;
}

class SessionsReader {
 public:
  void read(const PostgresEntry& entry) {
    const std::string_view text = entry.text;
    // repeats earlier SQL
    if (contains(text, "STATEMENT:  ") || contains(text, "CONTEXT:  ")) return;
    result_.utc_offset_minutes = entry.time.utc_offset_minutes.value_or(0);
    if (entry.time.ns % 1'000'000'000 != 0) result_.resolution = std::chrono::milliseconds(1);
    LockEvent now{.time = WorldTime(Duration(entry.time.ns)), .at = entry.at};
    now.who = "session " + (entry.process.empty() ? std::string("?") : entry.process);
    Session& session = sessions_[now.who];
    // Each database has its own advisory locks.
    database_suffix_ = entry.database.empty() ? std::string() : " in database " + entry.database;
    if (contains(text, "parameters: ") || contains(text, "Parameters: ")) {
      bind_parameters(session, text);
    } else if (contains(text, "disconnection: ") || contains(text, "FATAL:  ")) {
      result_.calls.push_back({.kind = CallKind::disconnect, .event = now});
      session = {};
    } else if (contains(text, "ERROR:")) {
      complete_calls(session, now, true);
      end_transaction(session, now);
    } else if (contains(text, " acquired ") && !parse_lock_tag(text).empty()) {
      read_grant(session, now, text);
    } else {
      read_statement(session, now, text);
    }
    session.last_seen = now.time;
  }

  PostgresCalls finish() && {
    const bool begins_are_missing = saw_commit_ && !saw_begin_;
    for (PostgresCall& call : result_.calls) {
      if (begins_are_missing && call.scope == CallScope::statement) {
        call.scope = CallScope::transaction;
      }
    }
    return std::move(result_);
  }

 private:
  struct Session {
    std::vector<std::size_t> last_calls{};  // indexes of the last statement's calls
    protocols::SharedStatement last_statement{};
    WorldTime last_seen{};
    bool in_transaction = false;
  };

  void read_statement(Session& session, const LockEvent& now, std::string_view text) {
    const std::optional<Duration> duration = parse_duration_field(text);
    const std::optional<std::string_view> sql = executed_sql(text);
    if (!sql) {
      if (duration) complete_calls(session, now);
      return;
    }
    LockEvent began = now;
    if (duration && session.last_seen < now.time)
      began.time = std::max(now.time - *duration, session.last_seen);
    complete_calls(session, began);
    session.last_calls.clear();
    for (protocols::SharedStatement& statement :
         protocols::parse_statements(*sql, Protocol::postgres)) {
      read_command(session, began, statement->event({}, {}));
      session.last_statement = std::move(statement);
    }
    if (duration) complete_calls(session, now);
  }

  void read_command(Session& session, const LockEvent& began, const Event& command) {
    if (command.action == Event::Action::begin) saw_begin_ = session.in_transaction = true;
    if (command.action == Event::Action::commit || command.action == Event::Action::rollback) {
      saw_commit_ = true;
      end_transaction(session, began);
    }
    for (const LockOperation& lock : command.locks) {
      if (lock.kind == LockOperation::Kind::release_all) {
        result_.calls.push_back({.kind = CallKind::unlock_all, .event = began});
      }
      if (lock.arguments.empty()) continue;  // a row lock
      PostgresCall call{.kind = lock.timeout ? CallKind::try_lock : CallKind::lock, .event = began};
      if (lock.kind == LockOperation::Kind::release) call.kind = CallKind::unlock;
      call.event.key = key_of_call(lock) + database_suffix_;
      call.event.shared = lock.is_shared;
      if (lock.scope == LockOperation::Scope::transaction) {
        call.scope = session.in_transaction ? CallScope::transaction : CallScope::statement;
      }
      add(session, std::move(call));
    }
  }

  void add(Session& session, PostgresCall call) {
    session.last_calls.push_back(result_.calls.size());
    result_.calls.push_back(std::move(call));
  }

  /// The parameters follow their statement in an entry of their own.
  void bind_parameters(const Session& session, std::string_view text) {
    if (!session.last_statement) return;
    std::vector<LockOperation> locks =
        session.last_statement->event(parse_parameters(text), {}).locks;
    std::erase_if(locks, [](const LockOperation& lock) { return lock.arguments.empty(); });
    for (std::size_t i = 0; i < std::min(locks.size(), session.last_calls.size()); ++i) {
      result_.calls[session.last_calls[i]].event.key = key_of_call(locks[i]) + database_suffix_;
    }
  }

  /// Reads a line of log_lock_waits:
  /// "process 202 acquired ExclusiveLock on advisory lock [16384,0,42,1]"
  void read_grant(Session& session, const LockEvent& now, std::string_view text) {
    // The call itself may not have been logged.
    if (session.last_calls.empty() || result_.calls[session.last_calls.back()].completion) {
      PostgresCall call{.kind = CallKind::lock, .event = now};
      call.event.key = parse_lock_tag(text) + database_suffix_;
      call.event.shared = contains(text, " ShareLock");
      add(session, std::move(call));
    }
    complete_calls(session, now);
  }

  void complete_calls(const Session& session, const LockEvent& now, bool failed = false) {
    for (auto i = session.last_calls.rbegin(); i != session.last_calls.rend(); ++i) {
      PostgresCall& call = result_.calls[*i];
      if (call.completion) return;
      call.completion = now;
      call.failed = failed;
    }
  }

  void end_transaction(Session& session, const LockEvent& now) {
    session.in_transaction = false;
    result_.calls.push_back({.kind = CallKind::end_transaction, .event = now});
  }

  PostgresCalls result_;
  std::map<std::string, Session> sessions_;
  std::string database_suffix_;  // for the current entry
  bool saw_begin_ = false;
  bool saw_commit_ = false;
};

}  // namespace

PostgresCalls read_postgres_calls(std::string_view text) {
  SessionsReader reader;
  for (const PostgresEntry& entry : postgres_entries(text)) reader.read(entry);
  return std::move(reader).finish();
}

}  // namespace lockstep
