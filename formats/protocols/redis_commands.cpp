// https://redis.io/docs/latest/commands/. A test compares the keys and effects with a real
// server's.
#include "formats/protocols/redis_commands.hpp"

#include <boost/uuid/detail/sha1.hpp>
#include <map>
#include <span>

#include "core/cut.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

using Effect = DataAccess::Kind;

/// Where a command has its keys. Position 0 is its name.
enum class KeyLayout : std::uint8_t {
  none,
  everything,       // all keys of the database
  first,            // GET key
  all,              // DEL key...
  before_timeout,   // BLPOP key... timeout
  pairs,            // MSET key value...
  source_target,    // LMOVE source destination
  target_sources,   // SUNIONSTORE destination key...
  target_source,    // ZRANGESTORE destination source
  counted,          // ZUNION count key...
  counted_later,    // EVAL script count key..., BLMPOP timeout count key...
  target_counted,   // ZUNIONSTORE destination count key...
  after_operation,  // BITOP operation destination key...
  second,           // XGROUP CREATE key
  streams           // XREAD ... STREAMS key... id...
};

/// What the words after the key are.
enum class Operands : std::uint8_t {
  other,
  value,
  field,
  fields,
  field_value,
  field_values,
  items
};

struct CommandGroup {
  std::string_view names;  // A name with "=" is a synonym of the name after it.
  KeyLayout keys;
  Effect effect = Effect::read;
  Operands operands = Operands::other;
  bool zero_is_no_effect = false;  // Otherwise only nil and an empty list mean that.
};

