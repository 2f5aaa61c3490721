#pragma once
// Stable sorting, so that every standard library gives the same order of equal items.

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace lockstep {

/// `less` is a strict weak order, as for std::stable_sort.
template <class Items, class Less = std::less<>>
void sort_stably(Items& items, const Less& less = {}) {
  // Most records are already in order, and the check needs no buffer.
  if (std::is_sorted(items.begin(), items.end(), less)) return;
  std::stable_sort(items.begin(), items.end(), less);
}

/// Sorts by ascending key. `key` is a function of an item, or a pointer to one of its members.
template <class Items, class Key>
void sort_stably_by(Items& items, const Key& key) {
  using Item = typename Items::value_type;
  sort_stably(items, [&key](const Item& one, const Item& other) {
    return std::invoke(key, one) < std::invoke(key, other);
  });
}

}  // namespace lockstep
