#include "backends/redis/blocking.hpp"

#include <algorithm>
#include <utility>

#include "env/join.hpp"

namespace lockstep::redis {
namespace {

/// Longer than any run, but short enough to add to a clock without overflow.
constexpr std::chrono::milliseconds no_timeout = 24h * 3650;

/// Collects incoming frames. Returns true at the deadline, and false if the connection closes.
Task<bool> listen_until(Connection& connection, Deadline until, std::vector<Frame>& backlog) {
  for (;;) {
    auto frame = co_await connection.receive(until);
    if (!frame) co_return frame.error().code == ErrorCode::timeout;
    backlog.push_back(std::move(*frame));
  }
}

}  // namespace

Task<std::optional<Reply>> BlockedClients::wait(Session& session, Connection& connection,
                                                std::vector<Frame>& backlog) {
  Blocked blocked;
  blocked.session = &session;
  waiting_.push_back(&blocked);
  database_.track_ready_keys(true);
  const std::chrono::milliseconds asked(session.hold_ms);
  const Duration length = asked > 0ms ? std::min(asked, no_timeout) : no_timeout;
  std::vector<Task<bool>> ends;
  ends.push_back(until_served(blocked));
  ends.push_back(listen_until(connection, env_.wall_now() + length, backlog));
  const auto first = co_await when_any(std::move(ends));
  std::erase(waiting_, &blocked);
  database_.track_ready_keys(!waiting_.empty());
  session.blocked = false;
  if (!first.value) co_return std::nullopt;
  co_return blocked.reply.value_or(Reply::nil_array());
}

Task<bool> BlockedClients::until_served(Blocked& blocked) {
  while (!blocked.reply) co_await served_.wait();
  co_return true;
}

void BlockedClients::serve_from(const ReadyKey& ready, Blocked& blocked, std::int64_t now_us) {
  Session& session = *blocked.session;
  if (blocked.reply || session.db != ready.db) return;
  const auto wait = std::find_if(session.waits.begin(), session.waits.end(),
                                 [&](const Session::Wait& each) { return each.key == ready.key; });
  if (wait == session.waits.end()) return;
  // A key of another type leaves the client blocked. Only the initial command reports an error.
  const Keyspace::Keys& keys = database_.keyspaces().at(ready.db).keys;
  const auto found = keys.find(ready.key);
  if (found == keys.end() || type_name(found->second.value) != session.awaited_type) return;
  Reply reply = database_.execute(session, wait->retry, now_us);
  if (!reply.is_nil()) blocked.reply = std::move(reply);
}

void BlockedClients::serve(std::int64_t now_us) {
  if (database_.replication().is_replica()) {
    for (Blocked* blocked : waiting_) {
      if (blocked->reply) continue;
      blocked->reply = Reply::error(
          "UNBLOCKED force unblock from blocking operation, instance state changed "
          "(master -> replica?)");
      blocked->session->close = true;
    }
  }
  // Serving BLMOVE makes its destination ready in turn.
  for (auto keys = database_.take_ready_keys(); !keys.empty(); keys = database_.take_ready_keys()) {
    for (const ReadyKey& ready : keys) {
      for (Blocked* blocked : waiting_) serve_from(ready, *blocked, now_us);
    }
  }
}

}  // namespace lockstep::redis
