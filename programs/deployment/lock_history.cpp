#include "programs/deployment/lock_history.hpp"

#include <algorithm>
#include <set>

#include "core/sorting.hpp"

namespace lockstep::deployment {
namespace {

using Action = LockCall::Action;
using Scope = LockCall::Scope;

void note_loss(InferredHold& hold, GrantLoss loss, WorldTime at) {
  if (at == never || (hold.loss != GrantLoss::none && hold.lost_at <= at)) return;
  hold.loss = loss;
  hold.lost_at = at;
}

class LockFollower {
 public:
  LockFollower(const WireLog& wire, const Record& record)
      : wire_(wire), statements_(wire.statements()), calls_(wire.calls()), record_(record) {
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      if (calls_[i].action == Action::acquire)
        servers_[calls_[i].lock].insert(statements_[i].server);
    }
  }

  std::map<std::string, std::vector<Grant>> follow(WorldTime now) {
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      const Action action = calls_[i].action;
      if (action == Action::acquire && calls_[i].succeeded) on_acquire(i);
      if (action == Action::extend && calls_[i].succeeded) on_extend(i);
      if (action == Action::release || action == Action::remove) on_release(i);
      if (action == Action::end_transaction || action == Action::end_session) on_end_of_scope(i);
    }
    for (auto& [lock, grants] : grants_) {
      std::erase_if(grants, [](const Grant& grant) { return grant.from == never; });
      for (Grant& grant : grants) finish(grant, now);
      sort_stably_by(grants, &Grant::from);
    }
    std::erase_if(grants_, [](const auto& lock) { return !is_mutex(lock.second); });
    return std::move(grants_);
  }

 private:
  static bool is_mutex(const std::vector<Grant>& grants) {
    const Grant* longest = nullptr;
    for (const Grant& grant : grants) {
      if (grant.hold.loss != GrantLoss::none) continue;
      if (longest != nullptr && longest->to > grant.from) return false;
      longest = &grant;
    }
    return !grants.empty();
  }

  /// The first time after `since` at which the node's process was gone.
  WorldTime death_of(const std::string& node, WorldTime since) const {
    const auto span = std::ranges::find_if(record_.nodes, [&](const NodeSpan& one) {
      return one.node == node && one.from >= since && one.state != "up" && one.state != "paused";
    });
    return span == record_.nodes.end() ? never : span->from;
  }

  /// The open grant that the statement is about: by its token, or else the newest one of the same
  /// connection or client.
  Grant* own_grant(std::size_t index, bool needs_token) {
    const WireStatement& statement = statements_[index];
    const LockCall& call = calls_[index];
    const auto grants = grants_.find(call.lock);
    if (grants == grants_.end()) return nullptr;
    Grant* of_connection = nullptr;
    Grant* of_client = nullptr;
    Grant* of_token = nullptr;
    for (Grant& grant : grants->second) {
      const WireStatement& acquire = statements_[grant.hold.acquire];
      if (grant.hold.release || acquire.client != statement.client) continue;
      if (death_of(acquire.client, acquire.sent) < statement.sent) continue;
      const std::string& token = calls_[grant.hold.acquire].owner;
      const bool has_token = token == call.owner || std::ranges::count(call.arguments, token) > 0;
      if (!token.empty() && has_token) of_token = &grant;
      if (acquire.connection == statement.connection) of_connection = &grant;
      if (call.scope == Scope::lease) of_client = &grant;
    }
    if (needs_token || of_token != nullptr) return of_token;
    return of_connection != nullptr ? of_connection : of_client;
  }

  void on_acquire(std::size_t index) {
    const WireStatement& statement = statements_[index];
    const LockCall& call = calls_[index];
    Grant* grant = own_grant(index, call.scope == Scope::lease);
    const bool is_same_server =
        grant != nullptr && statements_[grant->hold.acquire].server == statement.server;
    // A script or an SQL lock may be reentrant, but a second SET NX means that the key was gone.
    const bool may_reenter = !call.arguments.empty() || call.scope != Scope::lease;
    if (is_same_server && may_reenter && grant->expires > statement.sent)
      return extend(*grant, index);
    if (grant == nullptr || is_same_server) {
      grant = &grants_[call.lock].emplace_back(Grant{.hold = {.acquire = index}});
      extend(*grant, index);
      if (call.scope != Scope::lease) scoped_[statement.connection].insert(call.lock);
    }
    if (++grant->votes == servers_[call.lock].size() / 2 + 1) grant->from = statement.answered;
  }

