// Reads the output of `etcdctl watch --prefix`. A lock has one of two layouts:
// - one key per client below the lock's name, where the oldest key holds the lock
//   (etcd.io/docs/latest/dev-guide/api_concurrency_reference_v3);
// - a single key whose value is the owner.
#include <algorithm>
#include <set>

#include "formats/logs/log_kinds.hpp"
#include "formats/logs/servers/lock_queue.hpp"
#include "formats/syntax/placed_json.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/text/base64.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

/// Finds the slash before the client's lease ID in "locks/orders/694d77aa9e38260f", or returns
/// npos.
std::size_t find_lease_suffix(std::string_view key) {
  const std::size_t slash = key.rfind('/');
  const bool lease = slash != std::string_view::npos && key.size() - slash > 8 &&
                     key.find_first_not_of("0123456789abcdef", slash + 1) == std::string_view::npos;
  return lease ? slash : std::string_view::npos;
}

class EtcdReader {
 public:
  explicit EtcdReader(LockLog& log) : log_(log), queue_(log) {}

  void put(std::string_view key, std::string_view value, LockEvent event) {
    const std::size_t lease = find_lease_suffix(key);
    event.key = key.substr(0, lease);
    if (lease != std::string_view::npos) {
      if (!client_keys_.emplace(key).second) return;
      event.who = "lease " + std::string(key.substr(lease + 1));
      queue_.enqueue(std::move(event));
      return;
    }
    const auto owner = owners_.find(event.key);
    if (owner != owners_.end() && owner->second == value) return;  // a renewal
    event.who = value;
    event.act = LockAct::acquired;
    owners_.insert_or_assign(event.key, event.who);
    log_.events.push_back(std::move(event));
  }

  void erase(std::string_view key, LockEvent event) {
    const std::size_t lease = find_lease_suffix(key);
    event.key = key.substr(0, lease);
    if (lease != std::string_view::npos) {
      client_keys_.erase(std::string(key));
      event.who = "lease " + std::string(key.substr(lease + 1));
      queue_.remove(event);
      return;
    }
    const auto owner = owners_.find(event.key);
    if (owner == owners_.end()) return;
    event.who = owner->second;
    event.act = LockAct::released;
    owners_.erase(owner);
    log_.events.push_back(std::move(event));
  }

 private:
  LockLog& log_;
  LockQueue queue_;
  std::set<std::string> client_keys_;          // for locks with one key per client
  std::map<std::string, std::string> owners_;  // by key, for single-key locks
};

/// Reads a line of `etcdctl watch -w json`:
/// {"Header":{...},"Events":[{"type":1,"kv":{"key":"bG9jaw==",...}}]}
void read_json_events(std::string_view text, Place at, EtcdReader& reader) {
  const PlacedJson parsed = read_placed_json(text).value_or(PlacedJson());
  for (const char* name : {"Events", "events"}) {
    for (const PlacedJson& event : parsed[name].items) {
      if (event["kv"].kind != PlacedJson::Kind::table) continue;
      const std::string key = from_base64(event["kv"]["key"].text);
      if (event["type"].text == "1" || event["type"].text == "DELETE") {
        reader.erase(key, {.at = at});
      } else {
        reader.put(key, from_base64(event["kv"]["value"].text), {.at = at});
      }
    }
  }
}

}  // namespace

bool is_etcd_watch(std::string_view beginning) {
  if (beginning.starts_with('{')) {
    return beginning.find("\"kv\":{") != std::string_view::npos &&
           beginning.find("vents\":[") != std::string_view::npos;
  }
  TextLines lines(beginning);
  std::optional<PlacedText> line = lines.next();
  while (line && line->text.empty()) line = lines.next();
  return line && (line->text.ends_with("PUT") || line->text.ends_with("DELETE")) &&
         line->text.find('"') == std::string_view::npos && lines.next().has_value();
}

LockLog read_etcd_watch(std::string_view text) {
  LockLog log;
  EtcdReader reader(log);
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    if (line->text.starts_with('{')) {
      read_json_events(line->text, line->at, reader);
      continue;
    }
    const bool put = line->text.ends_with("PUT");
    if (!put && !line->text.ends_with("DELETE")) continue;
    LockEvent event{.at = line->at};
    // Lines have a timestamp only if the user piped the output through `ts`.
    const std::optional<Timestamp> time = parse_timestamp(line->text);
    if (time) event.time = WorldTime(Duration(time->ns));
    if (time) log.utc_offset_minutes = time->utc_offset_minutes.value_or(0);
    const auto without_timestamp = [&](const std::optional<PlacedText>& one) {
      std::string_view after = one ? one->text : std::string_view();
      if (time) after.remove_prefix(std::min(time->length, after.size()));
      return after.substr(std::min(after.find_first_not_of(' '), after.size()));
    };
    const std::string key(without_timestamp(lines.next()));
    const std::string value(without_timestamp(lines.next()));
    put ? reader.put(key, value, event) : reader.erase(key, event);
  }
  log.notes.emplace_back(
      "a watch shows only what etcd granted, not whether a client kept working after its lease "
      "expired");
  return log;
}

}  // namespace lockstep
