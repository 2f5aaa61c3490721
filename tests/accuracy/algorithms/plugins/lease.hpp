#pragma once
// The parts that the plugins share: messages, stable storage, and a client's retries.
// Each plugin serves one lock, whatever its name.

#include <algorithm>
#include <cstring>
#include <deque>
#include <lockstep/lock.hpp>
#include <lockstep/plugin.hpp>
#include <set>
#include <stdexcept>

#include "env/signal.hpp"

namespace algorithms {

using namespace lockstep;
using Number = std::uint64_t;
using Numbers = std::vector<Number>;

/// Each algorithm lists its kinds of message, and what their numbers mean.
struct Packet {
  std::string kind;
  Numbers numbers;
  std::string lock{};  // Only a client's datagram names it.

  Number operator[](std::size_t place) const { return numbers.at(place); }
  void fold(Digest& digest) const {
    digest.fold(kind);
    digest.fold(lock);
    for (const Number number : numbers) digest.fold(number);
  }
  std::string describe() const {
    std::string text = kind;
    for (const Number number : numbers) text += " " + std::to_string(number);
    return text;
  }
};

template <class... Values>
Packet packet(std::string kind, Values... values) {
  return {std::move(kind), {static_cast<Number>(values)...}};
}

struct Letter {
  NodeId from{};
  Packet packet;
};

/// Receives a node's datagrams, with a timeout.
class Mailbox {
 public:
  explicit Mailbox(Env& env) : env_(env) { env.spawn(collect(env, inbox_)); }

  Task<std::optional<Letter>> receive(SteadyTime until) {
    const auto inbox = inbox_;
    if (inbox->letters.empty()) env_.spawn(ring(env_, inbox, until));
    while (inbox->letters.empty() && env_.steady_now() < until) co_await inbox->changed.wait();
    if (inbox->letters.empty()) co_return std::nullopt;
    Letter first = std::move(inbox->letters.front());
    inbox->letters.pop_front();
    co_return first;
  }

  void clear() { inbox_->letters.clear(); }

 private:
  struct Inbox {
    std::deque<Letter> letters;
    Signal changed;
  };

  static Task<void> collect(Env& env, std::shared_ptr<Inbox> inbox) {
    for (;;) {
      const Datagram datagram = co_await env.receive_datagram();
      inbox->letters.push_back({datagram.from, *content_of<Packet>(datagram.frame)});
      inbox->changed.notify();
    }
  }

  static Task<void> ring(Env& env, std::shared_ptr<Inbox> inbox, SteadyTime at) {
    co_await env.sleep_until(at);
    inbox->changed.notify();
  }

  Env& env_;
  std::shared_ptr<Inbox> inbox_ = std::make_shared<Inbox>();
};

/// Returns the saved numbers, or none at a node's first start.
inline Task<Numbers> load(Env& env) {
  const auto bytes = co_await env.disk().read("state");
  Numbers numbers(bytes.value().size() / sizeof(Number));
  if (!numbers.empty()) std::memcpy(numbers.data(), bytes->data(), numbers.size() * sizeof(Number));
  co_return numbers;
}

/// Replaces the saved numbers. They survive a power loss only if `syncs` is true.
inline Task<void> save(Env& env, Numbers numbers, bool syncs) {
  std::string bytes(numbers.size() * sizeof(Number), '\0');
  std::memcpy(bytes.data(), numbers.data(), bytes.size());
  const auto written = co_await env.disk().replace("state", std::move(bytes));
  if (!written) throw std::logic_error("the state cannot be written");
  if (!syncs) co_return;
  const auto synced = co_await env.disk().sync("state");
  if (!synced) throw std::logic_error("the state cannot be synced");
}

/// The settings that all plugins have.
struct Design {
  explicit Design(const Settings& settings)
      : lease(settings.duration("lease")), flaw(settings.text("flaw")) {}
  bool has(std::string_view name) const { return flaw == name; }

  Duration lease;
  std::string flaw;
};

/// One server's part of a grant. Each change is recorded for Lockstep's checks.
class Vote {
 public:
  explicit Vote(Env& env) : env_(env) {}

