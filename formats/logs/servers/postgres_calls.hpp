#pragma once
// What the sessions of a PostgreSQL did with advisory locks, as far as its log of statements tells.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

struct PostgresCall {
  enum class Kind : std::uint8_t { waits, tries, unlocks, unlocks_all, ends_transaction, ends };
  /// With what the lock ends. pg_advisory_xact_lock outside of BEGIN and COMMIT: its statement.
  enum class Scope : std::uint8_t { session, transaction, statement };

  Kind kind{};
  Scope scope{};
  LockEvent event{};  // at the time at which the statement began
  /// The first line that shows the statement to be over: its duration, or the next of its session.
  std::optional<LockEvent> over{};
  bool failed = false;  // that line is an error: a timeout, a deadlock
};

struct PostgresCalls {
  std::vector<PostgresCall> calls{};  // those of each session are in their order
  std::optional<int> east{};          // HistoryFile::east
  /// How far a time may be from the truth: the log cuts off what is less than a second or a
  /// millisecond.
  Duration blur = std::chrono::seconds(1);
};

PostgresCalls read_postgres_calls(std::string_view text);

}  // namespace lockstep
