// P7: once every fault is healed, some client that waits for a lock gets it within the bound, as
// long as those who hold it let it go. A run that ends before the bound says nothing.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "checker/operation.hpp"
#include "checker/properties/verdicts.hpp"
#include "checker/properties/waits_for.hpp"
#include "checker/property.hpp"
#include "checker/usage/self_waits.hpp"
#include "core/time.hpp"

namespace lockstep {
namespace {

bool is_claimed(const Case& judged) {
  // No lock can tell a holder whose thread is dead from one that takes long.
  if (std::ranges::count(judged.record.faults, "dead-thread", &FaultSpan::kind) > 0) return false;
  return judged.claims.expires || judged.record.faults.empty();
}

/// The history shows no waiter at the end of the run. A real program may have waited all the same.
Verdict without_waiters(const Case& judged) {
  const bool claimed = is_claimed(judged);
  if (judged.record.suspected_waits.empty()) {
    return not_tested(claimed, "no client was seen waiting for a lock at the end of the run");
  }
  const SuspectedWait& wait = judged.record.suspected_waits.front();
  return unknown(claimed, fmt::format("possible deadlock: no client acquired a lock in the last {} "
                                      "of the run, and {} {}",
                                      length_text(judged.liveness_bound), wait.client, wait.sign));
}

/// The attempts at one lock that were under way after the heal.
struct Waiting {
  const std::string* lock = nullptr;
  std::vector<const Operation*> attempts;
  bool acquired = false;
  WorldTime since = never;  // the first of them was waiting
  WorldTime until{};        // the last of them was waiting
};

class Liveness {
 public:
  Liveness(const Case& judged, const Operations& operations)
      : judged_(judged), record_(judged.record), healed_(judged.record.healed_at) {
    for (const Operation& operation : operations) {
      if (operation.f() == "acquire") note(operation);
    }
  }

  Verdict verdict() const {
    if (locks_.empty()) return without_waiters(judged_);
    Verdict worst = holds(claimed(), {});
    // A run is stopped once somebody got on: of the other locks nothing more can be known.
    const bool progress = std::any_of(locks_.begin(), locks_.end(),
                                      [](const Waiting& lock) { return lock.acquired; });
    for (const Waiting& lock : locks_) {
      Verdict next = judge(lock);
      if (lock.acquired && worst.status == Status::holds) worst.explanation = next.explanation;
      if (progress && next.status == Status::unknown) continue;
      if (next.status > worst.status) worst = std::move(next);
    }
    if (worst.status == Status::holds && !record_.suspected_waits.empty()) {
      const SuspectedWait& wait = record_.suspected_waits.front();
      return unknown(claimed(), fmt::format("possible deadlock: other locks were still acquired, "
                                            "but until the end of the run {} {}",
                                            wait.client, wait.sign));
    }
    if (worst.status == Status::holds && judged_.locks_at_once > 1) return nobody_got_all(worst);
    return worst;
  }

 private:
  bool claimed() const { return is_claimed(judged_); }
  /// When it was over: its return, the death of its process, or the end of the run.
  WorldTime end_of(const Operation& operation) const {
    if (operation.completed != nullptr) return operation.completed->time;
    const EvidenceList story(judged_);
    const std::string node = story.who(operation.process());
    for (const NodeSpan& span : record_.nodes) {
      const bool alive = span.state == "up" || span.state == "paused";
      if (!alive && span.node == node && span.from >= operation.invoked->time) return span.from;
    }
    return record_.ended_at;
  }

  void note(const Operation& operation) {
    const WorldTime end = end_of(operation);
    if (end <= healed_) return;
    auto at = std::find_if(locks_.begin(), locks_.end(), [&](const Waiting& waiting) {
      return *waiting.lock == operation.key();
    });
    if (at == locks_.end()) {
      at = locks_.insert(at, Waiting{.lock = &operation.key(), .attempts = {}});
    }
    at->attempts.push_back(&operation);
    at->since = std::min(at->since, std::max(healed_, operation.invoked->time));
    at->until = std::max(at->until, end);
    const WorldTime limit = deadline(*at);
    at->acquired |= operation.outcome() == OpType::ok && end <= limit;
  }

  /// When somebody must have got it. Who came soon after the heal is as one who waited then.
  WorldTime deadline(const Waiting& waiting) const {
    const Duration bound = judged_.liveness_bound;
    return waiting.since <= healed_ + bound / 4 ? healed_ + bound : waiting.since + bound;
  }

