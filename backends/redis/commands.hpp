#pragma once
// Every command the server knows, by family; the table in commands.cpp names them.

#include "backends/redis/command.hpp"

namespace lockstep::redis {

// commands_string.cpp
Reply set_command(Call& call);
Reply setnx_command(Call& call);
Reply setex_command(Call& call);
Reply psetex_command(Call& call);
Reply get_command(Call& call);
Reply getset_command(Call& call);
Reply getdel_command(Call& call);
Reply getex_command(Call& call);
Reply mget_command(Call& call);
Reply mset_command(Call& call);
Reply msetnx_command(Call& call);
Reply setrange_command(Call& call);
Reply append_command(Call& call);
Reply strlen_command(Call& call);
Reply getrange_command(Call& call);
Reply incr_command(Call& call);
Reply decr_command(Call& call);
Reply incrby_command(Call& call);
Reply decrby_command(Call& call);
Reply incrbyfloat_command(Call& call);

// commands_bits.cpp
Reply getbit_command(Call& call);
Reply setbit_command(Call& call);
Reply bitfield_command(Call& call);

// commands_key.cpp
Reply del_command(Call& call);
Reply exists_command(Call& call);
Reply touch_command(Call& call);
Reply expire_command(Call& call);
Reply pexpire_command(Call& call);
Reply expireat_command(Call& call);
Reply pexpireat_command(Call& call);
Reply persist_command(Call& call);
Reply ttl_command(Call& call);
Reply pttl_command(Call& call);
Reply expiretime_command(Call& call);
Reply pexpiretime_command(Call& call);
Reply type_command(Call& call);
Reply keys_command(Call& call);
Reply object_idletime_command(Call& call);

// commands_rename.cpp
Reply rename_command(Call& call);
Reply renamenx_command(Call& call);
Reply copy_command(Call& call);
Reply move_command(Call& call);
Reply swapdb_command(Call& call);

// commands_scan.cpp
Reply scan_command(Call& call);
Reply hscan_command(Call& call);
Reply sscan_command(Call& call);
Reply zscan_command(Call& call);

// commands_random.cpp
Reply srandmember_command(Call& call);
Reply hrandfield_command(Call& call);
Reply zrandmember_command(Call& call);
Reply randomkey_command(Call& call);

// commands_hash.cpp
Reply hset_command(Call& call);
Reply hmset_command(Call& call);
Reply hsetnx_command(Call& call);
Reply hget_command(Call& call);
Reply hmget_command(Call& call);
Reply hdel_command(Call& call);
Reply hexists_command(Call& call);
Reply hincrby_command(Call& call);
Reply hincrbyfloat_command(Call& call);
Reply hstrlen_command(Call& call);
Reply hgetall_command(Call& call);
Reply hkeys_command(Call& call);
Reply hvals_command(Call& call);
Reply hlen_command(Call& call);

// commands_list.cpp
Reply lpush_command(Call& call);
Reply rpush_command(Call& call);
Reply lpushx_command(Call& call);
Reply rpushx_command(Call& call);
Reply lpop_command(Call& call);
Reply rpop_command(Call& call);
Reply rpoplpush_command(Call& call);
Reply brpoplpush_command(Call& call);
Reply lmove_command(Call& call);
Reply blmove_command(Call& call);
Reply linsert_command(Call& call);
Reply lpos_command(Call& call);
Reply llen_command(Call& call);
Reply lrange_command(Call& call);
Reply lindex_command(Call& call);
Reply lset_command(Call& call);
Reply lrem_command(Call& call);
Reply ltrim_command(Call& call);

// commands_pop.cpp
Reply blpop_command(Call& call);
Reply brpop_command(Call& call);
Reply bzpopmin_command(Call& call);
Reply bzpopmax_command(Call& call);
Reply lmpop_command(Call& call);
Reply blmpop_command(Call& call);
Reply zmpop_command(Call& call);
Reply bzmpop_command(Call& call);

// commands_set.cpp
Reply sadd_command(Call& call);
Reply srem_command(Call& call);
Reply smove_command(Call& call);
Reply spop_command(Call& call);
Reply scard_command(Call& call);
Reply sismember_command(Call& call);
Reply smismember_command(Call& call);
Reply sinter_command(Call& call);
Reply sunion_command(Call& call);
Reply sdiff_command(Call& call);
Reply sinterstore_command(Call& call);
Reply sunionstore_command(Call& call);
Reply sdiffstore_command(Call& call);
Reply sintercard_command(Call& call);

// commands_zset.cpp
Reply zadd_command(Call& call);
Reply zincrby_command(Call& call);
Reply zrem_command(Call& call);
Reply zpopmin_command(Call& call);
Reply zpopmax_command(Call& call);
Reply zcard_command(Call& call);
Reply zscore_command(Call& call);
Reply zmscore_command(Call& call);

// commands_zrange.cpp
Reply zrange_command(Call& call);
Reply zrangestore_command(Call& call);
Reply zrevrange_command(Call& call);
Reply zrangebyscore_command(Call& call);
Reply zrevrangebyscore_command(Call& call);
Reply zrangebylex_command(Call& call);
Reply zrevrangebylex_command(Call& call);
Reply zrank_command(Call& call);
Reply zrevrank_command(Call& call);
Reply zcount_command(Call& call);
Reply zlexcount_command(Call& call);
Reply zremrangebyscore_command(Call& call);
Reply zremrangebylex_command(Call& call);
Reply zremrangebyrank_command(Call& call);

// commands_zcombine.cpp
Reply zinter_command(Call& call);
Reply zunion_command(Call& call);
Reply zdiff_command(Call& call);
Reply zinterstore_command(Call& call);
Reply zunionstore_command(Call& call);
Reply zdiffstore_command(Call& call);
Reply zintercard_command(Call& call);

// commands_stream.cpp
Reply xadd_command(Call& call);
Reply xtrim_command(Call& call);
Reply xdel_command(Call& call);
Reply xlen_command(Call& call);
Reply xrange_command(Call& call);
Reply xrevrange_command(Call& call);
Reply xread_command(Call& call);

// commands_pubsub.cpp
Reply subscribe_command(Call& call);
Reply psubscribe_command(Call& call);
Reply ssubscribe_command(Call& call);
Reply unsubscribe_command(Call& call);
Reply punsubscribe_command(Call& call);
Reply sunsubscribe_command(Call& call);
Reply publish_command(Call& call);
Reply spublish_command(Call& call);
Reply pubsub_channels_command(Call& call);
Reply pubsub_shardchannels_command(Call& call);
Reply pubsub_numsub_command(Call& call);
Reply pubsub_shardnumsub_command(Call& call);
Reply pubsub_numpat_command(Call& call);

// commands_transaction.cpp
Reply multi_command(Call& call);
Reply exec_command(Call& call);
Reply discard_command(Call& call);
Reply watch_command(Call& call);
Reply unwatch_command(Call& call);

// commands_script.cpp
Reply eval_command(Call& call);
Reply eval_ro_command(Call& call);
Reply evalsha_command(Call& call);
Reply evalsha_ro_command(Call& call);
Reply fcall_command(Call& call);
Reply fcall_ro_command(Call& call);
Reply script_load_command(Call& call);
Reply script_exists_command(Call& call);
Reply script_flush_command(Call& call);
Reply script_kill_command(Call& call);
Reply function_load_command(Call& call);
Reply function_delete_command(Call& call);
Reply function_flush_command(Call& call);

// commands_replication.cpp
Reply replicaof_command(Call& call);
Reply role_command(Call& call);
Reply wait_command(Call& call);
Reply client_kill_command(Call& call);

// commands_connection.cpp
Reply auth_command(Call& call);
Reply hello_command(Call& call);
Reply select_command(Call& call);
Reply reset_command(Call& call);
Reply client_id_command(Call& call);
Reply client_getname_command(Call& call);
Reply client_setname_command(Call& call);
Reply client_no_evict_command(Call& call);
Reply client_tracking_command(Call& call);
Reply client_reply_command(Call& call);
Reply client_info_command(Call& call);
Reply client_list_command(Call& call);

// commands_info.cpp
Reply info_command(Call& call);

// commands_config.cpp
Reply config_get_command(Call& call);
Reply config_set_command(Call& call);

// commands_server.cpp
Reply time_command(Call& call);
Reply ping_command(Call& call);
Reply echo_command(Call& call);
Reply quit_command(Call& call);
Reply dbsize_command(Call& call);
Reply flushall_command(Call& call);
Reply flushdb_command(Call& call);
Reply command_count_command(Call& call);
Reply module_list_command(Call& call);
Reply cluster_disabled_command(Call& call);

}  // namespace lockstep::redis
