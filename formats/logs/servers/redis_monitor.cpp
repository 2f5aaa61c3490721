// Infers locks from the output of `redis-cli monitor`. It contains no replies, so this file
// simulates the lifetime of each key to find out which SET ... NX succeeded.
//
// A client holds the lock from its SET until its own release, or until the key expires if it never
// releases. A release or renewal after the expiry shows that the client was still working.
#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "formats/logs/log_kinds.hpp"
#include "formats/logs/servers/redis_commands.hpp"
#include "formats/protocols/redis_commands.hpp"

namespace lockstep {
namespace {

using AccessEffect = DataAccess::Kind;
using ScriptPurpose = MonitoredCommand::Purpose;

constexpr std::int64_t no_expiry = INT64_MAX;

std::int64_t expiry_after(std::int64_t now, Duration ttl) {
  return ttl == 0s || now > no_expiry - ttl.count() ? no_expiry : now + ttl.count();
}

std::string_view host_of_client(std::string_view client) {
  return client.substr(0, client.rfind(':'));
}

/// Simulates the keys of one database, and tracks the clients that think they hold them.
class MonitoredKeys {
 public:
  MonitoredKeys(LockLog& log, const std::string& database)
      : log_(log), database_suffix_(database == "0" ? std::string() : " in database " + database) {}

  void apply(const MonitoredCommand& command) {
    current_ = &command;
    if (!command.runs_script()) return execute(command.event, nullptr);
    const bool by_token = apply_token_script(command);
    for (const MonitoredCommand& step : command.script) {
      if (!step.does(AccessEffect::remove) || !by_token) execute(step.event, &command);
    }
  }

  void flush(const MonitoredCommand& command) {
    current_ = &command;
    for (auto& [name, key] : keys_) remove_key(key);
  }

  /// Ends the holds that were never released and whose keys expired by the time `last`.
  void finish(std::int64_t last) {
    for (const auto& [name, key] : keys_) {
      for (const Hold& hold : key.holds) {
        if (hold.until <= last) expire(name, hold);
      }
    }
  }

 private:
  struct Hold {
    std::string who;
    std::string client;
    std::string value;
    std::int64_t until = no_expiry;
    std::size_t event = 0;  // index of the acquisition in LockLog::events
    /// Set if another connection from the same host deleted the key. That counts as the release,
    /// unless a later release follows.
    std::optional<Place> deleted_at{};
  };
  struct Key {
    std::string value{};
    std::int64_t until = 0;
    bool seen_absent = false;                      // until then, the key may predate the log
    std::vector<Hold> holds{};                     // oldest first
    std::map<std::string, std::string> refused{};  // by client: the value it last tried to set
    std::set<std::string, std::less<>> tokens{};   // every value that a client tried to set
  };

  bool exists(const Key& key) const { return key.until > current_->time; }
  bool is_current_hold(const Key& key, const Hold& hold) const {
    return exists(key) && key.value == hold.value && &hold == &key.holds.back();
  }
  void emit(LockAct act, const std::string& name, const std::string& who) {
    log_.events.push_back({.act = act,
                           .time = WorldTime(Duration(current_->time)),
                           .who = who,
                           .key = name + database_suffix_,
                           .at = current_->at});
  }
  void report_ambiguity(std::string why) {
    if (log_.ambiguities.empty()) log_.ambiguities.push_back(std::move(why));
  }

  void execute(const Event& command, const MonitoredCommand* script) {
    for (const DataAccess& access : command.accesses) {
      const std::int64_t until = expiry_after(current_->time, access.ttl);
      if (access.kind == AccessEffect::remove) {
        erase(access.object);
      } else if (access.kind == AccessEffect::expire) {
        set_expiry(access.object, until);
      } else if (access.kind == AccessEffect::read) {
        if (script == nullptr && command.name == "GET") check_get(access.object);
      } else {
        write(access, until, script);
      }
    }
  }

  /// A lock stores its owner as the value of a key, or as the only field of a hash.
  void write(const DataAccess& access, std::int64_t until, const MonitoredCommand* script) {
    const bool is_hash = access.where.size() == 1;
    if (!is_hash && (access.values.size() != 1 || access.kind == AccessEffect::adjust)) return;
    const std::string& value = is_hash ? access.where[0].name : access.values[0].value.bytes;
    const auto known = keys_.find(access.object);
    const bool is_own = known != keys_.end() && known->second.value == value;
    // A script that tests the key's existence first is as good as NX.
    const bool has_tested = script != nullptr && script->script.front().event.name == "EXISTS" &&
                            std::ranges::count(script->event.parameters, value, &Datum::bytes) > 0;
    if (is_hash ? has_tested && !(is_own && exists(known->second))
                : has_tested || access.kind == AccessEffect::create) {
      set_if_absent(access.object, value, until);
    } else if (is_own && !is_hash) {
      set_expiry(access.object, until);
    }
  }

