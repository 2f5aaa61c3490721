#include "reports/html/picture/blockade.hpp"

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "reports/diagnosis/requested_lease.hpp"
#include "reports/diagnosis/timeline_lanes.hpp"
#include "reports/diagnosis/traced.hpp"
#include "reports/html/picture/fault_words.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/picture/steps.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t most_in_a_circle = 3;  // that a sentence may name

/// "lock-1 and lock-2" of several, and each of them once.
std::string named_once(const std::vector<std::string>& names) {
  std::vector<std::string> once;
  for (const std::string& name : names) {
    if (std::ranges::find(once, name) == once.end()) once.push_back(name);
  }
  return listed(once);
}

StoryStep in_words(WorldTime at, std::string who, std::string text) {
  return {.at = at, .kind = StepKind::witness, .who = std::move(who), .text = std::move(text)};
}

class Investigation {
 public:
  Investigation(const Outcome& outcome, const Verdict& verdict)
      : outcome_(outcome), record_(outcome.record), verdict_(verdict) {
    for (const Evidence& evidence : verdict.witness) {
      const bool grants = evidence.source.of == Source::Of::service &&
                          record_.service[evidence.source.index].change == GrantChange::granted;
      if (grants && grant_ == nullptr) grant_ = &record_.service[evidence.source.index];
    }
    if (grant_ != nullptr) holder_ = client_name(record_, grant_->holder);
  }

  Blockade find() {
    switch (verdict_.breach.kind) {
      case BreachKind::wait_cycle: found_.cause = circle(); break;
      case BreachKind::shut_out: shut_out(); break;
      case BreachKind::self_wait:
        if (grant_ != nullptr) found_.cause = never_heard();
        break;
      case BreachKind::orphan_grant:
        if (grant_ != nullptr) orphan();
        break;
      default: break;
    }
    return std::move(found_);
  }

