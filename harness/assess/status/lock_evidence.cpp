#include "harness/assess/status/lock_evidence.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <ranges>

#include "checker/usage/abandoned_keys.hpp"
#include "checker/usage/waits.hpp"
#include "core/fault_kinds.hpp"
#include "core/order.hpp"
#include "core/scenario.hpp"
#include "core/without_ids.hpp"
#include "harness/assess/status/data_evidence.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/assess/status/preconditions.hpp"

namespace lockstep::assess {
namespace {

constexpr std::size_t most_locks_without_job_names = 4;

bool restarts_a_program(const FaultSpan& fault) {
  return ends_process(fault.kind);
}

struct SeenHold {
  std::string family;
  std::string lock;
  std::string client;
  WorldTime from{};
  const Belief* reported = nullptr;
  const ObservedGrant* grant = nullptr;
};

/// Finds the locks that several clients ask for, or several threads in turns. A new thread alone is
/// no rival, because a restart makes one too.
class LockUsers {
 public:
  void add(const std::string& lock, const std::string& client, const std::string& thread = {}) {
    Users& users = by_lock_.try_emplace(lock, Users{client, thread}).first->second;
    const bool has_returned = !users.threads.insert(thread).second && thread != users.latest_thread;
    users.are_rivals |= client != users.first_client || has_returned;
    users.latest_thread = thread;
  }
  void add_refusal(const std::string& lock) { by_lock_.at(lock).are_rivals = true; }
  bool is_shared(const std::string& lock) const {
    const auto users = by_lock_.find(lock);
    return users != by_lock_.end() && users->second.are_rivals;
  }

 private:
  struct Users {
    std::string first_client;
    std::string latest_thread;
    std::set<std::string> threads{};
    bool are_rivals = false;
  };
  std::map<std::string, Users> by_lock_;
};

class LockSurvey {
 public:
  LockSurvey(const Outcome& outcome, bool has_failed)
      : outcome_(outcome), record_(outcome.record), log_(*record_.events), has_failed_(has_failed) {
    reports_holds(record_) ? find_reported_holds() : find_inferred_holds();
  }

  SeenLocks result() && {
    if (holds_.empty()) return {};
    for (const SeenHold& hold : holds_) describe(hold);
    find_rivals_of_locks();
    find_shared_work();
    find_periods();
    if (reports_holds(record_)) {
      learn_from_attempts();
      find_sightings();
    }
    for (auto& [family, lock] : seen_.by_family)
      lock.reached_limit = has_reached_limit(record_, family);
    return std::move(seen_);
  }

 private:
  const std::string& client_of(std::int64_t process) const {
    return record_.processes.at(static_cast<std::size_t>(process));
  }
  LockEvidence& lock_of(const SeenHold& hold) { return seen_.by_family[hold.family]; }

  void find_reported_holds() {
    std::map<std::string, std::vector<const ObservedGrant*>> grants;  // by client
    for (const ObservedGrant& grant : log_.grants) {
      if (grant.origin != HoldOrigin::guessed_key)
        grants[log_.events[grant.hold.acquire].client].push_back(&grant);
    }
    for (const Belief& hold : record_.beliefs) {
      const std::vector<const ObservedGrant*>& own = grants[client_of(hold.process)];
      const auto next = std::ranges::upper_bound(own, hold.from, {}, &ObservedGrant::from);
      const bool has_grant = next != own.begin() && (*std::prev(next))->to >= hold.from;
      holds_.push_back({lock_family_of(hold.lock), hold.lock, client_of(hold.process), hold.from,
                        &hold, has_grant ? *std::prev(next) : nullptr});
    }
  }

  void find_inferred_holds() {
    for (const ObservedGrant* grant : guarding_grants(record_)) {
      holds_.push_back({lock_family_of(grant->lock), grant->lock,
                        log_.events[grant->hold.acquire].client, grant->from, nullptr, grant});
    }
  }

