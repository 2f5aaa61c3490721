// Leases on Raft (Ongaro and Ousterhout, 2014) over datagrams, with three members.
// Each log entry names the lock's owner, or 0. A grant's index is its fencing token. Only the
// leader measures a lease, so a new leader starts it again.
//
// Clients: acquire OWNER and release OWNER. The replies are granted OWNER TOKEN and held OWNER.
// Elections: campaign TERM LAST_INDEX LAST_TERM, and vote TERM.
// Replication: append TERM INDEX INDEX_TERM ENTRY..., then matched or behind, with TERM INDEX.
#include <map>

#include "lease.hpp"

namespace algorithms::raft_lease {

struct Entry {
  Number term = 0;
  Number owner = 0;
};

class Member : Design {
 public:
  Member(Env& env, const ServerOptions& options)
      : Design(options.settings), env_(env), peers_(options.servers) {
    std::erase(peers_, env.id());
  }

  Task<void> run() {
    const Numbers saved = co_await load(env_);
    restore(saved);
    postpone_election();
    for (;;) {
      const std::optional<Letter> letter = co_await mailbox_.receive(alarm_);
      if (letter) receive(letter->from, letter->packet);
      if (env_.steady_now() >= alarm_) role_ == Role::leader ? replicate() : campaign();
      // No message leaves before the state that it relies on is saved.
      const bool syncs = !has("no-fsync");
      if (std::exchange(is_changed_, false)) co_await save(env_, state(), syncs);
      for (auto& [to, message] : std::exchange(outbox_, {})) env_.post(to, make_frame(message));
    }
  }

 private:
  enum class Role : std::uint8_t { follower, candidate, leader };

  Numbers state() const {
    Numbers numbers{term_, has("forgets-vote") ? index_of(no_node) : index_of(vote_)};
    add_entries(numbers, 1);
    return numbers;
  }

  void restore(const Numbers& saved) {
    if (saved.empty()) return;
    term_ = saved[0];
    vote_ = static_cast<NodeId>(saved[1]);
    for (std::size_t i = 2; i < saved.size(); i += 2) log_.push_back({saved[i], saved[i + 1]});
  }

  void add_entries(Numbers& numbers, Number from) const {
    for (Number i = from; i <= last(); ++i)
      numbers.insert(numbers.end(), {log_[i].term, log_[i].owner});
  }

  Number last() const { return log_.size() - 1; }
  void send(NodeId to, Packet message) { outbox_.emplace_back(to, std::move(message)); }
  void postpone_election() {
    alarm_ = env_.steady_now() + env_.random().between(Duration(700ms), Duration(1400ms));
  }

  void receive(NodeId from, const Packet& message) {
    if (message.kind == "acquire" || message.kind == "release") {
      if (role_ != Role::leader) return;
      return message.kind == "acquire" ? acquire(from, message[0]) : release(message[0]);
    }
    if (message[0] > term_) enter_term(message[0]);
    if (message.kind == "append") return append(from, message);
    if (message.kind == "vote") return count_vote(message[0]);
    if (message[0] < term_) return;
    if (message.kind == "campaign") return consider(from, message[1], message[2]);
    if (role_ != Role::leader) return;
    next_[from] = message[1] + 1;
    if (message.kind == "matched") return commit(message[1]);
    replicate_to(from);
  }

  void enter_term(Number term) {
    if (role_ == Role::leader) {
      env_.note(Leadership{term_, false});
      postpone_election();
    }
    term_ = term;
    role_ = Role::follower;
    vote_ = no_node;
    is_changed_ = true;
  }

  void campaign() {
    enter_term(term_ + 1);
    role_ = Role::candidate;
    vote_ = env_.id();
    postpone_election();
    for (const NodeId peer : peers_)
      send(peer, packet("campaign", term_, last(), log_.back().term));
  }

  void consider(NodeId candidate, Number index, Number term) {
    bool is_current = std::pair(term, index) >= std::pair(log_.back().term, last());
    if (has("compares-only-terms")) is_current = term >= log_.back().term;
    if (has("compares-only-lengths")) is_current = index >= last();
    if (!is_current || (vote_ != no_node && vote_ != candidate)) return;
    vote_ = candidate;
    is_changed_ = true;
    postpone_election();
    send(candidate, packet("vote", term_));
  }

