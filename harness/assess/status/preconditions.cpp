#include "harness/assess/status/preconditions.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "checker/usage/holders.hpp"
#include "checker/usage/waits.hpp"
#include "core/datagram_log.hpp"
#include "core/fault_kinds.hpp"
#include "core/row_stores.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/assess/status/lock_evidence.hpp"

namespace lockstep::assess {
namespace {

bool uses_any_of(const Event& event, const std::set<std::string>& data) {
  return std::ranges::any_of(data_of(event),
                             [&](const std::string& one) { return data.contains(one); });
}

bool has_several_threads(const Record& record) {
  std::map<std::pair<std::int64_t, std::string>, WorldTime> ends;
  return std::ranges::any_of(record.beliefs, [&](const Belief& hold) {
    return std::exchange(ends[{hold.process, hold.lock}], hold.to) > hold.from;
  });
}

class PreconditionCheck {
 public:
  explicit PreconditionCheck(const Outcome& outcome)
      : outcome_(outcome), record_(outcome.record), log_(*outcome.record.events), waits_(log_, {}) {
    for (const Event& event : log_.events) {
      if (!log_.is_from_application(event) || is_preamble(event)) continue;
      requests_.push_back(&event);
      if (may_change(event)) written_.merge(data_of(event));
    }
  }

  /// `spans` are the attempt's faults, without its setup.
  bool is_met(const Attempt& attempt, const std::vector<const FaultSpan*>& spans) const {
    const FaultSpan& fault = *spans.front();
    const Precondition needed = fault_type(attempt.condition.id).precondition;
    if (needed == Precondition::call_met_it) return was_met_by_call(fault, record_);
    if (needed == Precondition::none || !attempt.rivalry.exists()) return true;
    if (needed == Precondition::rival_meanwhile) {
      const std::string& client = client_of(fault);
      const Duration length = delay_of(outcome_, fault);
      const bool ended_at_grant = attempt.main.ends_at_grant && length < attempt.main.fault.lasts;
      const WorldTime from = fault.from + attempt.rivalry.lease;
      return ended_at_grant || had_rival(attempt, client, from, fault.from + length) ||
             (attempt.rivalry.is_about_reported_hold && had_silent_waiter(client, from));
    }
    if (attempt.main.holds_client > 0s)
      return had_rival(attempt, fault.targets.front(), spans.back()->to, fault.to);
    // What the last fault of a run leaves behind is for the invariants to find.
    return attempt.placement == Attempt::Placement::last ||
           had_rival(attempt, "", fault.from + 1ms, record_.ended_at);
  }

 private:
  /// The client that the fault is aimed at. Its own requests are no rivalry.
  const std::string& client_of(const FaultSpan& fault) const {
    if (fault.kind == FaultKindId::clock_drift) {  // It may change only the clocks of servers.
      const auto visit = std::ranges::find(log_.visits, fault.from, &PointVisit::at);
      if (visit != log_.visits.end()) return visit->client;
    }
    return fault.kind == FaultKindId::message_delay ? fault.targets.back() : fault.targets.front();
  }

  const std::string& holder_of(const Belief& hold) const {
    return record_.processes.at(static_cast<std::size_t>(hold.process));
  }

  bool had_rival(const Attempt& attempt, const std::string& client, WorldTime from,
                 WorldTime to) const {
    const Rivalry& rivalry = attempt.rivalry;
    const auto is_rival_hold = [&](const Belief& hold) {
      return holder_of(hold) != client && hold.from <= to && hold.to > from &&
             (rivalry.locks.empty() || rivalry.locks.contains(lock_family_of(hold.lock)));
    };
    if (rivalry.is_about_reported_hold && std::ranges::any_of(record_.beliefs, is_rival_hold))
      return true;
    if (rivalry.is_about_reported_hold && had_attempt_without_data(client, from, to)) return true;
    // A rival that works for its whole period without reaching the data was kept out.
    const bool had_time = rivalry.is_about_reported_hold || to - from >= rivalry.period;
    const bool needs_own_data = !had_time || (!rivalry.locks.empty() && !rivalry.data.empty());
    return std::ranges::any_of(requests_, [&](const Event* event) {
      const WorldTime end = finished_at(*event, log_);
      if (event->client == client || event->sent > to || end < from) return false;
      // A server that is still recovering refuses every client, whether it has kept the lock or
      // not.
      const bool was_served =
          event->sent >= from && !event->result.is_error() && (event->answered <= to || end >= to);
      if (rivalry.is_about_reported_hold && attempt.main.holds_client > 0s && !was_served)
        return false;
      const bool is_blocked = end >= to && has_rows(event->protocol) && may_change(*event);
      return is_blocked || uses_any_of(*event, needs_own_data ? rivalry.data : written_);
    });
  }

