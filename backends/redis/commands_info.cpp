// INFO. It reports the state that is simulated. It leaves out what only a real process could
// measure, such as memory, CPU time and traffic, and a request for just that is unsupported.
#include <algorithm>
#include <array>

#include "backends/redis/commands.hpp"
#include "backends/redis/deployment.hpp"

namespace lockstep::redis {
namespace {

class InfoText {
 public:
  void begin(std::string_view title) {
    text_.append(text_.empty() ? "# " : "\r\n# ").append(title).append("\r\n");
  }
  void add(std::string_view name, std::string_view value) {
    text_.append(name).append(":").append(value).append("\r\n");
  }
  void add(std::string_view name, std::int64_t value) { add(name, std::to_string(value)); }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

/// Differs between servers and between the starts of one, as Redis's random IDs do.
std::string instance_id(const Database& db, std::string_view purpose) {
  return sha1_hex(std::string(purpose) + address_of(db.node()) + std::to_string(db.started_us()));
}

void server_section(Call& call, InfoText& info) {
  const std::int64_t uptime = call.db.clock_us() / 1'000'000 - call.db.started_us() / 1'000'000;
  info.add("redis_version", redis_version);
  info.add("redis_git_sha1", "00000000");
  info.add("redis_git_dirty", 0);
  info.add("redis_mode", "standalone");
  info.add("os", "Linux");
  info.add("arch_bits", 64);
  info.add("run_id", instance_id(call.db, "run"));
  info.add("tcp_port", default_port);
  info.add("server_time_usec", call.db.clock_us());
  info.add("uptime_in_seconds", uptime);
  info.add("uptime_in_days", uptime / 86'400);
  info.add("hz", 10);
  info.add("configured_hz", 10);
}

void clients_section(Call& call, InfoText& info) {
  const auto& sessions = call.db.sessions();
  info.add("connected_clients", std::ssize(sessions));
  info.add("cluster_connections", 0);
  info.add("maxclients", 10'000);
  info.add("blocked_clients", std::ranges::count_if(sessions, [](const Session* session) {
             return session->blocked || session->held_back;
           }));
  info.add("tracking_clients", std::ranges::count_if(sessions, &Session::tracking));
}

void memory_section(Call& call, InfoText& info) {
  for (const auto& [name, value] : call.db.config().list()) {
    if (name == "maxmemory") info.add("maxmemory", value);
    if (name == "maxmemory-policy") info.add("maxmemory_policy", value);
  }
}

void persistence_section(Call& call, InfoText& info) {
  // The server accepts no connection before it has loaded its data, so only a fault makes it
  // report `loading`. It never forks.
  info.add("loading", call.db.has_fault(RedisError::loading) ? 1 : 0);
  for (const char* name :
       {"async_loading", "current_cow_peak", "current_cow_size", "current_cow_size_age"}) {
    info.add(name, 0);
  }
  info.add("current_fork_perc", "0.00");
  info.add("current_save_keys_processed", 0);
  info.add("current_save_keys_total", 0);
  info.add("rdb_bgsave_in_progress", 0);
  info.add("rdb_last_bgsave_status", "ok");
  info.add("aof_enabled", call.db.config().append_only);
  info.add("aof_rewrite_in_progress", 0);
  info.add("aof_rewrite_scheduled", 0);
  info.add("aof_last_bgrewrite_status", "ok");
  info.add("aof_last_write_status", "ok");
}

void replication_section(Call& call, InfoText& info) {
  const ReplicationState& state = call.db.replication();
  info.add("role", state.is_replica() ? "slave" : "master");
  if (state.is_replica()) {
    info.add("master_host", state.master_host);
    info.add("master_port", state.master_port);
    info.add("master_link_status", state.link_up ? "up" : "down");
    info.add("slave_repl_offset", state.offset);
  }
  info.add("connected_slaves", std::ssize(state.replicas));
  info.add("master_repl_offset", state.offset);
}

void cluster_section(Call&, InfoText& info) {
  info.add("cluster_enabled", 0);
}

void keyspace_section(Call& call, InfoText& info) {
  for (const auto& [index, space] : call.db.keyspaces()) {
    if (space.keys.empty()) continue;
    const std::int64_t expiring = std::max<std::int64_t>(space.expiring(), 1);
    std::int64_t average_ttl = 0;
    for (const auto& [key, entry] : space.keys) {
      average_ttl += std::max<std::int64_t>(entry.expires_ms - call.db.clock_ms(), 0) / expiring;
    }
    info.add("db" + std::to_string(index), "keys=" + std::to_string(space.keys.size()) +
                                               ",expires=" + std::to_string(space.expiring()) +
                                               ",avg_ttl=" + std::to_string(average_ttl));
  }
}

struct InfoSection {
  std::string_view title;
  void (*write)(Call&, InfoText&);
};

constexpr std::array<InfoSection, 7> info_sections = {{{"Server", server_section},
                                                       {"Clients", clients_section},
                                                       {"Memory", memory_section},
                                                       {"Persistence", persistence_section},
                                                       {"Replication", replication_section},
                                                       {"Cluster", cluster_section},
                                                       {"Keyspace", keyspace_section}}};

constexpr std::array<std::string_view, 10> measured_sections = {
    "all",          "everything",   "memory",     "stats",   "cpu",
    "commandstats", "latencystats", "errorstats", "modules", "module_list"};

}  // namespace

Reply info_command(Call& call) {
  Words asked;
  for (std::size_t at = 1; at < call.size(); ++at) {
    asked.push_back(lowercase(call.word(at)));
    if (std::ranges::count(measured_sections, asked.back()) > 0) {
      return call.db.unsupported("INFO " + asked.back());
    }
  }
  const bool all = asked.empty() || std::ranges::count(asked, "default") > 0;
  InfoText info;
  for (const InfoSection& section : info_sections) {
    if (!all && std::ranges::count(asked, lowercase(section.title)) == 0) continue;
    info.begin(section.title);
    section.write(call, info);
  }
  return text_reply(info.text());
}

}  // namespace lockstep::redis