  Verdict judge(const Waiting& lock) const {
    if (lock.acquired) {
      return holds(claimed(), record_.faults.empty()
                                  ? "clients still acquired the lock at the end of the run"
                                  : "a waiting client acquired the lock after all faults ended");
    }
    const WorldTime limit = deadline(lock);
    if (record_.ended_at < limit) {
      return unknown(claimed(), fmt::format("the run ended {} before the time limit ({} after all "
                                            "faults ended), and no client had acquired {} yet",
                                            length_text(limit - record_.ended_at),
                                            length_text(judged_.liveness_bound), *lock.lock));
    }
    if (lock.until < limit - judged_.liveness_bound / 4) {
      return unknown(claimed(),
                     fmt::format("all clients stopped waiting for {} at {}, before the time limit",
                                 *lock.lock, at_text(lock.until)));
    }
    const auto cycle = cycle_at(limit, *lock.lock);
    if (cycle.empty()) {
      if (const Belief* holder = held_throughout(*lock.lock, limit)) {
        const EvidenceList story(judged_);
        return unknown(claimed(),
                       fmt::format("{} thought it held {} the whole time, and never released it",
                                   story.who(holder->process), *lock.lock));
      }
    }
    return stuck(lock, limit, cycle);
  }

  /// One of those who hold it at `limit`, if nothing of it is left for anybody else.
  const Belief* held_throughout(const std::string& lock, WorldTime limit) const {
    const Belief* holder = nullptr;
    std::int64_t held = 0;
    for (const Belief& belief : record_.beliefs) {
      if (belief.lock != lock || belief.from > limit || belief.to <= limit) continue;
      holder = &belief;
      ++held;
    }
    return held >= judged_.claims.permits ? holder : nullptr;
  }

  /// Locks were acquired, one by one. Did somebody hold as many at once as it needs?
  Verdict nobody_got_all(Verdict otherwise) const {
    std::int64_t came = 0;
    const Belief* last = nullptr;
    for (const Belief& belief : record_.beliefs) {
      if (belief.from <= healed_ || belief.from > healed_ + judged_.liveness_bound) continue;
      ++came;
      last = &belief;
      if (held_with(belief) >= judged_.locks_at_once) return otherwise;
    }
    if (last == nullptr) return otherwise;
    const WorldTime limit = healed_ + judged_.liveness_bound;
    if (record_.ended_at < limit) {
      return unknown(claimed(),
                     fmt::format("the run ended {} before the time limit ({} after all faults "
                                 "ended), and no client had held {} locks at once yet",
                                 length_text(limit - record_.ended_at),
                                 length_text(judged_.liveness_bound), judged_.locks_at_once));
    }
    EvidenceList story(judged_);
    story.believed(*last);
    std::string what = fmt::format(
        "livelock: {} acquires succeeded during {} without faults, starting at {}, but no client "
        "held {} locks at once",
        came, length_text(judged_.liveness_bound), at_text(healed_), judged_.locks_at_once);
    return violated(false, limit, std::move(what), std::move(story), {BreachKind::livelock});
  }

  /// How many locks the process of a belief holds as it begins.
  std::int64_t held_with(const Belief& belief) const {
    return 1 +
           std::count_if(record_.beliefs.begin(), record_.beliefs.end(), [&](const Belief& other) {
             return other.process == belief.process && other.lock != belief.lock &&
                    other.from <= belief.from && other.to > belief.from;
           });
  }

  /// Whom each process waits for at `limit`: those who believe that they hold what it wants, or
  /// for whom the service keeps it.
  std::vector<std::int64_t> cycle_at(WorldTime limit, const std::string& lock) const {
    std::vector<WaitsFor> edges;
    const Ledger ledger(record_);
    for (const Waiting& waiting : locks_) {
      for (const Operation* attempt : waiting.attempts) {
        if (attempt->invoked->time > limit || end_of(*attempt) < limit) continue;
        for (const Grant& grant : ledger.grants()) {
          if (grant.lock() != *waiting.lock || !grant.live_at(limit)) continue;
          // Waiting for oneself only counts when it is this lock that is being asked about.
          if (grant.begun->holder == attempt->process() && *waiting.lock != lock) continue;
          if (grant.begun->holder >= 0) edges.push_back({attempt->process(), grant.begun->holder});
        }
        for (const Belief* belief : unseen_holds(limit)) {
          if (belief->lock != *waiting.lock || belief->process == attempt->process()) continue;
          edges.push_back({attempt->process(), belief->process});
        }
      }
    }
    return find_cycle(edges);
  }