  /// A file call that waits or is refused may name no data, and neither does a bare connection or a
  /// peer's message.
  bool had_attempt_without_data(const std::string& client, WorldTime from, WorldTime to) const {
    const auto is_lock_call = [&](const PointVisit& visit) {
      if (visit.client == client || visit.kind != PointVisit::Kind::file_call || !visit.event ||
          visit.at < from || visit.at > to)
        return false;
      const Event& call = log_.events[*visit.event];
      return !call.locks.empty() || (call.result.is_error() && call.accesses.empty());
    };
    const auto asks_client = [&](const ObservedConnection& one) {
      return one.client != client && one.server == client && one.closed >= from && one.closed <= to;
    };
    const auto is_from_rival = [&](const SentDatagram& one) {
      return one.at >= from && one.at <= to && one.from != client &&
             std::ranges::count(record_.processes, one.from) > 0;
    };
    return std::ranges::any_of(log_.visits, is_lock_call) ||
           std::ranges::any_of(log_.connections, asks_client) ||
           (record_.datagrams && (std::ranges::any_of(record_.datagrams->sent, is_from_rival) ||
                                  std::ranges::any_of(record_.datagrams->streamed, is_from_rival)));
  }

  /// A file call becomes an event when it returns.
  bool is_in_file_call(const std::string& client, WorldTime at) const {
    const auto last = std::find_if(log_.visits.rbegin(), log_.visits.rend(), [&](const auto& one) {
      return one.client == client && one.at <= at;
    });
    return last != log_.visits.rend() && last->kind == PointVisit::Kind::file_call &&
           (!last->event || log_.events[*last->event].sent > at);
  }

  bool still_wants(const std::string& client, WorldTime at) const {
    const auto last = std::find_if(record_.history.rbegin(), record_.history.rend(), [&](auto& op) {
      return op.time <= at && op.process >= 0 &&
             record_.processes.at(static_cast<std::size_t>(op.process)) == client;
    });
    return last != record_.history.rend() && last->f == "acquire" && last->type == OpType::invoke;
  }

  /// Whether a rival would have been woken then. One that has given up or sleeps does not count.
  bool had_silent_waiter(const std::string& client, WorldTime at) const {
    // Peers that send datagrams show no attempts, and they must run in order to vote.
    if (record_.cluster.uses_datagrams && requests_.empty()) return true;
    const std::set<std::string> clients(record_.processes.begin(), record_.processes.end());
    return std::ranges::any_of(clients, [&](const std::string& one) {
      return one != client &&
             (waits_.is_blocked(one, at) || is_in_file_call(one, at) || still_wants(one, at));
    });
  }