  /// A marker is released too if a fault makes its work fail, which a crash does not.
  bool shows_usual_releases() const {
    return std::ranges::all_of(record_.faults,
                               [](const FaultSpan& one) { return one.kind == FaultKindId::crash; });
  }

  void describe(const SeenHold& hold) {
    LockEvidence& lock = lock_of(hold);
    lock.is_reported = hold.reported != nullptr;
    lock.rival_locks.insert(hold.family);
    if (hold.grant == nullptr) return;
    if (lock.method.empty())
      lock.method = fmt::format("{} {}", hold.grant->method, hold.grant->hold.lease / 1s);
    if (lock.is_reported && hold.grant->hold.release && shows_usual_releases())
      lock.keys.insert(lock_family_of(hold.grant->key));
  }

  /// A restart may repeat the names of threads, and leave grants that belong to no later hold.
  void find_rivals_of_locks() {
    const bool has_restart = std::ranges::any_of(record_.faults, restarts_a_program);
    LockUsers of_names;
    LockUsers of_holders;
    LockUsers of_keys;
    for (const Op& op : record_.history) {
      // After the faults, Lockstep itself adds the waits that it only suspects.
      if (op.time >= record_.healed_at) break;
      if (op.process >= 0 && op.f == "acquire") of_names.add(op.key, client_of(op.process));
    }
    for (const Belief& hold : record_.beliefs)
      of_holders.add(hold.lock, client_of(hold.process), has_restart ? "" : hold.holder);
    for (const Event& event : log_.events) {
      for (const LockOperation& one : event.locks) {
        if (one.kind != LockOperation::Kind::acquire || !log_.is_from_application(event)) continue;
        of_keys.add(one.lock, event.client, has_restart ? "" : std::to_string(event.sender.thread));
        // After a fault, a client may be refused because of its own earlier grant.
        if (!one.succeeded && event.result.is_ok() && record_.faults.empty())
          of_keys.add_refusal(one.lock);
      }
    }
    // Peers that send datagrams show no attempts.
    const bool has_peers = record_.cluster.uses_datagrams && outcome_.scenario.clients > 1;
    for (const SeenHold& hold : holds_) {
      const bool knows_key = hold.grant != nullptr &&
                             (!has_restart || hold.reported == nullptr || hold.grant->hold.release);
      lock_of(hold).is_shared |= has_peers || of_names.is_shared(hold.lock) ||
                                 of_holders.is_shared(hold.lock) ||
                                 (knows_key && of_keys.is_shared(hold.grant->key));
    }
  }

  /// The rivals of a job's lock compete in the queue, and those of a request's lock for its data.
  void find_shared_work() {
    std::set<std::string> takers;
    std::set<std::string> servers;
    for (const Event& event : log_.events) {
      if (event.takes_job) takers.insert(event.client);
      if (!log_.is_from_application(event)) servers.insert(event.server);
    }
    const bool has_queue = has_competition_for_jobs(record_);
    const bool has_shared_data = has_competition_for_data(record_);
    for (const SeenHold& hold : holds_) {
      LockEvidence& lock = lock_of(hold);
      lock.is_shared |= has_shared_data && servers.contains(hold.client);
      lock.is_handed_out |=
          (has_queue && takers.contains(hold.client)) ||
          (has_shared_data && !log_.invariants.empty() && hold.family != hold.lock);
    }
  }

  /// A restart repeats what a program does only once, so the holds after one do not count.
  void find_periods() {
    const auto restart = std::ranges::find_if(record_.faults, restarts_a_program);
    std::map<std::pair<std::string, std::string>, const SeenHold*> latest;  // by family and client
    std::set<std::string> with_several_names;
    for (const SeenHold& hold : holds_) {
      if (restart != record_.faults.end() && hold.from >= restart->from) break;
      const SeenHold* const before = std::exchange(latest[{hold.family, hold.client}], &hold);
      if (before == nullptr) continue;
      lock_of(hold).period = std::max(lock_of(hold).period, hold.from - before->from);
      if (before->lock != hold.lock) with_several_names.insert(hold.family);
    }
    for (auto& [family, lock] : seen_.by_family) {
      lock.is_private =
          record_.faults.empty() && lock.period > 0s && !with_several_names.contains(family);
    }
  }

