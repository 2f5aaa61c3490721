// The table of commands: to add one, write its function and one line here, and take its name out of
// unsupported.cpp.
#include "backends/redis/commands.hpp"

#include <array>

#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

constexpr unsigned grow = writes | grows;
constexpr unsigned control = unscripted | immediate;

constexpr Command table[] = {
    // Strings
    {"set", set_command, -3, grow},
    {"setnx", setnx_command, 3, grow},
    {"setex", setex_command, 4, grow},
    {"psetex", psetex_command, 4, grow},
    {"get", get_command, 2, 0},
    {"getset", getset_command, 3, grow},
    {"getdel", getdel_command, 2, writes},
    {"getex", getex_command, -2, writes},
    {"mget", mget_command, -2, 0},
    {"mset", mset_command, -3, grow},
    {"msetnx", msetnx_command, -3, grow},
    {"setrange", setrange_command, 4, grow},
    {"append", append_command, 3, grow},
    {"strlen", strlen_command, 2, 0},
    {"getrange", getrange_command, 4, 0},
    {"substr", getrange_command, 4, 0},
    {"incr", incr_command, 2, grow},
    {"decr", decr_command, 2, grow},
    {"incrby", incrby_command, 3, grow},
    {"decrby", decrby_command, 3, grow},
    {"incrbyfloat", incrbyfloat_command, 3, grow},
    {"getbit", getbit_command, 3, 0},
    {"setbit", setbit_command, 4, grow},
    {"bitfield", bitfield_command, -2, grow},
    {"bitfield_ro", bitfield_command, -2, 0},
    // Keys
    {"del", del_command, -2, writes},
    {"unlink", del_command, -2, writes},
    {"exists", exists_command, -2, 0},
    {"touch", touch_command, -2, 0},
    {"expire", expire_command, -3, writes},
    {"pexpire", pexpire_command, -3, writes},
    {"expireat", expireat_command, -3, writes},
    {"pexpireat", pexpireat_command, -3, writes},
    {"persist", persist_command, 2, writes},
    {"ttl", ttl_command, 2, 0},
    {"pttl", pttl_command, 2, 0},
    {"expiretime", expiretime_command, 2, 0},
    {"pexpiretime", pexpiretime_command, 2, 0},
    {"type", type_command, 2, 0},
    {"keys", keys_command, 2, 0},
    {"rename", rename_command, 3, writes},
    {"renamenx", renamenx_command, 3, writes},
    {"copy", copy_command, -3, grow},
    {"move", move_command, 3, writes},
    {"swapdb", swapdb_command, 3, writes},
    {"scan", scan_command, -2, 0},
    {"hscan", hscan_command, -3, 0},
    {"sscan", sscan_command, -3, 0},
    {"zscan", zscan_command, -3, 0},
    // Random keys and members
    {"srandmember", srandmember_command, -2, 0},
    {"hrandfield", hrandfield_command, -2, 0},
    {"zrandmember", zrandmember_command, -2, 0},
    {"randomkey", randomkey_command, 1, 0},
    // Hashes
    {"hset", hset_command, -4, grow},
    {"hmset", hmset_command, -4, grow},
    {"hsetnx", hsetnx_command, 4, grow},
    {"hget", hget_command, 3, 0},
    {"hmget", hmget_command, -3, 0},
    {"hdel", hdel_command, -3, writes},
    {"hexists", hexists_command, 3, 0},
    {"hincrby", hincrby_command, 4, grow},
    {"hincrbyfloat", hincrbyfloat_command, 4, grow},
    {"hstrlen", hstrlen_command, 3, 0},
    {"hgetall", hgetall_command, 2, 0},
    {"hkeys", hkeys_command, 2, 0},
    {"hvals", hvals_command, 2, 0},
    {"hlen", hlen_command, 2, 0},
    // Lists
    {"lpush", lpush_command, -3, grow},
    {"rpush", rpush_command, -3, grow},
    {"lpushx", lpushx_command, -3, grow},
    {"rpushx", rpushx_command, -3, grow},
    {"lpop", lpop_command, -2, writes},
    {"rpop", rpop_command, -2, writes},
    {"rpoplpush", rpoplpush_command, 3, grow},
    {"brpoplpush", brpoplpush_command, 4, grow | unscripted},
    {"lmove", lmove_command, 5, grow},
    {"blmove", blmove_command, 6, grow | unscripted},
    {"linsert", linsert_command, 5, grow},
    {"lpos", lpos_command, -3, 0},
    {"llen", llen_command, 2, 0},
    {"lrange", lrange_command, 4, 0},
    {"lindex", lindex_command, 3, 0},
    {"lset", lset_command, 4, grow},
    {"lrem", lrem_command, 4, writes},
    {"ltrim", ltrim_command, 4, writes},
    // Pops from several keys
    {"blpop", blpop_command, -3, writes | unscripted},
    {"brpop", brpop_command, -3, writes | unscripted},
    {"bzpopmin", bzpopmin_command, -3, writes | unscripted},
    {"bzpopmax", bzpopmax_command, -3, writes | unscripted},
    {"lmpop", lmpop_command, -4, writes},
    {"blmpop", blmpop_command, -5, writes},
    {"zmpop", zmpop_command, -4, writes},
    {"bzmpop", bzmpop_command, -5, writes},
    // Sets
    {"sadd", sadd_command, -3, grow},
    {"srem", srem_command, -3, writes},
    {"smove", smove_command, 4, writes},
    {"spop", spop_command, -2, writes},
    {"scard", scard_command, 2, 0},
    {"sismember", sismember_command, 3, 0},
    {"smismember", smismember_command, -3, 0},
    {"sinter", sinter_command, -2, 0},
    {"smembers", sinter_command, 2, 0},
    {"sunion", sunion_command, -2, 0},
    {"sdiff", sdiff_command, -2, 0},
    {"sinterstore", sinterstore_command, -3, grow},
    {"sunionstore", sunionstore_command, -3, grow},
    {"sdiffstore", sdiffstore_command, -3, grow},
    {"sintercard", sintercard_command, -3, 0},
    // Sorted sets
    {"zadd", zadd_command, -4, grow},
    {"zincrby", zincrby_command, 4, grow},
    {"zrem", zrem_command, -3, writes},
    {"zpopmin", zpopmin_command, -2, writes},
    {"zpopmax", zpopmax_command, -2, writes},
    {"zcard", zcard_command, 2, 0},
    {"zscore", zscore_command, 3, 0},
    {"zmscore", zmscore_command, -3, 0},
    {"zrange", zrange_command, -4, 0},
    {"zrangestore", zrangestore_command, -5, grow},
    {"zrevrange", zrevrange_command, -4, 0},
    {"zrangebyscore", zrangebyscore_command, -4, 0},
    {"zrevrangebyscore", zrevrangebyscore_command, -4, 0},
    {"zrangebylex", zrangebylex_command, -4, 0},
    {"zrevrangebylex", zrevrangebylex_command, -4, 0},
    {"zrank", zrank_command, 3, 0},
    {"zrevrank", zrevrank_command, 3, 0},
    {"zcount", zcount_command, 4, 0},
    {"zlexcount", zlexcount_command, 4, 0},
    {"zremrangebyscore", zremrangebyscore_command, 4, writes},
    {"zremrangebylex", zremrangebylex_command, 4, writes},
    {"zremrangebyrank", zremrangebyrank_command, 4, writes},
    {"zinter", zinter_command, -3, 0},
    {"zunion", zunion_command, -3, 0},
    {"zdiff", zdiff_command, -3, 0},
    {"zinterstore", zinterstore_command, -4, grow},
    {"zunionstore", zunionstore_command, -4, grow},
    {"zdiffstore", zdiffstore_command, -4, grow},
    {"zintercard", zintercard_command, -3, 0},
    // Streams
    {"xadd", xadd_command, -5, grow},
    {"xtrim", xtrim_command, -4, writes},
    {"xdel", xdel_command, -3, writes},
    {"xlen", xlen_command, 2, 0},
    {"xrange", xrange_command, -4, 0},
    {"xrevrange", xrevrange_command, -4, 0},
    {"xread", xread_command, -4, 0},
    // Publish and subscribe
    {"subscribe", subscribe_command, -2, unscripted | for_subscribers},
    {"psubscribe", psubscribe_command, -2, unscripted | for_subscribers},
    {"ssubscribe", ssubscribe_command, -2, unscripted | for_subscribers},
    {"unsubscribe", unsubscribe_command, -1, unscripted | for_subscribers},
    {"punsubscribe", punsubscribe_command, -1, unscripted | for_subscribers},
    {"sunsubscribe", sunsubscribe_command, -1, unscripted | for_subscribers},
    {"publish", publish_command, 3, publishes},
    {"spublish", spublish_command, 3, publishes},
    // Transactions
    {"multi", multi_command, 1, control},
    {"exec", exec_command, 1, control | logs_itself},
    {"discard", discard_command, 1, control},
    {"watch", watch_command, -2, control},
    {"unwatch", unwatch_command, 1, unscripted},
    // Scripts and functions
    {"eval", eval_command, -3, unscripted | logs_itself},
    {"eval_ro", eval_ro_command, -3, unscripted | logs_itself},
    {"evalsha", evalsha_command, -3, unscripted | logs_itself},
    {"evalsha_ro", evalsha_ro_command, -3, unscripted | logs_itself},
    {"fcall", fcall_command, -3, unscripted | logs_itself},
    {"fcall_ro", fcall_ro_command, -3, unscripted | logs_itself},
    // Replication
    {"replicaof", replicaof_command, 3, unscripted},
    {"slaveof", replicaof_command, 3, unscripted},
    {"role", role_command, 1, unscripted},
    {"wait", wait_command, 3, unscripted},
    // The connection
    {"auth", auth_command, -2, unscripted | before_auth},
    {"hello", hello_command, -1, unscripted | before_auth},
    {"select", select_command, 2, 0},
    {"reset", reset_command, 1, control | for_subscribers | before_auth},
    // The server
    {"info", info_command, -1, 0},
    {"time", time_command, 1, 0},
    {"ping", ping_command, -1, for_subscribers},
    {"echo", echo_command, 2, 0},
    {"quit", quit_command, -1, control | for_subscribers | before_auth},
    {"dbsize", dbsize_command, 1, 0},
    {"flushall", flushall_command, -1, writes},
    {"flushdb", flushdb_command, -1, writes},
    {"asking", cluster_disabled_command, 1, 0},
    {"readonly", cluster_disabled_command, 1, 0},
    {"readwrite", cluster_disabled_command, 1, 0},
    // Commands with subcommands
    {"acl", nullptr, -2, container},
    {"client", nullptr, -2, container},
    {"cluster", nullptr, -2, container},
    {"command", nullptr, -2, container},
    {"config", nullptr, -2, container},
    {"function", nullptr, -2, container},
    {"latency", nullptr, -2, container},
    {"memory", nullptr, -2, container},
    {"module", nullptr, -2, container},
    {"object", nullptr, -2, container},
    {"pubsub", nullptr, -2, container},
    {"script", nullptr, -2, container},
    {"slowlog", nullptr, -2, container},
    {"xgroup", nullptr, -2, container},
    {"xinfo", nullptr, -2, container},
};

