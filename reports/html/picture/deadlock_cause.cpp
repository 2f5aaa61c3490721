#include "reports/html/picture/deadlock_cause.hpp"

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "reports/diagnosis/requested_lease.hpp"
#include "reports/diagnosis/timeline_lanes.hpp"
#include "reports/diagnosis/traced.hpp"
#include "reports/html/picture/fault_text.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/picture/steps.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t longest_cycle = 3;  // the longest cycle that one sentence describes

/// Joins the names without duplicates: "lock-1 and lock-2".
std::string list_unique(const std::vector<std::string>& names) {
  std::vector<std::string> once;
  for (const std::string& name : names) {
    if (std::ranges::find(once, name) == once.end()) once.push_back(name);
  }
  return listed(once);
}

StoryStep text_step(WorldTime at, std::string who, std::string text) {
  return {.at = at, .kind = StepKind::witness, .who = std::move(who), .text = std::move(text)};
}

class DeadlockAnalysis {
 public:
  DeadlockAnalysis(const Outcome& outcome, const Verdict& verdict)
      : outcome_(outcome), record_(outcome.record), verdict_(verdict) {
    for (const Evidence& evidence : verdict.witness) {
      const bool grants = evidence.source.of == Source::Of::service &&
                          record_.service[evidence.source.index].change == GrantChange::granted;
      if (grants && grant_ == nullptr) grant_ = &record_.service[evidence.source.index];
    }
    if (grant_ != nullptr) holder_ = client_name(record_, grant_->holder);
  }

  DeadlockCause find() {
    switch (verdict_.breach.kind) {
      case BreachKind::wait_cycle: result_.cause = describe_cycle(); break;
      case BreachKind::shut_out: shut_out(); break;
      case BreachKind::self_wait:
        if (grant_ != nullptr) result_.cause = describe_missed_grant();
        break;
      case BreachKind::orphan_grant:
        if (grant_ != nullptr) explain_orphan();
        break;
      default: break;
    }
    return std::move(result_);
  }

