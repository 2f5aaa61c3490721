// Locks in what `redis-cli monitor` prints. It has no replies, so the life of each key is
// simulated: that tells which SET ... NX took a lock.
//
// A client holds from its SET to its own release, or to the end of the key's life where none comes:
// a release or a renewal behind that end tells that the client went on working.
#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "formats/logs/lock_log.hpp"
#include "formats/logs/servers/redis_commands.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

constexpr std::int64_t no_end = INT64_MAX;

/// So many seconds or milliseconds behind an instant.
std::int64_t end_after(std::int64_t now, const std::string& count, bool in_seconds) {
  constexpr std::int64_t years_in_ms = 1'000'000'000'000;
  std::int64_t number = 0;
  std::from_chars(count.data(), count.data() + count.size(), number);
  const std::int64_t ms =
      std::clamp<std::int64_t>(number, 0, years_in_ms) * (in_seconds ? 1000 : 1);
  const std::int64_t ns = std::min(ms, years_in_ms) * 1'000'000;
  return now > no_end - ns ? no_end : now + ns;
}

std::string_view address_of(std::string_view client) {
  return client.substr(0, client.rfind(':'));
}

/// The keys of one database, and who believes to hold them.
class MonitoredKeys {
 public:
  MonitoredKeys(LockLog& log, const std::string& database)
      : log_(log), of_database_(database == "0" ? std::string() : " in database " + database) {}

  void hear(const MonitoredCommand& command) {
    now_ = &command;
    if (!command.runs_script()) return execute(command.words, nullptr);
    const bool by_token = hear_tokens(command);
    for (const MonitoredCommand& done : command.script) {
      const bool deletes = done.words.front() == "DEL" || done.words.front() == "UNLINK";
      if (!deletes || !by_token) execute(done.words, &command);
    }
  }

  void flush(const MonitoredCommand& command) {
    now_ = &command;
    for (auto& [name, key] : keys_) end_life(key);
  }

  /// Who never let go held until its key's life ended.
  void end(std::int64_t last) {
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
    std::int64_t until = no_end;
    std::size_t event = 0;  // of the log, that took it
    /// Where another connection of its machine deleted the key: its release, unless one follows.
    std::optional<Place> deleted_at{};
  };
  struct Key {
    std::string value{};
    std::int64_t until = 0;
    bool was_free = false;      // seen to be: before that, it may be older than the log
    std::vector<Hold> holds{};  // the latest last
    std::map<std::string, std::string> refused{};  // clients, and the value of their last attempt
    std::set<std::string_view> tokens{};           // all that it was ever asked for with
  };
  using Words = std::vector<std::string>;

  bool lives(const Key& key) const { return key.until > now_->time; }
  bool is_own(const Key& key, const Hold& hold) const {
    return lives(key) && key.value == hold.value && &hold == &key.holds.back();
  }
  void put(LockAct act, const std::string& name, const std::string& who) {
    log_.events.push_back({.act = act,
                           .time = WorldTime(Duration(now_->time)),
                           .who = who,
                           .key = name + of_database_,
                           .at = now_->at});
  }
  void doubt(std::string why) {
    if (log_.doubts.empty()) log_.doubts.push_back(std::move(why));
  }

  void execute(const Words& words, const MonitoredCommand* script) {
    const std::string& verb = words.front();
    if (words.size() < 2) return;
    if (verb == "SET" && words.size() > 2) {
      set(words, script);
    } else if (verb == "SETNX" && words.size() > 2) {
      ask(words[1], words[2], no_end);
    } else if (verb == "DEL" || verb == "UNLINK") {
      for (const std::string& name : std::span(words).subspan(1)) erase(name);
    } else if ((verb == "PEXPIRE" || verb == "EXPIRE") && words.size() > 2) {
      live_on(words[1], end_after(now_->time, words[2], verb == "EXPIRE"));
    } else if (verb == "HINCRBY" && script != nullptr && words.size() > 3 && words[3] == "1") {
      // Redisson keeps a lock as a hash: its owner, and how often that one holds.
      const Key& key = keys_[words[1]];
      if (!lives(key) || key.value != words[2]) ask(words[1], words[2], no_end);
    } else if (verb == "GET" && script == nullptr) {
      look(words[1]);
    }
  }

