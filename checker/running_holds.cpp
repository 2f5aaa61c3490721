// As in checker/holds.cpp, a hold lasts from the acquire's response to the release's invocation.
// The history is linearizable if these holds can be ordered, and not if two certain holds overlap.
#include "checker/running_holds.hpp"

#include <algorithm>
#include <utility>

#include "core/digest.hpp"
#include "core/sorting.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_listed_overlaps = 1000;  // only the longest ones are listed

}  // namespace

RunningHolds::Call& RunningHolds::call_of(std::int64_t process) {
  constexpr std::int64_t near = 4096;
  if (process < 0 || process >= near) return far_calls_[process];
  const auto at = static_cast<std::size_t>(process);
  if (at >= calls_.size()) calls_.resize(at + 8);
  return calls_[at];
}

std::uint32_t RunningHolds::lock_of(const std::string& key) {
  if (last_lock_ < locks_.size() && locks_[last_lock_].name == key) return last_lock_;
  Digest digest;
  digest.fold(std::string_view(key));
  last_lock_ = lock_index_.find(digest.value(),
                                [&](std::uint32_t lock) { return locks_[lock].name == key; });
  if (last_lock_ != HashIndex::none) return last_lock_;
  last_lock_ = static_cast<std::uint32_t>(locks_.size());
  lock_index_.insert(digest.value(), last_lock_);
  locks_.push_back({.name = key, .called = events_});
  return last_lock_;
}

bool RunningHolds::add(const Op& op, bool acquire, std::uint64_t at) {
  first_ = std::min(first_, op.time);
  last_ = std::max(last_, op.time);
  if (op.time != WorldTime{}) {  // zero means that the event has no timestamp
    if (op.time < latest_) return false;
    latest_ = op.time;
  }
  if (op.process != nemesis_process) {
    Call& call = call_of(op.process);
    if (!(op.type == OpType::invoke ? begins(op, call, acquire, at) : ends(op, call, at))) {
      return false;
    }
    if (op.type != OpType::invoke && call.acquire != acquire) return false;
    known_until_ = std::max(known_until_, op.time);
  }
  ++events_;
  return true;
}

bool RunningHolds::begins(const Op& op, Call& call, bool acquire, std::uint64_t at) {
  if (call.open) return false;
  if (!std::exchange(call.seen, true)) ++processes_;
  ++operations_;
  call.open = true;
  call.acquire = acquire;
  call.named = !op.owner.empty();
  call.lock = lock_of(op.key);
  call.place = events_;
  call.time = op.time;
  Lock& lock = locks_[call.lock];
  call.acquires = lock.acquires;
  call.owner = op.owner;
  if (acquire) return true;
  for (Hold& hold : lock.at_hand) {
    const bool own = call.named ? hold.is_of(op.owner, op.process) : hold.process == op.process;
    if (hold.to != forever || !own) continue;
    hold.to = events_;
    hold.let_go = op.time;
    hold.let_go_at = at;
    --lock.open;
    call.owner = hold.owner;
    return true;
  }
  return false;
}

bool RunningHolds::ends(const Op& op, Call& call, std::uint64_t at) {
  if (!call.open || op.time < call.time) return false;
  call.open = false;
  Lock& lock = locks_[call.lock];
  if (!op.key.empty() && op.key != lock.name) return false;
  if (op.type == OpType::fail) {
    disordered_ = disordered_ || lock.called == call.place;
    return call.acquire || reopens(call, lock);
  }
  lock.first = std::min(lock.first, call.place);
  if (op.type == OpType::ok && call.acquire) return takes(op, call, lock, at);
  if (call.acquire) return true;
  // The release must name the owner of the hold that its invocation ended.
  const std::string& owner = op.owner.empty() && !call.named ? op.owner : call.owner;
  if (owner != call.owner || (!op.owner.empty() && op.owner != call.owner)) return false;
  return op.type == OpType::ok || loses(owner, op.process, lock);
}

/// Handles a failed release: the hold continues. Returns false if the lock was acquired meanwhile.
bool RunningHolds::reopens(const Call& call, Lock& lock) {
  if (lock.acquires != call.acquires) return false;
  for (Hold& hold : lock.at_hand) {
    if (hold.to != call.place) continue;
    hold.to = forever;
    ++lock.open;
    return true;
  }
  return false;
}

