// Majority voting (Thomas, 1979) over datagrams, with four voters whose votes expire.
// A second round stores the fencing token at a majority. Votes are only in memory.
//
// Requests: ask OWNER, store OWNER TOKEN, and release OWNER.
// Replies: vote, stored and refused, each with the owner and the voter's highest token.
#include "lease.hpp"

namespace algorithms::majority_voting {

class Voter : Design {
 public:
  Voter(Env& env, const ServerOptions& options) : Design(options.settings), env_(env) {}

  Task<void> run() {
    const Numbers saved = co_await load(env_);
    if (!saved.empty()) token_ = saved[0];
    // A restarted voter may have forgotten a vote that a holder relies on.
    const bool waits = !saved.empty() && !has("no-quarantine");
    const SteadyTime silent_until = env_.steady_now() + (waits ? lease : 0s);
    for (;;) {
      const Datagram datagram = co_await env_.receive_datagram();
      if (env_.steady_now() < silent_until) continue;
      const Packet request = *content_of<Packet>(datagram.frame);
      const Number before = token_;
      const char* const answer = execute(request, datagram.from);
      const Numbers state{token_};
      const bool syncs = !has("no-fsync");
      if (token_ != before) co_await save(env_, state, syncs);
      if (answer) env_.post(datagram.from, make_frame(packet(answer, request[0], token_)));
    }
  }

 private:
  const char* execute(const Packet& request, NodeId candidate) {
    if (env_.steady_now() >= expires_ && (is_stored_ || !has("unused-vote-stays")))
      vote_.end(ChangeCause::expired, no_node);
    if (request.kind == "release") {
      if (request[0] == vote_.owner()) vote_.end(ChangeCause::command, candidate);
      return nullptr;
    }
    if (request.kind == "ask" && vote_.owner() == 0) {
      vote_.give(request.lock, request[0], candidate);
      expires_ = env_.steady_now() + lease;
      is_stored_ = false;
    }
    if (request[0] != vote_.owner()) return "refused";
    if (request.kind == "ask") return "vote";
    token_ = std::max(token_, request[1]);
    is_stored_ = true;
    return "stored";
  }

  Env& env_;
  Vote vote_{env_};
  Number token_ = 0;
  bool is_stored_ = false;
  SteadyTime expires_{};
};

class Candidate final : public LeaseClient {
 public:
  using LeaseClient::LeaseClient;

 private:
  Task<std::optional<Grant>> attempt() override {
    if (owner_ == 0 || !has("reuses-owner")) owner_ = new_owner();
    Grant grant{owner_, 0, env_.steady_now()};
    const Packet ask = packet("ask", owner_);
    std::optional<Number> highest = co_await ask_majority(ask, "vote");
    if (highest) {
      if (has("timer-from-second-round")) grant.start = env_.steady_now();
      grant.token = *highest + 1;
      const Packet store = packet("store", owner_, grant.token);
      if (has("unconfirmed-token")) {
        broadcast(store);
        co_return grant;
      }
      highest = co_await ask_majority(store, "stored");
    }
    if (highest) co_return grant;
    co_await give_back(owner_);
    co_return std::nullopt;
  }

  Task<void> give_back(Number owner) override {
    broadcast(packet("release", owner));
    co_return;
  }

  /// Returns the highest token of the voters that agreed, if they are a majority.
  Task<std::optional<Number>> ask_majority(Packet request, const char* wanted) {
    const std::size_t needed = servers_.size() / 2 + (has("half-is-enough") ? 0 : 1);
    std::multiset<NodeId> agreed;
    std::set<NodeId> refused;
    Number highest = 0;
    mailbox_.clear();
    for (int tries = 0; tries < 4; ++tries) {
      broadcast(request);
      const SteadyTime resend = env_.steady_now() + 300ms;
      for (;;) {
        const std::optional<Letter> letter = co_await mailbox_.receive(resend);
        if (!letter) break;
        const Packet& reply = letter->packet;
        if (reply[0] != request[0]) continue;
        if (reply.kind == "refused") refused.insert(letter->from);
        if (refused.size() + needed > servers_.size()) co_return std::nullopt;
        if (reply.kind != wanted) continue;
        if (!agreed.contains(letter->from) || has("counts-replies")) agreed.insert(letter->from);
        highest = has("token-of-last-reply") ? reply[1] : std::max(highest, reply[1]);
        if (agreed.size() >= needed) co_return highest;
      }
    }
    co_return std::nullopt;
  }

  Mailbox mailbox_{env_};
  Number owner_ = 0;
};

}  // namespace algorithms::majority_voting

LOCKSTEP_PLUGIN(plugin) {
  using namespace algorithms::majority_voting;
  auto lock = algorithms::backend<Voter, Candidate>("majority-voting", "voter", 4);
  lock.quorum = 3;
  plugin.locks.push_back(lock);
}
