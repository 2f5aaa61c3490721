#pragma once
// The registry of log formats that need their own reader, because their lines have a meaning only
// together. The messages of all other programs are data (known_programs.hpp).

#include <string_view>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

struct LogKind {
  std::string_view name;  // "Redis MONITOR"
  bool (*detect)(std::string_view beginning);
  LockLog (*read)(std::string_view text);
  bool reentrant = true;  // an owner may acquire a lock that it holds
};

// Formats are tried in this order, so the most distinctive ones come first.
#define LOCKSTEP_LOG_KINDS(X)                                                  \
  X("a table of holds", is_hold_table, read_hold_table, false)                 \
  X("traces", are_trace_spans, read_trace_spans, false)                        \
  X("ZooKeeper's transaction log", is_zookeeper_log, read_zookeeper_log, true) \
  X("Redis MONITOR", is_redis_monitor, read_redis_monitor, true)               \
  X("an etcd watch", is_etcd_watch, read_etcd_watch, true)                     \
  X("PostgreSQL's pg_locks", is_postgres_locks, read_postgres_locks, true)     \
  X("PostgreSQL's log", is_postgres_log, read_postgres_log, true)              \
  X("MySQL's general log", is_mysql_log, read_mysql_log, true)

#define LOCKSTEP_DECLARE(name, detect, read, reentrant) \
  bool detect(std::string_view beginning);              \
  LockLog read(std::string_view text);
LOCKSTEP_LOG_KINDS(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE

/// Returns the product-specific format of the text, or null for an application log.
const LogKind* detect_log_kind(std::string_view text);

}  // namespace lockstep
