// log_statement writes a statement as it begins. log_min_duration_statement writes it when it is
// over, and each step of the extended protocol by itself
// (postgresql.org/docs/current/runtime-config-logging.html).
#include "formats/logs/servers/postgres_calls.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <string>
#include <utility>

#include "formats/logs/servers/postgres_entries.hpp"

namespace lockstep {
namespace {

using CallKind = PostgresCall::Kind;
using CallScope = PostgresCall::Scope;

struct AdvisoryFunction {
  std::string_view name;
  CallKind kind;
};

constexpr auto advisory_functions = std::to_array<AdvisoryFunction>({
    {"pg_advisory_lock(", CallKind::waits},
    {"pg_advisory_xact_lock(", CallKind::waits},
    {"pg_advisory_lock_shared(", CallKind::waits},
    {"pg_try_advisory_lock(", CallKind::tries},
    {"pg_try_advisory_xact_lock(", CallKind::tries},
    {"pg_try_advisory_lock_shared(", CallKind::tries},
    {"pg_advisory_unlock(", CallKind::unlocks},
    {"pg_advisory_unlock_shared(", CallKind::unlocks},
    {"pg_advisory_unlock_all(", CallKind::unlocks_all},
});

bool has(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

/// What stands behind a mark; nothing without it.
std::optional<std::string_view> behind(std::string_view text, std::string_view mark) {
  const std::size_t at = text.find(mark);
  if (at == std::string_view::npos) return std::nullopt;
  return text.substr(at + mark.size());
}

std::string in_small_letters(std::string_view text) {
  std::string small(text);
  for (char& c : small) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return small;
}

/// Up to the parenthesis that closes it, without quotes and casts.
std::string argument_in(std::string_view text) {
  std::string inside;
  int depth = 1;
  for (const char c : text) {
    if (c == '(') ++depth;
    if (c == ')' && --depth == 0) break;
    if (c != ' ' && c != '\'') inside += c;
  }
  return inside.substr(0, inside.find("::"));
}

/// "advisory lock [16384,0,42,1]" is 42: database, high half, low half, and 1 of one number or 2.
std::string tagged_lock(std::string_view line) {
  const std::string_view tag = behind(line, "advisory lock [").value_or("");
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

/// Of "duration: 2003.118 ms".
std::optional<Duration> duration_in(std::string_view line) {
  const std::string_view number = behind(line, "duration: ").value_or("");
  const char* end = number.data() + number.size();
  std::uint32_t millis = 0;
  std::uint16_t micros = 0;
  const auto read = std::from_chars(number.data(), number.data() + number.size(), millis);
  if (read.ec != std::errc()) return std::nullopt;
  if (end - read.ptr > 3 && *read.ptr == '.') std::from_chars(read.ptr + 1, read.ptr + 4, micros);
  return std::chrono::milliseconds(millis) + std::chrono::microseconds(micros);
}

/// The SQL of an entry that tells of its execution.
std::optional<std::string_view> sql_in(std::string_view entry) {
  const std::string_view step =
      behind(behind(entry, "duration: ").value_or(""), " ms").value_or("");
  const std::string_view word = step.substr(std::min(step.find_first_not_of(' '), step.size()));
  if (word.starts_with("parse ") || word.starts_with("bind ")) return std::nullopt;
  if (const auto simple = behind(entry, "statement: ")) return simple;
  if (const auto prepared = behind(entry, "execute ")) return behind(*prepared, ": ");
  return has(entry, "_advisory_") ? std::optional(entry) : std::nullopt;
}

/// Behind blanks, and behind the comment with which some frameworks begin.
std::string_view first_word_of(std::string_view command) {
  constexpr std::string_view blanks = " \t\r\n";
  command.remove_prefix(std::min(command.find_first_not_of(blanks), command.size()));
  if (command.starts_with("/*")) command = behind(command, "*/").value_or("");
  command.remove_prefix(std::min(command.find_first_not_of(blanks), command.size()));
  return command.substr(0, command.find_first_not_of("abcdefghijklmnopqrstuvwxyz"));
}

class SessionsReader {
 public:
  void read(const PostgresEntry& entry) {
    const std::string_view text = entry.text;
    if (has(text, "STATEMENT:  ") || has(text, "CONTEXT:  ")) return;  // it was said before
    read_.east = entry.time.east.value_or(0);
    if (entry.time.ns % 1'000'000'000 != 0) read_.blur = std::chrono::milliseconds(1);
    LockEvent now{.time = WorldTime(Duration(entry.time.ns)), .at = entry.at};
    now.who = "session " + (entry.process.empty() ? std::string("?") : entry.process);
    Session& session = sessions_[now.who];
    // Each database has advisory locks of its own.
    database_ = entry.database.empty() ? std::string() : " in database " + entry.database;
    if (has(text, "parameters: ") || has(text, "Parameters: ")) {
      bind(session, text);
    } else if (has(text, "disconnection: ") || has(text, "FATAL:  ")) {
      read_.calls.push_back({.kind = CallKind::ends, .event = now});
      session = {};
    } else if (has(text, "ERROR:")) {
      close(session, now, true);
      end_transaction(session, now);
    } else if (has(text, " acquired ") && !tagged_lock(text).empty()) {
      granted(session, now, text);
    } else {
      logged(session, now, text);
    }
    session.heard = now.time;
  }

  PostgresCalls all() && {
    const bool beginnings_were_cut_out = commits_ && !begins_;
    for (PostgresCall& call : read_.calls) {
      if (beginnings_were_cut_out && call.scope == CallScope::statement) {
        call.scope = CallScope::transaction;
      }
    }
    return std::move(read_);
  }

 private:
  struct Session {
    std::vector<std::size_t> last{};  // the calls of its last statement
    WorldTime heard{};
    bool in_transaction = false;
  };

  void logged(Session& session, const LockEvent& now, std::string_view text) {
    const std::optional<Duration> took = duration_in(text);
    const std::optional<std::string_view> sql = sql_in(text);
    if (!sql) {
      if (took) close(session, now);
      return;
    }
    LockEvent began = now;
    if (took && session.heard < now.time) began.time = std::max(now.time - *took, session.heard);
    close(session, began);
    session.last.clear();
    const std::string small = in_small_letters(*sql);
    for (std::size_t at = 0, end = 0; at < small.size(); at = end + 1) {
      end = std::min(small.find(';', at), small.size());
      command(session, began, std::string_view(small).substr(at, end - at), sql->substr(at));
    }
    if (took) close(session, now);
  }

  /// `as_written`: from the same place on, for the names of locks keep their case.
  void command(Session& session, const LockEvent& began, std::string_view small,
               std::string_view as_written) {
    const std::string_view word = first_word_of(small);
    if (word == "begin" || word == "start") {
      begins_ = session.in_transaction = true;
    } else if (word == "commit" || word == "end" || word == "abort" ||
               (word == "rollback" && !has(small, " to "))) {
      commits_ = true;
      end_transaction(session, began);
    } else if (word == "discard" && has(small, " all")) {  // as pgbouncer resets a session
      read_.calls.push_back({.kind = CallKind::unlocks_all, .event = began});
    }
    for (std::size_t at = 0; (at = small.find("pg_", at)) != std::string_view::npos; ++at) {
      const auto function = std::ranges::find_if(advisory_functions, [&](const auto& one) {
        return small.substr(at).starts_with(one.name);
      });
      if (function == advisory_functions.end()) continue;
      PostgresCall call{.kind = function->kind, .event = began};
      const std::string_view arguments = as_written.substr(at + function->name.size(), longest_key);
      call.event.key = argument_in(arguments) + database_;
      call.event.shared = has(function->name, "_shared");
      if (has(function->name, "_xact_")) {
        call.scope = session.in_transaction ? CallScope::transaction : CallScope::statement;
      }
      add(session, std::move(call));
    }
  }

  void add(Session& session, PostgresCall call) {
    session.last.push_back(read_.calls.size());
    read_.calls.push_back(std::move(call));
  }

  /// DETAIL:  parameters: $1 = '42', $2 = '7'
  void bind(const Session& session, std::string_view text) {
    for (const std::size_t call : session.last) {
      std::string& key = read_.calls[call].event.key;
      for (int i = 9; i > 0; --i) {
        const std::string name = "$" + std::to_string(i);
        const std::size_t used = key.find(name);
        const auto value = used == std::string::npos ? std::nullopt : behind(text, name + " = '");
        if (value) key.replace(used, name.size(), value->substr(0, value->find('\'')));
      }
    }
  }

  /// log_lock_waits: "process 202 acquired ExclusiveLock on advisory lock [16384,0,42,1]".
  void granted(Session& session, const LockEvent& now, std::string_view text) {
    if (session.last.empty() || read_.calls[session.last.back()].over) {  // no line has its call
      PostgresCall call{.kind = CallKind::waits, .event = now};
      call.event.key = tagged_lock(text) + database_;
      call.event.shared = has(text, " ShareLock");
      add(session, std::move(call));
    }
    close(session, now);
  }

  void close(const Session& session, const LockEvent& now, bool failed = false) {
    for (auto i = session.last.rbegin(); i != session.last.rend(); ++i) {
      PostgresCall& call = read_.calls[*i];
      if (call.over) return;
      call.over = now;
      call.failed = failed;
    }
  }

  void end_transaction(Session& session, const LockEvent& now) {
    session.in_transaction = false;
    read_.calls.push_back({.kind = CallKind::ends_transaction, .event = now});
  }

  static constexpr std::size_t longest_key = 256;

  PostgresCalls read_;
  std::map<std::string, Session> sessions_;
  std::string database_;  // of this entry
  bool begins_ = false;   // some transaction does
  bool commits_ = false;
};

}  // namespace

PostgresCalls read_postgres_calls(std::string_view text) {
  SessionsReader reader;
  for (const PostgresEntry& entry : postgres_entries(text)) reader.read(entry);
  return std::move(reader).all();
}

}  // namespace lockstep
