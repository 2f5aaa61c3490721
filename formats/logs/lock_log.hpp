#pragma once
// Which logs tell of locks, and how each is read: the table of contents of this folder.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "formats/logs/line_pattern.hpp"
#include "formats/logs/lock_event.hpp"
#include "formats/logs/records/user_fields.hpp"
#include "formats/logs/regular_holds.hpp"

namespace lockstep {

/// A log whose lines mean something only together, or in the words of one product.
struct LogKind {
  std::string_view name;  // "Redis MONITOR"
  bool (*begins)(std::string_view beginning);
  LockLog (*read)(std::string_view text);
};

// The order is that in which they are asked: first the one that can be mistaken least.
#define LOCKSTEP_LOG_KINDS(X)                                            \
  X("a table of holds", is_hold_table, read_hold_table)                  \
  X("traces", are_trace_spans, read_trace_spans)                         \
  X("ZooKeeper's transaction log", is_zookeeper_log, read_zookeeper_log) \
  X("Redis MONITOR", is_redis_monitor, read_redis_monitor)               \
  X("an etcd watch", is_etcd_watch, read_etcd_watch)                     \
  X("PostgreSQL's pg_locks", is_postgres_locks, read_postgres_locks)     \
  X("PostgreSQL's log", is_postgres_log, read_postgres_log)              \
  X("MySQL's general log", is_mysql_log, read_mysql_log)

#define LOCKSTEP_DECLARE(name, begins, read) \
  bool begins(std::string_view beginning);   \
  LockLog read(std::string_view text);
LOCKSTEP_LOG_KINDS(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE

/// The product whose log this is; null for the logs of applications, whatever they are.
const LogKind* log_kind_of(std::string_view text);

/// A log's own words, and those that mean the same here.
using OwnWords = std::map<std::string, std::string>;

/// Reads a log of any kind: lines, rows of an export, JSON objects. Patterns, where there are some,
/// are all that counts. Empty where nothing tells of a lock.
LockLog read_lock_log(std::string_view text, std::span<const LinePattern> patterns = {},
                      const OwnWords& words = {}, std::span<const OwnField> fields = {});

/// What a large file of an application's lines says, without what is nothing new.
struct LongLog {
  LockLog log;
  LeftOut left_out{};
};

/// Reads it piece by piece, so that it takes no memory. Nothing where the file has fewer bytes than
/// `least`, is anything else, or must be read as a whole.
std::optional<LongLog> read_long_log(const std::filesystem::path& path,
                                     std::uintmax_t least = std::uintmax_t{1} << 20);

}  // namespace lockstep
