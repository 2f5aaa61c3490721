#include "reports/text/summary_cause.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>

#include "reports/diagnosis/incident_facts.hpp"
#include "reports/diagnosis/lease_left.hpp"
#include "reports/diagnosis/reason_missed_renewal.hpp"
#include "reports/diagnosis/servers.hpp"
#include "reports/diagnosis/traced.hpp"
#include "reports/html/picture/fault_text.hpp"
#include "reports/html/picture/late_release.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/picture/steps.hpp"
#include "reports/text/violation_words.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

/// A client that acts on what it saw before a pause does so within this time after it resumes.
constexpr Duration reaction_time = 50ms;

struct Cause {
  Assumption assumption;
  std::string_view text;
};
// Placeholders: {first} and {second} are the two holders, and {who} is the mistaken one. {ender}
// ended the first grant. {lease} is " of 10 s" if the length is known. {fault} describes the
// decisive fault as the start of a sentence.
constexpr Cause causes_with_a_fault[] = {
    {Assumption::server_clock_steady, "{fault} and ended the lease of {first} too early"},
    {Assumption::clocks_run_alike, "{fault}, and the lease of {first} was over before it knew"},
};
constexpr Cause causes_of_two_holders[] = {
    {Assumption::awake_holder, "{first} was paused, and its lease{lease} ran out meanwhile"},
    {Assumption::work_fits_the_lease, "{first} worked for longer than its lease{lease}"},
    {Assumption::delivered_in_time, "what {first} sent arrived after its lease{lease} was over"},
    {Assumption::holder_learns_in_time, "{first} did not hear that its lock was gone"},
    {Assumption::stops_when_told, "{first} went on after it could know that its lock was gone"},
    {Assumption::told_while_it_lives, "{who} was told of a lock that it had lost already"},
    {Assumption::server_clock_steady, "the server's clock jumped and ended the lease of {first}"},
    {Assumption::clients_clocks_agree,
     "by the clock of another client the lease of {first} was over too early"},
    {Assumption::clocks_run_alike,
     "two clocks ran at different speeds, and the lease of {first} was over too early"},
    {Assumption::lease_as_asked, "another command cut the lease of {first} short"},
    {Assumption::found_and_taken_at_once,
     "between looking whether the lock is free and taking it, it was taken"},
    {Assumption::release_of_its_own, "{ender} released the lock of {first}"},
    {Assumption::own_commands_spare_it,
     "{who} dropped its own lock at the service and went on as if it had it"},
    {Assumption::survives_restart, "{ender} restarted and forgot that {first} had the lock"},
    {Assumption::never_evicted,
     "{ender} was short of memory and dropped the lock of {first} to make room"},
    {Assumption::renewed_or_lost, "{first} went on renewing a lock that it had lost"},
    {Assumption::no_more_than_there_is,
     "the service granted the lock to {second} while {first} still had it"},
    {Assumption::one_for_all_servers,
     "{first} and {second} each got the lock from a server of its own"},
    {Assumption::holders_told_apart, "the service took {first} and {second} for one client"},
};

class CauseExplainer {
 public:
  CauseExplainer(const Outcome& outcome, const Story& story, const Incident& incident)
      : outcome_(outcome),
        record_(outcome.record),
        story_(story),
        incident_(incident),
        facts_(outcome.record, incident),
        decisive_(story.decisive ? story.steps[*story.decisive].source : Source()),
        first_(client_name(record_, incident.first->process)),
        second_(client_name(record_, incident.second->process)) {}

  std::string explain() const {
    if (std::string text = detailed_cause(); !text.empty()) return text;
    if (decisive_.of == Source::Of::fault) {
      if (std::string text = from(causes_with_a_fault); !text.empty()) return text;
    }
    const std::string text = from(causes_of_two_holders);
    return text.empty() ? first_sentence(story_.why) : text;
  }

 private:
  template <std::size_t count>
  std::string from(const Cause (&causes)[count]) const {
    const auto* const cause = std::ranges::find_if(
        causes, [&](const Cause& one) { return story_.assumption == one.assumption; });
    if (cause == std::end(causes)) return "";
    return fmt::format(fmt::runtime(cause->text), fmt::arg("who", mistaken_client()),
                       fmt::arg("first", first_), fmt::arg("second", second_),
                       fmt::arg("ender", ender()), fmt::arg("lease", lease_length_text()),
                       fmt::arg("fault", decisive_fault_text()));
  }