constexpr CommandGroup command_groups[] = {
    {"GET GETRANGE SUBSTR GETBIT BITCOUNT BITPOS BITFIELD_RO DUMP TYPE TTL PTTL EXPIRETIME "
     "PEXPIRETIME HGETALL HKEYS HVALS HRANDFIELD HSCAN LRANGE LINDEX LPOS SMEMBERS SRANDMEMBER "
     "SSCAN ZSCORE ZMSCORE ZRANK ZREVRANK ZRANGE ZREVRANGE ZRANGEBYSCORE ZREVRANGEBYSCORE "
     "ZRANGEBYLEX ZREVRANGEBYLEX ZRANDMEMBER ZSCAN XRANGE XREVRANGE XPENDING SORT_RO GEOPOS "
     "GEODIST "
     "GEOHASH GEOSEARCH DIGEST",
     KeyLayout::first},
    {"STRLEN HLEN LLEN SCARD SISMEMBER SMISMEMBER ZCARD ZCOUNT ZLEXCOUNT XLEN", KeyLayout::first,
     Effect::read, Operands::other, true},
    {"HGET HMGET", KeyLayout::first, Effect::read, Operands::fields},
    {"HEXISTS HSTRLEN", KeyLayout::first, Effect::read, Operands::field, true},
    {"MGET SINTER SUNION SDIFF WATCH", KeyLayout::all},
    {"EXISTS TOUCH PFCOUNT", KeyLayout::all, Effect::read, Operands::other, true},
    {"ZUNION ZINTER ZDIFF ZINTERCARD SINTERCARD", KeyLayout::counted},
    {"XREAD", KeyLayout::streams},
    {"XINFO OBJECT", KeyLayout::second},

    {"SETNX", KeyLayout::first, Effect::create, Operands::value, true},
    {"MSETNX", KeyLayout::pairs, Effect::create, Operands::value, true},
    {"HSETNX", KeyLayout::first, Effect::create, Operands::field_value, true},
    {"SET GETSET SETEX PSETEX", KeyLayout::first, Effect::overwrite, Operands::value},
    {"MSET", KeyLayout::pairs, Effect::overwrite, Operands::value},
    {"HSET HMSET=HSET", KeyLayout::first, Effect::overwrite, Operands::field_values},
    {"LSET SETRANGE SETBIT RESTORE ZADD GEOADD", KeyLayout::first, Effect::overwrite,
     Operands::items},
    {"SINTERSTORE SUNIONSTORE SDIFFSTORE PFMERGE", KeyLayout::target_sources, Effect::overwrite},
    {"ZRANGESTORE GEOSEARCHSTORE", KeyLayout::target_source, Effect::overwrite},
    {"ZUNIONSTORE ZINTERSTORE ZDIFFSTORE", KeyLayout::target_counted, Effect::overwrite},
    {"BITOP", KeyLayout::after_operation, Effect::overwrite},

    {"INCR DECR INCRBY DECRBY INCRBYFLOAT BITFIELD LTRIM XTRIM ZINCRBY XSETID", KeyLayout::first,
     Effect::adjust},
    {"HINCRBY HINCRBYFLOAT", KeyLayout::first, Effect::adjust, Operands::field},
    {"APPEND LPUSH RPUSH LINSERT XADD PFADD", KeyLayout::first, Effect::adjust, Operands::items},
    {"SADD LPUSHX RPUSHX", KeyLayout::first, Effect::adjust, Operands::items, true},
    {"HDEL", KeyLayout::first, Effect::adjust, Operands::fields, true},
    {"LREM SREM ZREM ZREMRANGEBYSCORE ZREMRANGEBYRANK ZREMRANGEBYLEX XDEL XACK", KeyLayout::first,
     Effect::adjust, Operands::other, true},
    {"SMOVE", KeyLayout::source_target, Effect::adjust, Operands::other, true},
    {"XGROUP", KeyLayout::second, Effect::adjust},

    {"LPOP RPOP SPOP ZPOPMIN ZPOPMAX XCLAIM XAUTOCLAIM", KeyLayout::first, Effect::take},
    {"BLPOP BRPOP BZPOPMIN BZPOPMAX", KeyLayout::before_timeout, Effect::take},
    {"RPOPLPUSH BRPOPLPUSH LMOVE BLMOVE", KeyLayout::source_target, Effect::take},
    {"LMPOP ZMPOP", KeyLayout::counted, Effect::take},
    {"BLMPOP BZMPOP", KeyLayout::counted_later, Effect::take},
    {"XREADGROUP", KeyLayout::streams, Effect::take},

    {"EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST GETEX", KeyLayout::first, Effect::expire,
     Operands::other, true},
    {"DEL UNLINK=DEL", KeyLayout::all, Effect::remove, Operands::other, true},
    {"GETDEL MOVE DELEX DELIFEQ", KeyLayout::first, Effect::remove, Operands::other, true},
    {"RENAME RENAMENX", KeyLayout::source_target, Effect::remove, Operands::other, true},
    {"COPY", KeyLayout::source_target, Effect::read, Operands::other, true},
    {"FLUSHDB FLUSHALL", KeyLayout::everything, Effect::remove},

    {"EVAL EVALSHA=EVAL EVAL_RO=EVAL EVALSHA_RO=EVAL FCALL FCALL_RO=FCALL",
     KeyLayout::counted_later},
    {"PING ECHO AUTH HELLO SELECT CLIENT INFO COMMAND QUIT RESET MULTI EXEC DISCARD UNWATCH SCRIPT "
     "FUNCTION TIME WAIT KEYS SCAN DBSIZE CONFIG ROLE CLUSTER SENTINEL READONLY ASKING PUBLISH "
     "SPUBLISH SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE",
     KeyLayout::none},
};

struct TableEntry {
  const CommandGroup* group;
  std::string_view usual_name;
};

const std::map<std::string_view, TableEntry>& command_table() {
  static const std::map<std::string_view, TableEntry> table = [] {
    std::map<std::string_view, TableEntry> all;
    for (const CommandGroup& group : command_groups) {
      for (std::string_view rest = group.names; !rest.empty();) {
        const std::string_view word = rest.substr(0, rest.find(' '));
        all[word.substr(0, word.find('='))] = {&group, word.substr(word.find('=') + 1)};
        rest.remove_prefix(std::min(word.size() + 1, rest.size()));
      }
    }
    return all;
  }();
  return table;
}

