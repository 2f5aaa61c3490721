#include "programs/deployment/inferred_holds.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/cut.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/values.hpp"
#include "programs/deployment/statement_view.hpp"

namespace lockstep::deployment {
namespace {

using locks::Grant;

constexpr std::size_t most_described_locks = 5;

class HoldWriter {
 public:
  HoldWriter(const EventLog& log, Record& record) : log_(log), record_(record) {}

  void add_hold(const Grant& grant) {
    const std::string owner = fmt::format("#{}", record_.beliefs.size() + 1);
    const std::int64_t process = process_of(log_.events[grant.hold.acquire].client);
    beliefs_[owner] = record_.beliefs.size();
    record_.beliefs.push_back({.process = process,
                               .lock = grant.lock,
                               .owner = owner,
                               .section = record_.beliefs.size() + 1,
                               .from = grant.from,
                               .to = grant.to,
                               .end = grant.end,
                               .shared = grant.is_shared,
                               .holder = holder_of(grant, owner)});
    record_.application.holds.push_back(hold_in_statements(grant.hold, log_));
    Op op{
        .time = grant.from, .process = process, .f = "acquire", .key = grant.lock, .owner = owner};
    add_operation(op, OpType::ok);
    if (grant.end == BeliefEnd::released) {
      op.time = grant.to;
      op.f = "release";
      add_operation(op, OpType::ok);
    }
    names_[{log_.events[grant.hold.acquire].database, grant.key}] = grant.lock;
    describe(grant);
  }

  /// One refusal for each client shows that it competed. Later ones would count as waiting.
  void add_first_refusals() {
    std::set<std::pair<std::string, std::string>> refused;
    for (const std::size_t index : log_.statements) {
      const Event& event = log_.events[index];
      for (const LockOperation& lock : event.locks) {
        const auto name = names_.find({event.database, lock.lock});
        const bool is_refusal = lock.kind == LockOperation::Kind::acquire && !lock.succeeded &&
                                event.answered < record_.healed_at && name != names_.end();
        if (is_refusal && refused.emplace(name->second, event.client).second) {
          add_attempt(event, lock.lock);
        }
      }
    }
  }

  void add_attempt(const Event& attempt, const std::string& key) {
    const auto name = names_.find({attempt.database, key});
    Op op{.time = attempt.sent, .f = "acquire", .key = name == names_.end() ? key : name->second};
    const WorldTime end = finished_at(attempt, log_);
    if (end < record_.healed_at || end - attempt.sent < 1s) {
      op.process = process_of(attempt.client);
      return add_operation(op, OpType::fail);
    }
    op.process = new_process(attempt.client);  // It stays open, and a process may have only one.
    record_.history.push_back(op);
    if (end == never) return;
    op.time = end;
    op.type = OpType::fail;
    record_.history.push_back(op);
  }

  void finish() {
    History& history = record_.history;
    sort_stably_by(history, &Op::time);
    for (std::size_t i = 0; i < history.size(); ++i) {
      Op& op = history[i];
      op.index = static_cast<std::int64_t>(i);
      if (op.f != "acquire" || op.type != OpType::ok) continue;
      record_.beliefs.at(beliefs_.at(op.owner)).op = op.index;
    }
  }

 private:
  /// A session may hold its lock in both modes.
  std::string holder_of(const Grant& grant, const std::string& owner) const {
    const Event& acquire = log_.events[grant.hold.acquire];
    return has_readers_ && is_sql(acquire.protocol)
               ? fmt::format("connection {}", acquire.connection.value_or(0))
               : owner;
  }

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

  /// Locks such as wallet:1 and wallet:2 are described once.
  void describe(const Grant& grant) {
    if (shapes_.size() == most_described_locks) return;
    if (!shapes_.insert(without_ids(grant.key) + (grant.is_shared ? " shared" : "")).second) return;
    const Duration lease = grant.hold.lease;
    record_.application.inferred.push_back(
        fmt::format("{} on {} ({}{})", cut(grant.key, 60), log_.events[grant.hold.acquire].server,
                    grant.method, lease > 0s ? ", lease " + to_text(lease) : ""));
  }

  const EventLog& log_;
  Record& record_;
  const bool has_readers_ = std::ranges::any_of(log_.grants, &Grant::is_shared);
  std::map<std::string, std::int64_t> processes_;
  std::map<std::string, std::size_t> beliefs_;                        // by owner
  std::map<std::pair<std::string, std::string>, std::string> names_;  // by database and key
  std::set<std::string> shapes_;
};

/// The newest grant of its client before each belief. Returns none unless each has one.
std::vector<InferredHold> grants_of_beliefs(const Record& record, const EventLog& log,
                                            const std::vector<Grant>& grants) {
  std::vector<InferredHold> holds;
  for (const Belief& belief : record.beliefs) {
    const std::string& client = record.processes.at(static_cast<std::size_t>(belief.process));
    const auto found = std::find_if(grants.rbegin(), grants.rend(), [&](const Grant& one) {
      return one.from <= belief.from && one.to >= belief.from &&
             log.events[one.hold.acquire].client == client;
    });
    if (found == grants.rend()) return {};
    holds.push_back(hold_in_statements(found->hold, log));
    if (holds.back().lost_at >= belief.to) holds.back().loss = GrantLoss::none;
  }
  return holds;
}

void write_holds(const std::vector<std::size_t>& grants,
                 const std::vector<locks::LockAttempt>& stuck, const EventLog& log,
                 Record& record) {
  HoldWriter writer(log, record);
  for (const std::size_t index : grants) writer.add_hold(log.grants[index]);
  writer.add_first_refusals();
  for (const locks::LockAttempt& attempt : stuck) writer.add_attempt(*attempt.event, attempt.lock);
  writer.finish();
}

}  // namespace

void add_holds(const std::vector<locks::LockAttempt>& stuck, EventLog& log, Record& record) {
  const std::vector<Grant>& grants = log.grants;
  if (!record.beliefs.empty()) {
    record.application.holds = grants_of_beliefs(record, log, grants);
    return;
  }
  for (std::size_t i = 0; i < grants.size(); ++i) {
    if (grants[i].origin != HoldOrigin::guessed_key) log.grants_of_holds.push_back(i);
  }
  write_holds(log.grants_of_holds, stuck, log, record);
}

}  // namespace lockstep::deployment
