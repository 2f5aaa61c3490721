#include "core/sorting.hpp"

#include <algorithm>
#include <numeric>

namespace lockstep {

std::vector<std::size_t> detail::sorted_places(std::size_t count, PlaceBefore before,
                                               const void* context) {
  std::size_t in_order = 1;
  while (in_order < count && !before(context, in_order, in_order - 1)) ++in_order;
  if (in_order >= count) return {};
  std::vector<std::size_t> places(count);
  std::iota(places.begin(), places.end(), std::size_t{0});
  std::stable_sort(places.begin(), places.end(),
                   [=](std::size_t one, std::size_t other) { return before(context, one, other); });
  return places;
}

}  // namespace lockstep
