// A primary with two backups, over connections. The primary copies each change to one backup before
// it replies. If a client cannot reach the primary, it asks another replica to take over. That one
// starts a new epoch with one other replica, as in Viewstamped Replication (Oki and Liskov, 1988).
//
// Clients: acquire, takeover and release, each with an owner.
//          The replies are granted TOKEN, moved EPOCH, and refused.
// Replicas: join EPOCH, and copy STATE. The replies are ok STATE, and moved EPOCH.
#include "lease.hpp"

namespace algorithms::primary_backup {

/// An epoch's remainder names its primary.
constexpr Number replicas = 3;

struct State {
  Number epoch = 0;
  Number version = 0;  // A grant's version is its fencing token.
  Number owner = 0;

  static State in(const Numbers& numbers) { return {numbers[0], numbers[1], numbers[2]}; }
  Packet as(std::string kind) const { return packet(std::move(kind), epoch, version, owner); }
  auto operator<=>(const State&) const = default;
};

/// A failed call returns a packet of the kind "unreachable" or "timeout".
inline Task<Packet> call(Env& env, NodeId to, Packet request, Duration timeout) {
  const Deadline until = env.steady_now() + timeout;
  const auto connection = co_await env.connect(to, until);
  if (!connection || !(*connection)->send(make_frame(request))) co_return packet("unreachable");
  const auto frame = co_await (*connection)->receive(until);
  if (!frame) co_return packet("timeout");
  co_return *content_of<Packet>(*frame);
}

class Replica : Design, public std::enable_shared_from_this<Replica> {
 public:
  Replica(Env& env, const ServerOptions& options)
      : Design(options.settings), env_(env), self_(options.self), backups_(options.servers) {
    std::erase(backups_, env.id());
  }

  Task<void> run() {
    const Numbers saved = co_await load(env_);
    if (!saved.empty()) {
      state_ = State::in(saved);
      epoch_ = saved[3];
    }
    if (!has("lease-ends-with-restart")) expires_ = env_.steady_now() + lease;
    for (;;) {
      auto connection = co_await env_.accept();
      env_.spawn(answer(shared_from_this(), std::move(connection)));
    }
  }

 private:
  static Task<void> answer(std::shared_ptr<Replica> self, ConnectionPtr connection) {
    const auto frame = co_await connection->receive();
    if (!frame) co_return;
    const Packet request = *content_of<Packet>(*frame);
    Packet reply = packet("refused");
    if (request.kind == "join" || request.kind == "copy") {
      reply = co_await self->follow(request);
    } else {
      while (self->is_serving_) co_await self->changed_.wait();
      self->is_serving_ = true;
      reply = co_await self->lead(request);
      self->is_serving_ = false;
    }
    (void)connection->send(make_frame(reply));
    self->changed_.notify();
  }

  Task<Packet> follow(Packet request) {
    const bool is_copy = request.kind == "copy";
    if (request[0] < epoch_ && !(is_copy && has("obeys-old-primary")))
      co_return packet("moved", epoch_);
    epoch_ = std::max(epoch_, request[0]);
    is_primary_ = false;
    if (is_copy) adopt(State::in(request.numbers));
    const Packet reply = state_.as("ok");
    co_await store();
    co_return reply;
  }

  Task<Packet> lead(Packet request) {
    if (!is_primary_ && (request.kind == "takeover" || epoch_ % replicas == self_))
      co_await take_over();
    if (!is_primary_) co_return packet("moved", epoch_);
    const bool is_release = request.kind == "release";
    const bool is_free = state_.owner == 0 || env_.steady_now() >= expires_;
    const bool is_owner = state_.owner == request[0] || (is_release && has("release-by-anyone"));
    if (!is_owner && (is_release || !is_free)) co_return packet("refused");
    const State next{epoch_, state_.version + 1, is_release ? 0 : request[0]};
    adopt(next);
    co_await store();
    const Packet copy = next.as("copy");
    const Packet reply = co_await ask_backups(copy);
    if (reply.kind == "ok" || (reply.kind == "timeout" && has("timeout-is-success")))
      co_return packet("granted", next.version);
    is_primary_ = false;
    co_return packet("moved", epoch_);
  }

  Task<void> take_over() {
    const Number epoch = epoch_ = (epoch_ / replicas + 1) * replicas + self_;
    co_await store();
    const Packet join = packet("join", epoch);
    const Packet reply = co_await ask_backups(join);
    if (reply.kind != "ok" || epoch_ != epoch) co_return;
    if (!has("keeps-own-state")) adopt(State::in(reply.numbers));
    is_primary_ = true;
  }

  /// One backup and the primary are a majority.
  Task<Packet> ask_backups(Packet request) {
    Packet reply;
    for (std::size_t tries = 0; tries < backups_.size(); ++tries) {
      reply = co_await call(env_, backups_.front(), request, 300ms);
      if (reply.kind == "moved") epoch_ = std::max(epoch_, reply[0]);
      if (reply.kind == "ok" || reply.kind == "moved") break;
      std::swap(backups_.front(), backups_.back());
    }
    co_return reply;
  }

  /// Each replica measures a lease from the moment when it learns of the grant.
  void adopt(State state) {
    if (has("ignores-epoch-of-state") ? state.version <= state_.version : state <= state_) return;
    state_ = state;
    if (is_primary_ || !has("backup-has-no-timer")) expires_ = env_.steady_now() + lease;
  }

  /// Saves run one at a time, so that an older state cannot replace a newer one.
  Task<void> store() {
    while (is_storing_) co_await changed_.wait();
    is_storing_ = true;
    const Numbers numbers{state_.epoch, state_.version, state_.owner, epoch_};
    const bool syncs = !has("no-fsync");
    co_await save(env_, numbers, syncs);
    is_storing_ = false;
    changed_.notify();
  }

  Env& env_;
  Number self_;
  std::vector<NodeId> backups_;
  State state_;
  Number epoch_ = 0;
  SteadyTime expires_ = env_.steady_now();
  bool is_primary_ = false;
  bool is_serving_ = false;
  bool is_storing_ = false;
  Signal changed_;
};

class Client final : public LeaseClient {
 public:
  using LeaseClient::LeaseClient;

 private:
  Task<std::optional<Grant>> attempt() override {
    Grant grant{new_owner(), 0, env_.steady_now()};
    const Packet request = packet(suspects_primary_ ? "takeover" : "acquire", grant.owner);
    const Packet reply = co_await call(env_, servers_[primary_], request, 1500ms);
    if (has("late-timer")) grant.start = env_.steady_now();
    suspects_primary_ = reply.kind == "timeout" || reply.kind == "unreachable";
    if (suspects_primary_) primary_ = (primary_ + 1) % replicas;
    if (reply.kind == "moved") primary_ = reply[0] % replicas;
    if (reply.kind != "granted") co_return std::nullopt;
    grant.token = reply[0];
    co_return grant;
  }

  Task<void> give_back(Number owner) override {
    const Packet request = packet("release", owner);
    const Packet reply = co_await call(env_, servers_[primary_], request, 1500ms);
    if (reply.kind == "moved") primary_ = reply[0] % replicas;
  }

  Number primary_ = 0;
  bool suspects_primary_ = false;
};

}  // namespace algorithms::primary_backup

LOCKSTEP_PLUGIN(plugin) {
  using namespace algorithms::primary_backup;
  auto lock = algorithms::backend<Replica, Client>("primary-backup", "replica", replicas);
  lock.claims.service_told = false;  // The replicas record no grants.
  plugin.locks.push_back(lock);
}
