#include "programs/workers/unwound_holds.hpp"

#include <algorithm>

namespace lockstep::workers {
namespace {

constexpr Duration longest_exit = 500ms;

/// Any request in a protocol without known lock operations may be the release.
bool may_release(const Event& event) {
  using Kind = LockOperation::Kind;
  if (is_coordination(event.protocol) || is_http_store(event.protocol))
    return event.action == Event::Action::write;
  if (!is_data_store(event.protocol)) {
    return event.action == Event::Action::sent || event.action == Event::Action::request;
  }
  return std::ranges::any_of(event.locks, [](const LockOperation& lock) {
    return lock.kind == Kind::release || lock.kind == Kind::remove ||
           lock.kind == Kind::release_all;
  });
}

}  // namespace

void end_hold_at_release(std::uint64_t section, const EventLog& log, Record& record) {
  Belief& hold = record.beliefs.at(section - 1);
  const std::string& client = record.processes.at(static_cast<std::size_t>(hold.process));
  const WorldTime since = std::max(hold.from, hold.to - longest_exit);
  WorldTime end = hold.to;
  for (const Event& event : log.events) {
    if (event.client != client || event.sent <= since || event.sent > hold.to) continue;
    if (event.server == "resource") {
      end = hold.to;
    } else if (may_release(event)) {
      end = std::min(end, event.sent);
    }
  }
  hold.to = end;
}

}  // namespace lockstep::workers