  void set(const Words& words, const MonitoredCommand* script) {
    // npm's redlock asks with EXISTS, in the same script.
    bool if_free = script != nullptr && script->script.front().words.front() == "EXISTS";
    std::int64_t until = no_end;
    for (std::size_t i = 3; i < words.size(); ++i) {
      const std::string option = in_capitals(words[i]);
      if_free = if_free || option == "NX";
      if ((option == "PX" || option == "EX") && i + 1 < words.size()) {
        until = end_after(now_->time, words[i + 1], option == "EX");
      }
    }
    const auto known = keys_.find(words[1]);
    if (if_free) {
      ask(words[1], words[2], until);
    } else if (known != keys_.end() && known->second.value == words[2]) {
      live_on(words[1], until);
    }
  }

  /// Names are told. Random tokens say less than where the client is, unless another is there, too.
  std::string name_for(const Key& key, const std::string& value) const {
    const std::string& client = now_->client;
    if (value.size() < 20 && value.find_first_of("ghijklmnopqrstuvwxyz") != std::string::npos) {
      return value;
    }
    const bool shared = std::ranges::any_of(key.holds, [&](const Hold& hold) {
      return hold.who == client && hold.value != value && !hold.deleted_at;
    });
    return shared || client.starts_with("unix:") ? "the holder of " + value : client;
  }

  void ask(const std::string& name, const std::string& value, std::int64_t until) {
    Key& key = keys_[name];
    const std::string who = name_for(key, value);
    const auto earlier = std::ranges::find(key.holds, who, &Hold::who);
    if (earlier != key.holds.end() && !lives(key)) {
      expire(name, *earlier);
      key.holds.erase(earlier);
    } else if (earlier != key.holds.end() && !key.was_free && earlier->client == now_->client) {
      // Who asks again was refused: the key is older than the log.
      log_.events[earlier->event].act = LockAct::refused;
      key.holds.erase(earlier);
      key.until = 0;
    }
    key.tokens.insert(value);
    put(LockAct::asks, name, who);
    put(lives(key) ? LockAct::refused : LockAct::takes, name, who);
    if (lives(key)) {
      key.refused[now_->client] = value;
      return;
    }
    key.was_free = key.was_free || key.until != 0;
    key.value = value;
    key.until = until;
    key.refused.erase(now_->client);
    if (key.holds.size() == most_holds) {
      expire(name, key.holds.front());
      key.holds.erase(key.holds.begin());
    }
    key.holds.push_back({who, now_->client, value, until, log_.events.size() - 1});
  }

  void live_on(const std::string& name, std::int64_t until) {
    const auto known = keys_.find(name);
    if (known == keys_.end() || !lives(known->second)) return;
    Key& key = known->second;
    if (!key.holds.empty() && is_own(key, key.holds.back())) key.holds.back().until = until;
    key.until = until;
  }

  void end_life(Key& key) const {
    if (!key.holds.empty() && is_own(key, key.holds.back())) key.holds.back().until = now_->time;
    key.until = std::min(key.until, now_->time);
    key.was_free = true;
  }

  void expire(const std::string& name, const Hold& hold) {
    LockEvent event = log_.events[hold.event];
    event.act = LockAct::lets_go;
    event.time = WorldTime(Duration(hold.until));
    event.at = hold.deleted_at.value_or(event.at);
    log_.events.push_back(std::move(event));
    if (hold.deleted_at || !log_.notes.empty()) return;
    log_.notes.push_back(fmt::format(
        "{} never let go of {}: it is taken to have held it for as long as the key lived", hold.who,
        name + of_database_));
  }

  /// The latest hold of which that is true; null without one.
  template <class Test>
  static Hold* latest(Key& key, Test test) {
    const auto hold = std::find_if(key.holds.rbegin(), key.holds.rend(), test);
    return hold == key.holds.rend() ? nullptr : &*hold;
  }
  Hold* own_hold(Key& key) const {
    return latest(
        key, [&](const Hold& hold) { return hold.client == now_->client && !hold.deleted_at; });
  }
  void let_go(const std::string& name, Key& key, const Hold& hold) {
    put(LockAct::lets_go, name, hold.who);
    key.holds.erase(key.holds.begin() + (&hold - key.holds.data()));
  }

  /// A client's own hold ends, whether or not the key is still its own; the key ends in any case.
  /// A pool may send it on another connection of the same machine.
  void erase(const std::string& name) {
    const auto known = keys_.find(name);
    if (known == keys_.end()) return;
    Key& key = known->second;
    const std::string& client = now_->client;
    end_life(key);
    const Hold* own = own_hold(key);
    Hold* near = latest(key, [&](const Hold& hold) {
      return !hold.deleted_at && address_of(hold.client) == address_of(client);
    });
    const bool had_lost = key.refused.erase(client) > 0;
    if (own == nullptr && near != nullptr && had_lost) {
      if (!log_.unsettled.empty()) return;
      log_.unsettled.push_back(
          {.key = name + of_database_,
           .why = fmt::format("{} was refused {} and deleted it all the same. Two held it, unless "
                              "that connection is of a pool and sent the release of {}",
                              client, name, near->who)});
    } else if (own != nullptr) {
      let_go(name, key, *own);
    } else if (near != nullptr) {
      near->until = now_->time;
      near->deleted_at = now_->at;
    }
  }

