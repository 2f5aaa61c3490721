#include "checker/properties/effects.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "checker/hash_index.hpp"
#include "checker/properties/ledger.hpp"
#include "core/digest.hpp"
#include "core/lone_section.hpp"

namespace lockstep {
namespace {

bool same_section(const ResourceEvent& a, const ResourceEvent& b) {
  return a.process == b.process && a.access.section == b.access.section;
}

bool same_span(const ResourceEvent& a, const ResourceEvent& b) {
  return same_section(a, b) && a.access.resource == b.access.resource;
}

struct Span {
  std::size_t first = 0;
  std::size_t last = 0;
};

/// The span of each section at each resource, in the order of their first events.
std::vector<Span> spans_of(const std::vector<ResourceEvent>& events) {
  std::vector<Span> spans;
  HashIndex index;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const ResourceEvent& event = events[i];
    if (!event.access.accepted) continue;
    Digest digest;
    digest.fold(event.access.section);
    digest.fold(static_cast<std::uint64_t>(event.process));
    const auto known = index.find(digest.value(), [&](std::uint32_t place) {
      return same_span(events[spans[place].first], event);
    });
    if (known != HashIndex::none) {
      spans[known].last = i;
      continue;
    }
    index.insert(digest.value(), static_cast<std::uint32_t>(spans.size()));
    spans.push_back({i, i});
  }
  return spans;
}

/// Whether the writer was told that it was done.
bool acknowledged(const Record& record, const ResourceEvent& write) {
  const auto answer = std::ranges::find_if(record.history, [&](const Op& op) {
    return op.process == write.process && op.f == "write" && op.type != OpType::invoke &&
           op.time >= write.at;
  });
  return answer != record.history.end() && answer->type == OpType::ok;
}

/// A store that lost power before it answered may come back without the write: nobody was promised
/// it. Its versions then go on from before.
bool was_taken_back(const Record& record, const ResourceEvent& write, const ResourceEvent& later) {
  return later.access.version <= write.access.version && !acknowledged(record, write);
}

}  // namespace

std::optional<Interleaving> first_interleaving(const Record& record, std::int64_t permits) {
  const auto& events = record.resource;
  const auto spans = spans_of(events);
  const auto reader = [&record](const ResourceEvent& event) {
    const Belief* belief = belief_of(record, event.access.section);
    return belief != nullptr && belief->shared;
  };
  std::vector<const Span*> open;
  for (const Span& span : spans) {
    // A program may look at the resource without the lock. That is not a critical section.
    const ResourceAccess& first = events[span.first].access;
    if (span.first == span.last && !first.write && first.section >= first_lone_section) continue;
    std::erase_if(open, [&](const Span* other) { return other->last < span.first; });
    const bool reads = reader(events[span.first]);
    const auto at_same_resource = [&](const Span* other) {
      const ResourceEvent& one = events[other->first];
      if (reads && reader(one)) return false;
      return one.access.resource == events[span.first].access.resource;
    };
    const Belief* const hold = open.empty() ? nullptr : belief_of(record, first.section);
    const std::int64_t limit = hold != nullptr && hold->permits > 0 ? hold->permits : permits;
    if (std::count_if(open.begin(), open.end(), at_same_resource) >= limit) {
      const Span& other = **std::find_if(open.begin(), open.end(), at_same_resource);
      const auto after =
          std::find_if(events.begin() + static_cast<std::ptrdiff_t>(span.first) + 1, events.end(),
                       [&](const ResourceEvent& e) {
                         return e.access.accepted && same_span(e, events[other.first]);
                       });
      return Interleaving{&events[other.first], &events[span.first], &*after};
    }
    open.push_back(&span);
  }
  return std::nullopt;
}

std::optional<LostUpdate> first_lost_update(const Record& record) {
  const auto& events = record.resource;
  std::vector<const ResourceEvent*> writes;
  for (const ResourceEvent& event : events) {
    if (!event.access.write || !event.access.accepted) continue;
    // Versions count accepted writes, so a write based on an old one is not far from its rival.
    for (auto at = writes.rbegin(); at != writes.rend(); ++at) {
      const ResourceAccess& other = (*at)->access;
      if (other.resource != event.access.resource) continue;
      if (other.version <= event.access.based_on) break;
      if (other.based_on == event.access.based_on && !same_section(**at, event) &&
          !was_taken_back(record, **at, event)) {
        return LostUpdate{*at, &event};
      }
    }
    writes.push_back(&event);
  }
  return std::nullopt;
}

bool within_lock_delay(const Case& judged, const ResourceEvent& access) {
  const Belief* belief = belief_of(judged.record, access.access.section);
  if (judged.claims.lock_delay == Duration::zero() || belief == nullptr) return false;
  const Ledger ledger(judged.record);
  const Grant* grant = ledger.of(*belief);
  if (grant == nullptr || !grant->ended || grant->ended->change != GrantChange::expired) {
    return false;
  }
  // Who leads the service keeps its delays, and a successor does not know them.
  for (const LedSpan& leader : judged.record.leaders) {
    if (leader.from >= grant->to() && leader.from <= access.at) return false;
  }
  // The promise is that nobody is let in meanwhile, not that no earlier holder comes later still.
  const bool let_in = std::ranges::any_of(judged.record.service, [&](const ServiceEvent& event) {
    return event.change == GrantChange::granted && event.lock == belief->lock &&
           event.at >= grant->to() && event.at <= access.at;
  });
  if (!let_in) return false;
  // It counts in a clock of its own.
  return access.at > grant->to() && access.at < grant->to() + judged.claims.lock_delay * 9 / 10;
}

const ResourceEvent* read_before(const Record& record, const ResourceEvent& write) {
  const ResourceEvent* found = nullptr;
  for (const ResourceEvent& event : record.resource) {
    if (&event == &write) break;
    if (event.access.write || !event.access.accepted || !same_section(event, write)) continue;
    if (event.access.resource == write.access.resource) found = &event;
  }
  return found;
}

bool anything_written(const Record& record) {
  return std::ranges::any_of(record.resource, [](const ResourceEvent& event) {
    return event.access.write && event.access.accepted;
  });
}

bool any_section_has_two_accesses(const Record& record) {
  std::set<std::tuple<std::int64_t, std::uint64_t, std::string_view>> seen;
  return std::ranges::any_of(record.resource, [&seen](const ResourceEvent& event) {
    const ResourceAccess& access = event.access;
    return access.accepted && !seen.emplace(event.process, access.section, access.resource).second;
  });
}

bool resource_log_missing(const Case& judged) {
  const Record& record = judged.record;
  if (!record.resource.empty()) return false;
  // Of the lock's own store only the writes are told.
  const bool reads_are_told = judged.scenario.resource != ResourcePolicy::same_store;
  return std::any_of(record.history.begin(), record.history.end(), [&](const Op& op) {
    return op.type == OpType::ok && (op.f == "write" || (reads_are_told && op.f == "read"));
  });
}

}  // namespace lockstep
