#include "checker/usage/lock_use.hpp"

#include <algorithm>
#include <cctype>
#include <ranges>
#include <span>

#include "checker/usage/lock_operations.hpp"
#include "core/digest.hpp"
#include "core/row_stores.hpp"
#include "core/without_ids.hpp"

namespace lockstep {
namespace {

/// A program with a lock for each job has no end of locks. Beyond these numbers, only the holds
/// that a client did not release are learned, because those can leave their lock stuck.
constexpr std::size_t most_learned_locks = 64;
constexpr std::size_t most_learned_holds = 512;

/// A program sends its release within this time of its `releases` line.
constexpr Duration longest_delay_of_release = 200ms;

/// What a client sent between its previous report and a hold.
struct LeadUp {
  Requests requests;
  bool is_first = false;  // Later ones may begin with the cleanup of the hold before.
  /// The requests that are known to take the lock, however rare they are. The client undid them
  /// when the hold ended, or they name the lock.
  Requests takers{};
};

AttemptRequest by_shape(const Event& event) {
  return {event.shape};
}

using Subject = std::vector<std::string>;

/// The lock, key, file or rows that the request is about.
Subject subject_of_request(const Event& event) {
  if (!event.locks.empty()) return {event.locks.front().lock};
  if (event.accesses.empty()) return {""};
  Subject subject{event.accesses.front().object};
  for (const Field& field : event.accesses.front().where) subject.push_back(field.value.bytes);
  return subject;
}

/// Tells the requests for two locks apart if they have one shape.
AttemptRequest by_subject(const Event& event) {
  return {event.shape, subject_of_request(event)};
}

AttemptRequest hashed(const AttemptRequest& request) {
  std::string text = request.shape;
  for (const std::string& part : request.subject) text += '\n' + part;
  Digest digest;
  digest.fold(std::string_view(text));
  return {.hash = static_cast<std::uint32_t>(digest.value())};
}

/// The locks that have this attempt.
std::vector<const std::string*> locks_with(const AttemptRequest& request, const LockUses& uses) {
  std::vector<const std::string*> locks;
  const AttemptRequest hash = hashed(request);
  for (const auto& [lock, use] : uses) {
    if (use.attempts.contains(request) || use.attempts.contains(hash)) locks.push_back(&lock);
  }
  return locks;
}

bool has_operation(const Event& event, LockOperation::Kind kind) {
  return std::ranges::count(event.locks, kind, &LockOperation::kind) > 0;
}

bool was_refused(const Event& request) {
  return has_operation(request, LockOperation::Kind::acquire) &&
         std::ranges::none_of(request.locks, &LockOperation::succeeded);
}

bool only_releases(const Event& event) {
  using Kind = LockOperation::Kind;
  if (has_operation(event, Kind::acquire)) return false;
  return has_operation(event, Kind::release) || has_operation(event, Kind::remove) ||
         (!has_rows(event.protocol) && event.accesses.size() == 1 &&
          event.accesses.front().kind == DataAccess::Kind::remove);
}

/// Whether the request removes its subject, or overwrites certain rows without renewing a lease.
bool may_undo(const Event& event) {
  const auto changes_rows = [](const DataAccess& one) {
    return one.writes() && !one.where.empty();
  };
  return only_releases(event) || (has_rows(event.protocol) && event.locks.empty() &&
                                  std::ranges::any_of(event.accesses, changes_rows));
}

std::set<std::string> ids_in_name(std::string name) {
  std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0; }, ' ');
  std::set<std::string> ids;
  for (const auto part : std::views::split(name, ' ')) {
    const std::string word(part.begin(), part.end());
    if (without_ids(word) != word) ids.insert(word);
  }
  return ids;
}

/// Whether the request acquires a key that has the lock's name, or all of its IDs.
bool acquires_by_name(const Event& request, const std::string& lock) {
  if (!has_operation(request, LockOperation::Kind::acquire)) return false;
  const std::string& key = request.locks.front().lock;
  const std::set<std::string> ids = ids_in_name(lock);
  return key == lock || (!ids.empty() && std::ranges::includes(ids_in_name(key), ids));
}

/// `own` are all requests of the hold's client.
Requests takers_of(const Belief& hold, const Requests& lead_up, const Requests& own) {
  std::map<Subject, std::string_view> undone;  // the shape that undoes each subject
  if (hold.to != never && hold.end == BeliefEnd::released) {
    const WorldTime from = std::max(hold.from, hold.to - longest_delay_of_release);
    for (auto later = std::ranges::lower_bound(own, from, {}, &Event::sent);
         later != own.end() && (*later)->sent <= hold.to + longest_delay_of_release; ++later) {
      if (may_undo(**later)) undone.try_emplace(subject_of_request(**later), (*later)->shape);
    }
  }
  Requests takers;
  std::set<Subject> changed;
  for (const Event* request : std::views::reverse(lead_up)) {
    const Subject subject = subject_of_request(*request);
    const bool takes_lock = has_operation(*request, LockOperation::Kind::acquire);
    // A key's expiry may be set between the request that takes it and the hold.
    const bool sets_expiry = !takes_lock && has_operation(*request, LockOperation::Kind::renew);
    if (!may_change(*request) || sets_expiry || !changed.insert(subject).second) continue;
    const auto undo = undone.find(subject);
    const bool is_undone = undo != undone.end() && undo->second != request->shape;
    if (!was_refused(*request) && (is_undone || acquires_by_name(*request, hold.lock)))
      takers.push_back(request);
  }
  return takers;
}

