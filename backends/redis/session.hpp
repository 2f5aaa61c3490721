#pragma once
// What the server keeps for one connection.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "backends/redis/reply.hpp"
#include "backends/redis/words.hpp"
#include "core/note.hpp"

namespace lockstep::redis {

/// One client's conversation. Lives as long as its connection; hand it to Database::disconnect
/// before it dies.
struct Session {
  struct Watch {
    std::string key;
    bool expired = false;  // it was dead but not yet removed when WATCH saw it
    int db = 0;
  };
  /// A key that a blocked command waits for, and the command that serves it from that key.
  struct Wait {
    std::string key;
    Words retry;
  };

  explicit Session(std::uint64_t number = 0) : id(number) {}
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  bool subscribed() const {
    return !channels.empty() || !patterns.empty() || !shard_channels.empty();
  }
  /// RESP2 cannot mark pushes, so its subscribers may send only a few commands.
  bool restricted_to_pubsub() const { return !resp3 && subscribed(); }

  std::uint64_t id;
  /// The client is a real program. It gets Redis's exact behavior or none, where a built-in lock or
  /// Sentinel may rely on a simplified model.
  bool from_program = false;
  // SELECT, HELLO, AUTH, CLIENT
  int db = 0;
  bool resp3 = false;
  bool authenticated = true;
  bool replies_off = false;
  int replies_to_skip = 0;
  bool tracking = false;
  bool no_evict = false;
  std::string name;
  // What CLIENT LIST shows
  NodeId peer = no_node;
  std::uint16_t peer_port = 0;
  std::int64_t connected_us = 0;
  std::int64_t active_us = 0;
  std::string_view last_command;
  // MULTI
  bool in_transaction = false;
  bool transaction_broken = false;  // a command was refused while queueing: EXEC must abort
  bool watched_changed = false;     // a watched key changed: EXEC must do nothing
  std::vector<Words> queued;
  std::vector<Watch> watched;
  // SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE, in the order of subscription
  std::vector<std::string> channels;
  std::vector<std::string> patterns;
  std::vector<std::string> shard_channels;
  // What the server layer acts upon after each command
  std::vector<Reply> pushes;  // to send after the reply, in order
  bool pushes_first = false;  // it published to itself: those messages precede the reply
  bool close = false;         // QUIT: close once the reply is out
  // A blocking command found nothing: keep the reply back until it does, for hold_ms at most
  bool blocked = false;
  std::vector<Wait> waits;
  std::string_view awaited_type;  // as TYPE names it
  // WAIT: keep the reply back until hold_replicas have received the stream up to hold_upto, for
  // hold_ms at most (0: for ever)
  bool held_back = false;
  std::int64_t hold_ms = 0;
  std::int64_t hold_replicas = 0;
  std::int64_t hold_upto = 0;
  std::int64_t written_upto = 0;  // the replication stream after its last command
  std::uint64_t born = 0;         // CLIENT KILLs before it came, or survived
};

}  // namespace lockstep::redis
