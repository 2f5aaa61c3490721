#include "checker/usage/early_release.hpp"

#include <algorithm>

#include "checker/work/units.hpp"
#include "core/without_ids.hpp"

namespace lockstep {
namespace {

/// The requests like `write` that the grant's node sent before its release.
Requests writes_under(const ObservedGrant& grant, const Event& write, const EventLog& log) {
  Requests writes;
  const std::size_t end = grant.hold.release.value_or(log.events.size());
  for (std::size_t i = grant.hold.acquire; i < end && log.events[i].sent <= grant.to; ++i) {
    const Event& one = log.events[i];
    if (one.client == log.events[grant.hold.acquire].client && is_alike(one, write))
      writes.push_back(&one);
  }
  return writes;
}

/// How many requests like `write` a grant of the lock covers at most; zero unless all are covered.
std::size_t most_covered(const Event& write, const std::string& lock, const EventLog& log) {
  std::set<std::size_t> covered;
  std::size_t most = 0;
  for (const ObservedGrant& grant : log.grants) {
    if (without_ids(grant.key) != without_ids(lock)) continue;
    const Requests writes = writes_under(grant, write, log);
    for (const Event* one : writes) covered.insert(one->index);
    most = std::max(most, writes.size());
  }
  const auto is_outside = [&](const Event& one) {
    return log.is_from_application(one) && is_alike(one, write) && !covered.contains(one.index);
  };
  return std::ranges::any_of(log.events, is_outside) ? 0 : most;
}

}  // namespace

std::optional<EarlyRelease> first_early_release(const EventLog& log, const EventLog& healthy,
                                                const std::set<std::string>& objects) {
  const auto is_watched = [&](const DataAccess& access) {
    return access.writes() && (objects.empty() || objects.contains(without_ids(access.object)));
  };
  for (const ObservedGrant& grant : log.grants) {
    if (!grant.hold.release || grant.hold.loss != GrantLoss::none) continue;
    const Event& acquire = log.events[grant.hold.acquire];
    const Event& release = log.events[*grant.hold.release];
    const auto write = std::find_if(
        log.events.begin() + static_cast<std::ptrdiff_t>(release.index), log.events.end(),
        [&](const Event& one) {
          return one.client == acquire.client && one.locks.empty() && !one.result.is_error() &&
                 (!one.unit || !acquire.unit || one.unit == acquire.unit) &&
                 std::ranges::any_of(one.accesses, is_watched);
        });
    if (write == log.events.end() || !writes_under(grant, *write, log).empty()) continue;
    // The node may have acquired the lock again, for other work that has such writes of its own.
    const std::size_t most = most_covered(*write, grant.key, healthy);
    const bool is_of_later_grant = std::ranges::any_of(log.grants, [&](const ObservedGrant& one) {
      const Requests writes = one.lock == grant.lock ? writes_under(one, *write, log) : Requests();
      return writes.size() <= most && std::ranges::count(writes, &*write) > 0;
    });
    const auto rival = std::ranges::find_if(log.grants, [&](const ObservedGrant& one) {
      return one.lock == grant.lock && one.from > release.sent && one.from < time_of(*write);
    });
    if (most == 0 || is_of_later_grant || rival == log.grants.end()) continue;
    EarlyRelease found{{Deviation::Kind::early_release, release.sent, &release, &acquire, &*write},
                       &log.events[rival->hold.acquire]};
    for (const Event& one : log.events) {
      const bool is_own =
          one.client == acquire.client && one.sent > acquire.sent && one.sent < release.sent;
      const bool is_rivals =
          one.client == found.takeover->client && one.sent >= rival->from && one.sent <= rival->to;
      if ((is_own || is_rivals) &&
          std::ranges::count(one.accesses, write->accesses.front().object, &DataAccess::object) > 0)
        found.uses.push_back(&one);
    }
    return found;
  }
  return std::nullopt;
}

}  // namespace lockstep