  /// Null if no single request is known to be the one that every rival sends.
  const Event* acquisition_of(const SeenHold& hold) const {
    if (hold.grant == nullptr) return nullptr;
    const Event& request = log_.events[hold.grant->hold.acquire];
    return is_coordination(request.protocol) ? nullptr : &request;
  }

  /// The learned attempts may include requests for the lock that a client usually holds before.
  bool has_asked_for(const SeenHold& hold, const std::string& client, const Waits& waits) const {
    if (!record_.faults.empty()) return false;  // A fault may hide the grant.
    const Event* const acquisition = acquisition_of(hold);
    return std::ranges::any_of(
        waits.attempts(client, hold.lock, {}, record_.ended_at), [&](const Event* attempt) {
          return acquisition == nullptr || data_of(*attempt) == data_of(*acquisition);
        });
  }

  void learn_from_attempts() {
    const Waits waits(log_, learn_lock_uses(record_, log_));
    const std::set<std::string> clients(record_.processes.begin(), record_.processes.end());
    std::map<std::string, std::vector<const SeenHold*>> open;  // by client
    for (const SeenHold& hold : holds_) {
      LockEvidence& lock = lock_of(hold);
      lock.is_shared = lock.is_shared || std::ranges::any_of(clients, [&](const std::string& one) {
                         return one != hold.client && has_asked_for(hold, one, waits);
                       });
      std::vector<const SeenHold*>& own = open[hold.client];
      std::erase_if(own, [&](const SeenHold* one) { return one->reported->to <= hold.from; });
      own.push_back(&hold);
      for (const SeenHold* one : own) {
        lock.rival_locks.insert(one->family);
        const auto use = waits.uses().find(one->lock);
        if (const Event* const acquisition = acquisition_of(*one)) {
          lock.rival_data.merge(data_of(*acquisition));
        } else if (use != waits.uses().end()) {
          lock.rival_data.insert(use->second.data.begin(), use->second.data.end());
        }
      }
    }
  }

  /// The first hold finds no rival yet, so the second one is better.
  void find_sightings() {
    if (is_directed(outcome_.scenario)) return;
    std::map<std::string, std::vector<const SeenHold*>> first_holds;
    for (const SeenHold& hold : holds_) {
      std::vector<const SeenHold*>& own = first_holds[hold.family];
      if (own.empty() || (own.size() == 1 && hold.from <= record_.healed_at)) own.push_back(&hold);
    }
    for (const auto& [family, holds] : first_holds) {
      const SeenHold& hold = *holds.back();
      const auto visit = std::ranges::find_if(log_.visits, [&](const PointVisit& one) {
        return one.kind == PointVisit::Kind::hold && one.client == hold.client;
      });
      if (visit == log_.visits.end()) continue;
      lock_of(hold).sighting = std::make_shared<LockSighting>(
          LockSighting{scenario_until(hold.from), visit->point, hold.from, has_failed_});
    }
  }

  Scenario scenario_until(WorldTime time) const {
    Scenario scenario = outcome_.scenario;
    std::size_t needed = 0;
    for (const FaultSpan& fault : record_.faults) {
      if (fault.from < time) needed = std::max(needed, fault.fault + 1);
    }
    scenario.faults.resize(needed);
    return scenario;
  }