  /// Returns a cause with details from the record, or an empty string if there are none.
  std::string detailed_cause() const {
    if (!story_.assumption) return "";
    switch (*story_.assumption) {
      case Assumption::awake_holder: return paused();
      case Assumption::work_fits_the_lease: return waited_too_long();
      case Assumption::delivered_in_time: return delayed_access();
      case Assumption::holder_learns_in_time: return did_not_hear();
      case Assumption::told_while_it_lives: return heard_too_late();
      case Assumption::clients_clocks_agree: return by_another_clock();
      case Assumption::survives_failover: return failover();
      case Assumption::lease_as_asked: return cut_short();
      case Assumption::found_and_taken_at_once: return taken_too_early();
      case Assumption::no_more_than_there_is: return granted_twice();
      case Assumption::granted_first: return never_granted();
      case Assumption::release_of_its_own: return released_by_another();
      case Assumption::own_commands_spare_it: return released_by_itself();
      default: return "";
    }
  }

  /// Returns " of 10 s", or an empty string if the lease length is unknown.
  std::string lease_length_text() const {
    const Duration lease = std::max(lease_of(outcome_), session_of(outcome_));
    return lease > Duration::zero() ? " of " + format_rounded(lease) : "";
  }
  /// Returns "lease of 10 s", or "session of 10 s" if grants end with a session.
  std::string lease_text() const {
    const bool session = session_of(outcome_) > Duration::zero();
    return (session ? "session" : "lease") + lease_length_text();
  }

  std::string decisive_fault_text() const {
    if (decisive_.of != Source::Of::fault) return "";
    return sentence_case(describe_fault(outcome_, record_.faults[decisive_.index]));
  }

  static std::string duration_text(const FaultSpan& fault) {
    return fault.to == never ? "" : " for " + format_rounded(fault.to - fault.from);
  }

  std::string paused() const {
    if (decisive_.of != Source::Of::fault) return "";
    const std::string pause =
        first_ + " was paused" + duration_text(record_.faults[decisive_.index]);
    const ServiceEvent* again = facts_.granted_again();
    if (again != nullptr && again->at < incident_.first->to) {
      return fmt::format("{}, its {} ran out, and then its renewal made the lock anew", pause,
                         lease_text());
    }
    return fmt::format("{} and its {} ran out", pause, lease_text());
  }

  std::string waited_too_long() const {
    const std::string awaited = lock_awaited_at_expiry(record_, incident_);
    if (awaited.empty()) return "";
    return fmt::format("{} waited for {} until its {} on {} ran out", first_, awaited, lease_text(),
                       incident_.first->lock);
  }

  std::string delayed_access() const {
    const ResourceEvent* late = facts_.late_access();
    const Op* sent = late != nullptr ? facts_.sending_of(*late) : nullptr;
    if (sent == nullptr) return "";
    return fmt::format("a {} of {} was on its way for {}, and {} meanwhile",
                       late->access.write ? "write" : "read", first_,
                       format_rounded(late->at - sent->time), grant_end_text());
  }

  std::string grant_end_text() const {
    const ServiceEvent* end = incident_.ended;
    if (end == nullptr || end->change == GrantChange::expired)
      return "its " + lease_text() + " ended";
    const bool own = end->change == GrantChange::released && end->by == incident_.first->process;
    return own ? first_ + " gave the lock back" : first_ + " lost the lock";
  }

  std::string did_not_hear() const {
    if (decisive_.of != Source::Of::fault) return "";
    const FaultSpan& fault = record_.faults[decisive_.index];
    if (const std::string left = reachable_servers(fault); !left.empty()) {
      std::vector<std::string> leaders;
      for (const LedSpan& span : record_.leaders) {
        const WorldTime then = incident_.second->from;
        if (span.from <= then && then < span.to) leaders.push_back(span.server);
      }
      if (leaders.size() == 2) {
        return fmt::format(
            "After a cut both {} led. {} reached only {} and did not hear that its lock was gone",
            listed(leaders), first_, left);
      }
      return fmt::format(
          "{} could reach only {}, which did not lead, and did not hear "
          "that its lock was gone",
          first_, left);
    }
    const std::string affected = decisive_fault_text();
    if (affected.starts_with(first_ + " "))
      return affected + " and did not hear that its lock was gone";
    return fmt::format("{}, and {} did not hear that its lock was gone", affected, first_);
  }

