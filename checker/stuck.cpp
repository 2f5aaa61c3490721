// Uses binary search to find the first response at which a history stops being linearizable.
#include "checker/stuck.hpp"

namespace lockstep {

SearchResult detail::first_unexplained(std::span<const std::uint64_t> places_of_returns,
                                       const Monitored& found, const JudgedUpTo& judged) {
  std::vector<std::uint32_t> returns;  // the operations that have a response, sorted by it
  for (std::uint32_t i = 0; i < places_of_returns.size(); ++i) {
    if (places_of_returns[i] != forever) returns.push_back(i);
  }
  const auto place_of = [&](std::size_t i) { return places_of_returns[returns[i]]; };
  // house: places differ
  std::sort(returns.begin(), returns.end(),
            [&](auto a, auto b) { return places_of_returns[a] < places_of_returns[b]; });
  const auto violated = [&](std::size_t i) {
    return judged(place_of(i), false).status == Status::violated;
  };
  const auto at = std::lower_bound(
      returns.begin(), returns.end(), found.place,
      [&](std::uint32_t i, std::uint64_t place) { return places_of_returns[i] < place; });
  auto last = static_cast<std::size_t>(at - returns.begin());
  // Invocations between two responses do not affect the earlier response.
  Monitored before = judged(place_of(last) - 1, true);
  if (before.status == Status::violated || (!found.first_place && !violated(last))) {
    std::size_t first = before.status == Status::violated ? 0 : last + 1;
    if (before.status != Status::violated) last = returns.size();
    --last;  // the first violation is in [first, last]
    while (first < last) {
      const std::size_t middle = first + (last - first) / 2;
      if (violated(middle)) {
        last = middle;
      } else {
        first = middle + 1;
      }
    }
    before = judged(place_of(last) - 1, true);
  }
  return {.status = Status::violated,
          .order = std::move(before.order),
          .stuck = returns[last],
          .steps = found.steps,
          .conflict = found.conflict};
}

}  // namespace lockstep
