// Finds why no client can acquire a lock: which grant remains at the service, what happened to its
// holder, and why the grant did not end.
#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/fault_kinds.hpp"
#include "findings/diagnosis/reason.hpp"
#include "findings/diagnosis/story_of_holds.hpp"
#include "findings/diagnosis/traced.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

constexpr std::size_t longest_cycle = 3;  // the longest cycle that one sentence describes

Reason reason_for(BreachKind kind) {
  switch (kind) {
    case BreachKind::wait_cycle:
      return {Assumption::one_order, {}, "each client waited for a lock that another one held"};
    case BreachKind::self_wait:
      return {Assumption::knows_its_own, {}, "a client waited for a lock that it already held"};
    case BreachKind::no_quorum:
      return {Assumption::majority_remembers,
              {},
              "too few servers still had the log to elect a leader"};
    case BreachKind::refused_session:
      return {Assumption::majority_remembers,
              {},
              "all servers rejected the clients because the clients had seen newer state"};
    case BreachKind::lost_wake_up:
      return {Assumption::waiters_are_woken,
              {},
              "the waiting clients were never notified that the lock was free"};
    case BreachKind::split_votes:
    case BreachKind::livelock:
      return {Assumption::somebody_succeeds, {}, "the clients' attempts kept blocking each other"};
    case BreachKind::shut_out:
      return {Assumption::somebody_succeeds,
              {},
              "every attempt failed although the lock was free",
              "Free lock cannot be acquired",
              "Reset the client's local state after a failed acquire or release."};
    case BreachKind::leaked_permits:
      return {Assumption::left_behind_ends,
              {},
              "the service counted no permit as free although no client held one",
              "Permits leaked",
              "Give each permit its own entry with an owner and an expiry."};
    default:
      return {Assumption::left_behind_ends,
              {},
              "the lock stayed taken although no client was using it"};
  }
}

class StuckLock {
 public:
  StuckLock(const Outcome& outcome, const Verdict& verdict)
      : outcome_(outcome),
        record_(outcome.record),
        verdict_(verdict),
        reason_(reason_for(verdict.breach.kind)) {
    for (const Evidence& evidence : verdict.witness) {
      const bool grants = evidence.source.of == Source::Of::service &&
                          record_.service[evidence.source.index].change == GrantChange::granted;
      if (grants && grant_ == nullptr) grant_ = &record_.service[evidence.source.index];
    }
    if (grant_ != nullptr) holder_ = client_name(record_, grant_->holder);
  }

  Reason explain() && {
    const BreachKind kind = verdict_.breach.kind;
    if (kind == BreachKind::wait_cycle) explain_cycle();
    if (kind == BreachKind::shut_out) explain_failed_attempts();
    if (kind == BreachKind::self_wait && grant_ != nullptr) explain_missed_grant();
    if (kind == BreachKind::orphan_grant && grant_ != nullptr) explain_orphan();
    if (reason_.assumption == Assumption::left_behind_ends) explain_dead_thread();
    return std::move(reason_);
  }

 private:
  void add(WorldTime at, std::string who, std::string text, StepFlag flag = StepFlag::none) {
    reason_.steps.push_back({.at = at,
                             .kind = StepKind::witness,
                             .who = std::move(who),
                             .text = std::move(text),
                             .flag = flag,
                             .importance = Importance::important});
  }

