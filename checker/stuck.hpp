#pragma once
// Where in a history a violation first shows, told by a monitor that judges beginnings of it.

#include <algorithm>
#include <functional>
#include <vector>

#include "checker/model.hpp"
#include "checker/monitors/monitor.hpp"

namespace lockstep {
namespace detail {

/// What the history is up to a place, with an order if a witness is wanted.
using JudgedUpTo = std::function<Monitored(std::uint64_t place, bool witness)>;

/// The part of stuck_after that is the same for every model. One place for each interval.
SearchResult first_unexplained(std::span<const std::uint64_t> places_of_returns,
                               const Monitored& found, const JudgedUpTo& judged);

}  // namespace detail

/// The intervals as far as they had come at this place: what returned later is open still, and
/// what its return will tell (M::forget, where a model has it) is not known. The indices of the
/// result are those of the first intervals, which are in the order of their calls.
template <class M>
auto beginning(std::span<const Interval<typename M::Input>> intervals, std::uint64_t place) {
  std::vector<Interval<typename M::Input>> early;
  early.reserve(intervals.size());
  for (const auto& one : intervals) {
    if (one.call > place) break;
    early.push_back(one);
    if (one.ret <= place || one.ret == forever) continue;
    early.back().ret = forever;
    if constexpr (requires { M::forget(early.back().input); }) M::forget(early.back().input);
  }
  return early;
}

/// What Search says of a violation that a monitor found: the first return that no order explains,
/// and an order of what came before. A few runs of the monitor: where it found the violation is
/// where it shows, or near.
template <class M>
SearchResult stuck_after(const M& model, std::span<const Interval<typename M::Input>> intervals,
                         const Monitored& found, const Terms& terms) {
  std::vector<std::uint64_t> places_of_returns(intervals.size());
  for (std::size_t i = 0; i < intervals.size(); ++i) places_of_returns[i] = intervals[i].ret;
  const auto judged = [&](std::uint64_t place, bool witness) {
    const auto early = beginning<M>(intervals, place);
    Monitored then = model.monitor(early, {.steps = terms.budget.steps, .witness = witness});
    if (then.status != Status::unknown) return then;
    SearchResult searched = search<M>(early, terms.budget, model);  // what the monitor cannot tell
    then.status = searched.status == Status::unknown ? Status::holds : searched.status;
    then.order = std::move(searched.order);
    return then;
  };
  return detail::first_unexplained(places_of_returns, found, judged);
}

}  // namespace lockstep