  /// Lists the servers that the first holder could still reach during a partition from the leader.
  /// Returns an empty string for any other fault.
  std::string reachable_servers(const FaultSpan& fault) const {
    if (fault.kind != "partition" || incident_.ended == nullptr) return "";
    const auto names = [](const FaultSpan& one, const std::string& node) {
      return std::ranges::find(one.targets, node) != one.targets.end();
    };
    const LedSpan* leader = nullptr;
    for (const LedSpan& span : record_.leaders) {
      if (span.from <= incident_.ended->at) leader = &span;
    }
    if (leader == nullptr || !names(fault, first_) || !names(fault, leader->server)) return "";
    // Other partitions may have separated the holder from more servers at the same time.
    const auto affected = [&](const std::string& server) {
      return std::ranges::any_of(record_.faults, [&](const FaultSpan& other) {
        const bool meanwhile = other.from <= fault.to && fault.from <= other.to;
        return other.kind == "partition" && meanwhile && names(other, first_) &&
               names(other, server);
      });
    };
    std::vector<std::string> left = servers_of(record_);
    std::erase_if(left, affected);
    return listed(left);
  }

  const Belief& mistaken_hold() const {
    return mistaken() == incident_.second->process ? *incident_.second : *incident_.first;
  }

  std::string heard_too_late() const {
    const Belief& hold = mistaken_hold();
    if (is_renewed(record_, hold)) {
      return fmt::format("{} heard that its {} is renewed only when that was over",
                         client_name(record_, hold.process), lease_text());
    }
    const ServiceEvent* grant = facts_.grant_of(hold);
    if (grant == nullptr || hold.from - grant->at < reaction_time) return "";
    return fmt::format("{} heard of its lock only after {}, when its {} was over",
                       client_name(record_, hold.process), format_rounded(hold.from - grant->at),
                       lease_text());
  }

  std::string by_another_clock() const {
    if (decisive_.of != Source::Of::fault) return "";
    const FaultSpan& fault = record_.faults[decisive_.index];
    const ServiceEvent* end = incident_.ended;
    if (end != nullptr && is_displaced_by_rank(outcome_, *end)) {
      return fmt::format("{}, which ranked {} before {}", decisive_fault_text(),
                         client_name(record_, end->by), first_);
    }
    const bool own = std::ranges::find(fault.targets, first_) != fault.targets.end();
    return own ? fmt::format("{}, and the clocks did not agree on when its lease ends",
                             decisive_fault_text())
               : fmt::format("{}, and by that clock the lease of {} was over",
                             decisive_fault_text(), first_);
  }

  std::string failover() const {
    const ServiceEvent* lost = incident_.ended;
    if (lost == nullptr) lost = facts_.grant_of(*incident_.first);
    const bool known = lost != nullptr && incident_.granted != nullptr;
    if (!known || lost->server == incident_.granted->server) {
      return fmt::format("another server took over and did not know that {} had the lock", first_);
    }
    return fmt::format("{} took over from {} and did not know that {} had the lock",
                       incident_.granted->server, lost->server, first_);
  }

