// Recognizes reads, writes and locks among Redis commands and scripts.
#include <algorithm>
#include <set>

#include "backends/redis/text.hpp"
#include "programs/deployment/lock_call.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

using Action = LockCall::Action;

bool is_read_command(const std::string& name) {
  return is_any_of(name, {"GET",    "MGET",    "EXISTS",    "STRLEN",        "HGET",
                          "HMGET",  "HGETALL", "HEXISTS",   "HLEN",          "LLEN",
                          "LRANGE", "LINDEX",  "SISMEMBER", "SMEMBERS",      "SCARD",
                          "ZSCORE", "ZCARD",   "ZRANGE",    "ZRANGEBYSCORE", "ZREVRANGEBYSCORE",
                          "ZCOUNT", "XRANGE",  "XLEN",      "TTL",           "PTTL"});
}

bool is_write_command(const std::string& name) {
  return is_any_of(name, {"SET",    "SETNX", "SETEX",  "PSETEX",      "MSET", "GETSET",  "GETDEL",
                          "APPEND", "INCR",  "INCRBY", "INCRBYFLOAT", "DECR", "DECRBY",  "DEL",
                          "UNLINK", "HSET",  "HMSET",  "HSETNX",      "HDEL", "HINCRBY", "LPUSH",
                          "RPUSH",  "LPOP",  "RPOP",   "LREM",        "LSET", "SADD",    "SREM",
                          "SPOP",   "ZADD",  "ZREM",   "ZINCRBY",     "XADD"});
}

/// Zero if the text is no plausible length of a lease.
Duration lease_in(const std::string& text, Duration unit, Duration since = {}) {
  const std::int64_t count = number_in<std::int64_t>(text).value_or(0);
  if (count <= 0 || count > Duration::max() / unit) return {};
  return std::clamp<Duration>(count * unit - since, 0s, 24h * 365);
}

LockCall call_of_set(const WireRequest& words, WallTime now) {
  LockCall call{.lock = words[1], .owner = words[2], .method = "SET NX"};
  for (std::size_t i = 3; i < words.size(); ++i) {
    const std::string option = in_upper_case(words[i]);
    if (option == "NX") call.action = Action::acquire;
    if (option == "GET") call.success = LockCall::Success::nil;
    if (i + 1 == words.size() || !is_any_of(option, {"EX", "PX", "EXAT", "PXAT"})) continue;
    call.lease = lease_in(words[i + 1], option[0] == 'P' ? Duration(1ms) : Duration(1s),
                          option.ends_with("AT") ? now.time_since_epoch() : 0s);
  }
  if (call.action == Action::none && call.lease > 0s) call.action = Action::extend;
  return call;
}

LockCall call_of_command(const std::string& name, const WireRequest& words, WallTime now) {
  if (name == "DEL" || name == "UNLINK" || name == "GETDEL") return {Action::remove, words[1]};
  if (words.size() < 3) return {};
  if (name == "SET") return call_of_set(words, now);
  if (name == "SETNX")
    return {.action = Action::acquire, .lock = words[1], .owner = words[2], .method = name};
  if (name != "EXPIRE" && name != "PEXPIRE") return {};
  return {.action = Action::extend,
          .lock = words[1],
          .lease = lease_in(words[2], name == "EXPIRE" ? Duration(1s) : Duration(1ms))};
}

/// The commands that a script calls, and its other quoted words, such as NX.
struct ScriptWords {
  std::set<std::string> commands;
  std::set<std::string> options;

  explicit ScriptWords(const std::string& script) {
    const std::string upper = in_upper_case(script);
    for (std::size_t open = 0; (open = upper.find_first_of("'\"", open)) != std::string::npos;) {
      const std::size_t close = upper.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ", open + 1);
      if (close != std::string::npos && upper[close] == upper[open]) {
        const bool is_call =
            stripped(std::string_view(upper).substr(0, open), " \t\n(").ends_with("CALL");
        (is_call ? commands : options).insert(upper.substr(open + 1, close - open - 1));
        open = close;
      }
      ++open;
    }
  }

