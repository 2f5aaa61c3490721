// my-lock: a lock with its own server. The server keeps the holders in memory, grants leases and
// issues fencing tokens. The client stops by its own clock.
//
// Guarantees mutual exclusion and increasing fencing tokens.
#include <lockstep/lock.hpp>
#include <lockstep/plugin.hpp>
#include <map>

namespace my_lock {

using namespace lockstep;

// The messages between client and server. fold() must hash every field, so that different messages
// give different digests. describe() returns the text that a timeline shows.
struct Request {
  enum class Verb : std::uint8_t { acquire, release };
  Verb verb{};
  std::string lock;
  std::string owner;

  void fold(Digest& digest) const {
    digest.fold(static_cast<std::uint64_t>(verb));
    digest.fold(lock);
    digest.fold(owner);
  }
  std::string describe() const {
    return (verb == Verb::acquire ? "ACQUIRE " : "RELEASE ") + lock + " " + owner;
  }
};

struct Answer {
  bool yes = false;
  std::uint64_t token = 0;

  void fold(Digest& digest) const {
    digest.fold(static_cast<std::uint64_t>(yes));
    digest.fold(token);
  }
  std::string describe() const { return yes ? "YES " + std::to_string(token) : "NO"; }
};

// BUG: This state is only in memory. After a crash, the server has lost its locks and its token
// counter. Write the state to env.disk() and sync it before you reply.
class Server {
 public:
  Server(Env& env, Duration lease) : env_(env), lease_(lease) {}

  Answer execute(const Request& request, NodeId by) {
    forget_what_is_over(request.lock);
    const auto held = grants_.find(request.lock);
    if (request.verb == Request::Verb::acquire) {
      if (held != grants_.end()) return {};
      grants_[request.lock] = {request.owner, env_.steady_now() + lease_};
      tell(request.lock, std::nullopt, request.owner, ChangeCause::command, by);
      return {true, ++granted_};
    }
    if (held == grants_.end() || held->second.owner != request.owner) return {};
    grants_.erase(held);
    tell(request.lock, request.owner, std::nullopt, ChangeCause::command, by);
    return {true, 0};
  }

  Env& env() { return env_; }

 private:
  struct Grant {
    std::string owner;
    SteadyTime until{};
  };

  void forget_what_is_over(const std::string& lock) {
    const auto held = grants_.find(lock);
    if (held == grants_.end() || held->second.until > env_.steady_now()) return;
    tell(lock, held->second.owner, std::nullopt, ChangeCause::expired, no_node);
    grants_.erase(held);
  }

  // Reports the change to Lockstep's checkers. This does not affect the simulation.
  void tell(const std::string& lock, std::optional<std::string> before,
            std::optional<std::string> after, ChangeCause cause, NodeId by) {
    KeyChange change;
    change.key = lock;
    change.before = std::move(before);
    change.after = std::move(after);
    change.cause = cause;
    change.by = by;
    env_.note(change);
  }

  Env& env_;
  Duration lease_;
  std::map<std::string, Grant> grants_;
  std::uint64_t granted_ = 0;
};

Task<void> converse(std::shared_ptr<Server> server, ConnectionPtr connection) {
  for (;;) {
    const auto frame = co_await connection->receive();
    if (!frame) co_return;
    const auto* request = content_of<Request>(*frame);
    if (request == nullptr) co_return;
    if (!connection->send(make_frame(server->execute(*request, connection->peer())))) co_return;
  }
}

// Each server runs this function when it starts or restarts.
Task<void> serve(Env& env, ServerOptions options) {
  const auto server = std::make_shared<Server>(env, options.settings.duration("lease"));
  for (;;) {
    auto connection = co_await env.accept();
    env.spawn(converse(server, std::move(connection)));
  }
}

class MyLock final : public Lock {
 public:
  MyLock(Env& env, LockOptions options)
      : env_(env), server_(options.servers.front()), settings_(std::move(options.settings)) {}

  Task<Result<Lease>> acquire(std::string name, Duration patience) override;
  Task<Result<void>> release(Lease lease) override;
  bool still_held(const Lease& lease) const override {
    return *lease.until > Deadline(env_.steady_now());
  }

