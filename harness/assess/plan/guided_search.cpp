#include "harness/assess/plan/guided_search.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <utility>

#include "core/datagram_log.hpp"
#include "core/digest.hpp"
#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {
namespace {

constexpr std::size_t most_episodes = 5;

/// A digest of each three kinds of message that have reached one node in a row.
std::set<std::uint64_t> orders_of_messages(const DatagramLog& log) {
  std::set<std::uint64_t> orders;
  std::map<std::string_view, std::array<std::string_view, 3>> latest;  // by node
  for (const Arrival& arrival : arrivals_in(log)) {
    auto& kinds = latest[arrival.datagram->to];
    kinds = {kinds[1], kinds[2], arrival.datagram->kind};
    Digest order;
    for (const std::string_view kind : kinds) order.fold(kind);
    orders.insert(order.value());
  }
  return orders;
}

}  // namespace

GuidedSearch::GuidedSearch(std::unique_ptr<ScheduleSource> source, const Outcome& observed)
    : source_(std::move(source)), random_(observed.scenario.seed, "guided search") {
  add_new_behavior(observed);
}

std::vector<Trial> GuidedSearch::next_round(std::size_t size) {
  running_.clear();
  std::vector<Trial> round;
  const std::size_t fresh_runs = (3 * size + 4) / 8;  // They explore other starts.
  for (std::size_t i = 0; i < size; ++i) {
    if (kept_.empty() || i < fresh_runs) {
      running_.push_back(source_->draw_schedule(random_));
    } else {
      // One new line of a log brings many new pairs, so only the magnitude of the novelty counts.
      Kept& best = *std::ranges::max_element(kept_, {}, [](const Kept& one) {
        return static_cast<double>(std::bit_width(one.novelty)) / static_cast<double>(one.uses + 1);
      });
      ++best.uses;
      running_.push_back(vary(best.schedule));
    }
    round.push_back(source_->trial_of(running_.back()));
    round.back().is_probe = true;
  }
  return round;
}

void GuidedSearch::learn(const Outcome& outcome) {
  const std::size_t novelty = outcome.gave_up.empty() ? add_new_behavior(outcome) : 0;
  ++novelty_.runs;
  if (novelty > 0) novelty_.last_new_run = novelty_.runs;
  if (novelty > 0) source_->learn(outcome);
  if (novelty > 0) kept_.push_back({std::move(running_.front()), novelty});
  running_.pop_front();
}

std::size_t GuidedSearch::add_new_behavior(const Outcome& outcome) {
  const std::size_t before = seen_.size();
  const std::vector<std::uint64_t>& patterns = outcome.record.cluster.log_patterns;
  seen_.insert(patterns.begin(), patterns.end());
  for (const Point& point : points_of(outcome.record)) {
    Digest name;
    name.fold(point.name);
    seen_.insert(name.value());
  }
  if (outcome.record.datagrams) seen_.merge(orders_of_messages(*outcome.record.datagrams));
  return seen_.size() - before;
}

/// The seed stays, so the run gets to the same state before the changed episode.
Schedule GuidedSearch::vary(Schedule schedule) {
  std::vector<Schedule::Episode>& episodes = schedule.episodes;
  Schedule::Episode& some = episodes[1 + random_.below(episodes.size() - 1)];
  switch (random_.below(episodes.size() < most_episodes ? 4 : 2)) {
    case 0: some.seed = random_.next(); break;
    case 1: some = source_->draw_episode(random_); break;
    default: episodes.push_back(source_->draw_episode(random_));
  }
  return schedule;
}

}  // namespace lockstep::assess
