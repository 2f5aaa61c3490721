#pragma once
// Containers for elements that own connections or running tasks. Destroying such an element sends
// a FIN, so the order of destruction is part of the run. The standard leaves that order open, and
// libstdc++ and libc++ differ. Saved scenarios were recorded with the orders below.

#include <iterator>
#include <map>
#include <utility>
#include <vector>

namespace lockstep {

/// A vector that destroys its elements from the first to the last.
template <class T>
class OrderedVector : public std::vector<T> {
 public:
  using std::vector<T>::vector;
  OrderedVector() = default;
  explicit OrderedVector(std::vector<T>&& elements) : std::vector<T>(std::move(elements)) {}
  OrderedVector(OrderedVector&&) noexcept = default;
  OrderedVector& operator=(OrderedVector&& other) noexcept {
    clear();
    this->swap(other);
    return *this;
  }
  ~OrderedVector() { clear(); }

  void clear() noexcept {
    for (T& element : *this) [[maybe_unused]]
      const T destroyed = std::move(element);
    std::vector<T>::clear();
  }
};

/// A map that destroys its values from the largest key to the smallest.
template <class Key, class Value>
class OrderedMap : public std::map<Key, Value> {
 public:
  OrderedMap() = default;
  OrderedMap(OrderedMap&&) noexcept = default;
  ~OrderedMap() { clear(); }

  void clear() noexcept {
    while (!this->empty()) this->erase(std::prev(this->end()));
  }
};

}  // namespace lockstep