std::map<std::string, std::vector<LeadUp>> lead_ups_by_lock(const Record& record,
                                                            const EventLog& log) {
  std::map<std::string, Requests> sent;  // by client
  for (const Event& event : log.events) {
    if (may_be_attempt(event, log)) sent[event.client].push_back(&event);
  }
  std::map<std::string, std::vector<LeadUp>> lead_ups;
  std::map<std::string, std::set<WorldTime>> reports;  // by client
  for (std::size_t count = 0; const Belief& hold : record.beliefs) {
    const std::string& client = record.processes.at(static_cast<std::size_t>(hold.process));
    std::set<WorldTime>& earlier = reports[client];
    const auto next = earlier.lower_bound(hold.from);
    const WorldTime since = next == earlier.begin() ? WorldTime{} : *std::prev(next);
    const bool is_first = earlier.empty();
    earlier.insert({hold.from, hold.to});
    const bool is_beyond_limit =
        ++count > most_learned_holds ||
        (lead_ups.size() >= most_learned_locks && !lead_ups.contains(hold.lock));
    if (is_beyond_limit && hold.end == BeliefEnd::released) continue;
    const Requests& own = sent[client];
    LeadUp& lead_up = lead_ups[hold.lock].emplace_back(
        LeadUp{{std::ranges::lower_bound(own, since, {}, &Event::sent),
                std::ranges::upper_bound(own, hold.from, {}, &Event::sent)},
               is_first});
    // The release of the lock before would make each of its holders look like a waiter for this
    // one.
    std::erase_if(lead_up.requests, [&](const Event* request) {
      return !is_first && request->sent <= since + longest_delay_of_release &&
             only_releases(*request);
    });
    lead_up.takers = takers_of(hold, lead_up.requests, own);
  }
  return lead_ups;
}

/// What any hold is known to have taken. Nothing shows that for a lock of an unknown kind, so what
/// most holds used beforehand counts too, if one of them changed or locked it.
std::set<std::string> data_of_lock(const std::vector<LeadUp>& lead_ups) {
  std::map<std::string, std::size_t> uses;
  std::set<std::string> changed;
  std::size_t visible = 0;
  for (const LeadUp& lead_up : lead_ups) {
    std::set<std::string> used;
    for (const Event* request : lead_up.requests) {
      if (may_change(*request)) changed.merge(data_of(*request));
      used.merge(data_of(*request));
    }
    for (const std::string& object : used) ++uses[object];
    visible += used.empty() ? 0U : 1U;
  }
  std::erase_if(changed, [&](const std::string& object) { return 2 * uses[object] <= visible; });
  for (const LeadUp& lead_up : lead_ups) {
    for (const Event* taker : lead_up.takers) changed.merge(data_of(*taker));
  }
  return changed;
}

/// A client may try one lock, and then get another. So a request belongs to the lock whose hold
/// follows it most closely.
class ClosestLock {
 public:
  void add(const AttemptRequest& request, const std::string& lock, std::size_t distance) {
    Claim& claim = claims_.try_emplace(request, Claim{distance, {}}).first->second;
    if (distance < claim.distance) claim = {distance, {}};
    if (distance == claim.distance) claim.locks.insert(lock);
  }

  void add_attempts_to(LockUses& uses) const {
    for (const auto& [request, claim] : claims_) {
      for (const std::string& lock : claim.locks) uses[lock].attempts.insert(request);
    }
  }

 private:
  struct Claim {
    std::size_t distance;
    std::set<std::string> locks;
  };
  std::map<AttemptRequest, Claim> claims_;
};

/// The holds of locks whose names differ only in their IDs. The lock of a job is held once, so only
/// other jobs show which of the requests before that hold were about it.
class Siblings {
 public:
  void add(const std::string& lock, const LeadUp& lead_up) {
    std::set<AttemptRequest> shapes;
    for (const Event* request : std::views::reverse(lead_up.requests)) {
      if (!shapes.insert(by_shape(*request)).second) continue;
      ++holds_after_shape_[by_shape(*request)];
      locks_after_subject_[by_subject(*request)].insert(lock);
      if (!was_refused(*request)) locks_after_success_[by_subject(*request)].insert(lock);
    }
    visible_holds_ += shapes.empty() ? 0U : 1U;
  }

