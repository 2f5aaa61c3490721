#pragma once
// What a Redis client and server send each other, as typed messages.

#include <functional>
#include <string>
#include <utility>

#include "backends/redis/as_typed.hpp"
#include "backends/redis/persistence.hpp"
#include "backends/redis/reply.hpp"
#include "backends/redis/session.hpp"
#include "backends/redis/text.hpp"
#include "env/message.hpp"

namespace lockstep::redis {

/// One command, as its words.
struct CommandMessage {
  Words words;

  void fold(Digest& digest) const {
    digest.fold(static_cast<std::uint64_t>(words.size()));
    for (const std::string& word : words) digest.fold(std::string_view(word));
  }
  std::string describe() const { return as_typed(words); }
  Gist gist() const {
    const bool promotes = words.size() == 3 && equal_ignoring_case(words[0], "replicaof") &&
                          equal_ignoring_case(words[1], "no");
    return {promotes ? Gist::Kind::promotes : Gist::Kind::nothing};
  }
};

/// Receives the name of a feature that a real program used and the simulated Redis lacks.
using UnsupportedHandler = std::function<void(const std::string& what)>;

/// What a real program sent: a command, or bytes that are none.
struct ProgramMessage {
  CommandMessage command;
  std::string protocol_error;  // the server answers with it and closes the connection
  /// The server calls it directly. A reply could be lost to a fault, and the run would then go on
  /// without the effects that the command has on a real server.
  UnsupportedHandler on_unsupported;

  void fold(Digest& digest) const { command.fold(digest); }
  std::string describe() const {
    return protocol_error.empty() ? command.describe() : "(" + protocol_error + ")";
  }
};

/// A whole copy of a master's database, for a replica that begins to follow it.
struct CopyMessage {
  std::string snapshot;
  std::int64_t offset = 0;  // of the stream that goes on from this copy

  void fold(Digest& digest) const {
    digest.fold(std::string_view(snapshot));
    digest.fold(static_cast<std::uint64_t>(offset));
  }
  std::string describe() const { return "FULLRESYNC at offset " + std::to_string(offset); }
};

/// What a master's commands changed, for its replicas: RESP, whole commands.
struct StreamMessage {
  std::string bytes;

  void fold(Digest& digest) const { digest.fold(std::string_view(bytes)); }
  std::string describe() const { return "stream: " + words_in_log(bytes); }
};

/// A reply, or something pushed to a subscriber.
struct ReplyMessage {
  Reply reply;
  bool pushed = false;
  bool resp3 = false;  // the protocol that the connection used at that moment

  void fold(Digest& digest) const { fold(digest, reply); }
  std::string describe() const { return redis::describe(reply); }

 private:
  static void fold(Digest& digest, const Reply& reply) {
    digest.fold(static_cast<std::uint64_t>(reply.kind));
    digest.fold(static_cast<std::uint64_t>(reply.number));
    digest.fold(std::string_view(reply.text));
    for (const Reply& element : reply.elements) fold(digest, element);
  }
};

}  // namespace lockstep::redis
