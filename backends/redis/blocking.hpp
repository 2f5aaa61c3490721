#pragma once
// Clients that wait in a blocking command. They are served after each command, transaction or
// script, the longest waiting first. A popped element is gone even if its client dies before the
// reply arrives (https://redis.io/docs/latest/commands/blpop/).

#include <optional>
#include <vector>

#include "backends/redis/database.hpp"
#include "env/env.hpp"
#include "env/signal.hpp"

namespace lockstep::redis {

class BlockedClients {
 public:
  BlockedClients(Env& env, Database& database) : env_(env), database_(database) {}

  /// Returns the reply to the blocked command, or nothing if the client disconnects. Frames that
  /// the client sends meanwhile are appended to `backlog`.
  Task<std::optional<Reply>> wait(Session& session, Connection& connection,
                                  std::vector<Frame>& backlog);
  /// Executes the blocked commands whose keys are ready now.
  void serve(std::int64_t now_us);
  /// Sends the replies that serve() prepared. Call this after any required disk sync.
  void answer() { served_.notify(); }
  bool empty() const { return waiting_.empty(); }

 private:
  struct Blocked {
    Session* session = nullptr;
    std::optional<Reply> reply;
  };
  void serve_from(const ReadyKey& ready, Blocked& blocked, std::int64_t now_us);
  Task<bool> until_served(Blocked& blocked);

  Env& env_;
  Database& database_;
  std::vector<Blocked*> waiting_;
  Signal served_;
};

}  // namespace lockstep::redis