  Number owner() const { return owner_; }  // 0: nobody

  void give(const std::string& lock, Number owner, NodeId by) {
    if (owner == owner_) return;
    end(ChangeCause::expired, no_node);
    lock_ = lock;
    owner_ = owner;
    env_.note(KeyChange{lock_, std::nullopt, std::to_string(owner_), ChangeCause::command, by});
  }

  void end(ChangeCause cause, NodeId by) {
    if (owner_ != 0) env_.note(KeyChange{lock_, std::to_string(owner_), std::nullopt, cause, by});
    owner_ = 0;
  }

 private:
  Env& env_;
  std::string lock_;
  Number owner_ = 0;
};

inline void interpret(const KeyChange& change, std::vector<GrantNote>& out) {
  const bool has_expired = change.cause == ChangeCause::expired;
  const GrantChange end = has_expired ? GrantChange::expired : GrantChange::released;
  if (change.before) out.push_back({change.key, end, *change.before});
  if (change.after) out.push_back({change.key, GrantChange::granted, *change.after});
}

/// A successful attempt. The lease is measured from `start`.
struct Grant {
  Number owner = 0;
  Number token = 0;
  SteadyTime start{};
};

/// Repeats an algorithm's attempt until it yields a lease that has not expired yet.
class LeaseClient : public Lock, protected Design {
 public:
  LeaseClient(Env& env, LockOptions options)
      : Design(options.settings), env_(env), servers_(std::move(options.servers)) {}

  Task<Result<Lease>> acquire(std::string name, Duration patience) override {
    name_ = name;
    const SteadyTime give_up = env_.steady_now() + patience;
    while (env_.steady_now() < give_up) {
      const std::optional<Grant> grant = co_await attempt();
      if (grant) {
        Lease held;
        held.lock = name;
        held.owner = std::to_string(grant->owner);
        held.token = grant->token;
        held.until = grant->start + lease * 9 / 10;  // The rest allows for clock drift.
        if (still_held(held)) co_return held;
      }
      const Duration backoff = env_.random().between(Duration(50ms), Duration(500ms));
      co_await env_.sleep_for(backoff);
    }
    co_return fail(ErrorCode::timeout, "no attempt succeeded");
  }

  Task<Result<void>> release(Lease held) override {
    const Number owner = std::stoull(held.owner);
    co_await give_back(owner);
    co_return fail(ErrorCode::timeout, "a release is not confirmed");
  }

  bool still_held(const Lease& held) const override {
    return *held.until > Deadline(env_.steady_now());
  }

 protected:
  virtual Task<std::optional<Grant>> attempt() = 0;
  virtual Task<void> give_back(Number owner) = 0;

  Number new_owner() { return 1 + env_.random().below(1'000'000'000'000); }
  void broadcast(Packet message) {
    message.lock = name_;
    for (const NodeId server : servers_) env_.post(server, make_frame(message));
  }

  Env& env_;
  std::vector<NodeId> servers_;
  std::string name_;
};

template <class Server>
Task<void> serve(Env& env, ServerOptions options) {
  const auto server = std::make_shared<Server>(env, options);
  co_await server->run();
}

template <class Server, class Client>
Backend backend(std::string_view name, std::string_view product, std::int64_t servers) {
  Backend lock;
  lock.name = name;
  lock.product = product;
  lock.summary = "a lease with fencing tokens";
  lock.source = "tests/accuracy/algorithms";
  lock.servers = servers;
  lock.claims.checks_lease = true;
  lock.claims.ordered_token = true;
  lock.parameters = {{"lease", Duration(2s), "time until the lock expires"},
                     {"flaw", std::string("right"), "the name of a deliberate mistake"}};
  lock.serve = serve<Server>;
  lock.connect = [](Env& env, LockOptions options) -> std::unique_ptr<Lock> {
    return std::make_unique<Client>(env, std::move(options));
  };
  lock.interpret = interpret;
  lock.liveness_bound = [](const Settings& settings) -> Duration {
    return settings.duration("lease") * 5 + 10s;
  };
  return lock;
}

}  // namespace algorithms
