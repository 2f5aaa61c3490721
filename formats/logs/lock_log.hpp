#pragma once
// The entry point for reading logs, and the registry of product-specific log formats.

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

/// A log format that needs its own reader, because its lines are specific to one product or have a
/// meaning only together.
struct LogKind {
  std::string_view name;  // "Redis MONITOR"
  bool (*detect)(std::string_view beginning);
  LockLog (*read)(std::string_view text);
};

// Formats are tried in this order, so the most distinctive ones come first.
#define LOCKSTEP_LOG_KINDS(X)                                            \
  X("a table of holds", is_hold_table, read_hold_table)                  \
  X("traces", are_trace_spans, read_trace_spans)                         \
  X("ZooKeeper's transaction log", is_zookeeper_log, read_zookeeper_log) \
  X("Redis MONITOR", is_redis_monitor, read_redis_monitor)               \
  X("an etcd watch", is_etcd_watch, read_etcd_watch)                     \
  X("PostgreSQL's pg_locks", is_postgres_locks, read_postgres_locks)     \
  X("PostgreSQL's log", is_postgres_log, read_postgres_log)              \
  X("MySQL's general log", is_mysql_log, read_mysql_log)

#define LOCKSTEP_DECLARE(name, detect, read) \
  bool detect(std::string_view beginning);   \
  LockLog read(std::string_view text);
LOCKSTEP_LOG_KINDS(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE

/// Returns the product-specific format of the text, or null for an application log.
const LogKind* detect_log_kind(std::string_view text);

/// Text replacements from --word: the log's own words, and the known words that they mean.
using WordAliases = std::map<std::string, std::string>;

/// Reads a log of any kind: lines, table rows or JSON objects. If there are patterns, only they are
/// used. The result is empty if nothing in the text is about locks.
LockLog read_lock_log(std::string_view text, std::span<const LinePattern> patterns = {},
                      const WordAliases& words = {}, std::span<const UserField> fields = {});

/// The events of a large application log, without its regular holds (see regular_holds.hpp).
struct LongLog {
  LockLog log;
  OmittedCounts left_out{};
};

/// Streams a file in chunks to save memory. Returns nullopt if the file is smaller than
/// `min_bytes`, is not an application log, or must be read as a whole.
std::optional<LongLog> read_long_log(const std::filesystem::path& path,
                                     std::uintmax_t min_bytes = std::uintmax_t{1} << 20);

}  // namespace lockstep
