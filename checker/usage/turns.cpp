#include "checker/usage/turns.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "checker/usage/holders.hpp"
#include "checker/usage/lock_use.hpp"
#include "checker/work/units.hpp"
#include "core/without_ids.hpp"

namespace lockstep {
namespace {

/// More would not change what is usual.
constexpr std::size_t most_healthy_turns = 8;

bool asks_again(const Event& request, const LockTurn& turn) {
  if (turn.admission == nullptr || release_of(request, {}) != nullptr) return false;
  if (is_same_kind(request, *turn.admission)) return true;
  // A turn may begin with what the client did after its last one, which is no attempt.
  return is_same_kind(request, *turn.requests.front()) && may_change(request) &&
         data_of(request) == data_of(*turn.admission) &&
         std::ranges::count(request.accesses, DataAccess::Kind::remove, &DataAccess::kind) == 0;
}

bool serve_different_requests(const Event& one, const Event* other) {
  return other != nullptr && one.unit && other->unit && one.unit != other->unit;
}

std::vector<LockTurn> attempts_of(const std::string& client, WorldTime until, const LockData& data,
                                  const Record& record) {
  WorldTime since{};
  for (const Belief& hold : std::views::reverse(record.beliefs)) {
    if (hold.from > until || client_of(hold, record) != client) continue;
    const LockTurn last = turn_of(hold, data, record);
    if (last.requests.empty()) continue;  // It is a hold of another lock.
    since = last.requests.back()->sent + 1ns;
    break;
  }
  std::vector<LockTurn> turns;
  for (const Event* request : data.requests()) {
    if (request->client != client || request->sent < since || request->sent > until) continue;
    if (turns.empty() || request->sent > turns.back().death)
      turns.push_back({.client = client, .death = death_between(record, client, request->sent)});
    turns.back().requests.push_back(request);
  }
  return turns;
}

}  // namespace

LockTurn turn_of(const Belief& hold, const LockData& data, const Record& record) {
  LockTurn turn{client_of(hold, record), &hold, data.admission_of(hold), data.lead_up_to(hold)};
  std::erase_if(turn.requests,
                [&](const Event* one) { return serve_different_requests(*one, turn.admission); });
  if (turn.admission != nullptr && turn.requests.empty()) turn.requests = {turn.admission};
  turn.death = death_between(record, turn.client, hold.from);
  const auto next = std::ranges::find_if(record.beliefs, [&](const Belief& one) {
    return &one > &hold && one.from >= hold.to && one.lock == hold.lock &&
           client_of(one, record) == turn.client;
  });
  const WorldTime end = std::min(turn.death, next == record.beliefs.end() ? never : next->from);
  for (const Event* request : data.requests()) {
    if (request->client != turn.client || request->sent < hold.from || request->sent > end ||
        request == turn.admission || serve_different_requests(*request, turn.admission))
      continue;
    if (asks_again(*request, turn) && request->sent >= hold.to) break;
    // During the hold, such a request is a renewal or comes from another thread.
    if (!asks_again(*request, turn) || is_change(*request)) turn.requests.push_back(request);
  }
  return turn;
}

std::vector<LockTurn> last_turns(const std::vector<const Belief*>& holds, const LockData& data,
                                 const Record& record, WorldTime until) {
  std::vector<LockTurn> turns;
  turns.reserve(holds.size());
  for (const Belief* hold : holds) turns.push_back(turn_of(*hold, data, record));
  std::set<std::string> clients;
  for (const Event* request : data.requests()) {
    if (clients.insert(request->client).second)
      std::ranges::move(attempts_of(request->client, until, data, record),
                        std::back_inserter(turns));
  }
  return turns;
}

bool is_healthy_hold(const Belief& hold, const Record& record) {
  const auto is_too_many = [&](const Belief& other) {
    return &other != &hold && other.from < hold.to && hold.from < other.to &&
           compete(hold, other) &&
           permits_in_use(&other > &hold ? other : hold, record) >=
               permits_for(hold, record.claims);
  };
  return hold.end == BeliefEnd::released && std::ranges::none_of(record.beliefs, is_too_many);
}

std::vector<LockTurn> healthy_turns(const Record& record, const std::string& lock) {
  std::vector<const Belief*> holds;
  for (const Belief& hold : record.beliefs) {
    if (holds.size() == most_healthy_turns) break;
    if ((lock.empty() || without_ids(hold.lock) == without_ids(lock)) &&
        is_healthy_hold(hold, record))
      holds.push_back(&hold);
  }
  if (holds.empty() || !record.events) return {};
  const LockData data(record, holds);
  std::vector<LockTurn> turns;
  turns.reserve(holds.size());
  for (const Belief* hold : holds) turns.push_back(turn_of(*hold, data, record));
  return turns;
}

std::optional<std::size_t> session_behind(const Event& request, const EventLog& log) {
  if (!request.connection || log.connections[*request.connection].proxied_to.empty())
    return request.connection;
  // Several clients may wait with equal requests, but a proxy passes each reply on at once.
  const Event* forwarded = nullptr;
  for (std::size_t i = request.index; i < log.events.size(); ++i) {
    const Event& one = log.events[i];
    if (one.sent > request.replied) break;
    if (one.client == request.server && one.text == request.text && one.replied != never &&
        one.replied <= request.replied &&
        (forwarded == nullptr || one.replied > forwarded->replied))
      forwarded = &one;
  }
  return forwarded == nullptr ? std::nullopt : forwarded->connection;
}

}  // namespace lockstep