 private:
  const Op* first_op(std::int64_t process, std::string_view f, WorldTime since) const {
    const auto found = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.process == process && op.f == f && op.time >= since;
    });
    return found == record_.history.end() ? nullptr : &*found;
  }

  /// Describes a wait cycle, in which each client holds a lock that another one waits for.
  std::string describe_cycle() const {
    std::vector<std::string> all;
    for (const Evidence& evidence : verdict_.witness) {
      if (evidence.source.of != Source::Of::op) continue;
      const Op& call = record_.history[evidence.source.index];
      std::vector<std::string> held;
      for (const Evidence& other : verdict_.witness) {
        if (other.source.of != Source::Of::service) continue;
        const ServiceEvent& grant = record_.service[other.source.index];
        if (grant.holder == call.process) held.push_back(grant.lock);
      }
      if (held.empty() || call.f != "acquire") return "";
      all.push_back(fmt::format("{} has {} and waits for {}", client_name(record_, call.process),
                                list_unique(held), call.key));
    }
    if (all.size() < 2 || all.size() > longest_cycle) return "";
    return fmt::format("{}", fmt::join(all, all.size() == 2 ? ", while " : ", "));
  }

  /// Handles the case in which the lock is free at the service, but acquire calls still fail.
  void shut_out() {
    std::set<std::string> errors;
    std::vector<std::string> who;
    const Op* first = nullptr;
    for (const Op& op : record_.history) {
      if (op.f == "release" && op.type == OpType::fail) add_failed_release(op);
      const bool failed =
          op.f == "acquire" && op.type == OpType::fail && is_after_last_change(op.time);
      if (!failed || op.error.empty()) continue;
      if (first == nullptr) first = &op;
      errors.insert(op.error);
      who.push_back(client_name(record_, op.process));
    }
    if (errors.size() != 1) return;
    const bool one = std::ranges::count(who, who.front()) == std::ssize(who);
    const std::string others = fmt::format("{} {}", list_unique(who), one ? "does" : "do");
    std::string text = fmt::format("does not get it, though it is free there: “{}”", first->error);
    if (sent_nothing(*first)) {
      result_.cause = fmt::format(
          "{} not even ask the service, where the lock is free: {} own process keeps {} out "
          "(“{}”)",
          others, one ? "its" : "their", one ? "it" : "them", first->error);
      text = fmt::format(
          "is kept out by its own process (“{}”). It did not even ask the service, where the lock "
          "is free",
          first->error);
    } else {
      result_.cause = fmt::format("the lock is free at the service, but {} not get it (“{}”)",
                                  others, first->error);
    }
    result_.steps.push_back(
        text_step(first->time, client_name(record_, first->process), std::move(text)));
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

  /// True if `at` is after the last change at the service.
  bool is_after_last_change(WorldTime at) const {
    return record_.service.empty() || at > record_.service.back().at;
  }

  /// Adds a step for a failed release, and one for the expiry of the grant if that came first.
  void add_failed_release(const Op& end) {
    const ServiceEvent* over = nullptr;
    for (const ServiceEvent& event : record_.service) {
      if (event.at > end.time) break;
      if (event.lock == end.key && event.holder == end.process) over = &event;
    }
    if (over != nullptr && over->change == GrantChange::expired) {
      result_.steps.push_back(step_of(record_.service, *over, over->at, StepKind::grant_end));
    }
    result_.steps.push_back(text_step(end.time, client_name(record_, end.process),
                                      fmt::format("fails to give the lock back: “{}”", end.error)));
  }

  /// True if the acquire call that was pending at the time of the grant failed. Adds a step for
  /// that.
  bool gave_up() {
    const auto end = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.process == grant_->holder && op.f == "acquire" && op.key == grant_->lock &&
             op.time >= grant_->at;
    });
    if (end == record_.history.end() || end->type == OpType::invoke || end->type == OpType::ok)
      return false;
    result_.steps.push_back(text_step(end->time, holder_,
                                      "gives up waiting. What it was granted stays at the service, "
                                      "and it will never give that back"));
    return true;
  }

  /// Names the fault that may have kept the holder from learning of its grant.
  std::string_view obstacle() const {
    const NodeSpan* outage = out_of_action(record_, holder_, grant_->at);
    if (outage != nullptr && outage->state == "paused") return " while it was paused";
    const auto under = [&](std::string_view kind) {
      return std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
        return fault.kind == kind && fault.from <= grant_->at && fault.to >= grant_->at &&
               std::ranges::find(fault.targets, holder_) != fault.targets.end();
      });
    };
    if (under("partition")) return " while it was cut off";
    if (under("loss")) return " while its messages were being lost";
    return under("delay") ? " while its messages were slow" : "";
  }

  std::string describe_missed_grant() {
    const std::string_view why = obstacle();
    if (gave_up()) {
      return fmt::format(
          "{} was granted the lock{}, gave up waiting without hearing of it, and never gives it "
          "back",
          holder_, why);
    }
    if (record_.quorum > 1 && record_.faults.empty()) {
      result_.steps.push_back(text_step(grant_->at + 1ns, holder_,
                                        "has that majority only with the keys of its failed "
                                        "attempts, and counts those against itself"));
      return "failed attempts leave their keys behind, and no new one wins a majority of the "
             "servers";
    }
    return fmt::format("the turn of {} came{}, and it goes on waiting", holder_, why);
  }

  /// Handles a grant that nobody uses: its holder released it, crashed, or never learned of it.
  void explain_orphan() {
    const Op* release = first_op(grant_->holder, "release", grant_->at);
    const NodeSpan* down = crashed(holder_, grant_->at);
    if (release != nullptr && (down == nullptr || release->time <= down->from)) {
      explain_release(*release);
    } else if (down != nullptr) {
      result_.cause = describe_crash() + describe_missed_expiry();
    } else if (const std::size_t renewals = renewals_by_holder(); renewals > 0) {
      result_.cause =
          fmt::format("{} {}, and yet renews its lease again and again", holder_,
                      gave_up() ? "gave up waiting for a lock that it had just been granted"
                                : "does not know that it has the lock");
    }
  }

  const NodeSpan* crashed(const std::string& client, WorldTime since) const {
    const auto down = std::ranges::find_if(record_.nodes, [&](const NodeSpan& span) {
      return span.node == client && span.from >= since && span.state != "up" &&
             span.state != "paused";
    });
    return down == record_.nodes.end() ? nullptr : &*down;
  }

  /// Describes the holder's crash. A semaphore is stuck only after one crash for each permit, so
  /// this also adds a step for each of those grants.
  std::string describe_crash() {
    std::vector<std::string> dead;
    if (permits_of(outcome_) > 1) {
      for (const ServiceEvent& grant : record_.service) {
        const std::string name = client_name(record_, grant.holder);
        const bool stays = grant.change == GrantChange::granted && grant.holder >= 0 &&
                           first_op(grant.holder, "release", grant.at) == nullptr;
        if (!stays || crashed(name, grant.at) == nullptr) continue;
        dead.push_back(name);
        result_.steps.push_back(step_of(record_.service, grant, grant.at, StepKind::granted));
      }
    }
    if (dead.size() > 1) return list_unique(dead) + " crashed, each with a permit";
    const bool knew = std::ranges::any_of(record_.beliefs, [&](const Belief& belief) {
      return belief.process == grant_->holder && belief.from >= grant_->at;
    });
    return holder_ + (knew ? " crashed while it had the lock" : " crashed just as it got the lock");
  }

  /// Returns another client that crashed during an acquire call by `until`, or an empty string.
  std::string crashed_while_acquiring(WorldTime until) const {
    for (const WaitSpan& wait : wait_spans(record_)) {
      const std::string name = client_name(record_, wait.process);
      const NodeSpan* down = crashed(name, wait.from);
      if (down != nullptr && down->from <= std::min(wait.to, until) && name != holder_) return name;
    }
    return "";
  }

  bool belongs_to_grant(const ServiceEvent& event) const {
    return event.lock == grant_->lock && event.owner == grant_->owner && event.at >= grant_->at;
  }

  std::size_t renewals_by_holder() {
    const ServiceEvent* first = nullptr;
    std::size_t count = 0;
    for (const ServiceEvent& event : record_.service) {
      if (!belongs_to_grant(event) || event.change != GrantChange::renewed) continue;
      if (first == nullptr) first = &event;
      ++count;
    }
    if (count > 1) {
      result_.steps.push_back(text_step(
          first->at, holder_,
          fmt::format("renews its lease, and does so {} more times, though it does not believe "
                      "that it has the lock",
                      count - 1)));
    }
    return count;
  }

  void explain_release(const Op& release) {
    const auto end = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.process == release.process && op.f == "release" && op.type != OpType::invoke &&
             op.time >= release.time;
    });
    const bool failed = end != record_.history.end() && end->type != OpType::ok;
    if (failed) {
      result_.cause = fmt::format("{} could not give the lock back (“{}”) and does not try again",
                                  holder_, end->error);
      add_failed_release(*end);
      return;
    }
    const std::string dead = crashed_while_acquiring(release.time);
    result_.cause =
        dead.empty()
            ? fmt::format("{} gave the lock back, and yet the service counts none as free", holder_)
            : fmt::format(
                  "{} crashed in the middle of asking, and the service counts none as free even "
                  "when {} has given the lock back",
                  dead, holder_);
  }

  /// Says that the grant should have expired without its holder, and what prevented that.
  std::string describe_missed_expiry() {
    const Duration lease = lease_of(outcome_);
    const Duration lasts = lease > Duration::zero() ? lease : session_of(outcome_);
    if (lasts == Duration::zero()) {
      return uses_real_programs(outcome_.scenario) ? "" : ", which nothing else ends";
    }
    const ServiceEvent* last = grant_;
    for (const ServiceEvent& event : record_.service) {
      if (belongs_to_grant(event) && event.at > last->at) last = &event;
    }
    const WorldTime due = last->at + lasts;
    if (due >= record_.ended_at) return "";
    const std::string why = expiry_obstacle(last->at, lasts);
    const std::string command = Traced(outcome_).command_of(*last);
    std::string more = why.empty() ? "" : " " + sentence_case(why) + ".";
    if (why.empty() && !command.empty()) {
      more = fmt::format(" The last that {} had heard of it was “{}”.", last->server, command);
    }
    result_.steps.push_back(
        text_step(due, {},
                  fmt::format("The lock of {} should end now, after {}, and does not.{}", holder_,
                              format_rounded(lasts), more)));
    result_.steps.back().flag = StepFlag::overdue;
    if (!why.empty()) return ", and " + why;
    const std::string by =
        command.empty() ? "" : fmt::format(" (its last command was “{}”)", command);
    return fmt::format(", which does not end after {} as it should{}", format_rounded(lasts), by);
  }

  /// Names what delayed the expiry: repeated leader changes, or a clock fault on a server.
  std::string expiry_obstacle(WorldTime since, Duration lasts) const {
    std::size_t leaders = 0;
    bool brief = true;
    for (const LedSpan& span : record_.leaders) {
      if (span.from < since) continue;
      ++leaders;
      brief = brief && std::min(span.to, record_.ended_at) - span.from < lasts;
    }
    if (leaders > 1 && brief) {
      return fmt::format(
          "none of the service's {} leaders in a row stays for long enough to end its lease",
          leaders);
    }
    for (const FaultSpan& fault : record_.faults) {
      const bool clock =
          fault.kind.starts_with("clock") && fault.targets.size() == 1 && fault.to >= grant_->at;
      const auto& clients = record_.processes;
      if (clock && std::ranges::find(clients, fault.targets[0]) == clients.end()) {
        return describe_fault(outcome_, fault) + ", which puts off the end of the lease";
      }
    }
    return "";
  }

  const Outcome& outcome_;
  const Record& record_;
  const Verdict& verdict_;
  const ServiceEvent* grant_ = nullptr;  // the grant that never ends
  std::string holder_;
  DeadlockCause result_;
};

}  // namespace

Duration time_without_progress(const Record& record) {
  WorldTime since{};
  for (const Belief& belief : record.beliefs) {
    since = std::max(since, belief.to < record.ended_at ? belief.to : belief.from);
  }
  return record.ended_at - since;
}

DeadlockCause deadlock_cause_of(const Outcome& outcome, const Verdict& verdict) {
  return DeadlockAnalysis(outcome, verdict).find();
}

}  // namespace lockstep::reports