  /// False for the poll of a queue, which precedes other jobs too, and for a program's start or
  /// housekeeping, which precedes few of them and is not known to take any.
  bool may_be_about(const std::string& lock, const LeadUp& lead_up, const Event& request) const {
    const bool is_usual = 2 * holds_after_shape_.at(by_shape(request)) > visible_holds_;
    const bool is_taker = std::ranges::count(lead_up.takers, &request) > 0;
    if (!is_usual && !is_taker) return false;
    // A client that is refused a rare job goes on to a usual one.
    const auto& followers = is_taker ? locks_after_success_ : locks_after_subject_;
    const auto locks = followers.find(by_subject(request));
    return locks == followers.end() || locks->second == std::set{lock};
  }

 private:
  std::size_t visible_holds_ = 0;
  std::map<AttemptRequest, std::size_t> holds_after_shape_;
  /// A client may try several jobs in turn, so only the last request of each shape counts.
  std::map<AttemptRequest, std::set<std::string>> locks_after_subject_;
  std::map<AttemptRequest, std::set<std::string>> locks_after_success_;  // without refusals
};

}  // namespace

bool may_be_attempt(const Event& event, const EventLog& log) {
  return log.is_from_application(event) && !is_preamble(event) &&
         event.protocol != Protocol::output && event.action != Event::Action::received &&
         event.server != "resource";
}

std::set<std::string> data_of(const Event& event) {
  std::set<std::string> data;
  for (const DataAccess& access : event.accesses) data.insert(without_ids(access.object));
  for (const LockOperation& lock : event.locks) data.insert(without_ids(lock.lock));
  const bool is_opaque =
      !is_data_store(event.protocol) || !event.is_understood || !event.script.empty();
  if (data.empty() && is_opaque && event.protocol != Protocol::output)
    data.insert(without_ids(event.server));
  return data;
}

LockUses learn_lock_uses(const Record& record, const EventLog& log) {
  LockUses uses;
  ClosestLock closest;
  const auto all_lead_ups = lead_ups_by_lock(record, log);
  std::map<std::string, Siblings> siblings;  // by their name without IDs
  for (const auto& [lock, lead_ups] : all_lead_ups) {
    for (const LeadUp& lead_up : lead_ups) siblings[without_ids(lock)].add(lock, lead_up);
  }
  for (const auto& [lock, lead_ups] : all_lead_ups) {
    const std::set<std::string>& data = uses[lock].data = data_of_lock(lead_ups);
    const auto is_of_lock = [&](const std::string& object) { return data.contains(object); };
    const bool has_first = std::ranges::any_of(lead_ups, &LeadUp::is_first);
    // A lock with an ID in its name may have siblings that this run has not seen.
    const bool may_have_siblings = without_ids(lock) != lock;
    const Siblings& family = siblings.at(without_ids(lock));
    for (const LeadUp& lead_up : lead_ups) {
      for (std::size_t distance = 0; const Event* request : std::views::reverse(lead_up.requests)) {
        if (std::ranges::none_of(data_of(*request), is_of_lock)) continue;
        if (lead_ups.size() == 1 && !family.may_be_about(lock, lead_up, *request)) continue;
        ++distance;
        if (has_first && !lead_up.is_first && std::ranges::count(lead_up.takers, request) == 0)
          continue;
        closest.add(by_subject(*request), lock, distance);
        if (!may_have_siblings) closest.add(by_shape(*request), lock, distance);
      }
    }
  }
  closest.add_attempts_to(uses);
  return uses;
}

const std::string* lock_attempted_by(const Event& request, const LockUses& uses) {
  std::vector<const std::string*> locks = locks_with(by_subject(request), uses);
  if (locks.empty()) locks = locks_with(by_shape(request), uses);
  return locks.size() == 1 ? locks.front() : nullptr;
}

LockAttempts attempts_to_keep(const LockUses& uses) {
  LockAttempts kept;
  for (const auto& [lock, use] : uses) {
    std::erase_if(kept[lock] = use.attempts, [&](const AttemptRequest& request) {
      const std::vector<const std::string*> owners = locks_with({request.shape}, uses);
      return !request.subject.empty() && owners.size() == 1 && owners == locks_with(request, uses);
    });
  }
  return kept;
}

LockUses joined(const LockAttempts& kept, const LockUses& shown) {
  LockUses known;
  for (const auto& [lock, attempts] : kept) known[lock].attempts = attempts;
  LockUses uses = known;
  for (const auto& [lock, use] : shown) {
    std::set<AttemptRequest>& attempts = uses[lock].attempts;
    for (const AttemptRequest& request : use.attempts) {
      // A kept shape stays with its lock, because its subjects were not kept.
      if (!request.subject.empty() || locks_with(request, known).empty()) attempts.insert(request);
    }
  }
  return uses;
}

}  // namespace lockstep