/// The positions of the keys, which are all less than the number of words.
std::vector<std::size_t> key_positions(KeyLayout layout, const RedisWords& words) {
  std::vector<std::size_t> positions;
  const auto add = [&](std::size_t from, std::size_t count, std::size_t step = 1) {
    for (; count > 0 && from < words.size(); --count, from += step) positions.push_back(from);
  };
  const auto add_counted = [&](std::size_t at) {
    if (at < words.size()) add(at + 1, parse_number<std::size_t>(words[at]).value_or(0));
  };
  switch (layout) {
    case KeyLayout::none:
    case KeyLayout::everything: break;
    case KeyLayout::first: add(1, 1); break;
    case KeyLayout::second: add(2, 1); break;
    case KeyLayout::all:
    case KeyLayout::target_sources: add(1, words.size()); break;
    case KeyLayout::after_operation: add(2, words.size()); break;
    case KeyLayout::before_timeout: add(1, words.size() - 2); break;
    case KeyLayout::pairs: add(1, words.size(), 2); break;
    case KeyLayout::source_target:
    case KeyLayout::target_source: add(1, 2); break;
    case KeyLayout::counted: add_counted(1); break;
    case KeyLayout::target_counted: add(1, 1); [[fallthrough]];
    case KeyLayout::counted_later: add_counted(2); break;
    case KeyLayout::streams: {
      std::size_t at = to_lower(words[0]) == "xreadgroup" ? 4 : 1;  // after GROUP name consumer
      while (at < words.size() && to_lower(words[at]) != "streams") ++at;
      if (at < words.size()) add(at + 1, (words.size() - at - 1) / 2);
    }
  }
  return positions;
}

Effect effect_on_key(const CommandGroup& group, std::size_t number) {
  if (number == 0) return group.effect;
  switch (group.keys) {
    case KeyLayout::source_target:
      return group.effect == Effect::remove || group.effect == Effect::read ? Effect::overwrite
                                                                            : Effect::adjust;
    case KeyLayout::target_sources:
    case KeyLayout::target_source:
    case KeyLayout::target_counted:
    case KeyLayout::after_operation: return Effect::read;
    default: return group.effect;
  }
}

void read_operands(Operands operands, std::span<const std::string> rest, DataAccess& access) {
  if (rest.empty() || operands == Operands::other) return;
  if (operands == Operands::value || operands == Operands::field) rest = rest.first(1);
  const bool has_pairs = operands == Operands::field_value || operands == Operands::field_values;
  for (std::size_t i = 0; i < rest.size(); i += has_pairs ? 2 : 1) {
    if (operands == Operands::value || operands == Operands::items) {
      access.values.push_back({.value = string_value(rest[i])});
      continue;
    }
    access.where.push_back({rest[i]});
    if (has_pairs && i + 1 < rest.size()) {
      access.values.push_back({rest[i], string_value(rest[i + 1])});
    }
  }
}

/// `unit` is a command or option such as PEXPIREAT or EX. Returns zero for a time in the past.
Duration ttl_of(std::string_view unit, const std::string& number, WallTime clock) {
  constexpr Duration longest = 24h * 365 * 100;
  const Duration tick = unit.starts_with('P') ? Duration(1ms) : Duration(1s);
  const std::int64_t count =
      std::clamp<std::int64_t>(parse_number<std::int64_t>(number).value_or(0), 0, longest / tick);
  const Duration since = unit.ends_with("AT") ? clock.time_since_epoch() : Duration();
  return std::max<Duration>(count * tick - since, 0s);
}

/// Reads the options that change what SET, GETEX and the EXPIRE family do.
void read_options(const Event& event, const RedisWords& words, DataAccess& access) {
  const std::string& name = event.name;
  if (is_one_of(name, {"GETSET", "DELEX", "DELIFEQ"})) access.is_conditional = words.size() > 2;
  if (is_one_of(name, {"SETEX", "PSETEX"}) && words.size() > 3) {
    access.ttl = ttl_of(name, words[2], event.clock);
    access.values = {{.value = string_value(words[3])}};
  }
  if (access.kind == Effect::expire && name != "GETEX" && words.size() > 2) {
    access.ttl = ttl_of(name, words[2], event.clock);
    if (access.ttl == 0s) access.kind = Effect::remove;
  }
  if (name == "GETEX" && words.size() == 2) access.kind = Effect::read;
  if (name != "SET" && name != "GETEX") return;
  for (std::size_t i = name == "SET" ? 3 : 2; i < words.size(); ++i) {
    const std::string option = ascii_upper(words[i]);
    if (is_one_of(option, {"IFEQ", "IFNE", "IFDEQ", "IFDNE"})) {
      access.is_conditional = true;
      ++i;  // the value to compare with
    }
    if (option == "NX") access.kind = Effect::create;
    access.is_conditional |= is_one_of(option, {"NX", "GET"});
    if (is_one_of(option, {"EX", "PX", "EXAT", "PXAT"}) && i + 1 < words.size()) {
      access.ttl = ttl_of(option, words[++i], event.clock);
    }
  }
}

