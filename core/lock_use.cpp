#include "core/lock_use.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <ranges>
#include <span>

#include "core/digest.hpp"
#include "core/without_ids.hpp"

namespace lockstep {
namespace {

/// A program with a lock for each job has no end of locks, and its holds are all alike.
constexpr std::size_t most_learned_locks = 64;
constexpr std::size_t most_learned_holds = 512;

using Requests = std::vector<const Event*>;

/// What a client sent between its previous report and a hold.
struct LeadUp {
  Requests requests;
  bool is_first = false;  // Later ones begin with the release of the hold before.
};

bool may_be_attempt(const Event& event, const EventLog& log) {
  return log.is_from_application(event) && !is_preamble(event) &&
         event.protocol != Protocol::output && event.action != Event::Action::received &&
         event.server != "resource";
}

std::uint32_t hash_of_text(const std::string& text) {
  Digest digest;
  digest.fold(std::string_view(text));
  return static_cast<std::uint32_t>(digest.value());
}

std::uint32_t hash_of_shape(const Event& event) {
  return hash_of_text(event.shape);
}

/// Tells the requests for two locks apart if they have one shape.
std::uint32_t hash_of_subject(const Event& event) {
  std::string text = event.shape + '\n';
  if (!event.locks.empty()) return hash_of_text(text + event.locks.front().lock);
  for (const DataAccess& access : event.accesses | std::views::take(1)) {
    text += access.object;
    for (const Field& field : access.where) text += '\n' + field.value.bytes;
  }
  return hash_of_text(text);
}

std::map<std::string, std::vector<LeadUp>> lead_ups_by_lock(const Record& record,
                                                            const EventLog& log) {
  std::map<std::string, Requests> sent;  // by client
  for (const Event& event : log.events) {
    if (may_be_attempt(event, log)) sent[event.client].push_back(&event);
  }
  std::map<std::string, std::vector<LeadUp>> lead_ups;
  std::map<std::string, std::set<WorldTime>> reports;  // by client
  for (const Belief& hold : record.beliefs | std::views::take(most_learned_holds)) {
    if (lead_ups.size() == most_learned_locks && !lead_ups.contains(hold.lock)) continue;
    const std::string& client = record.processes.at(static_cast<std::size_t>(hold.process));
    std::set<WorldTime>& earlier = reports[client];
    const auto next = earlier.lower_bound(hold.from);
    const WorldTime since = next == earlier.begin() ? WorldTime{} : *std::prev(next);
    const Requests& own = sent[client];
    lead_ups[hold.lock].push_back({{std::ranges::lower_bound(own, since, {}, &Event::sent),
                                    std::ranges::upper_bound(own, hold.from, {}, &Event::sent)},
                                   earlier.empty()});
    earlier.insert({hold.from, hold.to});
  }
  return lead_ups;
}

/// What most holds used beforehand, and at least one of them changed or locked.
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
  return changed;
}

/// A client may try one lock, and then get another. So a request belongs to the lock whose hold
/// follows it most closely.
class ClosestLock {
 public:
  void add(std::uint32_t hash, const std::string& lock, std::size_t distance) {
    Claim& claim = claims_.try_emplace(hash, Claim{distance, {}}).first->second;
    if (distance < claim.distance) claim = {distance, {}};
    if (distance == claim.distance) claim.locks.insert(lock);
  }

  void add_attempts_to(LockUses& uses) const {
    for (const auto& [hash, claim] : claims_) {
      for (const std::string& lock : claim.locks) uses[lock].attempts.insert(hash);
    }
  }

 private:
  struct Claim {
    std::size_t distance;
    std::set<std::string> locks;
  };
  std::map<std::uint32_t, Claim> claims_;
};

/// The holds of locks whose names differ only in their IDs. The lock of a job is held once, so only
/// other jobs show which of the requests before that hold were about it.
class Siblings {
 public:
  void add(const std::string& lock, const LeadUp& lead_up) {
    std::set<std::uint32_t> shapes;
    for (const Event* request : std::views::reverse(lead_up.requests)) {
      if (!shapes.insert(hash_of_shape(*request)).second) continue;
      ++holds_after_shape_[hash_of_shape(*request)];
      locks_after_subject_[hash_of_subject(*request)].insert(lock);
    }
    visible_holds_ += shapes.empty() ? 0U : 1U;
  }

  /// False for the poll of a queue, which precedes other jobs too, and for a program's start or
  /// housekeeping, which precedes few of them.
  bool may_be_about(const std::string& lock, const Event& request) const {
    if (2 * holds_after_shape_.at(hash_of_shape(request)) <= visible_holds_) return false;
    const auto locks = locks_after_subject_.find(hash_of_subject(request));
    return locks == locks_after_subject_.end() || locks->second == std::set{lock};
  }

 private:
  std::size_t visible_holds_ = 0;
  std::map<std::uint32_t, std::size_t> holds_after_shape_;
  /// A client may try several jobs in turn, so only the last request of each shape counts.
  std::map<std::uint32_t, std::set<std::string>> locks_after_subject_;
};

}  // namespace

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
      if (has_first && !lead_up.is_first) continue;
      for (std::size_t distance = 0; const Event* request : std::views::reverse(lead_up.requests)) {
        if (std::ranges::none_of(data_of(*request), is_of_lock)) continue;
        if (lead_ups.size() == 1 && !family.may_be_about(lock, *request)) continue;
        closest.add(hash_of_subject(*request), lock, ++distance);
        if (!may_have_siblings) closest.add(hash_of_shape(*request), lock, distance);
      }
    }
  }
  closest.add_attempts_to(uses);
  return uses;
}

const std::string* lock_attempted_by(const Event& request, const LockUses& uses) {
  for (const std::uint32_t hash : {hash_of_subject(request), hash_of_shape(request)}) {
    const auto has_it = [hash](const auto& use) { return use.second.attempts.contains(hash); };
    const auto found = std::ranges::find_if(uses, has_it);
    if (found == uses.end()) continue;
    return std::none_of(std::next(found), uses.end(), has_it) ? &found->first : nullptr;
  }
  return nullptr;
}

std::string text_of(const LockUses& uses) {
  constexpr int hexadecimal = 16;
  std::string text;
  for (const auto& [lock, use] : uses) {
    if (std::ranges::any_of(lock, [](unsigned char letter) { return letter < ' '; })) continue;
    if (!text.empty()) text += '\n';
    for (const std::uint32_t hash : use.attempts) {
      std::array<char, 8> digits{};
      text.append(
          digits.data(),
          std::to_chars(digits.data(), digits.data() + digits.size(), hash, hexadecimal).ptr);
      text += ',';
    }
    if (!use.attempts.empty()) text.pop_back();
    text += ' ' + lock;
  }
  return text;
}

LockUses lock_uses_in(std::string_view text) {
  constexpr int hexadecimal = 16;
  LockUses uses;
  for (const auto part : std::views::split(text, '\n')) {
    const std::string_view line(part.begin(), part.end());
    const std::size_t space = line.find(' ');
    if (space == std::string_view::npos) continue;
    LockUse& use = uses[std::string(line.substr(space + 1))];
    for (const auto digits : std::views::split(line.substr(0, space), ',')) {
      std::uint32_t hash = 0;
      const std::string_view text_of_hash(digits.begin(), digits.end());
      const char* const first = text_of_hash.data();
      if (std::from_chars(first, first + text_of_hash.size(), hash, hexadecimal).ec == std::errc())
        use.attempts.insert(hash);
    }
  }
  return uses;
}

}  // namespace lockstep