  const Outcome& outcome_;
  const Record& record_;
  const EventLog& log_;
  const bool has_failed_;
  std::vector<SeenHold> holds_;
  SeenLocks seen_;
};

/// Only a run that has waited for a takeover shows that none comes.
std::set<std::string> keys_abandoned_in(const Outcome& outcome) {
  const Record& record = outcome.record;
  std::set<std::string> keys;
  if (record.ended_at - record.healed_at < longest_time_between_refusals ||
      outcome.scenario.programs.turns == LockTurns::once)
    return keys;
  for (const LockOperation* key : abandoned_keys(record, *record.events, record.ended_at))
    keys.insert(key->lock);
  return keys;
}

bool is_hexadecimal_id(std::string_view word, bool follows_id) {
  constexpr std::size_t shortest_id = 8;
  constexpr std::size_t part_of_uuid = 4;
  return (word.size() >= shortest_id || (follows_id && word.size() == part_of_uuid)) &&
         std::ranges::all_of(word, [](unsigned char c) { return std::isxdigit(c) != 0; });
}

std::string_view first_word_of(std::string_view name) {
  return {name.begin(),
          std::ranges::find_if(name, [](unsigned char c) { return std::isalnum(c) == 0; })};
}

}  // namespace

std::string lock_family_of(std::string_view lock) {
  const std::string plain = without_ids(lock);
  std::string family;
  for (std::string_view rest = plain; !rest.empty();) {
    const std::string_view word = first_word_of(rest);
    const std::string_view part = word.empty() ? rest.substr(0, 1) : word;
    family += is_hexadecimal_id(word, family.ends_with("?-")) ? "?" : part;
    rest.remove_prefix(part.size());
  }
  return family;
}

void LockEvidence::add(const LockEvidence& other) {
  is_reported |= other.is_reported;
  if (method.empty()) method = other.method;
  is_shared |= other.is_shared;
  is_handed_out |= other.is_handed_out;
  is_private |= other.is_private;
  reached_limit |= other.reached_limit;
  had_bug |= other.had_bug;
  has_trials |= other.has_trials;
  // Faults only make a period longer.
  if (period == 0s || (other.period > 0s && other.period < period)) period = other.period;
  keys.insert(other.keys.begin(), other.keys.end());
  rival_locks.insert(other.rival_locks.begin(), other.rival_locks.end());
  rival_data.insert(other.rival_data.begin(), other.rival_data.end());
  const auto rank = [](const LockSighting& one) {
    return std::pair(one.is_of_failed_run, one.scenario.faults.size());
  };
  if (other.sighting && (!sighting || rank(*other.sighting) < rank(*sighting)))
    sighting = other.sighting;
}

void SeenLocks::add(const SeenLocks& other) {
  for (const auto& [family, lock] : other.by_family) by_family[family].add(lock);
  abandoned_keys.insert(other.abandoned_keys.begin(), other.abandoned_keys.end());
}

std::map<std::string, LockEvidence> SeenLocks::distinct() const {
  std::map<std::pair<std::string_view, std::string>, std::vector<std::string>> taken_once;
  for (const auto& [family, lock] : by_family) {
    const std::string_view word = first_word_of(family);
    if (lock.period == 0s) taken_once[{word == family ? "" : word, lock.method}].push_back(family);
  }
  std::map<std::string, LockEvidence> locks = by_family;
  for (const std::vector<std::string>& jobs : std::views::values(taken_once)) {
    if (jobs.size() <= most_locks_without_job_names) continue;
    LockEvidence& first = locks.at(jobs.front());
    const std::shared_ptr<const LockSighting> own = first.sighting;
    for (const std::string& job : jobs | std::views::drop(1))
      first.add(locks.extract(job).mapped());
    first.sighting = own;
  }
  return locks;
}

SeenLocks locks_in(const Outcome& outcome, bool has_failed) {
  if (!outcome.record.events) return {};
  SeenLocks seen = LockSurvey(outcome, has_failed).result();
  seen.abandoned_keys = keys_abandoned_in(outcome);
  return seen;
}

}  // namespace lockstep::assess
