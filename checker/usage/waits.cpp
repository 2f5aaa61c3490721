#include "checker/usage/waits.hpp"

#include <algorithm>

namespace lockstep {

void Waits::catch_up() {
  for (; events_read_ < log_.events.size(); ++events_read_) {
    const Event& event = log_.events[events_read_];
    if (!may_be_attempt(event, log_)) continue;
    Client& client = clients_[event.client];
    if (event.protocol == Protocol::redis && !event.accesses.empty()) note_tests(event, client);
    if (event.connection) client.requests[*event.connection].push_back(&event);
    if (const std::string* const lock = lock_attempted_by(event, uses_))
      client.attempts[*lock].push_back(&event);
  }
}

void Waits::set_uses(LockUses uses) {
  uses_ = std::move(uses);
  clients_.clear();
  events_read_ = 0;
  catch_up();
}

void Waits::note_tests(const Event& command, Client& client) {
  const std::string last_read = std::exchange(client.last_read, {});
  for (const DataAccess& access : command.accesses) {
    const std::string key =
        (command.database.empty() ? "" : "[db" + command.database + "]") + access.object;
    const bool tests = access.is_conditional || !command.script.empty();
    if (tests || (access.kind == DataAccess::Kind::overwrite && key == last_read))
      conditional_keys_.insert(key);
    if (tests || !access.writes()) client.last_tests[key] = command.sent;
    if (!tests && !access.writes()) client.last_read = key;
  }
}

std::map<std::string, WorldTime> Waits::last_tests(const std::string& client) const {
  const auto own = clients_.find(client);
  return own == clients_.end() ? std::map<std::string, WorldTime>() : own->second.last_tests;
}

std::vector<const Event*> Waits::attempts(const std::string& client, const std::string& lock,
                                          WorldTime from, WorldTime to) const {
  const auto own = clients_.find(client);
  if (own == clients_.end() || !own->second.attempts.contains(lock) || from > to) return {};
  const std::vector<const Event*>& all = own->second.attempts.at(lock);
  return {std::ranges::lower_bound(all, from, {}, &Event::sent),
          std::ranges::upper_bound(all, to, {}, &Event::sent)};
}

bool Waits::is_blocked(const std::string& client, WorldTime at,
                       std::optional<Protocol> protocol) const {
  const auto own = clients_.find(client);
  if (own == clients_.end()) return false;
  const Event* latest = nullptr;
  for (const auto& [connection, requests] : own->second.requests) {
    const auto next = std::ranges::upper_bound(requests, at, {}, &Event::sent);
    if (next == requests.begin() || log_.connections[connection].closed <= at) continue;
    const Event& last = **std::prev(next);
    if (protocol && last.protocol != *protocol) continue;
    // A goodbye or a heartbeat of an unknown protocol gets no reply either.
    const bool awaits_reply = last.answered > at && last.protocol != Protocol::unknown;
    if (awaits_reply || last.action == Event::Action::subscribe) return true;
    if (latest == nullptr || last.index > latest->index) latest = &last;
  }
  return latest != nullptr &&
         std::ranges::count(latest->facts, SessionFact::Kind::watched, &SessionFact::kind) > 0;
}

bool was_held_after_faults(const Record& record, bool is_kept_by_leader) {
  WorldTime calm{};
  for (const FaultSpan& fault : record.faults)
    calm = std::max({calm, fault.from, std::min(fault.to, record.healed_at)});
  return std::ranges::any_of(record.beliefs, [&](const Belief& hold) {
    return hold.from > calm || (is_kept_by_leader && hold.end == BeliefEnd::run_ended);
  });
}

}  // namespace lockstep
