#pragma once
// Extracts each session's advisory lock calls from PostgreSQL's statement log.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

struct PostgresCall {
  enum class Kind : std::uint8_t {
    lock,
    try_lock,
    unlock,
    unlock_all,
    end_transaction,
    disconnect
  };
  /// When the lock is released. Outside BEGIN and COMMIT, pg_advisory_xact_lock lasts for one
  /// statement.
  enum class Scope : std::uint8_t { session, transaction, statement };

  Kind kind{};
  Scope scope{};
  LockEvent event{};  // has the statement's start time
  /// The first line that shows that the statement finished: its duration, or the session's next
  /// entry.
  std::optional<LockEvent> completion{};
  bool failed = false;  // `completion` is an error, such as a timeout or a deadlock
};

struct PostgresCalls {
  std::vector<PostgresCall> calls{};        // in order within each session
  std::optional<int> utc_offset_minutes{};  // UTC offset in minutes
  /// The precision of timestamps. The log truncates them to seconds or milliseconds.
  Duration resolution = std::chrono::seconds(1);
};

PostgresCalls read_postgres_calls(std::string_view text);

}  // namespace lockstep