  void extend(Grant& grant, std::size_t index) const {
    const Duration lease = calls_[index].lease;
    if (lease == 0s || grant.expires < statements_[index].sent) return;
    grant.expires = statements_[index].sent + lease;
    if (grant.hold.lease == 0s) grant.hold.lease = lease;
  }

  void on_extend(std::size_t index) {
    if (Grant* grant = own_grant(index, !calls_[index].owner.empty())) extend(*grant, index);
  }

  void on_release(std::size_t index) {
    const WireStatement& statement = statements_[index];
    const LockCall& call = calls_[index];
    const auto grants = grants_.find(call.lock);
    if (grants == grants_.end()) return;
    Grant* const own = own_grant(index, !call.arguments.empty() && call.action == Action::release);
    if (own != nullptr) own->hold.release = index;
    Grant& current = grants->second.back();
    if (call.action != Action::remove || !call.succeeded || current.hold.release) return;
    if (current.hold.loss != GrantLoss::none) return;
    note_loss(current.hold, GrantLoss::deleted, statement.sent);
    current.hold.deleted_by = index;
  }

  void on_end_of_scope(std::size_t index) {
    const Scope scope =
        calls_[index].action == Action::end_session ? Scope::session : Scope::transaction;
    const std::uint64_t connection = statements_[index].connection;
    for (const std::string& lock : scoped_[connection]) {
      for (Grant& grant : grants_[lock]) {
        const std::size_t acquire = grant.hold.acquire;
        const bool ends =
            statements_[acquire].connection == connection && calls_[acquire].scope == scope;
        if (ends && !grant.hold.release) grant.hold.release = index;
      }
    }
  }

  /// The first fault that may have ended the connection without the client's knowledge.
  WorldTime disconnection_of(const WireStatement& acquire) const {
    const auto fault = std::ranges::find_if(record_.faults, [&](const FaultSpan& one) {
      return (one.kind == "connection-reset" || one.kind == "partition") &&
             one.to >= acquire.sent && std::ranges::count(one.targets, acquire.client) > 0;
    });
    return fault == record_.faults.end() ? never : std::max(fault->from, acquire.sent);
  }

  void finish(Grant& grant, WorldTime now) const {
    InferredHold& hold = grant.hold;
    const WireStatement& acquire = statements_[hold.acquire];
    const LockCall& call = calls_[hold.acquire];
    note_loss(hold, GrantLoss::expired, grant.expires);
    for (const std::string& server : servers_.at(call.lock)) {
      note_loss(hold, GrantLoss::server_restarted, death_of(server, acquire.sent));
    }
    const auto end_at = [&grant](WorldTime at, BeliefEnd end) {
      if (at >= grant.to) return;
      grant.to = std::max(at, grant.from);
      grant.end = end;
    };
    end_at(now, BeliefEnd::run_ended);
    end_at(death_of(acquire.client, acquire.sent), BeliefEnd::crashed);
    if (hold.release) end_at(statements_[*hold.release].sent, BeliefEnd::released);
    if (call.scope != Scope::lease) {
      note_loss(hold, GrantLoss::disconnected, disconnection_of(acquire));
      const auto closed = wire_.closed().find(acquire.connection);
      if (closed != wire_.closed().end()) end_at(closed->second, BeliefEnd::released);
    }
    // Nothing of a transaction is committed after it has lost its locks.
    const bool ends_with_grant = !hold.release || call.scope == Scope::transaction;
    if (hold.loss != GrantLoss::none && ends_with_grant) end_at(hold.lost_at, BeliefEnd::deadline);
    if (hold.lost_at >= grant.to && grant.to > grant.from) hold.loss = GrantLoss::none;
  }

  const WireLog& wire_;
  const std::vector<WireStatement>& statements_;
  const std::vector<LockCall>& calls_;
  const Record& record_;
  std::map<std::string, std::set<std::string>> servers_;   // by lock
  std::map<std::uint64_t, std::set<std::string>> scoped_;  // the locks of each SQL connection
  std::map<std::string, std::vector<Grant>> grants_;
};

}  // namespace

std::map<std::string, std::vector<Grant>> grants_by_lock(const WireLog& wire, const Record& record,
                                                         WorldTime now) {
  return LockFollower(wire, record).follow(now);
}

}  // namespace lockstep::deployment
