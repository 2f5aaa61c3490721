#include "backends/redis/unsupported.hpp"

#include <algorithm>
#include <string_view>

#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

constexpr std::string_view missing_commands =
    "acl|cat acl|deluser acl|dryrun acl|genpass acl|getuser acl|help acl|list acl|load acl|log "
    "acl|save acl|setuser acl|users acl|whoami bgrewriteaof bgsave bitcount bitop "
    "bitpos client|caching client|getredir client|help client|pause client|trackinginfo "
    "client|unblock client|unpause command command|docs command|getkeys command|getkeysandflags "
    "command|help command|info command|list config|help config|resetstat config|rewrite debug "
    "dump failover function|dump function|help function|list function|restore function|stats "
    "geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro "
    "geosearch geosearchstore lastsave latency|doctor latency|graph latency|help "
    "latency|histogram latency|history latency|latest latency|reset lcs lolwut memory|doctor "
    "memory|help memory|malloc-stats memory|purge memory|stats memory|usage migrate module|help "
    "module|load module|loadex module|unload monitor object|encoding object|freq object|help "
    "object|refcount pfadd pfcount pfdebug pfmerge pfselftest psync pubsub|help replconf restore "
    "restore-asking save script|debug script|help shutdown slowlog|get slowlog|help slowlog|len "
    "slowlog|reset sort sort_ro sync xack xautoclaim xclaim xgroup|create xgroup|createconsumer "
    "xgroup|delconsumer xgroup|destroy xgroup|help xgroup|setid xinfo|consumers xinfo|groups "
    "xinfo|help xinfo|stream xpending xreadgroup xsetid ";

constexpr std::string_view missing_parameters =
    "acl-pubsub-default aclfile acllog-max-len active-defrag-cycle-max active-defrag-cycle-min "
    "active-defrag-ignore-bytes active-defrag-max-scan-fields active-defrag-threshold-lower "
    "active-defrag-threshold-upper active-expire-effort activedefrag activerehashing "
    "always-show-logo aof-disable-auto-gc aof-load-truncated aof-rewrite-incremental-fsync "
    "aof-timestamp-enabled aof-use-rdb-preamble aof_rewrite_cpulist appenddirname appendfilename "
    "appendfsync auto-aof-rewrite-min-size auto-aof-rewrite-percentage bgsave_cpulist bind "
    "bind-source-addr bio_cpulist client-output-buffer-limit client-query-buffer-limit "
    "cluster-allow-pubsubshard-when-down cluster-allow-reads-when-down "
    "cluster-allow-replica-migration cluster-announce-bus-port cluster-announce-hostname "
    "cluster-announce-ip cluster-announce-port cluster-announce-tls-port cluster-config-file "
    "cluster-link-sendbuf-limit cluster-migration-barrier cluster-node-timeout cluster-port "
    "cluster-preferred-endpoint-type cluster-replica-no-failover cluster-replica-validity-factor "
    "cluster-require-full-coverage cluster-slave-no-failover cluster-slave-validity-factor "
    "crash-log-enabled crash-memcheck-enabled daemonize dbfilename dir disable-thp dynamic-hz "
    "enable-debug-command enable-module-command enable-protected-configs "
    "hash-max-listpack-entries hash-max-listpack-value hash-max-ziplist-entries "
    "hash-max-ziplist-value hll-sparse-max-bytes ignore-warnings io-threads io-threads-do-reads "
    "jemalloc-bg-thread key-load-delay latency-monitor-threshold latency-tracking "
    "latency-tracking-info-percentiles lazyfree-lazy-eviction lazyfree-lazy-expire "
    "lazyfree-lazy-server-del lazyfree-lazy-user-del lazyfree-lazy-user-flush "
    "list-compress-depth list-max-listpack-size list-max-ziplist-size "
    "loading-process-events-interval-bytes logfile loglevel masterauth masteruser "
    "maxmemory-clients maxmemory-eviction-tenacity min-slaves-max-lag min-slaves-to-write "
    "no-appendfsync-on-rewrite oom-score-adj oom-score-adj-values pidfile proc-title-template "
    "propagation-error-behavior rdb-del-sync-files rdb-key-save-delay rdb-save-incremental-fsync "
    "rdbchecksum rdbcompression repl-backlog-size repl-backlog-ttl repl-disable-tcp-nodelay "
    "repl-diskless-load repl-diskless-sync repl-diskless-sync-delay "
    "repl-diskless-sync-max-replicas repl-ping-replica-period repl-ping-slave-period "
    "repl-timeout replica-announce-ip replica-announce-port replica-announced "
    "replica-ignore-disk-write-errors replica-ignore-maxmemory replica-lazy-flush "
    "replica-priority replica-serve-stale-data replicaof sanitize-dump-payload save "
    "server_cpulist set-max-intset-entries set-proc-title shutdown-on-sigint shutdown-on-sigterm "
    "shutdown-timeout slave-announce-ip slave-announce-port slave-ignore-maxmemory "
    "slave-lazy-flush slave-priority slave-serve-stale-data slaveof slowlog-log-slower-than "
    "slowlog-max-len socket-mark-id stop-writes-on-bgsave-error stream-node-max-bytes "
    "stream-node-max-entries supervised syslog-enabled syslog-facility syslog-ident tcp-backlog "
    "tcp-keepalive tls-auth-clients tls-ca-cert-dir tls-ca-cert-file tls-cert-file tls-ciphers "
    "tls-ciphersuites tls-client-cert-file tls-client-key-file tls-client-key-file-pass "
    "tls-cluster tls-dh-params-file tls-key-file tls-key-file-pass tls-port "
    "tls-prefer-server-ciphers tls-protocols tls-replication tls-session-cache-size "
    "tls-session-cache-timeout tls-session-caching tracking-table-max-keys unixsocket "
    "unixsocketperm use-exit-on-panic watchdog-period zset-max-listpack-entries "
    "zset-max-listpack-value zset-max-ziplist-entries zset-max-ziplist-value ";

std::vector<std::string> names_in(std::string_view list) {
  return split_arguments(list).value_or(std::vector<std::string>());
}

}  // namespace

std::optional<std::string> unsupported_command(const Words& words) {
  const std::vector<std::string> names = unsupported_commands();
  const auto is_listed = [&names](const std::string& name) {
    return std::ranges::count(names, lowercase(name)) > 0;
  };
  if (words[0].find('|') != std::string::npos) return std::nullopt;
  if (words.size() > 1 && is_listed(words[0] + "|" + words[1])) {
    return uppercase(words[0] + " " + words[1]);
  }
  // COMMAND alone is a command, and with more words it names a subcommand.
  if (words.size() > 1 && equal_ignoring_case(words[0], "command")) return std::nullopt;
  return is_listed(words[0]) ? std::optional(uppercase(words[0])) : std::nullopt;
}

std::vector<std::string> unsupported_commands() {
  return names_in(missing_commands);
}

std::vector<std::string> unsupported_parameters() {
  return names_in(missing_parameters);
}

}  // namespace lockstep::redis
