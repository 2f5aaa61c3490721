#include "programs/deployment/inferred_holds.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/cut.hpp"
#include "core/sorting.hpp"
#include "programs/deployment/lock_history.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t most_described_locks = 5;

/// Locks such as wallet:1 and wallet:2 are described once.
std::string shape_of(std::string name) {
  std::erase_if(name, [](char c) { return c >= '0' && c <= '9'; });
  return name;
}

class HoldWriter {
 public:
  HoldWriter(const WireLog& wire, Record& record) : wire_(wire), record_(record) {}

  void add_hold(const std::string& lock, const Grant& grant) {
    const WireStatement& acquire = wire_.statements()[grant.hold.acquire];
    const std::string owner = fmt::format("#{}", record_.beliefs.size() + 1);
    const std::int64_t process = process_of(acquire.client);
    record_.beliefs.push_back({.process = process,
                               .lock = lock,
                               .owner = owner,
                               .section = record_.beliefs.size() + 1,
                               .from = grant.from,
                               .to = grant.to,
                               .end = grant.end,
                               .holder = owner});
    record_.application.holds.push_back(grant.hold);
    add_operation(
        {.time = grant.from, .process = process, .f = "acquire", .key = lock, .owner = owner},
        OpType::ok);
    if (grant.end == BeliefEnd::released) {
      add_operation(
          {.time = grant.to, .process = process, .f = "release", .key = lock, .owner = owner},
          OpType::ok);
    }
    describe(lock, grant);
  }

  void add_attempt(std::size_t index) {
    const WireStatement& attempt = wire_.statements()[index];
    Op op{.time = attempt.sent, .f = "acquire", .key = wire_.calls()[index].lock};
    if (attempt.answered != never || wire_.closed().contains(attempt.connection)) {
      op.process = process_of(attempt.client);
      return add_operation(op, OpType::fail);
    }
    op.process = new_process(attempt.client);  // It stays open, and a process may have only one.
    record_.history.push_back(op);
  }

  void finish() {
    History& history = record_.history;
    sort_stably_by(history, &Op::time);
    for (std::size_t i = 0; i < history.size(); ++i) {
      Op& op = history[i];
      op.index = static_cast<std::int64_t>(i);
      if (op.f != "acquire" || op.type != OpType::ok) continue;
      record_.beliefs.at(std::stoul(op.owner.substr(1)) - 1).op = op.index;
    }
  }

 private:
  /// The threads of a client overlap, so each operation takes no time.
  void add_operation(Op op, OpType result) {
    record_.history.push_back(op);
    op.type = result;
    record_.history.push_back(std::move(op));
  }

  std::int64_t new_process(const std::string& client) {
    record_.processes.push_back(client);
    return std::ssize(record_.processes) - 1;
  }

  std::int64_t process_of(const std::string& client) {
    const auto [known, is_new] = processes_.try_emplace(client);
    if (is_new) known->second = new_process(client);
    return known->second;
  }

  void describe(const std::string& lock, const Grant& grant) {
    if (shapes_.size() == most_described_locks || !shapes_.insert(shape_of(lock)).second) return;
    const Duration lease = grant.hold.lease;
    record_.application.inferred.push_back(fmt::format(
        "{} on {} ({}{})", cut(lock, 60), wire_.statements()[grant.hold.acquire].server,
        wire_.calls()[grant.hold.acquire].method, lease > 0s ? ", lease " + to_text(lease) : ""));
  }

  const WireLog& wire_;
  Record& record_;
  std::map<std::string, std::int64_t> processes_;
  std::set<std::string> shapes_;
};

using NamedGrants = std::vector<std::pair<const std::string*, const Grant*>>;

/// The newest grant of its client before each belief. Returns none unless each has one.
std::vector<InferredHold> grants_of_beliefs(const Record& record, const NamedGrants& grants) {
  std::vector<InferredHold> holds;
  for (const Belief& belief : record.beliefs) {
    const std::string& client = record.processes.at(static_cast<std::size_t>(belief.process));
    const auto found = std::find_if(grants.rbegin(), grants.rend(), [&](const auto& one) {
      return one.second->from <= belief.from && one.second->to >= belief.from &&
             record.application.statements[one.second->hold.acquire].client == client;
    });
    if (found == grants.rend()) return {};
    holds.push_back(found->second->hold);
    if (holds.back().lost_at >= belief.to) holds.back().loss = GrantLoss::none;
  }
  return holds;
}

}  // namespace

void infer_holds(const WireLog& wire, WorldTime now, Record& record) {
  const std::map<std::string, std::vector<Grant>> locks = grants_by_lock(wire, record, now);
  NamedGrants all;
  for (const auto& [lock, grants] : locks) {
    for (const Grant& grant : grants) all.emplace_back(&lock, &grant);
  }
  sort_stably_by(all, [](const auto& one) { return one.second->from; });
  for (WireStatement& statement : record.application.statements) {
    if (locks.contains(statement.object)) statement.kind = WireStatementKind::lock;
  }
  if (!record.beliefs.empty()) {
    record.application.holds = grants_of_beliefs(record, all);
    return;
  }
  HoldWriter writer(wire, record);
  for (const auto& [lock, grant] : all) writer.add_hold(*lock, *grant);
  std::set<std::pair<std::string, std::string>> refused;
  for (std::size_t i = 0; i < wire.calls().size(); ++i) {
    const LockCall& call = wire.calls()[i];
    const WireStatement& statement = wire.statements()[i];
    if (!locks.contains(call.lock)) continue;
    // One refusal for each client shows that it competed. Later ones would count as waiting.
    const bool is_refusal = call.action == LockCall::Action::acquire && !call.succeeded &&
                            statement.answered < record.healed_at;
    if (is_refusal && refused.emplace(call.lock, statement.client).second) writer.add_attempt(i);
  }
  for (const std::size_t attempt : wire.stuck_attempts(record.healed_at, now)) {
    writer.add_attempt(attempt);
  }
  writer.finish();
}

}  // namespace lockstep::deployment