  /// The holds at that moment of locks that are not visible in the service, such as file locks.
  std::vector<const Belief*> unseen_holds(WorldTime at) const {
    std::vector<const Belief*> held;
    for (const Belief& belief : record_.beliefs) {
      if (belief.from <= at && belief.to > at && is_invisible(belief.lock)) held.push_back(&belief);
    }
    return held;
  }

  bool is_invisible(const std::string& lock) const {
    return !judged_.claims.service_told &&
           std::ranges::count(record_.service, lock, &ServiceEvent::lock) == 0;
  }

  Verdict stuck(const Waiting& lock, WorldTime limit,
                const std::vector<std::int64_t>& cycle) const {
    EvidenceList story(judged_);
    std::vector<std::int64_t> told;
    for (auto at = lock.attempts.rbegin(); at != lock.attempts.rend(); ++at) {
      const Operation& attempt = **at;  // the last of each process
      if (attempt.invoked->time > limit) continue;
      if (std::find(told.begin(), told.end(), attempt.process()) != told.end()) continue;
      told.push_back(attempt.process());
      // Who waits outside of a circle has no part in it.
      const bool in_circle = std::ranges::find(cycle, attempt.process()) != cycle.end();
      if (cycle.size() < 2 || in_circle) story.did(*attempt.invoked);
    }
    const auto circling = std::ranges::find_first_of(lock.attempts, cycle, {}, &Operation::process);
    const Operation& waiter = circling == lock.attempts.end() ? *lock.attempts.front() : **circling;
    const Standstill found = standstill(lock, limit, cycle, story);
    std::string what = fmt::format(
        "no client acquired {} during {} without faults, starting at {}, although {} tried: {}",
        *lock.lock, length_text(judged_.liveness_bound), at_text(healed_),
        story.who(waiter.process()), found.text);
    // That clients wait for each other is their own doing, whatever the lock promises.
    const bool is_tested = cycle.size() < 2 || judged_.claims.includes_clients;
    return violated(claimed() && is_tested, limit, std::move(what), std::move(story), {found.kind});
  }

  struct Standstill {
    BreachKind kind;
    std::string text;
  };

  Standstill standstill(const Waiting& lock, WorldTime limit,
                        const std::vector<std::int64_t>& cycle, EvidenceList& story) const {
    if (auto found = service_gone(lock, limit)) return std::move(*found);
    if (cycle.size() > 1) {
      return {BreachKind::wait_cycle, "cycle: " + told_cycle(cycle, limit, story)};
    }
    if (is_invisible(*lock.lock) || service_log_missing(record_)) {
      return {BreachKind::unsorted, "the cause is unknown because " + std::string(no_service_log)};
    }
    const Ledger ledger(record_);
    const auto live = std::count_if(
        ledger.grants().begin(), ledger.grants().end(),
        [&](const Grant& grant) { return grant.lock() == *lock.lock && grant.live_at(limit); });
    int came_and_went = 0;
    for (const Grant& grant : ledger.grants()) {
      if (grant.lock() != *lock.lock) continue;
      if (grant.from() > lock.since && grant.from() <= limit) ++came_and_went;
      if (!grant.live_at(limit) || live < judged_.claims.permits) continue;
      story.granted(grant);
      const bool waits =
          std::any_of(lock.attempts.begin(), lock.attempts.end(), [&](const Operation* attempt) {
            return attempt->process() == grant.begun->holder && attempt->invoked->time <= limit &&
                   end_of(*attempt) >= limit;
          });
      const std::string holder =
          grant.begun->holder >= 0 ? story.who(grant.begun->holder) : grant.owner();
      const Op* given_back = waits ? release_after(grant) : nullptr;
      if (given_back != nullptr) {
        story.did(*given_back);
        return {BreachKind::orphan_grant,
                fmt::format("orphaned lock: {0} still has the lock that it granted to {1} at {2}, "
                            "although {1} released it at {3}",
                            grant.begun->server, holder, at_text(grant.from()),
                            at_text(given_back->time))};
      }
      if (waits) {
        return {BreachKind::self_wait,
                fmt::format("self-deadlock: {} waits for a lock that was granted to it at {}",
                            holder, at_text(grant.from()))};
      }
      return {BreachKind::orphan_grant,
              fmt::format("orphaned lock: {} still has the lock that it granted at {} to {}, which "
                          "no longer holds it",
                          grant.begun->server, at_text(grant.from()), holder)};
    }
    const auto failed =
        std::count_if(lock.attempts.begin(), lock.attempts.end(), [&](const Operation* attempt) {
          return attempt->completed != nullptr && attempt->completed->time <= limit;
        });
    if (came_and_went > 0) {
      return {BreachKind::livelock,
              fmt::format("livelock: the service granted the lock {}, but no acquire succeeded",
                          came_and_went == 1 ? "once" : fmt::format("{} times", came_and_went))};
    }
    if (failed > 0 && judged_.claims.permits > 1) {
      return {
          BreachKind::leaked_permits,
          fmt::format("leaked permits: no client holds a permit, but {} attempts failed", failed)};
    }
    if (failed > 0) {
      return {BreachKind::shut_out,
              fmt::format("locked out: the lock is free, but {} attempts failed", failed)};
    }
    // Of independent servers the log tells what a quorum did, and not which votes are lent.
    if (record_.quorum > 1) {
      return {BreachKind::split_votes,
              "split votes: no client has the lock on a quorum of servers, and all wait for the "
              "votes to be freed"};
    }
    return {BreachKind::lost_wake_up,
            "lost wake-up: the lock is free, but no waiting client wakes up"};
  }

