#include "reports/html/picture/participants.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "findings/diagnosis/story.hpp"

namespace lockstep::reports {
namespace {

/// True if the server recovers the forgotten grant from its disk when it restarts.
bool survives_restart(const Record& record, const ServiceEvent& forgotten) {
  const auto later = std::span(record.service)
                         .subspan(static_cast<std::size_t>(&forgotten - record.service.data()) + 1);
  const auto next = std::ranges::find(later, forgotten.lock, &ServiceEvent::lock);
  return next != later.end() && next->change == GrantChange::granted && next->by < 0 &&
         next->owner == forgotten.owner && next->server == forgotten.server;
}

}  // namespace

FirstProcess::FirstProcess(const Record& record) {
  std::map<std::string_view, std::int64_t> by_name;
  for (const std::string& name : record.processes) {
    const auto process = static_cast<std::int64_t>(first_.size());
    first_.push_back(by_name.emplace(name, process).first->second);
  }
}

std::int64_t FirstProcess::operator()(std::int64_t process) const {
  const bool known = process >= 0 && static_cast<std::size_t>(process) < first_.size();
  return known ? first_[static_cast<std::size_t>(process)] : process;
}

Participants::Participants(const Outcome& outcome, std::vector<std::int64_t> clients,
                           std::vector<std::string> locks, std::string data)
    : record_(outcome.record),
      client_of_(outcome.record),
      clients_(std::move(clients)),
      locks_(std::move(locks)),
      data_(std::move(data)),
      waits_(wait_spans(outcome.record)) {
  for (WaitSpan& wait : waits_) {  // a crash ends a wait, although the call never returns
    for (const NodeSpan& span : record_.nodes) {
      const bool down = span.state != "up" && span.state != "paused" && span.from >= wait.from;
      if (down && span.node == client_name(record_, wait.process))
        wait.to = std::min(wait.to, span.from);
    }
  }
  if (record_.service.empty()) locks_.clear();
  std::ranges::sort(clients_);
}

void Participants::add_bystander(std::int64_t client) {
  if (std::ranges::binary_search(clients_, client)) return;
  clients_.insert(std::ranges::lower_bound(clients_, client), client);
  bystanders_.insert(client);
}

/// True if the hold's local deadline passed during a pause that still lasts at `at`. The client
/// could not see the deadline, so it will resume as if it held the lock.
bool Participants::expired_in_pause(const Belief& belief, WorldTime at) const {
  if (belief.end != BeliefEnd::deadline || belief.to > at) return false;
  const std::string client = client_name(record_, belief.process);
  const NodeSpan* then = out_of_action(record_, client, belief.to);
  return then != nullptr && then->state == "paused" && then == out_of_action(record_, client, at);
}

/// True if a later moment shows the client's fault that begins at `begin`. Its effects must not be
/// drawn above it, although both moments have the same time.
bool Participants::is_fault_shown_later(std::int64_t process, WorldTime begin, Instant when) const {
  return std::ranges::any_of(moment_of_fault_, [&](const auto& shown) {
    const FaultSpan& fault = record_.faults[shown.first];
    return shown.second > when.moment && fault.from == begin &&
           std::ranges::count(fault.targets, client_name(record_, process)) > 0;
  });
}

ClientView Participants::client_at(std::int64_t process, Instant when) const {
  const WorldTime at = when.at;
  ClientView view;
  for (const Belief& belief : record_.beliefs) {
    if (client_of_(belief.process) != process || belief.from > at) continue;
    // If only one lock has a lane, the label "holds lock" must refer to that lock.
    if (locks_.size() == 1 && belief.lock != locks_.front()) continue;
    const bool late = expired_in_pause(belief, at);
    const bool crashes_later =
        belief.end == BeliefEnd::crashed && is_fault_shown_later(process, belief.to, when);
    if (belief.to <= at && !late && !crashes_later) continue;
    if (view.held.empty()) view.since = belief.from;
    view.expired_in_pause = view.expired_in_pause || late;
    if (!late) view.held.push_back(belief.lock);
    if (std::ranges::find(locks_, belief.lock) == locks_.end()) {
      view.mistaken = view.mistaken || late;
      continue;
    }
    const std::vector<LiveGrant> grants = grants_at(belief.lock, when);
    if (std::ranges::find(grants, process, &LiveGrant::client) == grants.end())
      view.mistaken = true;
  }
  for (const WaitSpan& wait : waits_) {
    if (client_of_(wait.process) == process && wait.from <= at && wait.to > at)
      view.awaited = wait.lock;
  }
  const NodeSpan* outage = out_of_action(record_, client_name(record_, process), at);
  if (outage == nullptr) return view;
  // A pause at time 0 is only a late start. Drawn without its step, it would look like a cause.
  const bool starts_late =
      outage->from == WorldTime() && outage->state == "paused" &&
      std::ranges::none_of(moment_of_fault_, [&](const auto& shown) {
        const FaultSpan& fault = record_.faults[shown.first];
        return fault.from == WorldTime() && std::ranges::count(fault.targets, outage->node) > 0;
      });
  if (!starts_late && !is_fault_shown_later(process, outage->from, when)) {
    view.state = outage->state == "paused" ? ClientState::paused : ClientState::down;
  }
  return view;
}

std::vector<LiveGrant> Participants::grants_at(const std::string& lock, Instant when) const {
  std::vector<const ServiceEvent*> alive;
  for (const ServiceEvent& event : record_.service) {
    if (event.at > when.at) continue;
    const auto shown =
        moment_of_event_.find(static_cast<std::size_t>(&event - record_.service.data()));
    if (shown != moment_of_event_.end() && when.moment != Instant::all &&
        shown->second > when.moment) {
      continue;
    }
    if (event.lock != lock || event.change == GrantChange::renewed) continue;
    if (event.change == GrantChange::forgotten && survives_restart(record_, event)) continue;
    std::erase_if(alive, [&](const ServiceEvent* grant) {
      return grant->owner == event.owner && grant->holder == event.holder;
    });
    if (event.change == GrantChange::granted) alive.push_back(&event);
  }
  std::vector<LiveGrant> grants;
  for (const ServiceEvent* grant : alive) {
    grants.push_back({client_of_(grant->holder), grant->at});
  }
  return grants;
}

std::optional<std::int64_t> Participants::value_at(WorldTime at) const {
  std::optional<std::int64_t> value;
  for (const ResourceEvent& event : record_.resource) {
    if (!event.access.accepted || event.access.resource != data_) continue;
    const bool later = event.at > at;
    // If the first access is a later read, the resource already had that value.
    if (!later || (!value && !event.access.write)) value = event.access.value;
    if (later) break;
  }
  return value;
}

}  // namespace lockstep::reports