  /// One vote and the candidate's own are a majority.
  void count_vote(Number term) {
    if (role_ != Role::candidate || (term != term_ && !has("stale-vote"))) return;
    role_ = Role::leader;
    env_.note(Leadership{term_, true});
    for (const NodeId peer : peers_) next_[peer] = last() + 1;
    committed_ = 0;
    client_ = no_node;
    if (!has("lease-ends-with-leader")) expires_ = env_.steady_now() + lease;
    propose(log_.back().owner);
  }

  void propose(Number owner) {
    log_.push_back({term_, owner});
    is_changed_ = true;
    replicate();
  }

  void replicate() {
    alarm_ = env_.steady_now() + 250ms;
    for (const NodeId peer : peers_) replicate_to(peer);
  }

  void replicate_to(NodeId peer) {
    const Number previous = std::min(next_[peer] - 1, last());
    Packet message = packet("append", term_, previous, log_[previous].term);
    add_entries(message.numbers, previous + 1);
    send(peer, std::move(message));
  }

  void append(NodeId leader, const Packet& message) {
    if (message[0] < term_ && !has("obeys-old-leader"))
      return send(leader, packet("behind", term_, last()));
    role_ = Role::follower;
    postpone_election();
    Number index = message[1];
    if (index > last() || log_[index].term != message[2])
      return send(leader, packet("behind", message[0], std::min(index - 1, last())));
    if (has("always-truncates")) log_.resize(index + 1);
    for (std::size_t i = 3; i < message.numbers.size(); i += 2) {
      if (++index <= last() && log_[index].term == message[i]) continue;
      log_.resize(index);
      log_.push_back({message[i], message[i + 1]});
      is_changed_ = true;
    }
    send(leader, packet("matched", message[0], index));
  }

  /// One follower and the leader are a majority.
  void commit(Number index) {
    if (index <= committed_ || index > last() || log_[index].term != term_) return;
    committed_ = index;
    if (committed_ == last() && client_ != no_node) grant(std::exchange(client_, no_node));
  }

  void grant(NodeId client) { send(client, packet("granted", log_.back().owner, last())); }

  void acquire(NodeId client, Number owner) {
    if (log_.back().owner == owner) {
      if (committed_ == last() || has("retry-skips-commit")) return grant(client);
      client_ = client;
    } else if (log_.back().owner != 0 && env_.steady_now() < expires_) {
      send(client, packet("held", owner));
    } else {
      expires_ = env_.steady_now() + lease;
      client_ = client;
      propose(owner);
      if (has("replies-before-commit")) grant(client);
    }
  }

  void release(Number owner) {
    if (log_.back().owner != owner && !has("release-by-anyone")) return;
    client_ = no_node;
    propose(0);
  }

  Env& env_;
  std::vector<NodeId> peers_;
  Mailbox mailbox_{env_};
  std::vector<std::pair<NodeId, Packet>> outbox_;
  SteadyTime alarm_{};
  Role role_ = Role::follower;

  Number term_ = 0;
  NodeId vote_ = no_node;
  std::vector<Entry> log_{Entry{}};
  bool is_changed_ = false;

  std::map<NodeId, Number> next_;
  Number committed_ = 0;
  NodeId client_ = no_node;  // It waits for the last entry's commit.
  SteadyTime expires_ = env_.steady_now();
};

class Client final : public LeaseClient {
 public:
  using LeaseClient::LeaseClient;

 private:
  Task<std::optional<Grant>> attempt() override {
    Grant grant{new_owner(), 0, env_.steady_now()};
    mailbox_.clear();
    for (int tries = 0; tries < 4; ++tries) {
      broadcast(packet("acquire", grant.owner));
      const SteadyTime resend = env_.steady_now() + 300ms;
      for (;;) {
        const std::optional<Letter> letter = co_await mailbox_.receive(resend);
        if (!letter) break;
        if (letter->packet[0] != grant.owner && !has("stale-reply")) continue;
        if (letter->packet.kind == "held") co_return std::nullopt;
        grant.token = letter->packet[1];
        co_return grant;
      }
    }
    co_await give_back(grant.owner);
    co_return std::nullopt;
  }

  Task<void> give_back(Number owner) override {
    broadcast(packet("release", owner));
    co_return;
  }

  Mailbox mailbox_{env_};
};

}  // namespace algorithms::raft_lease

LOCKSTEP_PLUGIN(plugin) {
  using namespace algorithms::raft_lease;
  auto lock = algorithms::backend<Member, Client>("raft-lease", "member", 3);
  lock.claims.one_leader_per_term = true;
  lock.claims.service_told = false;  // The members record no grants.
  plugin.locks.push_back(lock);
}
