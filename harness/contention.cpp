#include "harness/contention.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

namespace lockstep {
namespace {

/// Ignores a grant that remains after a lost release or reply, because no client works under it.
bool had_a_holder(const Record& record, const ServiceEvent& end) {
  const auto later = std::ranges::upper_bound(record.beliefs, end.at, {}, &Belief::from);
  const auto hold = std::find_if(
      std::make_reverse_iterator(later), record.beliefs.rend(), [&](const Belief& one) {
        return one.lock == end.lock && (end.holder < 0 || one.process == end.holder);
      });
  return hold != record.beliefs.rend() && (hold->end != BeliefEnd::released || hold->to > end.at);
}

}  // namespace

std::uint64_t takeovers_in(const Record& record) {
  std::uint64_t count = 0;
  std::vector<std::string_view> lost;  // locks that have not been granted again yet
  for (const ServiceEvent& event : record.service) {
    const bool given_back = event.change == GrantChange::released && event.by == event.holder;
    if (event.change == GrantChange::renewed || given_back) continue;
    const auto at = std::ranges::find(lost, event.lock);
    if (event.change != GrantChange::granted) {
      if (at == lost.end() && had_a_holder(record, event)) lost.emplace_back(event.lock);
    } else if (at != lost.end()) {
      ++count;
      lost.erase(at);
    }
  }
  return count;
}

bool is_uncontended(const Record& record) {
  if (record.beliefs.empty() || !record.suspected_waits.empty()) return false;
  std::map<std::string_view, std::string_view> first_client;  // by lock
  for (const Op& op : record.history) {
    if (op.process < 0 || op.f != "acquire") continue;
    const std::string& client = record.processes.at(static_cast<std::size_t>(op.process));
    if (first_client.try_emplace(op.key, client).first->second != client) return false;
  }
  std::map<std::string_view, const Belief*> latest;  // by lock
  for (const Belief& belief : record.beliefs) {
    const Belief*& before = latest[belief.lock];
    if (before != nullptr && before->to > belief.from && before->holder != belief.holder) {
      return false;
    }
    before = &belief;
  }
  return true;
}

}  // namespace lockstep