  /// The holder's first operation of this name since its grant that is, or is not, an invocation.
  const Op* next_op(std::string_view f, bool is_invocation) const {
    const auto found = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.process == grant_->holder && op.f == f && op.time >= grant_->at &&
             (op.type == OpType::invoke) == is_invocation;
    });
    return found == record_.history.end() ? nullptr : &*found;
  }

  void explain_cycle() {
    std::vector<std::string> waits;
    for (const Evidence& evidence : verdict_.witness) {
      if (evidence.source.of != Source::Of::op) continue;
      const Op& call = record_.history[evidence.source.index];
      std::set<std::string> held;
      for (const Evidence& other : verdict_.witness) {
        if (other.source.of != Source::Of::service) continue;
        const ServiceEvent& grant = record_.service[other.source.index];
        if (grant.holder == call.process) held.insert(grant.lock);
      }
      if (held.empty() || call.f != "acquire") return;
      waits.push_back(fmt::format("{} held {} while it waited for {}",
                                  client_name(record_, call.process),
                                  listed({held.begin(), held.end()}), call.key));
    }
    if (waits.size() >= 2 && waits.size() <= longest_cycle) reason_.clause = listed(waits);
  }

  /// The lock is free at the service, but acquire calls still fail.
  void explain_failed_attempts() {
    const Op* first = nullptr;
    for (const Op& op : record_.history) {
      if (op.type != OpType::fail) continue;
      if (op.f == "release") add_failed_release(op);
      const bool is_late = record_.service.empty() || op.time > record_.service.back().at;
      if (op.f != "acquire" || !is_late || op.error.empty()) continue;
      if (first != nullptr && first->error != op.error) return;
      if (first == nullptr) first = &op;
    }
    if (first == nullptr) return;
    const std::string client = client_name(record_, first->process);
    reason_.clause =
        sent_nothing(*first)
            ? fmt::format(
                  "{}'s own process blocked its attempts (\"{}\"), although the lock was "
                  "free at the service",
                  client, first->error)
            : fmt::format("every attempt failed with \"{}\", although the lock was free",
                          first->error);
    add(first->time, client, fmt::format("fails to acquire the free lock: {}", first->error));
  }

  /// True if the client sent no message during the call that `end` completes. False without a
  /// trace.
  bool sent_nothing(const Op& end) const {
    WorldTime since{};
    for (const Op& op : record_.history) {
      if (&op == &end) break;
      if (op.process == end.process && op.type == OpType::invoke) since = op.time;
    }
    const Trace& trace = outcome_.trace;
    return !trace.entries.empty() &&
           std::ranges::none_of(trace.entries, [&](const TraceEntry& entry) {
             return entry.kind == TraceKind::send && entry.at > since && entry.at < end.time &&
                    trace.nodes[entry.node] == client_name(record_, end.process);
           });
  }

  /// Adds a step for a failed release, and one for the expiry of the grant if that came first.
  void add_failed_release(const Op& end) {
    const ServiceEvent* over = nullptr;
    for (const ServiceEvent& event : record_.service) {
      if (event.at > end.time) break;
      if (event.lock == end.key && event.holder == end.process) over = &event;
    }
    if (over != nullptr && over->change == GrantChange::expired) {
      reason_.steps.push_back(service_step(outcome_, *over));
      reason_.steps.back().importance = Importance::important;
    }
    add(end.time, client_name(record_, end.process), "fails to release the lock: " + end.error);
  }

  /// True if the acquire call that was pending at the time of the grant failed. Adds a step for it.
  bool gave_up() {
    const Op* end = next_op("acquire", false);
    if (end == nullptr || end->type == OpType::ok) return false;
    add(end->time, holder_, "gives up waiting, but its lock remains");
    return true;
  }

  /// The grant and its renewals.
  std::vector<const ServiceEvent*> extensions() const {
    std::vector<const ServiceEvent*> found;
    for (const ServiceEvent& event : record_.service) {
      if (event.lock == grant_->lock && event.owner == grant_->owner && event.at >= grant_->at) {
        found.push_back(&event);
      }
    }
    return found;
  }

  void explain_missed_grant() {
    const Duration lease = lease_of(outcome_);
    if (lease > Duration::zero() && record_.ended_at - extensions().back()->at >= 2 * lease) {
      reason_.assumption = Assumption::left_behind_ends;
      explain_missed_expiry();
    } else if (gave_up()) {
      reason_.clause =
          holder_ + " gave up waiting without learning that it had been granted the lock";
    } else if (record_.quorum > 1 && record_.faults.empty()) {
      reason_.clause = "the keys of failed attempts kept every new attempt from winning a majority";
    } else {
      reason_.clause = holder_ + " kept waiting for a lock that it had already been granted";
    }
  }

  /// Handles a grant that nobody uses: its holder released it, died, or never learned of it.
  void explain_orphan() {
    const Op* release = next_op("release", true);
    const auto down = std::ranges::find_if(record_.nodes, [&](const NodeSpan& span) {
      return span.node == holder_ && span.from >= grant_->at && span.state != "up" &&
             span.state != "paused";
    });
    const bool died = down != record_.nodes.end();
    if (release != nullptr && (!died || release->time <= down->from)) return explain_release();
    const std::vector<const ServiceEvent*> renewals = extensions();
    if (died || renewals.size() < 2) return explain_missed_expiry();
    gave_up();
    add(renewals[1]->at, holder_,
        fmt::format("renews the unused lock {}", counted(renewals.size() - 1, "time")));
    reason_.clause = holder_ + " kept renewing a lock that it did not know it held";
    reason_.title = "Unused lock is renewed forever";
    reason_.fix =
        "Stop the renewal and release the lock when an acquire call is canceled or fails.";
  }

  void explain_release() {
    const Op* end = next_op("release", false);
    if (end == nullptr || end->type == OpType::ok) {
      reason_.clause = holder_ + " released the lock, but the service still counted it as taken";
      reason_.title = "Release did not free the lock";
      return;
    }
    add_failed_release(*end);
    reason_.clause =
        fmt::format("{}'s release failed (\"{}\"), and it did not try again", holder_, end->error);
    reason_.title = "Failed release is not retried";
    reason_.fix = "Retry a failed release until it succeeds or the session ends.";
  }

  void explain_missed_expiry() {
    const ServiceEvent& last = *extensions().back();
    const Duration lasts = std::max(lease_of(outcome_), session_of(outcome_));
    if (lasts == Duration::zero() || last.at + lasts >= record_.ended_at) {
      reason_.clause =
          fmt::format("{}'s {} never expired", holder_, is_semaphore(outcome_) ? "permit" : "lock");
      return;
    }
    reason_.clause = fmt::format("{}'s lock did not expire after {} as it should", holder_,
                                 format_rounded(lasts));
    const std::string command = Traced(outcome_).command_of(last);
    if (!command.empty()) {
      add(last.at, holder_, "sends " + shortened(command, 48));
      reason_.steps.back().kind = StepKind::sent;
    }
    add(last.at + lasts, last.server, fmt::format("does not expire {}'s lock", holder_),
        StepFlag::overdue);
    const auto sets_server_back = [&](const FaultSpan& fault) {
      return fault.kind == FaultKindId::clock_jump &&
             outcome_.scenario.faults.at(fault.fault).amount < 0 &&
             fault.targets.front().starts_with(last.server);
    };
    if (std::ranges::any_of(record_.faults, sets_server_back)) {
      reason_.fix = "Measure leases on the server's monotonic clock, not on its wall clock.";
    }
    std::size_t leaders = 0;
    for (const LedSpan& span : record_.leaders) {
      if (span.from < last.at) continue;
      if (std::min(span.to, record_.ended_at) - span.from >= lasts) return;
      ++leaders;
    }
    if (leaders < 2) return;
    reason_.clause = fmt::format(
        "{}'s lease never expired, because {} new leaders each restarted it", holder_, leaders);
    reason_.fix = "Keep the remaining lease time in the replicated log.";
  }

  /// Explains a lock that stays with a process whose holding thread has died.
  void explain_dead_thread() {
    if (record_.beliefs.empty() || record_.beliefs.back().end != BeliefEnd::crashed) return;
    for (const FaultSpan& fault : record_.faults) {
      if (fault.kind != FaultKindId::dead_thread || fault.from != record_.beliefs.back().to)
        continue;
      reason_ = {Assumption::left_behind_ends, source_of(record_.faults, fault),
                 fault.targets.front() + "'s process kept a lock that none of its threads used",
                 "Lock outlives its thread",
                 "Release the lock in a finally block, and limit how long it may be held."};
    }
  }

  const Outcome& outcome_;
  const Record& record_;
  const Verdict& verdict_;
  Reason reason_;
  const ServiceEvent* grant_ = nullptr;  // the grant that never ends
  std::string holder_;
};

}  // namespace

Reason stuck_reason(const Outcome& outcome, const Verdict& verdict) {
  if (verdict.property != "no-livelock") return StuckLock(outcome, verdict).explain();
  return {Assumption::one_order,
          {},
          "the clients acquired locks in different orders and kept retrying at the same pace"};
}

}  // namespace lockstep