constexpr Command subcommands[] = {
    {"client|getname", client_getname_command, 2, unscripted},
    {"client|id", client_id_command, 2, unscripted},
    {"client|info", client_info_command, 2, unscripted},
    {"client|kill", client_kill_command, -3, unscripted},
    {"client|list", client_list_command, -2, unscripted},
    {"client|no-evict", client_no_evict_command, 3, unscripted},
    {"client|reply", client_reply_command, 3, unscripted},
    {"client|setname", client_setname_command, 3, unscripted},
    {"client|tracking", client_tracking_command, -3, unscripted},
    {"cluster|addslots", cluster_disabled_command, -3, 0},
    {"cluster|addslotsrange", cluster_disabled_command, -4, 0},
    {"cluster|bumpepoch", cluster_disabled_command, 2, 0},
    {"cluster|count-failure-reports", cluster_disabled_command, 3, 0},
    {"cluster|countkeysinslot", cluster_disabled_command, 3, 0},
    {"cluster|delslots", cluster_disabled_command, -3, 0},
    {"cluster|delslotsrange", cluster_disabled_command, -4, 0},
    {"cluster|failover", cluster_disabled_command, -2, 0},
    {"cluster|flushslots", cluster_disabled_command, 2, 0},
    {"cluster|forget", cluster_disabled_command, 3, 0},
    {"cluster|getkeysinslot", cluster_disabled_command, 4, 0},
    {"cluster|help", cluster_disabled_command, 2, 0},
    {"cluster|info", cluster_disabled_command, 2, 0},
    {"cluster|keyslot", cluster_disabled_command, 3, 0},
    {"cluster|links", cluster_disabled_command, 2, 0},
    {"cluster|meet", cluster_disabled_command, -4, 0},
    {"cluster|myid", cluster_disabled_command, 2, 0},
    {"cluster|nodes", cluster_disabled_command, 2, 0},
    {"cluster|replicas", cluster_disabled_command, 3, 0},
    {"cluster|replicate", cluster_disabled_command, 3, 0},
    {"cluster|reset", cluster_disabled_command, -2, unscripted},
    {"cluster|saveconfig", cluster_disabled_command, 2, 0},
    {"cluster|set-config-epoch", cluster_disabled_command, 3, 0},
    {"cluster|setslot", cluster_disabled_command, -4, 0},
    {"cluster|shards", cluster_disabled_command, 2, 0},
    {"cluster|slaves", cluster_disabled_command, 3, 0},
    {"cluster|slots", cluster_disabled_command, 2, 0},
    {"command|count", command_count_command, 2, 0},
    {"config|get", config_get_command, -3, unscripted},
    {"config|set", config_set_command, -4, unscripted},
    {"function|delete", function_delete_command, 3, writes | unscripted},
    {"function|flush", function_flush_command, -2, writes | unscripted},
    {"function|kill", script_kill_command, 2, unscripted},
    {"function|load", function_load_command, -3, grow | unscripted},
    {"module|list", module_list_command, 2, unscripted},
    {"object|idletime", object_idletime_command, 3, 0},
    {"pubsub|channels", pubsub_channels_command, -2, 0},
    {"pubsub|numpat", pubsub_numpat_command, 2, 0},
    {"pubsub|numsub", pubsub_numsub_command, -2, 0},
    {"pubsub|shardchannels", pubsub_shardchannels_command, -2, 0},
    {"pubsub|shardnumsub", pubsub_shardnumsub_command, -2, 0},
    {"script|exists", script_exists_command, -3, unscripted},
    {"script|flush", script_flush_command, -2, unscripted},
    {"script|kill", script_kill_command, 2, unscripted},
    {"script|load", script_load_command, 3, unscripted},
};