  bool calls(std::initializer_list<std::string_view> names) const {
    return std::ranges::any_of(commands,
                               [&](const std::string& one) { return is_any_of(one, names); });
  }

  /// Job queues and rate limiters use many other commands, and locks do not.
  bool may_be_lock() const {
    return std::ranges::all_of(commands, [](const std::string& one) {
      return is_any_of(one, {"SET", "SETNX", "SETEX", "PSETEX", "GET", "EXISTS", "EXPIRE",
                             "PEXPIRE", "TTL", "PTTL", "HEXISTS", "HINCRBY", "HSET", "INCR"});
    });
  }

  Action action() const {
    if (calls({"DEL", "UNLINK"}))
      return calls({"GET", "HEXISTS", "HGET"}) ? Action::release : Action::remove;
    if (!may_be_lock()) return Action::none;
    const bool is_conditional = calls({"SETNX", "EXISTS"}) || options.contains("NX");
    if (is_conditional && calls({"SET", "SETNX", "SETEX", "PSETEX", "HSET", "HINCRBY"})) {
      return Action::acquire;
    }
    return unit() > 0s && calls({"GET", "HEXISTS"}) ? Action::extend : Action::none;
  }

  Duration unit() const {
    if (calls({"PEXPIRE", "PSETEX"}) || options.contains("PX")) return 1ms;
    return calls({"EXPIRE", "SETEX"}) || options.contains("EX") ? 1s : 0s;
  }
};

Meaning meaning_of_script(const std::string& script, const WireRequest& words) {
  const std::size_t keys = number_in<std::size_t>(words[2]).value_or(0);
  if (keys == 0 || keys > words.size() - 3) return {};
  const ScriptWords content(script);
  const bool writes = std::ranges::any_of(content.commands, is_write_command);
  Meaning meaning{writes ? WireStatementKind::write : WireStatementKind::other, words[3]};
  LockCall& call = meaning.call;
  call = {.action = content.action(),
          .lock = words[3],
          .arguments = {words.begin() + 3 + static_cast<std::ptrdiff_t>(keys), words.end()},
          .method = "a script"};
  for (const std::string& argument : call.arguments) {
    const bool is_number = number_in<std::int64_t>(argument).has_value();
    if (!is_number && call.owner.empty()) call.owner = argument;
    if (is_number && call.lease == 0s && content.unit() > 0s)
      call.lease = lease_in(argument, content.unit());
  }
  // Redisson and its ports return nil, or else the time that the holder has left.
  if (call.action == Action::acquire && content.calls({"PTTL"}) && has_part(script, "return nil")) {
    call.success = LockCall::Success::nil;
  }
  return meaning;
}

}  // namespace

bool LockCall::is_granted_by(const WireReply& reply) const {
  if (reply.is_error) return false;
  if (success != Success::truthy) return reply.is_empty == (success == Success::nil);
  return !reply.is_empty && !is_any_of(reply.text, {"0", "f", "NULL"}) &&
         !reply.text.starts_with('-');
}

Meaning meaning_of_command(const WireRequest& words, RedisScripts& scripts, WallTime now) {
  if (words.size() < 2) return {};
  const std::string name = in_upper_case(words[0]);
  if (words.size() >= 3 && name == "SCRIPT") scripts[redis::sha1_hex(words[2])] = words[2];
  if (words.size() >= 3 && name == "EVAL") {
    scripts[redis::sha1_hex(words[1])] = words[1];
    return meaning_of_script(words[1], words);
  }
  if (words.size() >= 3 && name == "EVALSHA") {
    const auto script = scripts.find(words[1]);
    return script == scripts.end() ? Meaning() : meaning_of_script(script->second, words);
  }
  if (is_read_command(name)) return {WireStatementKind::read, words[1]};
  const LockCall call = call_of_command(name, words, now);
  if (is_write_command(name)) return {WireStatementKind::write, words[1], call};
  return {WireStatementKind::other, call.lock, call};
}

}  // namespace lockstep::deployment