  std::string cut_short() const {
    const ServiceEvent* end = incident_.ended;
    if (end == nullptr) return "";
    if (decisive_.of == Source::Of::service) {
      const ServiceEvent& change = record_.service[decisive_.index];
      const auto left = remaining_lease(outcome_, change);
      if (change.change == GrantChange::renewed && change.by >= 0 && change.by != change.holder) {
        const std::string by = left ? fmt::format(" from {} to {}", format_rounded(*left),
                                                  format_rounded(end->at - change.at))
                                    : " short";
        return fmt::format("{} cut the lease of {}{}", client_name(record_, change.by), first_, by);
      }
    }
    const Traced traced(outcome_);
    const auto proposal = traced.proposal_before(end->at);
    const LeadSpan* leader = traced.leader_at(end->at);
    if (proposal && leader != nullptr && proposal->server != traced.name_of(*leader)) {
      return fmt::format("{} ended the lease of {}, though it was not the leader any more",
                         proposal->server, first_);
    }
    const auto promise = traced.last_promise(first_, incident_.first->from, end->at);
    if (promise && end->at - promise->at < promise->lasts / 2) {
      return fmt::format("{} told {} that its lease lasts another {}, and ended it {} later",
                         promise->server, first_, format_rounded(promise->lasts),
                         format_rounded(end->at - promise->at));
    }
    const auto left = remaining_lease(outcome_, *end);
    if (!left) return "";
    return fmt::format("the lease of {} ended after {}, not after {}", first_,
                       format_rounded(lease_of(outcome_) - *left),
                       format_rounded(lease_of(outcome_)));
  }

  /// Returns the pause from which the client resumed just before `at`, or null.
  const FaultSpan* pause_just_ended(std::int64_t process, WorldTime at) const {
    const std::string name = client_name(record_, process);
    for (const FaultSpan& fault : record_.faults) {
      const bool targeted = std::ranges::find(fault.targets, name) != fault.targets.end();
      if (fault.kind == "gc-pause" && targeted && fault.to <= at && at - fault.to < reaction_time)
        return &fault;
    }
    return nullptr;
  }

  std::string taken_too_early() const {
    const ServiceEvent* end = incident_.ended;
    if (end == nullptr || end->by < 0 || end->by == end->holder) return "";
    const auto left = remaining_lease(outcome_, *end);
    if (!left) return "";
    const std::string taker = client_name(record_, end->by);
    const FaultSpan* pause = pause_just_ended(end->by, end->at);
    if (is_displaced_by_rank(outcome_, *end)) {
      return pause == nullptr
                 ? fmt::format("{} ranked before {}, which had the permit", taker, first_)
                 : fmt::format(
                       "{} was paused{} while it asked, joined the line with its old rank, and "
                       "pushed out {}, which had the permit",
                       taker, duration_text(*pause), first_);
    }
    if (pause != nullptr) {
      return fmt::format(
          "{} looked at the lock, was paused{}, and then took it from {} without looking again",
          taker, duration_text(*pause), first_);
    }
    if (lease_of(outcome_) - *left < reaction_time) {
      return fmt::format("{} and {} both found the lock free before either had taken it", first_,
                         taker);
    }
    return fmt::format("{} took the lock though the lease of {} had {} left", taker, first_,
                       format_rounded(*left));
  }

  /// With a semaphore, one command may end several grants. With a lock, the releasing client
  /// usually lost its own lock first.
  std::string released_by_another() const {
    const ServiceEvent* end = incident_.ended;
    if (end == nullptr || end->by < 0) return "";
    if (is_semaphore(outcome_)) {
      const auto count = std::ranges::count_if(record_.service, [&](const ServiceEvent& event) {
        return event.at == end->at && event.by == end->by && event.change == end->change;
      });
      if (count == 1) return fmt::format("{} gave back the permit of {}", ender(), first_);
      return fmt::format("{} ended {} permits that others still had", ender(), count);
    }
    const ServiceEvent* own = nullptr;
    for (const ServiceEvent& event : record_.service) {
      if (&event == end) break;
      if (event.lock == end->lock && event.holder == end->by) own = &event;
    }
    const bool lost = own != nullptr && own->change == GrantChange::expired;
    if (const FaultSpan* pause = pause_just_ended(end->by, end->at); pause != nullptr && lost) {
      return fmt::format(
          "{} was paused{} as it gave its lock back, lost it, and then released "
          "that of {}",
          ender(), duration_text(*pause), first_);
    }
    if (!lost) return "";
    return fmt::format("{} gave back a lock that it had lost, and so released that of {}", ender(),
                       first_);
  }