  /// Who compares before it deletes, and finds another's token, sends nothing more.
  void look(const std::string& name) {
    const auto known = keys_.find(name);
    if (known == keys_.end() || !lives(known->second)) return;
    Key& key = known->second;
    const Hold* own = own_hold(key);
    if (own == nullptr || is_own(key, *own)) return;
    doubt(
        fmt::format("{} read {} when another had it after its own key: if that was its release, "
                    "two held it",
                    own->who, name + of_database_));
  }

  /// EVAL script number-of-keys key... argument...: true where one of these is a holder's token.
  bool hear_tokens(const MonitoredCommand& command) {
    std::size_t count = 0;
    std::from_chars(command.words[2].data(), command.words[2].data() + command.words[2].size(),
                    count);
    const std::span<const std::string> given = std::span(command.words).subspan(3);
    const std::span<const std::string> names = given.first(std::min(count, given.size()));
    const std::set<std::string_view> tokens(given.begin() + std::ssize(names), given.end());
    bool heard = false;
    for (const std::string& name : names) {
      const auto known = keys_.find(name);
      if (known == keys_.end()) continue;
      Key& key = known->second;
      const Hold* own = latest(key, [&](const Hold& hold) { return tokens.contains(hold.value); });
      if (own == nullptr) {
        doubt_refusal(name, key, tokens);
        doubt_stranger(name, key, tokens);
        const bool asks = command.purpose != MonitoredCommand::Purpose::releases;
        if (asks) key.tokens.insert(tokens.begin(), tokens.end());
        continue;
      }
      heard = true;
      const bool releases = command.purpose == MonitoredCommand::Purpose::releases;
      const bool has_it = is_own(key, *own);
      if (releases && has_it) end_life(key);
      if (releases || !has_it) let_go(name, key, *own);  // a renewal that fails tells it so
    }
    return heard;
  }

  /// A script that deletes by a token proves that this token had the key.
  void doubt_refusal(const std::string& name, const Key& key,
                     const std::set<std::string_view>& tokens) {
    const auto refused = key.refused.find(now_->client);
    const bool deleted = !now_->script.empty() && now_->script.back().words.front() == "DEL";
    if (!deleted || refused == key.refused.end() || !tokens.contains(refused->second)) return;
    doubt(
        fmt::format("{} had {}, although another's key was to live on: the server lost that key, "
                    "or lines are missing",
                    now_->client, name + of_database_));
  }

  /// Who releases with a token that no line has took the lock before the log began.
  void doubt_stranger(const std::string& name, const Key& key,
                      const std::set<std::string_view>& tokens) {
    const bool in_vain = now_->purpose == MonitoredCommand::Purpose::releases &&
                         !now_->script.empty() && now_->script.back().words.front() != "DEL";
    const auto is_known = [&](std::string_view word) {
      const bool number = word.find_first_not_of("0123456789") == std::string_view::npos;
      return !number && key.tokens.contains(word);
    };
    if (!in_vain || key.holds.empty() || tokens.empty() || std::ranges::any_of(tokens, is_known)) {
      return;
    }
    doubt(fmt::format("no line says when {} took {}: it let go of it while {} had it", now_->client,
                      name + of_database_, key.holds.back().who));
  }

  /// Of one key that were never given back, as of a lock that is always left to expire.
  static constexpr std::size_t most_holds = 64;

  LockLog& log_;
  std::string of_database_;  // behind the names of its keys
  const MonitoredCommand* now_ = nullptr;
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
  log.east = 0;
  std::map<std::string, MonitoredKeys> databases;
  for (const MonitoredCommand& command : commands) {
    MonitoredKeys& keys =
        databases.try_emplace(command.database, log, command.database).first->second;
    if (command.words.front() == "FLUSHALL") {
      for (auto& [name, each] : databases) each.flush(command);
    } else if (command.words.front() == "FLUSHDB") {
      keys.flush(command);
    } else {
      keys.hear(command);
    }
  }
  for (auto& [name, keys] : databases) keys.end(commands.back().time);
  return log;
}

}  // namespace lockstep