  /// Uses the key's value if it looks like a name. The client's address is more useful than a
  /// random token, unless another holder has the same address.
  std::string owner_name(const Key& key, const std::string& value) const {
    const std::string& client = current_->client;
    if (value.size() < 20 && value.find_first_of("ghijklmnopqrstuvwxyz") != std::string::npos) {
      return value;
    }
    const bool shared = std::ranges::any_of(key.holds, [&](const Hold& hold) {
      return hold.who == client && hold.value != value && !hold.deleted_at;
    });
    return shared || client.starts_with("unix:") ? "the holder of " + value : client;
  }

  void set_if_absent(const std::string& name, const std::string& value, std::int64_t until) {
    Key& key = keys_[name];
    const std::string who = owner_name(key, value);
    const auto earlier = std::ranges::find(key.holds, who, &Hold::who);
    if (earlier != key.holds.end() && !exists(key)) {
      expire(name, *earlier);
      key.holds.erase(earlier);
    } else if (earlier != key.holds.end() && !key.seen_absent &&
               earlier->client == current_->client) {
      // A client that tries again was refused the first time, so the key predates the log.
      log_.events[earlier->event].act = LockAct::refused;
      key.holds.erase(earlier);
      key.until = 0;
    }
    key.tokens.insert(value);
    emit(LockAct::requested, name, who);
    emit(exists(key) ? LockAct::refused : LockAct::acquired, name, who);
    if (exists(key)) {
      key.refused[current_->client] = value;
      return;
    }
    key.seen_absent = key.seen_absent || key.until != 0;
    key.value = value;
    key.until = until;
    key.refused.erase(current_->client);
    if (key.holds.size() == max_open_holds) {
      expire(name, key.holds.front());
      key.holds.erase(key.holds.begin());
    }
    key.holds.push_back({who, current_->client, value, until, log_.events.size() - 1});
  }

  void set_expiry(const std::string& name, std::int64_t until) {
    const auto known = keys_.find(name);
    if (known == keys_.end() || !exists(known->second)) return;
    Key& key = known->second;
    if (!key.holds.empty() && is_current_hold(key, key.holds.back()))
      key.holds.back().until = until;
    key.until = until;
  }

  void remove_key(Key& key) const {
    if (!key.holds.empty() && is_current_hold(key, key.holds.back()))
      key.holds.back().until = current_->time;
    key.until = std::min(key.until, current_->time);
    key.seen_absent = true;
  }

  void expire(const std::string& name, const Hold& hold) {
    LockEvent event = log_.events[hold.event];
    event.act = LockAct::released;
    event.time = WorldTime(Duration(hold.until));
    event.at = hold.deleted_at.value_or(event.at);
    log_.events.push_back(std::move(event));
    if (hold.deleted_at || !log_.notes.empty()) return;
    log_.notes.push_back(fmt::format(
        "{} never released {}, so it counts as the holder for as long as the key existed", hold.who,
        name + database_suffix_));
  }

  /// Returns the most recent hold that passes the test, or null.
  template <class Test>
  static Hold* find_last_hold(Key& key, Test test) {
    const auto hold = std::find_if(key.holds.rbegin(), key.holds.rend(), test);
    return hold == key.holds.rend() ? nullptr : &*hold;
  }
  Hold* hold_of_client(Key& key) const {
    return find_last_hold(
        key, [&](const Hold& hold) { return hold.client == current_->client && !hold.deleted_at; });
  }
  void release(const std::string& name, Key& key, const Hold& hold) {
    emit(LockAct::released, name, hold.who);
    key.holds.erase(key.holds.begin() + (&hold - key.holds.data()));
  }

  /// Handles DEL. The key is removed, and the client's own hold ends even if the key was no longer
  /// its own. A connection pool may send the DEL on another connection from the same host.
  void erase(const std::string& name) {
    const auto known = keys_.find(name);
    if (known == keys_.end()) return;
    Key& key = known->second;
    const std::string& client = current_->client;
    remove_key(key);
    const Hold* own = hold_of_client(key);
    Hold* same_host = find_last_hold(key, [&](const Hold& hold) {
      return !hold.deleted_at && host_of_client(hold.client) == host_of_client(client);
    });
    const bool was_refused = key.refused.erase(client) > 0;
    if (own == nullptr && same_host != nullptr && was_refused) {
      if (!log_.unsettled.empty()) return;
      log_.unsettled.push_back(
          {.key = name + database_suffix_,
           .why =
               fmt::format("{} failed to acquire {} but deleted it anyway. Two clients held the "
                           "lock, unless this is a pooled connection that sent the release for {}",
                           client, name, same_host->who)});
    } else if (own != nullptr) {
      release(name, key, *own);
    } else if (same_host != nullptr) {
      same_host->until = current_->time;
      same_host->deleted_at = current_->at;
    }
  }