/// Records a release with an unknown result. Returns false if the owner already has one, because
/// only the full search can decide which release ended which hold.
bool RunningHolds::loses(const std::string& owner, std::int64_t process, Lock& lock) {
  return lock.doubtful.emplace(owner, owner.empty() ? process : 0).second;
}

/// Returns false if only the full search can decide whether this owner may acquire the lock now.
bool RunningHolds::are_certain(const Lock& lock, const std::string& owner, std::int64_t process) {
  return std::none_of(lock.at_hand.begin(), lock.at_hand.end(), [&](const Hold& hold) {
    return hold.to == forever && (hold.doubtful || hold.is_of(owner, process));
  });
}

bool RunningHolds::takes(const Op& op, const Call& call, Lock& lock, std::uint64_t at) {
  const std::string& owner = op.owner.empty() ? call.owner : op.owner;
  if (lock.open == 0) {
    pass(call.lock);
  } else if (!are_certain(lock, owner, op.process)) {
    return false;
  }
  Hold& hold = lock.at_hand.emplace_back();
  hold.owner = owner;
  hold.process = op.process;
  hold.from = events_;
  hold.taken = op.time;
  hold.taken_at = at;
  hold.doubtful =
      !lock.doubtful.empty() && lock.doubtful.contains({owner, owner.empty() ? op.process : 0});
  ++lock.open;
  ++lock.acquires;
  return true;
}

/// Checks and discards the collected holds. Called when the lock is free, and at the end.
void RunningHolds::pass(std::uint32_t number) {
  Lock& lock = locks_[number];
  std::erase_if(lock.at_hand, [](const Hold& hold) { return hold.doubtful; });
  lock.holds += lock.at_hand.size();
  if (!some_ && !lock.at_hand.empty()) some_.emplace(number, lock.at_hand.front());
  if (lock.at_hand.size() > 1) find_overlaps(number);
  for (const Hold& hold : lock.at_hand) {
    if (lock.before) find_closest(number, *lock.before, hold);
    const bool last = hold.to != forever && (!lock.before || hold.to > lock.before->to);
    if (last) lock.before = hold;
  }
  lock.at_hand.clear();
}

/// Pairs each hold that begins during others with the one of them that ends last.
void RunningHolds::find_overlaps(std::uint32_t number) {
  const auto end_of = [&](const Hold& hold) {
    return hold.to == forever ? known_until_ : hold.let_go;
  };
  std::vector<const Hold*> active;
  for (const Hold& hold : locks_[number].at_hand) {
    std::erase_if(active, [&](const Hold* other) {
      return other->to <= hold.from || other->is_of(hold.owner, hold.process);
    });
    const auto longest = std::max_element(
        active.begin(), active.end(), [](const Hold* a, const Hold* b) { return a->to < b->to; });
    if (longest != active.end()) {
      const Hold& other = **longest;
      Found found{.lock = number, .earlier = other, .later = hold};
      Overlap& one = found.overlap;
      one.from = hold.taken;
      one.to = std::max(one.from, end_of(other.to <= hold.to ? other : hold));
      one.margin = std::min(end_of(other) - one.from, end_of(hold) - other.taken);
      overlaps_.push_back(std::move(found));
    }
    active.push_back(&hold);
    if (active.size() > 1000) active.erase(active.begin());
  }
}

void RunningHolds::find_closest(std::uint32_t number, const Hold& before, const Hold& hold) {
  const Duration gap = hold.taken - before.let_go;
  if (closest_ && gap > closest_->gap) return;
  if (before.to > hold.from || before.is_of(hold.owner, hold.process)) return;
  if (one_clock_(before.process, hold.process)) return;
  if (closest_ && gap == closest_->gap) {  // prefer the lock that appeared first
    if (closest_->lock == number) return;
    tied_ = true;
    if (locks_[closest_->lock].called < locks_[number].called) return;
  } else {
    tied_ = false;
  }
  closest_ = Closest{number, before, hold, gap};
}

/// Handles the invocations that never got a response.
bool RunningHolds::end_calls() {
  const auto end = [&](std::int64_t process, const Call& call) {
    if (!call.open) return true;
    Lock& lock = locks_[call.lock];
    lock.first = std::min(lock.first, call.place);
    if (call.acquire) return true;
    return (call.named || call.owner.empty()) && loses(call.owner, process, lock);
  };
  for (std::size_t i = 0; i < calls_.size(); ++i) {
    if (!end(static_cast<std::int64_t>(i), calls_[i])) return false;
  }
  return std::all_of(far_calls_.begin(), far_calls_.end(),
                     [&](const auto& one) { return end(one.first, one.second); });
}