  const Outcome& outcome_;
  const Record& record_;
  const EventLog& log_;
  const Waits waits_;
  std::vector<const Event*> requests_;
  std::set<std::string> written_;
};

}  // namespace

std::vector<bool> preconditions_met(const Trial& trial, const TrialRun& run) {
  std::vector<bool> met(trial.attempts.size());
  if (met.empty() || !run.outcome.record.events) return met;
  const PreconditionCheck check(run.outcome);
  const std::vector<Fault>& faults = run.outcome.scenario.faults;
  const std::size_t given = trial.scenario.faults.size();
  for (std::size_t i = 0; i < met.size(); ++i) {
    const Attempt& attempt = trial.attempts[i];
    const std::string& point = attempt.main.fault.when.step;
    std::vector<const FaultSpan*> spans;
    for (const FaultSpan& span : run.outcome.record.faults) {
      const bool is_own = span.fault >= given && run.attempts_of_faults.at(span.fault - given) == i;
      if (is_own && (point.empty() || faults[span.fault].when.step == point))
        spans.push_back(&span);
    }
    met[i] = run.was_made[i] && !spans.empty() && check.is_met(attempt, spans);
  }
  return met;
}

bool have_both_versions_worked(const Record& record) {
  const auto is_previous = [&](const std::string& node, WorldTime at) {
    return std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
      return fault.kind == FaultKindId::upgrade && fault.targets.front() == node &&
             fault.from <= at && at < fault.to;
    });
  };
  std::set<bool> versions;
  const auto note = [&](const std::string& node, WorldTime at) {
    if (std::ranges::any_of(record.processes, [&](const std::string& other) {
          return is_previous(other, at) != is_previous(node, at);
        }))
      versions.insert(is_previous(node, at));
  };
  for (const Belief& hold : record.beliefs)
    note(record.processes.at(static_cast<std::size_t>(hold.process)), hold.from);
  if (!record.events) return versions.size() == 2;
  for (const Event& event : record.events->events) {
    if (record.events->is_from_application(event) && event.protocol != Protocol::output &&
        !is_preamble(event) && !data_of(event).empty())
      note(event.client, event.sent);
  }
  return versions.size() == 2;
}

bool had_rival_attempt(const Record& record) {
  if (!record.events || !reports_holds(record)) return false;
  const Waits waits(*record.events, learn_lock_uses(record, *record.events));
  const std::set<std::string> clients(record.processes.begin(), record.processes.end());
  if (record.cluster.uses_datagrams) return clients.size() > 1;
  return std::ranges::any_of(record.beliefs, [&](const Belief& hold) {
    return std::ranges::any_of(clients, [&](const std::string& client) {
      return client != record.processes.at(static_cast<std::size_t>(hold.process)) &&
             !waits.attempts(client, hold.lock, {}, record.ended_at).empty();
    });
  });
}

bool has_reached_limit(const Record& record, std::string_view family) {
  if (!record.events || !reports_holds(record) ||
      std::ranges::none_of(record.beliefs, allows_several_holders))
    return true;
  auto holds = record.beliefs | std::views::filter([family](const Belief& hold) {
                 return family.empty() || lock_family_of(hold.lock) == family;
               });
  const bool has_semaphore =
      std::ranges::any_of(holds, [](const Belief& hold) { return hold.permits > 0; });
  const std::set<std::string> nodes(record.processes.begin(), record.processes.end());
  const bool has_threads = has_several_threads(record);
  return std::ranges::any_of(holds, [&](const Belief& hold) {
    if (!family.empty() && hold.permits == 1) return !hold.shared;
    if (!has_semaphore) return !hold.shared;
    const bool has_more_clients = std::ssize(nodes) > hold.permits || has_threads;
    return hold.permits > 0 && has_more_clients && hold.from <= record.healed_at &&
           permits_in_use(hold, record) + 1 >= hold.permits;
  });
}

bool was_met_by_call(const FaultSpan& fault, const Record& record) {
  if (!record.events) return true;
  const EventLog& log = *record.events;
  if (fault.kind == FaultKindId::disk_error)
    return log.failed_disk_calls.lower_bound(fault.from) !=
           log.failed_disk_calls.upper_bound(fault.to);
  if (fault.kind == FaultKindId::redis_error) {
    return std::ranges::any_of(log.events, [&](const Event& event) {
      return event.result.is_error() && event.replied >= fault.from && event.sent <= fault.to;
    });
  }
  // These end when a call meets them, or else with all other faults.
  return !fails_a_call(fault.kind) || fault.to < record.healed_at;
}

}  // namespace lockstep::assess
