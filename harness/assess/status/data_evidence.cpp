#include "harness/assess/status/data_evidence.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "checker/usage/unread_event.hpp"
#include "core/datagram_log.hpp"
#include "core/row_stores.hpp"
#include "core/sqlite_event.hpp"
#include "core/without_ids.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/assess/status/indistinct_requests.hpp"
#include "harness/assess/status/preconditions.hpp"

namespace lockstep::assess {
namespace {

/// What all invariants read together, without IDs.
InvariantEvidence all_checks_in(const EventLog& log) {
  InvariantEvidence all;
  for (const InvariantEvidence& one : log.invariants) {
    for (const std::string& object : one.objects) all.objects.insert(without_ids(object));
    all.reads_other_data |= one.reads_other_data;
    all.saw_change |= one.saw_change;
  }
  return all;
}

bool changes_checked_data(const Event& event, const InvariantEvidence& checks) {
  if (event.protocol == Protocol::unknown || !event.is_observed || !event.is_understood)
    return true;
  const auto is_checked = [&](const std::string& object) {
    return checks.reads_other_data || checks.objects.contains(without_ids(object));
  };
  if (is_over_http(event.protocol)) return is_checked(event.server);
  if (has_rows(event.protocol) && !event.committed_by) return false;
  return std::ranges::any_of(event.accesses, [&](const DataAccess& access) {
    return access.writes() && access.has_effect && is_checked(access.object);
  });
}

void note_unreadable(const Event& event, const Record& record, TestEvidence& evidence) {
  if (is_sqlite(event) && event.action == Event::Action::write) {
    evidence.unreadable.insert(record.events->invariants.empty()
                                   ? "the data in SQLite, which only an invariant checks"
                                   : "failures of single SQLite statements");
  }
  const std::string unread = unread_part_of(event);
  // Of some commands, only the keys are known.
  const bool has_unknown_effect =
      !event.is_observed && event.script.empty() && event.result.is_ok();
  if (unread.empty() && !has_unknown_effect) return;
  if (!unread.empty() && evidence.unreadable.size() < most_unread_parts)
    evidence.unreadable.insert(unread);
  const auto names_lock = [&](const ObservedGrant& grant) {
    return std::ranges::count(event.parameters, grant.key, &Datum::bytes) > 0;
  };
  if (event.protocol == Protocol::redis && !reports_holds(record) &&
      std::ranges::any_of(record.events->grants, names_lock))
    evidence.unreadable_lock_command = event.name;
}

/// A program may store a time as seconds, or as a fraction of them, in any text.
bool has_current_time(const Field& field, const Event& event) {
  const std::string seconds = std::to_string(event.clock.time_since_epoch() / 1s);
  return field.time || field.value.bytes.find(seconds.substr(0, 5)) != std::string::npos;
}

bool is_rejected_write(const Event& event) {
  if (!event.locks.empty() && event.action != Event::Action::commit) return false;
  if (event.protocol == Protocol::http)
    return event.result.code == "409" || event.result.code == "412";
  if (is_coordination(event.protocol) && event.result.is_error())
    return event.result.code == "BadVersion";
  // These are the violations of a constraint, and the failure to serialize.
  const std::string& code = event.result.code;
  if (event.protocol == Protocol::mongodb && event.result.is_error())
    return code == "11000" || code == "112";
  if (event.result.is_error()) return code.starts_with("23") || code == "40001" || code == "1062";
  return event.result.status != EventResult::Status::pending &&
         std::ranges::any_of(event.accesses, [](const DataAccess& access) {
           return access.writes() && !access.has_effect && access.kind != DataAccess::Kind::take &&
                  access.kind != DataAccess::Kind::remove;
         });
}

std::vector<const Event*> requests_in(const Belief& hold, const Record& record) {
  const EventLog& log = *record.events;
  const std::string& holder = record.processes.at(static_cast<std::size_t>(hold.process));
  const ObservedGrant* const grant = grant_of(hold, record);
  const std::optional<std::size_t> unit =
      grant == nullptr ? std::nullopt : log.events[grant->hold.acquire].unit;
  std::vector<const Event*> requests;
  for (auto event = std::ranges::lower_bound(log.events, hold.from, {}, &Event::sent);
       event != log.events.end() && event->sent < hold.to; ++event) {
    const bool is_of_other_request =
        unit && event->unit && event->unit != unit && !log.events[*unit].takes_job;
    if (event->client == holder && !is_of_other_request) requests.push_back(&*event);
  }
  return requests;
}

std::map<std::string, MessageFaults> faults_by_kind_of_message(const Record& record) {
  std::map<std::string, MessageFaults> faults;
  if (!record.datagrams) return faults;
  for (const SentDatagram& one : record.datagrams->sent) {
    if (one.from != one.to)
      faults[one.kind].add({one.is_lost(), one.transit_of_copy.has_value(), one.is_late});
  }
  for (const SentDatagram& one : record.datagrams->streamed)
    faults[one.kind].add(
        {.was_lost = one.is_lost(), .was_delayed = one.is_late, .is_streamed = true});
  return faults;
}

}  // namespace

void TestEvidence::add(const TestEvidence& other) {
  if (loads.empty()) loads = other.loads;
  for (std::size_t i = 0; i < std::min(loads.size(), other.loads.size()); ++i)
    loads[i].has_succeeded |= other.loads[i].has_succeeded;
  passed_invariants.insert(other.passed_invariants.begin(), other.passed_invariants.end());
  unreadable.insert(other.unreadable.begin(), other.unreadable.end());
  if (checked_data.empty()) checked_data = other.checked_data;
  if (unreadable_lock_command.empty()) unreadable_lock_command = other.unreadable_lock_command;
  has_changed_checked_data |= other.has_changed_checked_data;
  has_invariants |= other.has_invariants;
  has_visible_store |= other.has_visible_store;
  protocols.insert(other.protocols.begin(), other.protocols.end());
  has_linked_servers |= other.has_linked_servers;
  for (const auto& [kind, faults] : other.messages) messages[kind].add(faults);
}

void MessageFaults::add(const MessageFaults& other) {
  was_lost |= other.was_lost;
  was_duplicated |= other.was_duplicated;
  was_delayed |= other.was_delayed;
  is_streamed |= other.is_streamed;
}

TestEvidence evidence_of(const Record& record) {
  if (!record.events) return {.messages = faults_by_kind_of_message(record)};
  const EventLog& log = *record.events;
  const InvariantEvidence checks = all_checks_in(log);
  TestEvidence evidence{.loads = log.loads,
                        .checked_data = checks.objects,
                        .has_changed_checked_data = checks.saw_change,
                        .has_invariants = !log.invariants.empty(),
                        .messages = faults_by_kind_of_message(record)};
  for (std::size_t i = 0; i < log.invariants.size(); ++i) {
    if (log.invariants[i].has_passed)
      evidence.passed_invariants.insert(record.application.invariants.at(i).name);
  }
  evidence.unreadable = indistinct_requests(record);
  // What a program writes while it starts is only the initial state.
  const std::vector<LoadRequest>& requests = record.application.requests;
  const WorldTime begin = requests.empty() ? WorldTime{} : requests.front().sent;
  bool has_requests = false;
  for (const Event& event : log.events) {
    if (!log.is_from_application(event)) continue;
    note_unreadable(event, record, evidence);
    evidence.protocols.insert(event.protocol);
    has_requests = true;
    if (!evidence.has_changed_checked_data && event.sent >= begin)
      evidence.has_changed_checked_data = changes_checked_data(event, checks);
  }
  evidence.has_linked_servers =
      std::ranges::any_of(log.connections, [](const ObservedConnection& one) {
        return one.origin == ObservedConnection::Origin::server && one.client != one.server;
      });
  const auto is_beyond_answer = [](const PointVisit& visit) {
    return visit.kind != PointVisit::Kind::answer;
  };
  evidence.has_visible_store = has_requests || std::ranges::any_of(log.visits, is_beyond_answer);
  const bool uses_files =
      std::ranges::count(log.visits, PointVisit::Kind::file_call, &PointVisit::kind) > 0;
  evidence.has_changed_checked_data |=
      checks.reads_other_data && (uses_files || !record.cluster.groups.empty());
  return evidence;
}

bool has_competition_for_data(const Record& record) {
  if (!record.events) return false;
  const EventLog& log = *record.events;
  if (std::ranges::any_of(log.loads, &LoadEvidence::has_overlapped)) return true;
  std::map<std::string, std::set<std::string>> users;
  std::set<std::string> written;
  const WorldTime begin =
      record.application.requests.empty() ? WorldTime{} : record.application.requests.front().sent;
  for (const Event& event : log.events) {
    if (!log.is_from_application(event) || event.sent < begin) continue;
    // The requests of one load came one after the other, whichever replica served them.
    const bool serves_load = event.unit && !log.is_from_application(log.events[*event.unit]);
    const std::string user = serves_load
                                 ? (log.loads.size() > 1 ? log.events[*event.unit].shape : "")
                                 : fmt::format("{} {}", event.client, event.sender.thread);
    for (const std::string& object : data_of(event)) {
      users[object].insert(user);
      if (may_change(event)) written.insert(object);
      if (users[object].size() > 1 && written.contains(object)) return true;
    }
  }
  return false;
}

bool has_competition_for_jobs(const Record& record) {
  if (!record.events) return false;
  std::map<std::string, std::string> takers;  // the first one of each queue
  return std::ranges::any_of(record.events->events, [&](const Event& event) {
    return event.takes_job && std::ranges::any_of(event.accesses, [&](const DataAccess& queue) {
             return takers.try_emplace(queue.object, event.client).first->second != event.client;
           });
  });
}

Protection protection_of(const Record& record, const Breach& overlap) {
  const auto is_rejected = [](const ResourceEvent& one) { return !one.access.accepted; };
  Protection protection{.rejected_a_write = std::ranges::any_of(record.resource, is_rejected)};
  if (!record.events || record.events->invariants.empty() || !overlap.first) return protection;
  const InvariantEvidence checks = all_checks_in(*record.events);
  const std::string lock = without_ids(record.beliefs.at(*overlap.first).lock);
  for (std::size_t i = 0; i < record.beliefs.size(); ++i) {
    if (without_ids(record.beliefs[i].lock) != lock) continue;
    std::set<std::string> read;
    for (const Event* event : requests_in(record.beliefs[i], record)) {
      const bool is_checked = changes_checked_data(*event, checks);
      protection.checks_a_write |= is_checked;
      protection.rejected_a_write |=
          (i == overlap.first || i == overlap.second) && is_rejected_write(*event);
      for (const DataAccess& access : event->accesses) {
        if (!access.writes()) read.insert(access.object);
        protection.misses_an_update |= !is_checked && access.has_effect &&
                                       access.kind == DataAccess::Kind::overwrite &&
                                       read.contains(access.object);
      }
    }
  }
  return protection;
}

bool has_stopped_working(const Record& record) {
  const ApplicationLog& application = record.application;
  const auto lacking =
      std::ranges::find(application.invariants, true, &InvariantResult::lacks_items);
  if (lacking == application.invariants.end() || !record.events) return false;
  const EventLog& log = *record.events;
  InvariantEvidence checks =
      log.invariants.at(static_cast<std::size_t>(lacking - application.invariants.begin()));
  for (const std::string& object : std::exchange(checks.objects, {}))
    checks.objects.insert(without_ids(object));
  const auto last_change =
      std::find_if(log.events.rbegin(), log.events.rend(), [&](const Event& event) {
        return log.is_from_application(event) && changes_checked_data(event, checks);
      });
  if (last_change == log.events.rend()) return false;  // The invariant may read a view.
  WorldTime since = last_change->sent;
  for (const FaultSpan& fault : record.faults) since = std::max(since, fault.to);
  std::map<std::string, bool> is_late;  // for the last success of each kind of request
  for (const LoadRequest& request : application.requests) {
    if (request.result == RequestResult::succeeded)
      is_late[without_ids(request.text)] = request.sent > since;
  }
  return !is_late.empty() &&
         std::ranges::all_of(is_late, [](const auto& one) { return one.second; });
}

bool may_have_hidden_lease(const EventLog& log) {
  return std::ranges::any_of(log.events, [&](const Event& event) {
    if (!log.is_from_application(event) || event.protocol == Protocol::output) return false;
    const auto is_timed = [&](const DataAccess& access) {
      // A null value is one that the server computes.
      const auto is_time = [&](const Field& field) {
        return has_current_time(field, event) || (field.value.is_null() && !field.is_relative);
      };
      return access.ttl > 0s || access.earlier_than || access.has_other_condition ||
             std::ranges::any_of(access.values, is_time);
    };
    // A rival may wait for a version to stay the same, which no request shows.
    if (is_http_store(event.protocol)) return true;
    return !is_data_store(event.protocol) || event.takes_job || !event.script.empty() ||
           !event.is_understood || std::ranges::any_of(event.accesses, is_timed);
  });
}

}  // namespace lockstep::assess