constexpr std::size_t slots = 512;  // a power of two, a good deal above the number of commands

/// The last eight characters in one number, with the bit set that makes a letter lowercase. Every
/// command is looked up, so most names are compared as such a number alone.
constexpr std::uint64_t packed(std::string_view name) {
  std::uint64_t letters = 0;
  for (const char c : name) letters = letters << 8 | static_cast<unsigned char>(c | 0x20);
  return letters;
}

constexpr std::size_t first_slot(std::uint64_t letters) {
  return static_cast<std::size_t>(letters * 0x9e3779b97f4a7c15u >> 48) % slots;
}

struct Slot {
  std::uint64_t letters = 0;
  const Command* command = nullptr;  // null: free
  bool letters_suffice = false;      // the name is shorter than eight, and has only letters
};

constexpr auto build_index() {
  std::array<Slot, slots> index{};
  for (const Command& command : table) {
    const std::string_view name = command.name;
    std::size_t slot = first_slot(packed(name));
    while (index[slot].command) slot = (slot + 1) % slots;
    index[slot] = {packed(name), &command, name.size() < 8 && name.find('_') == name.npos};
  }
  return index;
}
constexpr auto command_index = build_index();

const Command* find(std::string_view name) {
  const std::uint64_t letters = packed(name);
  for (std::size_t at = first_slot(letters); command_index[at].command; at = (at + 1) % slots) {
    const Slot& slot = command_index[at];
    if (slot.letters != letters) continue;
    if (slot.letters_suffice || equal_ignoring_case(name, slot.command->name)) return slot.command;
  }
  return nullptr;
}

[[gnu::noinline]] const Command* find_subcommand(const Words& words, const Command* outer) {
  const std::string name = words[0] + "|" + words[1];
  for (const Command& inner : subcommands) {
    if (equal_ignoring_case(name, inner.name)) return &inner;
  }
  return outer;
}

}  // namespace

const Command* find_command(const Words& words) {
  const Command* const command = find(words[0]);
  if (!command || !command->has(container) || words.size() < 2) return command;
  return find_subcommand(words, command);
}

std::size_t implemented_command_count() {
  return std::size(table);
}

}  // namespace lockstep::redis