  /// The call with which its holder gave a grant back, if it ever did.
  const Op* release_after(const Grant& grant) const {
    const auto found = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.f == "release" && op.type == OpType::invoke && op.process == grant.begun->holder &&
             op.key == grant.lock() && op.time >= grant.from();
    });
    return found == record_.history.end() ? nullptr : &*found;
  }

  /// Where nobody can be granted anything, it does not matter who waits for what.
  std::optional<Standstill> service_gone(const Waiting& lock, WorldTime limit) const {
    const auto leads = [&](const LedSpan& span) {
      return span.from < limit && span.to > lock.since + judged_.liveness_bound / 2;
    };
    if (!record_.leaders.empty() && std::ranges::none_of(record_.leaders, leads)) {
      const WorldTime last = std::ranges::max(record_.leaders, {}, &LedSpan::to).to;
      return Standstill{
          BreachKind::no_quorum,
          fmt::format("no quorum: no leader could be elected after {}, so no lock can be granted{}",
                      at_text(last), disks_lost())};
    }
    const auto turned_away = [&](const Operation* attempt) {
      return std::ranges::any_of(record_.turned_away, [&](const TurnedAwaySpan& span) {
        return span.process == attempt->process() && span.to > lock.since;
      });
    };
    if (!std::ranges::all_of(lock.attempts, turned_away)) return std::nullopt;
    const EvidenceList story(judged_);
    const TurnedAwaySpan& first = record_.turned_away.front();
    return Standstill{
        BreachKind::refused_session,
        fmt::format("rejected sessions: {} has rejected {} since {}, because that client saw "
                    "changes that the service has lost{}",
                    first.server, story.who(first.process), at_text(first.from), disks_lost())};
  }

  /// "; etcd-2 and etcd-3 had lost their disks"; empty: none had.
  std::string disks_lost() const {
    std::vector<std::string> servers;
    for (const FaultSpan& fault : record_.faults) {
      if (fault.kind != "state-loss") continue;
      for (const std::string& server : fault.targets) {
        if (std::ranges::find(servers, server) == servers.end()) servers.push_back(server);
      }
    }
    if (servers.empty()) return {};
    const std::string last = servers.back();
    servers.pop_back();
    return fmt::format("; {}{}{} lost the data on disk", fmt::join(servers, ", "),
                       servers.empty() ? "" : " and ", last);
  }

