// PaxosLease (Trencseni, Gazso and Reinhardt, 2012) over datagrams, with three acceptors.
// Promises are on disk here, so ballots are fencing tokens. The lease is only in memory.
//
// Requests: prepare, propose and release, each with a ballot.
// Replies: open, taken, accepted and rejected, each with that ballot and the highest promise.
#include "lease.hpp"

namespace algorithms::paxos_lease {

/// A ballot's remainder names its proposer.
constexpr Number most_nodes = 100;

class Acceptor : Design {
 public:
  Acceptor(Env& env, const ServerOptions& options) : Design(options.settings), env_(env) {}

  Task<void> run() {
    const Numbers saved = co_await load(env_);
    if (!saved.empty()) promised_ = saved[0];
    const SteadyTime silent_until = env_.steady_now() + (saved.empty() ? 0s : quarantine());
    for (;;) {
      const Datagram datagram = co_await env_.receive_datagram();
      if (env_.steady_now() < silent_until) continue;
      const Packet request = *content_of<Packet>(datagram.frame);
      if (env_.steady_now() >= expires_) accepted_.end(ChangeCause::expired, no_node);
      if (request.kind == "release") {
        release(request[0], datagram.from);
        continue;
      }
      const Number before = promised_;
      const char* const answer =
          request.kind == "prepare" ? prepare(request[0]) : accept(request, datagram.from);
      const Numbers state{promised_};
      const bool syncs = !has("no-fsync");
      if (promised_ != before) co_await save(env_, state, syncs);
      env_.post(datagram.from, make_frame(packet(answer, request[0], promised_)));
    }
  }

 private:
  /// A restarted acceptor may have forgotten a lease.
  Duration quarantine() const {
    if (has("no-quarantine")) return 0s;
    return has("short-quarantine") ? lease / 2 : lease;
  }

  const char* prepare(Number ballot) {
    if (ballot < promised_) return "rejected";
    promised_ = ballot;
    return accepted_.owner() != 0 ? "taken" : "open";
  }

  const char* accept(const Packet& request, NodeId proposer) {
    const Number ballot = request[0];
    if (ballot < promised_ && !has("breaks-promise")) return "rejected";
    promised_ = std::max(promised_, ballot);
    accepted_.give(request.lock, ballot, proposer);
    expires_ = env_.steady_now() + lease;
    return "accepted";
  }

  void release(Number ballot, NodeId proposer) {
    const bool is_same_proposer = ballot % most_nodes == accepted_.owner() % most_nodes;
    if (ballot == accepted_.owner() || (has("release-by-proposer") && is_same_proposer))
      accepted_.end(ChangeCause::command, proposer);
  }

  Env& env_;
  Number promised_ = 0;
  Vote accepted_{env_};
  SteadyTime expires_ = env_.steady_now();
};

class Proposer final : public LeaseClient {
 public:
  using LeaseClient::LeaseClient;

 private:
  Task<std::optional<Grant>> attempt() override {
    const Number ballot = co_await next_ballot();
    const bool is_open = co_await ask_majority("prepare", "open", ballot);
    if (!is_open) co_return std::nullopt;
    Grant grant{ballot, ballot, env_.steady_now()};
    const bool is_accepted = co_await ask_majority("propose", "accepted", ballot);
    if (has("late-timer")) grant.start = env_.steady_now();
    if (is_accepted) co_return grant;
    co_await give_back(ballot);
    co_return std::nullopt;
  }

  Task<void> give_back(Number ballot) override {
    broadcast(packet("release", ballot));
    co_return;
  }

  /// No ballot is used twice, even after a restart.
  Task<Number> next_ballot() {
    if (highest_ == 0) {
      const Numbers saved = co_await load(env_);
      if (!saved.empty()) highest_ = saved[0];
    }
    highest_ = (highest_ / most_nodes + 1) * most_nodes + index_of(env_.id());
    const Numbers state{highest_};
    co_await save(env_, state, true);
    co_return highest_;
  }

  Task<bool> ask_majority(const char* request, const char* wanted, Number ballot) {
    std::multiset<NodeId> agreed;
    std::set<NodeId> refused;
    mailbox_.clear();
    for (int tries = 0; tries < 4; ++tries) {
      broadcast(packet(request, ballot));
      const SteadyTime resend = env_.steady_now() + 300ms;
      for (;;) {
        const std::optional<Letter> letter = co_await mailbox_.receive(resend);
        if (!letter) break;
        const Packet& reply = letter->packet;
        highest_ = std::max(highest_, reply[1]);
        if (reply[0] != ballot && !has("stale-reply")) continue;
        if (reply.kind == "taken" || reply.kind == "rejected") refused.insert(letter->from);
        const bool agrees = reply.kind == wanted || (has("mixes-phases") && reply.kind == "open");
        if (agrees && (!agreed.contains(letter->from) || has("counts-replies")))
          agreed.insert(letter->from);
        if (agreed.size() * 2 > servers_.size()) co_return true;
        if (refused.size() * 2 > servers_.size()) co_return false;
      }
    }
    co_return false;
  }

  Mailbox mailbox_{env_};
  Number highest_ = 0;
};

}  // namespace algorithms::paxos_lease

LOCKSTEP_PLUGIN(plugin) {
  using namespace algorithms::paxos_lease;
  auto lock = algorithms::backend<Acceptor, Proposer>("paxos-lease", "acceptor", 3);
  lock.quorum = 2;
  plugin.locks.push_back(lock);
}
