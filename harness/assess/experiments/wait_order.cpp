#include "harness/assess/experiments/wait_order.hpp"

#include <algorithm>

namespace lockstep::assess {
namespace {

/// By then, a client has taken its place in a queue.
constexpr Duration time_to_join = 50ms;

bool is_open(const Belief& hold, WorldTime now) {
  return hold.from <= now && now < hold.to;
}

}  // namespace

void WaitOrder::on_visit(const std::string& point, const std::string& client, const Record& record,
                         WorldTime now) {
  const bool holds = std::ranges::any_of(record.beliefs, [&](const Belief& hold) {
    return is_open(hold, now) &&
           record.processes.at(static_cast<std::size_t>(hold.process)) == client;
  });
  const auto own = std::ranges::find(waiters_, client, &Waiter::client);
  if (holds && own != waiters_.end()) waiters_.erase(own);
  if (!holds && own == waiters_.end() && points_->contains(point))
    waiters_.push_back({client, now});
}

std::string WaitOrder::waiter_in(Victim role, const Record& record, WorldTime now) const {
  const std::size_t place = role == Victim::first_waiter ? 0 : 1;
  const bool is_held =
      std::ranges::any_of(record.beliefs, [now](const Belief& hold) { return is_open(hold, now); });
  const bool fits =
      is_held && waiters_.size() > place + 1 && now - waiters_[place].since >= time_to_join;
  return fits ? waiters_[place].client : "";
}

}  // namespace lockstep::assess
