#include "reports/html/picture/witnesses.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {
namespace {

/// A server that is down knows nothing, but finds that grant on its disk when it starts again.
bool comes_back(const Record& record, const ServiceEvent& forgotten) {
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

Witnesses::Witnesses(const Outcome& outcome, std::vector<std::int64_t> clients,
                     std::vector<std::string> locks, std::string data)
    : record_(outcome.record),
      client_of_(outcome.record),
      clients_(std::move(clients)),
      locks_(std::move(locks)),
      data_(std::move(data)),
      waits_(wait_spans(outcome.record)) {
  for (WaitSpan& wait : waits_) {  // a crash answers no call, and ends it all the same
    for (const NodeSpan& span : record_.nodes) {
      const bool down = span.state != "up" && span.state != "paused" && span.from >= wait.from;
      if (down && span.node == client_name(record_, wait.process))
        wait.to = std::min(wait.to, span.from);
    }
  }
  if (record_.service.empty()) locks_.clear();
  std::ranges::sort(clients_);
}

/// Its own deadline ended the hold while nobody was there to look at a clock: it will go on where
/// it stood still.
bool Witnesses::overslept(const Belief& belief, WorldTime at) const {
  if (belief.end != BeliefEnd::deadline || belief.to > at) return false;
  const std::string client = client_name(record_, belief.process);
  const NodeSpan* then = out_of_action(record_, client, belief.to);
  return then != nullptr && then->state == "paused" && then == out_of_action(record_, client, at);
}

ClientView Witnesses::client_at(std::int64_t process, Instant when) const {
  const WorldTime at = when.at;
  ClientView view;
  for (const Belief& belief : record_.beliefs) {
    if (client_of_(belief.process) != process || belief.from > at) continue;
    // Where one lock is drawn, "mine" means that one.
    if (locks_.size() == 1 && belief.lock != locks_.front()) continue;
    const bool late = overslept(belief, at);
    if (belief.to <= at && !late) continue;
    if (view.held.empty()) view.since = belief.from;
    view.overslept = view.overslept || late;
    if (!late) view.held.push_back(belief.lock);
    if (std::ranges::find(locks_, belief.lock) == locks_.end()) {
      view.mistaken = view.mistaken || late;
      continue;
    }
    const std::vector<Granted> grants = grants_at(belief.lock, when);
    if (std::ranges::find(grants, process, &Granted::client) == grants.end()) view.mistaken = true;
  }
  for (const WaitSpan& wait : waits_) {
    if (client_of_(wait.process) == process && wait.from <= at && wait.to > at)
      view.awaited = wait.lock;
  }
  if (const NodeSpan* away = out_of_action(record_, client_name(record_, process), at)) {
    view.state = away->state == "paused" ? ClientState::sleeps : ClientState::is_down;
  }
  return view;
}

std::vector<Granted> Witnesses::grants_at(const std::string& lock, Instant when) const {
  std::vector<const ServiceEvent*> alive;
  for (const ServiceEvent& event : record_.service) {
    if (event.at > when.at) continue;
    const auto told = told_in_.find(static_cast<std::size_t>(&event - record_.service.data()));
    if (told != told_in_.end() && when.moment != Instant::all && told->second > when.moment) {
      continue;
    }
    if (event.lock != lock || event.change == GrantChange::renewed) continue;
    if (event.change == GrantChange::forgotten && comes_back(record_, event)) continue;
    std::erase_if(alive, [&](const ServiceEvent* grant) {
      return grant->owner == event.owner && grant->holder == event.holder;
    });
    if (event.change == GrantChange::granted) alive.push_back(&event);
  }
  std::vector<Granted> grants;
  for (const ServiceEvent* grant : alive) {
    grants.push_back({client_of_(grant->holder), grant->at});
  }
  return grants;
}

std::optional<std::int64_t> Witnesses::value_at(WorldTime at) const {
  std::optional<std::int64_t> value;
  for (const ResourceEvent& event : record_.resource) {
    if (!event.access.accepted || event.access.resource != data_) continue;
    const bool later = event.at > at;
    // What somebody read first had been there before.
    if (!later || (!value && !event.access.write)) value = event.access.value;
    if (later) break;
  }
  return value;
}

}  // namespace lockstep::reports
