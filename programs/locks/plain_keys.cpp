#include "programs/locks/plain_keys.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "core/without_ids.hpp"

namespace lockstep::locks {
namespace {

/// A lock is sometimes broken or cleared by a client that has not asked for it, but only rarely.
constexpr int releases_per_invalidation = 4;
constexpr std::size_t most_remembered_attempts = 64;

/// How the programs use the keys of one shape.
struct KeyUse {
  const Event* first_grant = nullptr;
  int releases = 0;       // by a request or client that had asked for the key
  int invalidations = 0;  // by any other, or of a key that its holder had left behind on purpose
  bool is_deleted = false;
  bool has_lease = false;
  bool has_refusal = false;
  bool has_waiter = false;
  bool has_known_holder = false;  // The request or job of a holder is known.
  // The shapes of the writes that requests and jobs made with the key, and after a refusal.
  std::set<std::string> guarded_work{};
  std::set<std::string> refused_work{};

  bool ignores_refusals() const {
    return !guarded_work.empty() && std::ranges::includes(refused_work, guarded_work);
  }
};

/// Two fields of one hash are different work.
std::string work_of(const Event& event) {
  std::string work = event.shape;
  for (const DataAccess& access : event.accesses) {
    for (const Field& field : access.where) work += " " + without_ids(field.name);
  }
  return work;
}

class KeyUseReader {
 public:
  explicit KeyUseReader(const EventLog& log) : log_(log) {}

  void read(const Event& event) {
    if (event.unit && (event.action == Event::Action::write || !is_data_store(event.protocol))) {
      for (const auto& [key, state] : units_[*event.unit]) {
        if (std::ranges::count(event.locks, key, &LockOperation::lock) > 0) continue;
        KeyUse& use = uses[without_ids(key)];
        (state == State::granted ? use.guarded_work : use.refused_work).insert(work_of(event));
      }
    }
    for (const LockOperation& lock : event.locks) {
      if (lock.scope == LockOperation::Scope::key) apply(event, lock, uses[without_ids(lock.lock)]);
    }
  }

  std::map<std::string, KeyUse> uses;

 private:
  enum class State : std::uint8_t { granted, refused, found };

  void apply(const Event& event, const LockOperation& lock, KeyUse& use) {
    use.has_lease |= lock.lease > 0s;
    switch (lock.kind) {
      case LockOperation::Kind::acquire: return note_attempt(event, lock, use);
      case LockOperation::Kind::release:
      case LockOperation::Kind::remove: return note_deletion(event, lock, use);
      case LockOperation::Kind::check:
        // A client that finds the key need not try to set it.
        if (event.unit && use.first_grant != nullptr &&
            std::ranges::any_of(event.accesses, &DataAccess::has_effect))
          units_[*event.unit].try_emplace(lock.lock, State::found);
        return;
      default: return;
    }
  }

  void note_attempt(const Event& event, const LockOperation& lock, KeyUse& use) {
    auto& attempts = attempts_[{event.client, lock.lock}];
    if (attempts.size() == most_remembered_attempts) attempts.erase(attempts.begin());
    attempts.push_back(&event);
    if (!event.result.is_ok()) return;
    if (lock.succeeded && use.first_grant == nullptr) use.first_grant = &event;
    use.has_refusal |= !lock.succeeded;
    if (lock.succeeded) grants_[lock.lock] = &event;
    if (!event.unit) return;
    use.has_known_holder |= lock.succeeded;
    State& state = units_[*event.unit][lock.lock];
    use.has_waiter |= state == State::refused;
    state = lock.succeeded ? State::granted : State::refused;
  }

  /// Whether the request that set the key has succeeded without deleting it.
  bool was_left_behind(const std::string& key, WorldTime by) {
    const Event* const grant = grants_[key];
    if (grant == nullptr || !grant->unit || grant->attribution != Attribution::thread) return false;
    const Event& request = log_.events[*grant->unit];
    return request.protocol == Protocol::http && request.replied < by &&
           request.result.code.starts_with('2') && units_[*grant->unit].contains(key);
  }

  void note_deletion(const Event& event, const LockOperation& lock, KeyUse& use) {
    use.is_deleted = true;
    if (event.unit) units_[*event.unit].erase(lock.lock);
    const bool names_owner = lock.kind == LockOperation::Kind::release;
    if (!names_owner && lock.succeeded && event.unit && was_left_behind(lock.lock, event.sent)) {
      ++use.invalidations;
      return;
    }
    const auto known = attempts_.find({event.client, lock.lock});
    // A program may clear its lock when it starts.
    if (known == attempts_.end()) return;
    const auto own = std::ranges::find_if(known->second, [&](const Event* attempt) {
      return !attempt->unit || !event.unit || attempt->unit == event.unit;
    });
    ++(names_owner || own != known->second.end() ? use.releases : use.invalidations);
    if (own != known->second.end() && event.answered != never && event.result.is_ok())
      known->second.erase(own);
  }

  const EventLog& log_;
  std::map<std::string, const Event*> grants_;                 // the latest of each key
  std::map<std::size_t, std::map<std::string, State>> units_;  // with the state of each key
  /// By client and key, those that no deletion has followed.
  std::map<std::pair<std::string, std::string>, std::vector<const Event*>> attempts_;
};

/// Whether a fault may have kept the holder from releasing the key or from setting its lease.
bool may_be_interrupted(const Event& grant, const EventLog& log, const Record& record) {
  const WorldTime done =
      grant.unit && !log.events[*grant.unit].takes_job ? log.events[*grant.unit].replied : never;
  return std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
    return fault.to >= grant.sent && fault.from <= done;
  });
}

bool is_used_as_lock(const KeyUse& use, const EventLog& log, const Record& record) {
  if (use.has_waiter) return true;
  if (use.first_grant == nullptr) return use.has_lease || use.is_deleted;
  if (use.ignores_refusals()) return false;
  if (use.is_deleted)
    return use.releases > 0 && use.releases >= use.invalidations * releases_per_invalidation;
  if (may_be_interrupted(*use.first_grant, log, record)) return true;
  return use.has_lease && use.has_refusal && (!use.has_known_holder || !use.guarded_work.empty());
}

}  // namespace

KeyShapes find_plain_keys(const EventLog& log, const Record& record) {
  KeyUseReader reader(log);
  for (const Event& event : log.events) {
    if (log.is_from_application(event)) reader.read(event);
  }
  KeyShapes plain;
  for (const auto& [shape, use] : reader.uses) {
    if (!is_used_as_lock(use, log, record)) plain.insert(shape);
  }
  return plain;
}

}  // namespace lockstep::locks