std::optional<RunningAnswer> RunningHolds::end() {
  if (operations_ == 0 || !end_calls()) return std::nullopt;
  RunningAnswer answer{.events = events_,
                       .operations = operations_,
                       .processes = processes_,
                       .first = first_,
                       .last = last_};
  for (std::uint32_t i = 0; i < locks_.size(); ++i) {
    pass(i);
    answer.locks += locks_[i].first == forever ? 0 : 1;
    answer.holdings.locks += locks_[i].holds == 0 ? 0 : 1;
    answer.holdings.holds += locks_[i].holds;
  }
  if (answer.holdings.holds == 0 || (tied_ && disordered_)) return std::nullopt;
  tell(answer);
  return answer;
}

/// Returns the longest overlaps and the one with the largest margin, ordered by lock.
std::vector<const RunningHolds::Found*> RunningHolds::listed() const {
  std::vector<const Found*> overlaps;
  overlaps.reserve(overlaps_.size());
  for (const Found& one : overlaps_) overlaps.push_back(&one);
  const auto place = [&](const Found* one) {
    return std::pair(locks_[one->lock].first, one->later.from);
  };
  const auto in_order = [&](const Found* a, const Found* b) { return place(a) < place(b); };
  sort_stably(overlaps, in_order);
  if (overlaps.size() <= max_listed_overlaps) return overlaps;
  sort_stably(overlaps, [](const Found* a, const Found* b) {
    return a->overlap.length() > b->overlap.length();
  });
  const auto rest = overlaps.begin() + max_listed_overlaps;
  *rest = *std::max_element(rest, overlaps.end(), [](const Found* a, const Found* b) {
    return a->overlap.margin < b->overlap.margin;
  });
  overlaps.resize(max_listed_overlaps + 1);
  sort_stably(overlaps, in_order);
  return overlaps;
}

/// Copies the operations that the result refers to into `answer.told`, and converts history
/// positions to indices into that list.
void RunningHolds::tell(RunningAnswer& answer) const {
  std::map<std::uint64_t, ToldOperation> told;  // by position in the history
  const auto add_hold = [&](std::uint32_t lock, const Hold& hold) {
    told[hold.from] = {locks_[lock].name, hold.owner,    hold.process,
                       hold.taken,        hold.taken_at, false};
    if (hold.to == forever) return;
    told[hold.to] = {locks_[lock].name, hold.owner,     hold.process,
                     hold.let_go,       hold.let_go_at, true};
  };
  const std::vector<const Found*> overlaps = listed();
  for (const Found* one : overlaps) {
    add_hold(one->lock, one->earlier);
    add_hold(one->lock, one->later);
  }
  if (overlaps.empty() && closest_) {
    add_hold(closest_->lock, closest_->before);
    add_hold(closest_->lock, closest_->after);
  } else if (overlaps.empty() && some_) {
    add_hold(some_->first, some_->second);
  }
  std::map<std::uint64_t, std::size_t> number;
  for (auto& [place, operation] : told) {
    number.emplace(place, answer.told.size());
    answer.told.push_back(std::move(operation));
  }
  const auto end_of = [&](const Hold& hold) {
    return hold.to == forever ? std::nullopt : std::optional(number.at(hold.to));
  };
  for (const Found* found : overlaps) {
    Overlap one = found->overlap;
    one.key = locks_[found->lock].name;
    one.earlier = number.at(found->earlier.from);
    one.later = number.at(found->later.from);
    const bool earlier_ended = found->earlier.to <= found->later.to;
    one.ended = end_of(earlier_ended ? found->earlier : found->later);
    one.other = end_of(earlier_ended ? found->later : found->earlier);
    answer.holdings.overlaps.push_back(std::move(one));
  }
  answer.holdings.unlisted = overlaps_.size() - overlaps.size();
  if (closest_) {
    const bool is_listed = number.contains(closest_->before.to);
    if (!is_listed) return;  // overlaps are reported instead
    answer.holdings.closest = Handover{locks_[closest_->lock].name, number.at(closest_->before.to),
                                       number.at(closest_->after.from), closest_->gap};
  }
}

}  // namespace lockstep