 private:
  Task<Result<Answer>> ask(Request request);

  Env& env_;
  NodeId server_;
  Settings settings_;
};

// Each request uses a new connection, so a late reply cannot be mistaken for another request's.
Task<Result<Answer>> MyLock::ask(Request request) {
  const Deadline until = env_.steady_now() + settings_.duration("request_timeout");
  auto connection = co_await env_.connect(server_, until);
  if (!connection) co_return fail(ErrorCode::refused, "could not connect");
  const auto sent = (*connection)->send(make_frame(std::move(request)));
  if (!sent) co_return fail(sent.error());
  const auto frame = co_await (*connection)->receive(until);
  if (!frame) co_return fail(frame.error());
  const auto* answer = content_of<Answer>(*frame);
  if (answer == nullptr) co_return fail(ErrorCode::disconnected, "no answer of our server");
  co_return *answer;
}

Task<Result<Lease>> MyLock::acquire(std::string name, Duration patience) {
  const SteadyTime give_up = env_.steady_now() + patience;
  bool in_doubt = false;
  for (;;) {
    Request request;
    request.verb = Request::Verb::acquire;
    request.lock = name;
    request.owner = env_.random().token();
    Lease lease;
    lease.lock = name;
    lease.owner = request.owner;
    // Measure the lease from before the request, and subtract 1% for clock drift.
    lease.until = env_.steady_now() + settings_.duration("lease") * 99 / 100;
    const auto answer = co_await ask(std::move(request));
    if (answer && answer->yes) {
      lease.token = answer->token;
      if (still_held(lease)) co_return lease;
    }
    in_doubt = in_doubt || (!answer && !answer.error().definite());
    const Duration pause = env_.random().between(Duration(1ms), settings_.duration("retry_max"));
    if (env_.steady_now() + pause >= give_up) break;
    co_await env_.sleep_for(pause);
  }
  if (in_doubt) co_return fail(ErrorCode::timeout, "an attempt may have acquired the lock");
  co_return fail(ErrorCode::held);
}

Task<Result<void>> MyLock::release(Lease lease) {
  Request request;
  request.verb = Request::Verb::release;
  request.lock = lease.lock;
  request.owner = lease.owner;
  const auto answer = co_await ask(std::move(request));
  if (!answer) co_return fail(answer.error());
  if (!answer->yes) co_return fail(ErrorCode::lost, "somebody else has it, or nobody");
  co_return Result<void>();
}

// Translates a changed key into a lock event. The key is the lock's name, and its value the owner.
void interpret(const KeyChange& change, std::vector<GrantNote>& out) {
  const bool over = change.cause == ChangeCause::expired;
  const GrantChange end = over ? GrantChange::expired : GrantChange::released;
  if (change.before) out.push_back({change.key, end, *change.before});
  if (change.after) out.push_back({change.key, GrantChange::granted, *change.after});
}

// The longest wait for the lock after all faults end. It allows for a crashed holder's lease and a
// few request timeouts.
Duration bound(const Settings& settings) {
  return settings.duration("lease") * 3 + settings.duration("request_timeout") * 4 +
         settings.duration("retry_max") * 4 + 1s;
}

std::unique_ptr<Lock> connect(Env& client, LockOptions options) {
  return std::make_unique<MyLock>(client, std::move(options));
}

Backend entry() {
  Backend lock;
  lock.name = "my-lock";
  lock.summary = "a lock with its own server";
  lock.source = "this project";
  lock.product = "my_lock";
  lock.claims.checks_lease = true;
  lock.claims.ordered_token = true;
  lock.parameters = {
      {"lease", Duration(10s), "time until the lock expires (TTL)"},
      {"request_timeout", Duration(1s), "how long a client waits for a reply"},
      {"retry_max", Duration(200ms), "maximum delay between attempts"},
  };
  lock.serve = serve;
  lock.connect = connect;
  lock.interpret = interpret;
  lock.liveness_bound = bound;
  return lock;
}

}  // namespace my_lock

LOCKSTEP_PLUGIN(plugin) {
  plugin.locks.push_back(my_lock::entry());
}