  /// "client-1 holds lock-1 and waits for lock-2, which client-2 holds; client-2 ...".
  std::string told_cycle(const std::vector<std::int64_t>& cycle, WorldTime limit,
                         EvidenceList& story) const {
    std::vector<CycleStep> steps;
    const Ledger ledger(record_);
    for (std::size_t i = 0; i < cycle.size(); ++i) {
      CycleStep& step = steps.emplace_back();
      step.waiter = cycle[i];
      step.holder = cycle[(i + 1) % cycle.size()];
      for (const Grant& grant : ledger.grants()) {
        if (!grant.live_at(limit) || grant.begun->holder != step.holder) continue;
        const Operation* call = waits_at(step.waiter, grant.lock(), limit);
        if (call == nullptr) continue;
        story.did(*call->invoked);
        story.granted(grant);
        step.lock = grant.lock();
      }
      for (const Belief* belief : unseen_holds(limit)) {
        const Operation* call = waits_at(step.waiter, belief->lock, limit);
        if (belief->process != step.holder || call == nullptr) continue;
        story.did(*call->invoked);
        story.believed(*belief);
        step.lock = belief->lock;
      }
    }
    return tell_cycle(story, steps);
  }

  /// The call in which it waits for that lock; null: it does not.
  const Operation* waits_at(std::int64_t process, const std::string& lock, WorldTime at) const {
    for (const Waiting& waiting : locks_) {
      if (*waiting.lock != lock) continue;
      for (const Operation* attempt : waiting.attempts) {
        const bool waits = attempt->invoked->time <= at && end_of(*attempt) >= at;
        if (waits && attempt->process() == process) return attempt;
      }
    }
    return nullptr;
  }

  const Case& judged_;
  const Record& record_;
  WorldTime healed_;
  std::vector<Waiting> locks_;
};

/// Whether some acquire may have been under way after the heal: one event of it lies there, or one
/// was never answered.
bool somebody_may_wait(const Record& record) {
  std::int64_t open = 0;
  for (const Op& op : record.history) {
    if (op.f != "acquire" || op.process == nemesis_process) continue;
    if (op.time > record.healed_at) return true;
    open += op.type == OpType::invoke ? 1 : -1;
  }
  return open != 0;
}

Verdict starved(const Starvation& wait) {
  Verdict verdict{
      .property = {},
      .status = Status::violated,
      .explanation = fmt::format(
          "{} never got {}, although no other client asked for it in the {} after {} released it",
          wait.client, wait.lock, length_text(wait.until - wait.released), wait.last_holder),
      .witness = {{wait.since, wait.client, "asks for " + wait.lock},
                  {wait.released, wait.last_holder, "releases " + wait.lock + ", and is stopped"},
                  {wait.until, wait.client, wait.kept_trying ? "is still refused" : "still waits"}},
      .at = wait.until};
  if (!wait.were_rivals_stopped) {
    verdict.explanation =
        fmt::format("{} never got {}: its attempt was still open {} after all faults had ended",
                    wait.client, wait.lock, to_text(wait.until - wait.released));
    verdict.witness.erase(verdict.witness.begin() + 1);
  }
  verdict.breach.kind = BreachKind::starvation;
  return verdict;
}

Verdict waited_for_itself(const Case& judged, const SelfWait& wait) {
  EvidenceList story(judged);
  story.believed(*wait.hold);
  story.did(*wait.acquire);
  std::string what = fmt::format("{} asked for {} while it held it, and waited in vain for {}",
                                 story.who(wait.hold->process), wait.hold->lock,
                                 length_text(wait.until - wait.acquire->time));
  return violated(true, wait.until, std::move(what), std::move(story), {BreachKind::self_wait});
}

Verdict judge(const Case& judged) {
  if (const auto wait = find_self_wait(judged.record, judged.liveness_bound / 2))
    return waited_for_itself(judged, *wait);
  if (judged.record.starvation) return starved(*judged.record.starvation);
  if (judged.liveness_bound <= Duration::zero()) {
    return unknown(is_claimed(judged),
                   "no time limit was set for acquiring the lock after all faults end");
  }
  if (!somebody_may_wait(judged.record)) return without_waiters(judged);
  const auto operations = operations_of(judged.record.history);
  if (!operations) {
    return unknown(is_claimed(judged), "invalid history: " + operations.error().text);
  }
  return Liveness(judged, *operations).verdict();
}

}  // namespace

Property properties::deadlock_freedom() {
  return {
      .name = "deadlock-freedom",
      .code = "P7",
      .summary = "after all faults end, a waiting client acquires the lock within the time limit",
      .question = Question::progress,
      .applies = always,
      .judge = judge};
}

}  // namespace lockstep