  /// Handles GET. A client that compares before it deletes sends nothing more if it finds another
  /// client's token, so the GET may have been its release.
  void check_get(const std::string& name) {
    const auto known = keys_.find(name);
    if (known == keys_.end() || !exists(known->second)) return;
    Key& key = known->second;
    const Hold* own = hold_of_client(key);
    if (own == nullptr || is_current_hold(key, *own)) return;
    report_ambiguity(
        fmt::format("{} read {} after another client had acquired it. If that read was part of its "
                    "release, two clients held the lock",
                    own->who, name + database_suffix_));
  }

  /// Handles `EVAL script numkeys key... arg...`. Returns true if an argument is a holder's token.
  bool apply_token_script(const MonitoredCommand& command) {
    const std::vector<std::string> arguments = protocols::script_arguments(command.event);
    const std::set<std::string_view> tokens(arguments.begin(), arguments.end());
    bool matched = false;
    for (const DataAccess& declared : command.event.accesses) {
      const std::string& name = declared.object;
      const auto known = keys_.find(name);
      if (known == keys_.end()) continue;
      Key& key = known->second;
      const Hold* own =
          find_last_hold(key, [&](const Hold& hold) { return tokens.contains(hold.value); });
      if (own == nullptr) {
        check_refused_token(name, key, tokens);
        check_unknown_token(name, key, tokens);
        const bool may_acquire = command.purpose != ScriptPurpose::release;
        if (may_acquire) key.tokens.insert(arguments.begin(), arguments.end());
        continue;
      }
      matched = true;
      const bool releases = command.purpose == ScriptPurpose::release;
      const bool is_current = is_current_hold(key, *own);
      if (releases && is_current) remove_key(key);
      // A failed renewal also shows the client that it has lost the lock.
      if (releases || !is_current) release(name, key, *own);
    }
    return matched;
  }

  /// A script that deletes by token proves that the token held the key. This contradicts the
  /// simulation if that token was refused.
  void check_refused_token(const std::string& name, const Key& key,
                           const std::set<std::string_view>& tokens) {
    const auto refused = key.refused.find(current_->client);
    const bool deleted = current_->does(AccessEffect::remove);
    if (!deleted || refused == key.refused.end() || !tokens.contains(refused->second)) return;
    report_ambiguity(
        fmt::format("{} held {} before another client's key was due to expire. Either the server "
                    "lost that key, or lines are missing",
                    current_->client, name + database_suffix_));
  }

  /// A client that releases with an unknown token acquired the lock before the log began.
  void check_unknown_token(const std::string& name, const Key& key,
                           const std::set<std::string_view>& tokens) {
    const bool release_failed = current_->purpose != ScriptPurpose::renew &&
                                !current_->script.empty() && !current_->does(AccessEffect::remove);
    const auto is_known = [&](std::string_view word) {
      const bool number = word.find_first_not_of("0123456789") == std::string_view::npos;
      return !number && key.tokens.contains(word);
    };
    if (!release_failed || key.holds.empty() || tokens.empty() ||
        std::ranges::any_of(tokens, is_known)) {
      return;
    }
    report_ambiguity(
        fmt::format("no line says when {} acquired {}, but it released the lock while {} held it",
                    current_->client, name + database_suffix_, key.holds.back().who));
  }

  /// Limits the unreleased holds per key, for locks that are always left to expire.
  static constexpr std::size_t max_open_holds = 64;

  LockLog& log_;
  std::string database_suffix_;  // appended to key names
  const MonitoredCommand* current_ = nullptr;
  std::map<std::string, Key> keys_;
};

}  // namespace

bool is_redis_monitor(std::string_view beginning) {
  TextLines lines(beginning);
  for (int i = 0; i < 20; ++i) {
    const std::optional<PlacedText> line = lines.next();
    if (!line) return false;
    if (monitored_command(*line)) return true;
  }
  return false;
}

LockLog read_redis_monitor(std::string_view text) {
  const std::vector<MonitoredCommand> commands = monitored_commands(text);
  LockLog log;
  if (commands.empty()) return log;
  log.utc_offset_minutes = 0;
  std::map<std::string, MonitoredKeys> databases;
  for (const MonitoredCommand& command : commands) {
    MonitoredKeys& keys =
        databases.try_emplace(command.database, log, command.database).first->second;
    if (command.event.name == "FLUSHALL") {
      for (auto& [name, each] : databases) each.flush(command);
    } else if (command.event.name == "FLUSHDB") {
      keys.flush(command);
    } else {
      keys.apply(command);
    }
  }
  for (auto& [name, keys] : databases) keys.finish(commands.back().time);
  return log;
}

}  // namespace lockstep
