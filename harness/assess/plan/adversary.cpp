#include "harness/assess/plan/adversary.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <utility>

#include "core/datagram_log.hpp"
#include "core/digest.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/search/lock_states.hpp"

namespace lockstep::assess {
namespace {

constexpr std::size_t most_episodes = 5;

/// A digest of each three kinds of message that have reached one node in a row.
std::set<std::uint64_t> orders_of_messages(const DatagramLog& log) {
  std::set<std::uint64_t> orders;
  std::map<std::string_view, std::array<std::string_view, 3>> latest;  // by node
  for (const Arrival& arrival : arrivals_in(log.sent.empty() ? log.streamed : log.sent)) {
    auto& kinds = latest[arrival.datagram->to];
    kinds = {kinds[1], kinds[2], arrival.datagram->kind};
    Digest order;
    for (const std::string_view kind : kinds) order.fold(kind);
    orders.insert(order.value());
  }
  return orders;
}

}  // namespace

void Adversary::add(std::shared_ptr<ScheduleSource> source, Share share) {
  tactics_.push_back({std::move(source), share});
}

bool Adversary::has_share_left(bool is_quick) const {
  return std::ranges::any_of(tactics_, [is_quick](const Tactic& one) {
    return one.rounds_made < (is_quick ? one.share.quick_rounds : one.share.rounds);
  });
}

std::vector<Trial> Adversary::next_round() {
  const auto with_share = std::ranges::find_if(
      tactics_, [](const Tactic& one) { return one.rounds_made < one.share.rounds; });
  const bool is_of_share = with_share != tactics_.end();
  current_ = is_of_share ? static_cast<std::size_t>(with_share - tactics_.begin())
                         : (current_ + 1) % tactics_.size();
  Tactic& tactic = tactics_[current_];
  ++tactic.rounds_made;
  running_.clear();
  std::vector<Trial> round;
  const std::size_t size = is_of_share ? tactic.share.round_size : usual_round;
  const std::size_t fresh_runs = (3 * size + 4) / 8;  // They explore other starts.
  for (std::size_t i = 0; i < size; ++i) {
    const auto best = std::ranges::max_element(tactic.kept, {}, &Kept::variations_left);
    if (i < fresh_runs || best == tactic.kept.end() || best->variations_left == 0) {
      running_.push_back(tactic.source->draw_schedule(random_));
    } else {
      --best->variations_left;
      running_.push_back(vary(best->schedule, *tactic.source));
    }
    round.push_back(tactic.source->trial_of(running_.back()));
    round.back().is_probe = true;
    round.back().is_optional = is_of_share;
  }
  return round;
}

void Adversary::learn(const Trial& trial, const Outcome& outcome) {
  const std::size_t novelty = outcome.gave_up.empty() ? add_new_behavior(outcome) : 0;
  if (trial.is_storm()) ++novelty_.runs;
  if (novelty > 0) {
    if (trial.is_storm()) novelty_.last_new_run = novelty_.runs;
    tactics_[current_].source->learn(outcome);
    // One new line of a log brings many new pairs, so only the magnitude of the novelty counts.
    tactics_[current_].kept.push_back(
        {std::move(running_.front()), 2 * static_cast<std::size_t>(std::bit_width(novelty))});
  }
  running_.pop_front();
}

std::size_t Adversary::add_new_behavior(const Outcome& outcome) {
  const std::size_t before = seen_.size();
  const std::vector<std::uint64_t>& patterns = outcome.record.cluster.log_patterns;
  seen_.insert(patterns.begin(), patterns.end());
  for (const Point& point : points_of(outcome.record)) {
    Digest name;
    name.fold(point.name);
    seen_.insert(name.value());
  }
  if (outcome.record.datagrams) {
    seen_.merge(orders_of_messages(*outcome.record.datagrams));
  } else if (!uses_real_programs(outcome.scenario)) {
    const std::vector<std::uint64_t> states = lock_states(outcome);
    seen_.insert(states.begin(), states.end());
  }
  return seen_.size() - before;
}

/// The seed stays, so the run gets to the same state before the changed episode.
Schedule Adversary::vary(Schedule schedule, const ScheduleSource& source) {
  std::vector<Schedule::Episode>& episodes = schedule.episodes;
  Schedule::Episode& some = episodes[1 + random_.below(episodes.size() - 1)];
  switch (random_.below(episodes.size() < most_episodes ? 4 : 2)) {
    case 0: some.seed = random_.next(); break;
    case 1: some = source.draw_episode(random_); break;
    default: episodes.push_back(source.draw_episode(random_));
  }
  return schedule;
}

}  // namespace lockstep::assess