Event::Action action_without_keys(const std::string& name) {
  using Action = Event::Action;
  if (name == "MULTI") return Action::begin;
  if (name == "EXEC") return Action::commit;
  if (name == "DISCARD") return Action::rollback;
  if (name.ends_with("UNSUBSCRIBE")) return Action::unsubscribe;
  if (name.ends_with("SUBSCRIBE")) return Action::subscribe;
  if (is_one_of(name, {"KEYS", "SCAN", "DBSIZE"})) return Action::read;
  const bool is_setup = is_one_of(
      name, {"PING", "AUTH", "HELLO", "SELECT", "CLIENT", "INFO", "COMMAND", "QUIT", "RESET"});
  return is_setup ? Action::setup : Action::other;
}

void set_action_from_accesses(Event& event) {
  if (event.accesses.empty()) return;
  const bool writes = std::ranges::any_of(event.accesses, &DataAccess::writes);
  event.action = writes ? Event::Action::write : Event::Action::read;
  event.takes_job = std::ranges::count(event.accesses, Effect::take, &DataAccess::kind) > 0;
}

std::string sha1_of(const std::string& script) {
  boost::uuids::detail::sha1 hash;
  hash.process_bytes(script.data(), script.size());
  boost::uuids::detail::sha1::digest_type digest;
  hash.get_digest(digest);
  std::string bytes;
  for (const auto word : digest) {
    for (std::size_t i = sizeof word; i-- > 0;) bytes += static_cast<char>(word >> (8 * i));
  }
  return to_hex(bytes);
}

/// As redis-cli shows it, on one line.
std::string reply_text(const Datum& reply) {
  if (reply.is_null()) return "(nil)";
  if (reply.type == Datum::Type::string) return '"' + row_text({reply}) + '"';
  if (reply.type != Datum::Type::list) return cut(reply.bytes, longest_text);
  std::string text;
  for (const Datum& item : reply.items) {
    if (text.size() < longest_text) text += (text.empty() ? "" : ", ") + reply_text(item);
  }
  return "[" + cut(text, longest_text) + "]";
}

bool has_effect_on(const Event& event, const CommandGroup& group, std::size_t number,
                   const Datum& reply) {
  const DataAccess& access = event.accesses[number];
  if (reply.type == Datum::Type::error) return false;
  const auto has_option = [&](std::string_view option) {
    return std::ranges::any_of(std::span(event.parameters).subspan(2),
                               [&](const Datum& one) { return to_lower(one.bytes) == option; });
  };
  // With GET, the reply is the old value.
  if (event.name == "GETSET") return true;
  if (event.name == "SET" && event.parameters.size() > 2 && has_option("get")) {
    return access.kind == Effect::create ? reply.is_null() : !has_option("xx") || !reply.is_null();
  }
  if (event.name == "MGET") return number < reply.items.size() && !reply.items[number].is_null();
  if (event.name.ends_with("TTL") || event.name.ends_with("TIME")) return reply.bytes != "-2";
  if (event.name == "TYPE") return reply.bytes != "none";
  // A command that takes from one of several keys names the key in its reply.
  if (event.accesses.size() > 1 && group.keys != KeyLayout::source_target &&
      (access.kind == Effect::take || group.keys == KeyLayout::streams)) {
    const auto names_key = [&](const Datum& item) {
      return (item.items.empty() ? item : item.items.front()).bytes == access.object;
    };
    if (group.keys == KeyLayout::streams) return std::ranges::any_of(reply.items, names_key);
    return !reply.items.empty() && names_key(reply.items.front());
  }
  if (reply.type == Datum::Type::number && !group.zero_is_no_effect) return true;
  return is_truthy(reply);
}

}  // namespace

