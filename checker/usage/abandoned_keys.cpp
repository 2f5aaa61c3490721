#include "checker/usage/abandoned_keys.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "core/fault_kinds.hpp"

namespace lockstep {
namespace {

struct TakenKey {
  const Event* request = nullptr;
  const LockOperation* acquisition = nullptr;
  WorldTime last_refusal{};
};
using TakenKeys = std::map<std::string_view, TakenKey>;

bool ends_a_process(const FaultSpan& fault) {
  return ends_process(fault.kind);
}

void follow_keys(const Event& event, TakenKeys& keys) {
  for (const DataAccess& access : event.accesses) {
    if (access.writes() && access.has_effect) keys.erase(access.object);
  }
  for (const LockOperation& lock : event.locks) {
    if (lock.kind == LockOperation::Kind::check) continue;
    if (lock.succeeded) keys.erase(lock.lock);
    if (lock.kind != LockOperation::Kind::acquire) continue;
    const bool stays = lock.scope == LockOperation::Scope::key && lock.lease == 0s &&
                       !is_coordination(event.protocol);
    if (lock.succeeded && stays) keys[lock.lock] = {&event, &lock};
    const auto taken = keys.find(lock.lock);
    if (!lock.succeeded && taken != keys.end()) taken->second.last_refusal = event.sent;
  }
}

/// A key that its client keeps after a finished hold is a marker, and a later crash is no reason.
bool died_during_turn(const TakenKey& key, const Record& record) {
  constexpr Duration time_to_clean_up = 1s;
  const Event& request = *key.request;
  const auto death = std::ranges::find_if(record.faults, [&](const FaultSpan& fault) {
    return ends_a_process(fault) && fault.from >= request.sent &&
           std::ranges::count(fault.targets, request.client) > 0;
  });
  if (death == record.faults.end() || key.last_refusal < death->from) return false;
  const auto hold = std::ranges::find_if(record.beliefs, [&](const Belief& one) {
    return one.from >= request.sent &&
           record.processes.at(static_cast<std::size_t>(one.process)) == request.client;
  });
  return hold == record.beliefs.end() || hold->to >= death->from - time_to_clean_up;
}

}  // namespace

std::vector<const LockOperation*> abandoned_keys(const Record& record, const EventLog& log,
                                                 WorldTime now) {
  std::vector<const LockOperation*> abandoned;
  if (std::ranges::none_of(record.faults, ends_a_process)) return abandoned;
  TakenKeys keys;
  for (const Event& event : log.events) {
    if (log.is_from_application(event)) follow_keys(event, keys);
  }
  for (const TakenKey& key : std::views::values(keys)) {
    if (now - key.last_refusal < longest_time_between_refusals && died_during_turn(key, record))
      abandoned.push_back(key.acquisition);
  }
  return abandoned;
}

}  // namespace lockstep