  /// The holder's own command ended the grant: either a delayed release of an earlier hold, or a
  /// command that ran before the client learned of this grant.
  std::string released_by_itself() const {
    if (incident_.ended != nullptr && late_release(outcome_, *incident_.ended) != nullptr) {
      return fmt::format("an old unlock of {} arrived late and released its new lock", first_);
    }
    const Belief& hold = mistaken_hold();
    const ServiceEvent* end = facts_.end_before(hold);
    if (end == nullptr || end->by != hold.process) return "";
    const std::string command = Traced(outcome_).command_of(*end);
    return fmt::format("{} was told “acquired” by a call that had deleted the lock{}",
                       client_name(record_, hold.process),
                       command.empty() ? "" : " by “" + command + "”");
  }

  /// The client entered without a grant. What it waited for may have disappeared during a pause.
  std::string never_granted() const {
    const Belief& hold = mistaken_hold();
    const std::string name = client_name(record_, hold.process);
    const FaultSpan* pause = facts_.pause_before(hold);
    if (pause == nullptr) {
      return fmt::format("{} went in, though it was not its turn at the service", name);
    }
    const Duration session = session_of(outcome_);
    const bool over = session > Duration::zero() && pause->to - pause->from > session;
    if (!over) {
      return fmt::format(
          "{} was paused{} while it waited, and then took a lock that it had not got", name,
          duration_text(*pause));
    }
    return fmt::format(
        "{} was paused{} while it waited, its {} ran out, and it took the lock all "
        "the same",
        name, duration_text(*pause), lease_text());
  }

  /// Explains a double grant by a leader change, a server crash or two different keys.
  std::string granted_twice() const {
    const ServiceEvent* own = facts_.grant_of(*incident_.first);
    const ServiceEvent* next = incident_.granted;
    if (own == nullptr || next == nullptr) return "";
    const std::string twice =
        fmt::format("granted the lock to {} while {} still had it", second_, first_);
    const Traced traced(outcome_);
    const LeadSpan* before = traced.leader_at(own->at);
    const LeadSpan* leader = traced.leader_at(next->at);
    if (before != nullptr && leader != nullptr && before->node != leader->node) {
      return fmt::format("{} took the lead from {} and {}", traced.name_of(*leader),
                         traced.name_of(*before), twice);
    }
    for (const FaultSpan& fault : record_.faults) {
      const bool down = fault.kind == "crash" || fault.kind == "power-loss";
      if (down && fault.from >= own->at && fault.from <= next->at && fault.targets.size() == 1 &&
          fault.targets[0] == next->server) {
        return fmt::format("{} and then {}", sentence_case(describe_fault(outcome_, fault)), twice);
      }
    }
    const std::string first = key_in(traced.command_of(*own));
    const std::string second = key_in(traced.command_of(*next));
    if (first.empty() || second.empty() || first == second) return "";
    return fmt::format(
        "{} locked the key {} and {} the key {}, and different keys do not exclude "
        "each other",
        first_, first, second_, second);
  }

  /// Returns the second word of a command, which is the key in Redis and in the simulated SQL.
  static std::string key_in(const std::string& command) {
    const std::size_t begin = command.find(' ');
    if (begin == std::string::npos) return "";
    return command.substr(begin + 1, command.find(' ', begin + 1) - begin - 1);
  }

  /// Returns the process of the decisive grant or belief. Either holder can be the mistaken one.
  std::int64_t mistaken() const {
    if (decisive_.of == Source::Of::service) return record_.service[decisive_.index].holder;
    if (decisive_.of == Source::Of::belief) return record_.beliefs[decisive_.index].process;
    return incident_.first->process;
  }
  std::string mistaken_client() const { return client_name(record_, mistaken()); }

  std::string ender() const {
    const ServiceEvent* end = incident_.ended;
    if (end == nullptr) return "the service";
    return end->by >= 0 ? client_name(record_, end->by) : end->server;
  }

  const Outcome& outcome_;
  const Record& record_;
  const Story& story_;
  const Incident& incident_;
  IncidentFacts facts_;
  Source decisive_;
  std::string first_;
  std::string second_;
};

}  // namespace

std::string describe_cause(const Outcome& outcome, const Story& story, const Incident& incident) {
  return CauseExplainer(outcome, story, incident).explain();
}

}  // namespace lockstep::reports
