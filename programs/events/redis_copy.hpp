#pragma once
// Shows what a Redis script did, which its reply does not. A private copy of the server's data gets
// the same writes, and runs the same script. The script's commands count as observed only if the
// copy gives the same kind of reply as the server. Unlike MONITOR, this does not change the run,
// and it also gives the replies to those commands.

#include <optional>
#include <vector>

#include "backends/redis/database.hpp"
#include "backends/redis/script.hpp"
#include "formats/protocols/decoder.hpp"

namespace lockstep::events {

class RedisCopy {
 public:
  /// Takes each command with the server's reply, in the server's order. Returns the commands that
  /// a script called, or nothing if the copy cannot reproduce its reply.
  std::optional<std::vector<protocols::ScriptCall>> apply(const Event& command, WallTime now);

 private:
  bool reproduces(const Event& command, WallTime now);
  void forget_keys(const Event& command, WallTime now);

  redis::ScriptEngine engine_;
  redis::Database database_{{.engine = &engine_}};
  redis::Session session_;
  std::vector<protocols::ScriptCall> calls_;
};

Datum datum_of(const redis::Reply& reply);

}  // namespace lockstep::events
