#include "checker/overlaps.hpp"

#include <algorithm>

#include "checker/holds.hpp"
#include "checker/linearizable.hpp"

namespace lockstep {
namespace {

WorldTime end_of(const CertainHold& hold, const Operations& operations, WorldTime last) {
  return hold.release ? operations[*hold.release].invoked->time : last;
}

/// Pairs each hold that begins during others with the one of them that ends last.
void add_overlaps(const std::string& key, const std::vector<CertainHold>& holds,
                  const Operations& operations, WorldTime last, std::vector<Overlap>& out) {
  std::vector<CertainHold> active;
  for (const CertainHold& hold : holds) {
    std::erase_if(active, [&](const CertainHold& other) {
      return other.to <= hold.from || other.owner == hold.owner;
    });
    const auto other =
        std::max_element(active.begin(), active.end(),
                         [](const CertainHold& a, const CertainHold& b) { return a.to < b.to; });
    if (other != active.end()) {
      const CertainHold& first = other->to <= hold.to ? *other : hold;
      Overlap one{
          .key = key, .earlier = other->acquire, .later = hold.acquire, .ended = first.release};
      one.other = other->to <= hold.to ? hold.release : other->release;
      one.from = operations[hold.acquire].completed->time;
      one.to = std::max(one.from, end_of(first, operations, last));
      one.margin =
          std::min(end_of(*other, operations, last) - one.from,
                   end_of(hold, operations, last) - operations[other->acquire].completed->time);
      out.push_back(std::move(one));
    }
    active.push_back(hold);
    if (active.size() > 1000) active.erase(active.begin());
  }
}

/// Updates the shortest time from one owner's release to another owner's acquire.
void find_closest(const std::string& key, const std::vector<CertainHold>& holds,
                  const Operations& operations, const SameClock& same_clock, Holdings& out) {
  struct Ended {
    std::string owner;
    std::size_t release;
    std::uint64_t at;
  };
  std::optional<Ended> before;  // the hold that ended last
  for (const CertainHold& hold : holds) {
    const Operation& acquire = operations[hold.acquire];
    if (before && before->owner != hold.owner && before->at <= hold.from &&
        !same_clock(operations[before->release], acquire)) {
      const Duration gap = acquire.completed->time - operations[before->release].invoked->time;
      if (!out.closest || gap < out.closest->gap) {
        out.closest = Handover{key, before->release, hold.acquire, gap};
      }
    }
    if (hold.release && (!before || hold.to > before->at)) {
      before = Ended{hold.owner, *hold.release, hold.to};
    }
  }
}

}  // namespace

Holdings holdings_of(const Operations& operations, const SameClock& same_clock) {
  Holdings all;
  WorldTime last{};
  for (const Operation& one : operations) {
    last = std::max(last, one.completed == nullptr ? one.invoked->time : one.completed->time);
  }
  for (const auto& [key, indices] : partitions_of(operations)) {
    std::vector<std::size_t> of_lock = indices;
    std::erase_if(of_lock, [&](std::size_t i) {
      return operations[i].f() != "acquire" && operations[i].f() != "release";
    });
    const std::vector<CertainHold> holds = certain_holds(operations, of_lock);
    if (holds.empty()) continue;
    ++all.locks;
    all.holds += holds.size();
    add_overlaps(key, holds, operations, last, all.overlaps);
    find_closest(key, holds, operations, same_clock, all);
  }
  return all;
}

bool decided_within(const Holdings& holdings, const Operations& operations, Duration skew,
                    const SameClock& same_clock) {
  if (holdings.overlaps.empty()) return !holdings.closest || holdings.closest->gap > skew;
  return std::any_of(holdings.overlaps.begin(), holdings.overlaps.end(), [&](const Overlap& one) {
    return one.margin > skew || same_clock(operations[one.earlier], operations[one.later]);
  });
}

}  // namespace lockstep
