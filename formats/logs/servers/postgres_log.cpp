// PostgreSQL's log of statements, for advisory locks: who asked is in it, and who held follows, for
// the server grants a lock to one session at a time, in the order in which they asked
// (postgresql.org/docs/current/explicit-locking.html#ADVISORY-LOCKS). So one server's log never
// shows two holders. Where its lines can't all be true of that queue, the answer is undecided.
#include <fmt/core.h>

#include <map>
#include <utility>
#include <vector>

#include "core/sorting.hpp"
#include "formats/logs/lock_log.hpp"
#include "formats/logs/servers/lock_queue.hpp"
#include "formats/logs/servers/postgres_calls.hpp"

namespace lockstep {
namespace {

using Does = PostgresCall::Kind;
using EndsWith = PostgresCall::Scope;

/// What each session has asked for and not given back, held or not.
class Requests {
 public:
  /// From the line that shows it granted until its session begins to let go.
  struct CertainHold {
    LockEvent from;
    WorldTime until = WorldTime::max();
  };

  explicit Requests(LockLog& log) : log_(log), queue_(log) {}

  void hear(const PostgresCall& call) {
    if (call.event.shared) return share(call);
    switch (call.kind) {
      case Does::waits:
      case Does::tries: return ask(call);
      case Does::unlocks: return give_back({call.event.key, EndsWith::session}, call.event, 1);
      case Does::unlocks_all: return give_back_all(EndsWith::session, call.event);
      case Does::ends_transaction: return give_back_all(EndsWith::transaction, call.event);
      case Does::ends: return end(call.event);
    }
  }

  /// A statement that failed waits no more.
  void give_up(const PostgresCall& call, const LockEvent& when) {
    if (!call.event.shared) give_back({call.event.key, call.scope}, when, 1);
  }

  const std::vector<CertainHold>& certain() const { return certain_; }

 private:
  using Wanted = std::pair<std::string, EndsWith>;
  /// One for each time that it asked: which of certain_ that became.
  using Asked = std::vector<std::optional<std::size_t>>;

  void share(const PostgresCall& call) {
    if (call.failed) return;
    log_.events.push_back(call.event);
    log_.events.back().act = call.kind == Does::unlocks ? LockAct::lets_go : LockAct::takes;
  }

  void ask(const PostgresCall& call) {
    call.kind == Does::tries ? queue_.tries(call.event) : queue_.joins(call.event);
    if (call.kind == Does::tries && !queue_.holds(call.event)) return;
    if (call.scope == EndsWith::statement) return queue_.leaves(call.event);
    std::optional<std::size_t> hold;
    if (call.kind == Does::waits && call.over && !call.failed) {  // no line has what a try returned
      hold = certain_.size();
      certain_.push_back({*call.over});
      certain_.back().from.key = call.event.key;
    }
    asked_[call.event.who][{call.event.key, call.scope}].push_back(hold);
  }

  void give_back(const Wanted& lock, LockEvent when, std::size_t most, Duration late = {}) {
    std::map<Wanted, Asked>& own = asked_[when.who];
    const auto found = own.find(lock);
    if (found == own.end()) return;
    when.key = lock.first;
    for (Asked& asked = found->second; most > 0 && !asked.empty(); --most, asked.pop_back()) {
      queue_.leaves(when);
      if (const std::optional<std::size_t> hold = asked.back()) {
        certain_[*hold].until = when.time - late;
      }
    }
    if (found->second.empty()) own.erase(found);
  }

  void give_back_all(EndsWith scope, const LockEvent& when, Duration late = {}) {
    std::vector<std::pair<Wanted, std::size_t>> all;
    for (const auto& [lock, asked] : asked_[when.who]) {
      if (lock.second == scope) all.emplace_back(lock, asked.size());
    }
    for (const auto& [lock, count] : all) give_back(lock, when, count, late);
  }

  /// A process has given up its locks by the time at which it writes its last line.
  void end(const LockEvent& when) {
    give_back_all(EndsWith::transaction, when, std::chrono::seconds(1));
    give_back_all(EndsWith::session, when, std::chrono::seconds(1));
  }

  LockLog& log_;
  LockQueue queue_;
  std::map<std::string, std::map<Wanted, Asked>> asked_;  // by session
  std::vector<CertainHold> certain_;
};

/// The first session that had a lock, by its own lines, while another had it by its own.
std::optional<std::string> contradiction_in(std::vector<Requests::CertainHold> holds,
                                            const PostgresCalls& log) {
  sort_stably_by(holds, [](const auto& hold) { return hold.from.time; });
  std::map<std::string_view, const Requests::CertainHold*> longest;  // by lock
  for (const Requests::CertainHold& hold : holds) {
    const Requests::CertainHold*& before = longest.try_emplace(hold.from.key, &hold).first->second;
    if (before->from.who != hold.from.who && hold.from.time + 2 * log.blur < before->until) {
      return fmt::format(
          "{} had got {} by {}, and no line says that {} had let go of it. One server grants it "
          "once: either lines are missing (log_statement=all and log_disconnections=on write "
          "them), or they are of two servers, which need a file each",
          hold.from.who, hold.from.key, clock_text(nanos(hold.from.time), log.east.value_or(0)),
          before->from.who);
    }
    if (hold.until > before->until) before = &hold;
  }
  return std::nullopt;
}

}  // namespace

bool is_postgres_log(std::string_view beginning) {
  return beginning.find("pg_advisory_") != std::string_view::npos ||
         beginning.find("pg_try_advisory_") != std::string_view::npos;
}

LockLog read_postgres_log(std::string_view text) {
  const PostgresCalls read = read_postgres_calls(text);
  LockLog log{.east = read.east};
  struct Step {
    const PostgresCall* call;
    const LockEvent* when;
  };
  std::vector<Step> steps;
  for (const PostgresCall& call : read.calls) {
    if (call.event.key.find('$') == std::string::npos) {
      steps.push_back({&call, &call.event});
      const bool gave_up = call.kind == Does::waits && call.failed;
      if (gave_up && call.over) steps.push_back({&call, &*call.over});
    } else if (log.doubts.empty()) {
      log.doubts.push_back(
          fmt::format("no line says which lock {} meant by {}: its parameters "
                      "are not in the log",
                      call.event.who, call.event.key));
    }
  }
  sort_stably_by(steps, [](const Step& step) { return step.when->time; });
  Requests requests(log);
  for (const auto& [call, when] : steps) {
    when == &call->event ? requests.hear(*call) : requests.give_up(*call, *when);
  }
  if (auto doubt = contradiction_in(requests.certain(), read)) log.doubts.push_back(*doubt);
  return log;
}

}  // namespace lockstep