 private:
  const Op* first_op(std::int64_t process, std::string_view f, WorldTime since) const {
    const auto found = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.process == process && op.f == f && op.time >= since;
    });
    return found == record_.history.end() ? nullptr : &*found;
  }

  /// Each has what another waits for.
  std::string circle() const {
    std::vector<std::string> all;
    for (const Evidence& evidence : verdict_.witness) {
      if (evidence.source.of != Source::Of::op) continue;
      const Op& asks = record_.history[evidence.source.index];
      std::vector<std::string> held;
      for (const Evidence& other : verdict_.witness) {
        if (other.source.of != Source::Of::service) continue;
        const ServiceEvent& grant = record_.service[other.source.index];
        if (grant.holder == asks.process) held.push_back(grant.lock);
      }
      if (held.empty() || asks.f != "acquire") return "";
      all.push_back(fmt::format("{} has {} and waits for {}", client_name(record_, asks.process),
                                named_once(held), asks.key));
    }
    if (all.size() < 2 || all.size() > most_in_a_circle) return "";
    return fmt::format("{}", fmt::join(all, all.size() == 2 ? ", while " : ", "));
  }

  /// The service has the lock free: something on the way to it keeps them out.
  void shut_out() {
    std::set<std::string> errors;
    std::vector<std::string> who;
    const Op* first = nullptr;
    for (const Op& op : record_.history) {
      if (op.f == "release" && op.type == OpType::fail) tell_vain_release(op);
      const bool in_vain = op.f == "acquire" && op.type == OpType::fail && is_late(op.time);
      if (!in_vain || op.error.empty()) continue;
      if (first == nullptr) first = &op;
      errors.insert(op.error);
      who.push_back(client_name(record_, op.process));
    }
    if (errors.size() != 1) return;
    const bool one = std::ranges::count(who, who.front()) == std::ssize(who);
    const std::string others = fmt::format("{} {}", named_once(who), one ? "does" : "do");
    std::string text = fmt::format("does not get it, though it is free there: “{}”", first->error);
    if (asks_nobody(*first)) {
      found_.cause = fmt::format(
          "{} not even ask the service, where the lock is free: {} own process keeps {} out "
          "(“{}”)",
          others, one ? "its" : "their", one ? "it" : "them", first->error);
      text = fmt::format(
          "is kept out by its own process (“{}”). It did not even ask the service, where the lock "
          "is free",
          first->error);
    } else {
      found_.cause = fmt::format("the lock is free at the service, but {} not get it (“{}”)",
                                 others, first->error);
    }
    found_.steps.push_back(
        in_words(first->time, client_name(record_, first->process), std::move(text)));
  }

  /// From that call to its end its client sent nothing to anybody; false where no trace tells.
  bool asks_nobody(const Op& end) const {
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

  /// After the last change at the service.
  bool is_late(WorldTime at) const {
    return record_.service.empty() || at > record_.service.back().at;
  }

  /// With how the grant had ended, where it was over.
  void tell_vain_release(const Op& end) {
    const ServiceEvent* over = nullptr;
    for (const ServiceEvent& event : record_.service) {
      if (event.at > end.time) break;
      if (event.lock == end.key && event.holder == end.process) over = &event;
    }
    if (over != nullptr && over->change == GrantChange::expired) {
      found_.steps.push_back(step_of(record_.service, *over, over->at, StepKind::grant_end));
    }
    found_.steps.push_back(in_words(end.time, client_name(record_, end.process),
                                    fmt::format("fails to give the lock back: “{}”", end.error)));
  }

  /// The call that was open when the lock was granted ended without it. Tells that as a step.
  bool gave_up() {
    const auto end = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.process == grant_->holder && op.f == "acquire" && op.key == grant_->lock &&
             op.time >= grant_->at;
    });
    if (end == record_.history.end() || end->type == OpType::invoke || end->type == OpType::ok)
      return false;
    found_.steps.push_back(in_words(end->time, holder_,
                                    "gives up waiting. What it was granted stays at the service, "
                                    "and it will never give that back"));
    return true;
  }

  /// What may have kept the news of its grant from the holder.
  std::string_view hindrance() const {
    const NodeSpan* away = out_of_action(record_, holder_, grant_->at);
    if (away != nullptr && away->state == "paused") return " while it was paused";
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

  std::string never_heard() {
    const std::string_view why = hindrance();
    if (gave_up()) {
      return fmt::format(
          "{} was granted the lock{}, gave up waiting without hearing of it, and never gives it "
          "back",
          holder_, why);
    }
    if (record_.quorum > 1 && record_.faults.empty()) {
      found_.steps.push_back(in_words(grant_->at + 1ns, holder_,
                                      "has that majority only with the keys of its failed "
                                      "attempts, and counts those against itself"));
      return "failed attempts leave their keys behind, and no new one wins a majority of the "
             "servers";
    }
    return fmt::format("the turn of {} came{}, and it goes on waiting", holder_, why);
  }

  /// Its holder gave it back, or died, or never knew of it.
  void orphan() {
    const Op* release = first_op(grant_->holder, "release", grant_->at);
    const NodeSpan* down = crashed(holder_, grant_->at);
    if (release != nullptr && (down == nullptr || release->time <= down->from)) {
      given_back(*release);
    } else if (down != nullptr) {
      found_.cause = died_with_it() + outlived();
    } else if (const std::size_t renewals = renewals_by_holder(); renewals > 0) {
      found_.cause =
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

  /// Of a semaphore it takes as many as there are permits. Tells their grants as steps.
  std::string died_with_it() {
    std::vector<std::string> dead;
    if (permits_of(outcome_.scenario) > 1) {
      for (const ServiceEvent& grant : record_.service) {
        const std::string name = client_name(record_, grant.holder);
        const bool stays = grant.change == GrantChange::granted && grant.holder >= 0 &&
                           first_op(grant.holder, "release", grant.at) == nullptr;
        if (!stays || crashed(name, grant.at) == nullptr) continue;
        dead.push_back(name);
        found_.steps.push_back(step_of(record_.service, grant, grant.at, StepKind::granted));
      }
    }
    if (dead.size() > 1) return named_once(dead) + " crashed, each with a permit";
    const bool knew = std::ranges::any_of(record_.beliefs, [&](const Belief& belief) {
      return belief.process == grant_->holder && belief.from >= grant_->at;
    });
    return holder_ + (knew ? " crashed while it had the lock" : " crashed just as it got the lock");
  }

  /// Somebody else whose acquire a crash cut short before that; empty: nobody.
  std::string died_asking(WorldTime until) const {
    for (const WaitSpan& wait : wait_spans(record_)) {
      const std::string name = client_name(record_, wait.process);
      const NodeSpan* down = crashed(name, wait.from);
      if (down != nullptr && down->from <= std::min(wait.to, until) && name != holder_) return name;
    }
    return "";
  }

  bool is_of_grant(const ServiceEvent& event) const {
    return event.lock == grant_->lock && event.owner == grant_->owner && event.at >= grant_->at;
  }

  std::size_t renewals_by_holder() {
    const ServiceEvent* first = nullptr;
    std::size_t count = 0;
    for (const ServiceEvent& event : record_.service) {
      if (!is_of_grant(event) || event.change != GrantChange::renewed) continue;
      if (first == nullptr) first = &event;
      ++count;
    }
    if (count > 1) {
      found_.steps.push_back(in_words(
          first->at, holder_,
          fmt::format("renews its lease, and does so {} more times, though it does not believe "
                      "that it has the lock",
                      count - 1)));
    }
    return count;
  }

  void given_back(const Op& release) {
    const auto end = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.process == release.process && op.f == "release" && op.type != OpType::invoke &&
             op.time >= release.time;
    });
    const bool failed = end != record_.history.end() && end->type != OpType::ok;
    if (failed) {
      found_.cause = fmt::format("{} could not give the lock back (“{}”) and does not try again",
                                 holder_, end->error);
      tell_vain_release(*end);
      return;
    }
    const std::string dead = died_asking(release.time);
    found_.cause =
        dead.empty()
            ? fmt::format("{} gave the lock back, and yet the service counts none as free", holder_)
            : fmt::format(
                  "{} crashed in the middle of asking, and the service counts none as free even "
                  "when {} has given the lock back",
                  dead, holder_);
  }

  /// That it should have ended without its holder, and what was in the way.
  std::string outlived() {
    const Duration lease = lease_of(outcome_);
    const Duration lasts = lease > Duration::zero() ? lease : session_of(outcome_.scenario);
    if (lasts == Duration::zero()) {
      return is_of_real_programs(outcome_.scenario) ? "" : ", which nothing else ends";
    }
    const ServiceEvent* last = grant_;
    for (const ServiceEvent& event : record_.service) {
      if (is_of_grant(event) && event.at > last->at) last = &event;
    }
    const WorldTime due = last->at + lasts;
    if (due >= record_.ended_at) return "";
    const std::string why = in_the_way(last->at, lasts);
    const std::string command = Traced(outcome_).command_of(*last);
    std::string more = why.empty() ? "" : " " + begun(why) + ".";
    if (why.empty() && !command.empty()) {
      more = fmt::format(" The last that {} had heard of it was “{}”.", last->server, command);
    }
    found_.steps.push_back(
        in_words(due, {},
                 fmt::format("The lock of {} should end now, after {}, and does not.{}", holder_,
                             spoken(lasts), more)));
    found_.steps.back().flag = StepFlag::overdue;
    if (!why.empty()) return ", and " + why;
    const std::string by =
        command.empty() ? "" : fmt::format(" (its last command was “{}”)", command);
    return fmt::format(", which does not end after {} as it should{}", spoken(lasts), by);
  }

  /// A leader that is new, or a clock that was set.
  std::string in_the_way(WorldTime since, Duration lasts) const {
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
        return in_plain_words(outcome_, fault) + ", which puts off the end of the lease";
      }
    }
    return "";
  }

  const Outcome& outcome_;
  const Record& record_;
  const Verdict& verdict_;
  const ServiceEvent* grant_ = nullptr;  // that stays
  std::string holder_;
  Blockade found_;
};

}  // namespace

Duration stood_still_for(const Record& record) {
  WorldTime since{};
  for (const Belief& belief : record.beliefs) {
    since = std::max(since, belief.to < record.ended_at ? belief.to : belief.from);
  }
  return record.ended_at - since;
}

Blockade blockade_of(const Outcome& outcome, const Verdict& verdict) {
  return Investigation(outcome, verdict).find();
}

}  // namespace lockstep::reports
