#pragma once
// Clients that wait in a blocking command. They are served when a command, a transaction or a
// script is over, who has waited longest first; what one of them got is gone, whether or not it
// lives to hear of it (https://redis.io/docs/latest/commands/blpop/).

#include <optional>
#include <vector>

#include "backends/redis/database.hpp"
#include "core/env.hpp"
#include "core/signal.hpp"

namespace lockstep::redis {

class BlockedClients {
 public:
  BlockedClients(Env& env, Database& database) : env_(env), database_(database) {}

  /// The reply to the command for which `session` is blocked; nothing: its client is gone. What the
  /// client sends meanwhile is appended to `backlog`.
  Task<std::optional<Reply>> wait(Session& session, Connection& connection,
                                  std::vector<Frame>& backlog);
  /// Serves those whose keys have something now.
  void serve(std::int64_t now_us);
  /// Lets those answer who were served: once that is on the disk, where it has to be.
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
