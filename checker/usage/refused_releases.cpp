#include "checker/usage/refused_releases.hpp"

#include <algorithm>
#include <map>

#include "core/fault_kinds.hpp"
#include "core/without_ids.hpp"

namespace lockstep {
namespace {

/// A hold begins this soon after its acquire, and is released this soon after its end.
constexpr Duration longest_time_to_report = 500ms;

struct ItemWrite {
  const Event* event;
  std::string item;
  bool has_effect;
};

std::vector<ItemWrite> item_writes_in(const EventLog& log) {
  std::vector<ItemWrite> writes;
  for (const Event& event : log.events) {
    if (!is_http_store(event.protocol) || !log.is_from_application(event)) continue;
    for (const DataAccess& access : event.accesses) {
      if (!access.writes()) continue;
      std::string item = access.object;
      for (std::size_t i = 0; i < access.key_fields; ++i) item += "/" + access.where[i].value.bytes;
      writes.push_back({&event, std::move(item), access.has_effect});
    }
  }
  return writes;
}

const std::string& holder_of(const Belief& hold, const Record& record) {
  return record.processes.at(static_cast<std::size_t>(hold.process));
}

/// The holder's last write that took effect just before its hold.
const ItemWrite* acquiring_write(const Belief& hold, const Record& record,
                                 const std::vector<ItemWrite>& writes) {
  auto write = std::ranges::upper_bound(writes, hold.from, {},
                                        [](const ItemWrite& one) { return one.event->sent; });
  while (write != writes.begin() && (--write)->event->sent >= hold.from - longest_time_to_report) {
    if (write->has_effect && write->event->client == holder_of(hold, record)) return &*write;
  }
  return nullptr;
}

/// The holder's first write to the same item, just after its hold.
const ItemWrite* releasing_write(const Belief& hold, const ItemWrite& acquire,
                                 const std::vector<ItemWrite>& writes) {
  for (const ItemWrite* write = &acquire; write != writes.data() + writes.size(); ++write) {
    if (write->event->sent > hold.to + longest_time_to_report) break;
    if (write->event->sent >= hold.to && write->item == acquire.item &&
        write->event->client == acquire.event->client)
      return write;
  }
  return nullptr;
}

bool is_exclusive_and_released(const Belief& hold) {
  return hold.end == BeliefEnd::released && !hold.shared && hold.permits == 0;
}

}  // namespace

std::vector<std::string> locks_released_by_writes(const Record& record) {
  const std::vector<ItemWrite> writes = item_writes_in(*record.events);
  std::map<std::string, bool> is_released;
  for (const Belief& hold : record.beliefs) {
    if (!is_exclusive_and_released(hold) || hold.to + longest_time_to_report > record.ended_at)
      continue;
    const ItemWrite* const acquire = acquiring_write(hold, record, writes);
    const ItemWrite* const release = acquire ? releasing_write(hold, *acquire, writes) : nullptr;
    is_released.try_emplace(without_ids(hold.lock), true).first->second &=
        release != nullptr && release->has_effect;
  }
  std::vector<std::string> locks;
  for (const auto& [lock, always] : is_released) {
    if (always) locks.push_back(lock);
  }
  return locks;
}

std::optional<LeftLock> find_refused_release(const Record& record,
                                             const std::vector<std::string>& locks,
                                             Duration grace) {
  const std::vector<ItemWrite> writes = item_writes_in(*record.events);
  for (const Belief& hold : record.beliefs) {
    if (!is_exclusive_and_released(hold) || std::ranges::count(locks, without_ids(hold.lock)) == 0)
      continue;
    const ItemWrite* const acquire = acquiring_write(hold, record, writes);
    const ItemWrite* const release = acquire ? releasing_write(hold, *acquire, writes) : nullptr;
    if (release == nullptr || release->has_effect || release->event->answered == never ||
        !release->event->result.is_ok())
      continue;
    // After any other fault, the client may have lost its store or may not know of its hold.
    const auto is_excuse = [&](const FaultSpan& fault) {
      return fault.kind != FaultKindId::timer_race && fault.from <= hold.to + grace;
    };
    const auto ends_it = [&](const ItemWrite& write) {
      return write.has_effect && write.item == acquire->item &&
             (write.event->client != acquire->event->client || write.event->sent >= hold.to);
    };
    const ItemWrite* const last = writes.data() + writes.size();
    const ItemWrite* const next = std::find_if(acquire, last, ends_it);
    const auto follows_it = [&](const Belief& later) {
      return acquiring_write(later, record, writes) == next;
    };
    if (next == last || next->event->sent - hold.to < grace ||
        std::ranges::any_of(record.faults, is_excuse) ||
        std::ranges::none_of(record.beliefs, follows_it))
      continue;
    return LeftLock{.lock = hold.lock,
                    .taken_by = acquire->event,
                    .hold = &hold,
                    .release = release->event,
                    .since = hold.to,
                    .until = next->event->sent};
  }
  return std::nullopt;
}

}  // namespace lockstep