std::vector<std::string_view> redis_command_names() {
  std::vector<std::string_view> names;
  for (const auto& [name, entry] : command_table()) names.push_back(name);
  return names;
}

bool is_redis_command(std::string_view name) {
  return command_table().contains(ascii_upper(std::string(name)));
}

Event redis_event(const RedisWords& words, WallTime clock) {
  Event event{.protocol = Protocol::redis, .name = ascii_upper(words.front()), .clock = clock};
  for (const std::string& word : std::span(words).subspan(1)) {
    event.parameters.push_back(string_value(word));
  }
  event.action = action_without_keys(event.name);
  event.shape = event.name;
  const auto entry = command_table().find(event.name);
  event.is_understood = entry != command_table().end();
  if (!event.is_understood) return event;
  const CommandGroup& group = *entry->second.group;
  event.shape = entry->second.usual_name;
  if (is_one_of(event.shape, {"EVAL", "FCALL"}) && words.size() > 2) {
    event.script = event.shape == "FCALL"              ? words[1]
                   : event.name.starts_with("EVALSHA") ? to_lower(words[1])
                                                       : sha1_of(words[1]);
    event.shape += " " + event.script;
  }
  if (group.keys == KeyLayout::everything) event.accesses.push_back({group.effect});
  for (const std::size_t at : key_positions(group.keys, words)) {
    DataAccess access{.kind = effect_on_key(group, event.accesses.size()), .object = words[at]};
    access.is_conditional = access.kind == Effect::create;
    read_operands(group.operands, std::span(words).subspan(at + 1), access);
    read_options(event, words, access);
    if (event.accesses.empty()) event.shape += " " + without_ids(access.object);
    event.accesses.push_back(std::move(access));
  }
  if (event.script.empty()) set_action_from_accesses(event);
  return event;
}

RedisWords redis_words(const Event& command) {
  RedisWords words{command.name};
  for (const Datum& parameter : command.parameters) words.push_back(parameter.bytes);
  return words;
}

std::vector<std::string> script_arguments(const Event& script) {
  RedisWords words = redis_words(script);
  const std::size_t first = 3 + key_positions(KeyLayout::counted_later, words).size();
  words.erase(words.begin(),
              words.begin() + static_cast<std::ptrdiff_t>(std::min(first, words.size())));
  return words;
}

void set_redis_reply(Event& command, const Datum& reply) {
  const bool is_error = reply.type == Datum::Type::error;
  command.result = {.status = is_error ? EventResult::Status::error : EventResult::Status::ok,
                    .code = is_error ? reply.bytes.substr(0, reply.bytes.find(' ')) : "",
                    .text = reply_text(reply),
                    .rows = {{reply}}};
  if (!command.script.empty()) return;
  const auto entry = command_table().find(command.name);
  for (std::size_t i = 0; i < command.accesses.size(); ++i) {
    DataAccess& access = command.accesses[i];
    if (entry != command_table().end()) {
      access.has_effect = has_effect_on(command, *entry->second.group, i, reply);
    } else {
      // The server has named the keys, but not what its reply means.
      const bool may_have_written = access.writes() && access.kind != Effect::remove && !is_error;
      access.has_effect = may_have_written || is_truthy(reply);
    }
  }
}

void set_script_calls(Event& script, const std::optional<std::vector<ScriptCall>>& calls) {
  if (!calls && script.result.is_error()) return;
  script.is_observed = calls.has_value();
  if (calls) {
    script.accesses.clear();
    for (const ScriptCall& call : *calls) {
      Event step = redis_event(call.words, script.clock);
      set_redis_reply(step, call.reply);
      std::ranges::move(step.accesses, std::back_inserter(script.accesses));
    }
  } else {
    for (DataAccess& access : script.accesses) access = {Effect::adjust, access.object, true};
  }
  set_action_from_accesses(script);
}

}  // namespace lockstep::protocols
