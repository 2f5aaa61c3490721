#pragma once
// Sorting that keeps equal items in their order, so that every library gives the same result.
//
// std::stable_sort does that, too, but each use of it costs the compiler a dozen functions. Here
// the places of the items are sorted, by code that is compiled once, and then the items are moved.

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace lockstep {
namespace detail {

using PlaceBefore = bool (*)(const void* context, std::size_t one, std::size_t other);

/// The places 0 to count - 1, in order. Empty when that is the order that they have.
std::vector<std::size_t> sorted_places(std::size_t count, PlaceBefore before, const void* context);

}  // namespace detail

/// `less` is a strict weak order, as for std::stable_sort.
template <class Items, class Less = std::less<>>
void sort_stably(Items& items, const Less& less = {}) {
  if (items.size() < 2) return;
  struct Context {
    const Items& items;
    const Less& less;
    static bool before(const void* context, std::size_t one, std::size_t other) {
      const Context& self = *static_cast<const Context*>(context);
      return self.less(self.items[one], self.items[other]);
    }
  };
  const Context context{items, less};
  std::vector<std::size_t> from = detail::sorted_places(items.size(), &Context::before, &context);
  // Each place takes the item that belongs there, which frees another, until the circle is closed.
  for (std::size_t first = 0; first < from.size(); ++first) {
    if (from[first] == first) continue;
    // NOLINTNEXTLINE(misc-const-correctness): it is moved from, which numbers do not show
    typename Items::value_type lifted = std::move(items[first]);
    std::size_t place = first;
    for (; from[place] != first; place = std::exchange(from[place], place)) {
      items[place] = std::move(items[from[place]]);
    }
    items[place] = std::move(lifted);
    from[place] = place;
  }
}

/// By rising keys. `key` is a function of an item, or a pointer to a member of it.
template <class Items, class Key>
void sort_stably_by(Items& items, const Key& key) {
  using Item = typename Items::value_type;
  sort_stably(items, [&key](const Item& one, const Item& other) {
    return std::invoke(key, one) < std::invoke(key, other);
  });
}

}  // namespace lockstep
